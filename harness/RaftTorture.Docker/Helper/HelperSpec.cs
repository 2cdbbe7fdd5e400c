using RaftTorture.Linux.Memory;

namespace RaftTorture.Docker.Helper;

/// <summary>The settings of a run's helper container.</summary>
/// <param name="Name">The container's name. The volume's name begins with it.</param>
/// <param name="Labels">The labels of the container and the volume, by which the cleanup finds them.</param>
internal sealed record HelperSpec(string Name, ImmutableSortedDictionary<string, string> Labels)
{
    /// <summary>The directory for disk images in the container, on a volume.</summary>
    public const string Disks = "/disks";

    /// <summary>The capability to raise the limits of other processes. It is optional, because some machines cannot grant it.</summary>
    public const string Optional = "SYS_RESOURCE";

    /// <summary>The capabilities of the container. docs/worlds/containers.md gives the reason for each.</summary>
    private static readonly ImmutableArray<string> Capabilities = ["NET_ADMIN", "NET_RAW", "SYS_ADMIN", "SYS_PTRACE", "KILL"];

    /// <summary>The device rules for loop devices, and for the device that creates them.</summary>
    private static readonly ImmutableArray<string> Devices = ["b 7:* rmw", "c 10:237 rmw"];

    /// <summary>The harness to copy into the image, with the files that it needs.</summary>
    public string HarnessPath { get; init; } = Application.HarnessBesideThis;

    public ImmutableArray<string> AgentArguments { get; init; } = ["agent"];

    /// <summary>
    /// The directory in which the engine keeps all volumes, so that faults reach the files in plain ones; null if unknown.
    /// </summary>
    public string? Volumes { get; init; }

    public string Volume => $"{Name}-disks";

    /// <summary>The container has the host's networks, processes and devices, and is never privileged.</summary>
    public CreateContainerParameters ToContainer(string image, IReadOnlyList<string> command, bool withOptional) => new()
    {
        Name = Name,
        Image = image,
        Entrypoint = [.. command, .. AgentArguments],
        Labels = Labels,
        AttachStdin = true,
        AttachStdout = true,
        AttachStderr = true,
        OpenStdin = true,
        // The agent undoes everything when its input ends, so its input must end with this harness.
        StdinOnce = true,
        HostConfig = new HostConfig
        {
            NetworkMode = "host",
            PidMode = "host",
            CgroupnsMode = "host",
            UsernsMode = "host",
            CapAdd = withOptional ? [.. Capabilities, Optional] : Capabilities,
            SecurityOpt = ["seccomp=unconfined", "apparmor=unconfined"],
            // Network and process settings are files in /proc.
            MaskedPaths = [],
            ReadonlyPaths = [],
            DeviceCgroupRules = Devices,
            Binds = ["/dev:/dev", $"/sys/fs/cgroup:{MemoryHierarchy.OfMachine}", $"{Volume}:{Disks}"],
            // The mount is not recursive, because a copy of the disk mounts below it would keep other runs from cutting their power.
            Mounts = Volumes is null ? [] :
            [
                new Mount { Type = "bind", Source = Volumes, Target = Volumes, BindOptions = new BindOptions { NonRecursive = true } },
            ],
            AutoRemove = true,
        },
    };
}
