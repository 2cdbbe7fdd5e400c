using DotNet.Testcontainers.Builders;
using RaftTorture.Linux.Disks;
using RaftTorture.Worlds;

namespace RaftTorture.Docker.Disks;

/// <summary>A plain volume: a directory on the engine's machine that outlives its containers.</summary>
internal sealed class VolumeDisk(ContainerEngine engine, IKernel kernel, VolumeSpec volume) : INodeVolume
{
    private string _data = "";

    public bool IsOwnFilesystem => false;

    public async Task MakeAsync(CancellationToken cancellation)
    {
        await new VolumeBuilder().In(engine, volume.Labels).WithName(volume.Name).Build().CreateAsync(cancellation);
        _data = (await engine.Api.Volumes.InspectAsync(volume.Name, cancellation)).Mountpoint + volume.Subdirectory;
    }

    /// <remarks>The helper container sees the engine's volumes at the engine's paths.</remarks>
    public Task<string> OpenAsync(CancellationToken cancellation) => Task.FromResult(_data);

    public Task WipeAsync(CancellationToken cancellation) => kernel.AskAsync(new ClearDirectory(_data), cancellation);
}

/// <summary>A node's disk, as a volume of the engine.</summary>
internal interface INodeVolume : INodeDisk
{
    /// <summary>Creates an empty disk.</summary>
    /// <remarks>Exceptions of the Docker libraries are not wrapped.</remarks>
    /// <exception cref="KernelException">The machine cannot create it.</exception>
    Task MakeAsync(CancellationToken cancellation);
}

/// <param name="Subdirectory">See <see cref="DataLayout.Subdirectory"/>.</param>
internal sealed record VolumeSpec(string Name, ImmutableSortedDictionary<string, string> Labels, string Subdirectory);

/// <summary>Where a node has its disk in its container.</summary>
/// <param name="Subdirectory">The path from the mount point to the data: empty, or a name after a slash.</param>
internal sealed record DataLayout(string MountPoint, string Subdirectory = "")
{
    /// <summary>The default layout. The data is in a subdirectory, because faults keep their own files in the root of the disk.</summary>
    public static readonly DataLayout Default = new("/var/lib/raft", "/data");

    public string Path => MountPoint + Subdirectory;
}
