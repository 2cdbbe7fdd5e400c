using RaftTorture.Docker;
using RaftTorture.Docker.Helper;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Running.Clusters;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Cli.Doctor;

/// <summary>
/// Removes what killed harness processes left behind, on this machine and in the container engine. It does not touch what belongs to a
/// running harness.
/// </summary>
public static class Sweep
{
    /// <returns>A sentence for each thing that was removed or could not be searched for; empty if nothing was left.</returns>
    public static async Task<IReadOnlyList<string>> RunAsync(CancellationToken cancellation)
    {
        var sentences = new List<string>(RunRegistry.OfThisMachine.End());
        if (OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess)
        {
            await using var kernel = new OwnKernel();
            sentences.AddRange(await OfEngineAsync(kernel, cancellation));
            sentences.AddRange(await KernelSweep.EndAsync(kernel, cancellation));
        }
        else
        {
            sentences.AddRange(await OfEngineAsync(null, cancellation));
        }

        return sentences;
    }

    /// <summary>Cleans the container engine. A failure to connect is reported only if this machine is expected to have one.</summary>
    /// <param name="here">This machine, if the user may change its firewall, mounts and control groups; else null.</param>
    private static async Task<IReadOnlyList<string>> OfEngineAsync(IKernel? here, CancellationToken cancellation)
    {
        try
        {
            using var engine = await ContainerEngine.ConnectAsync(cancellation);
            return here is not null && engine.IsLocal
                ? await new DockerLeftovers(engine, here).EndAsync(cancellation)
                : await ThroughHelperAsync(engine, cancellation);
        }
        catch (Exception failure) when (failure.IsOfEngine())
        {
            return EngineEndpoint.IsExpected ? [$"could not search the container engine: {failure.InOneLine()}"] : [];
        }
    }

    private static async Task<IReadOnlyList<string>> ThroughHelperAsync(ContainerEngine engine, CancellationToken cancellation)
    {
        try
        {
            var labels = RunLabels.OfOwn($"clean-{Guid.NewGuid():n}");
            await using var helper = await HelperContainer.StartAsync(engine, new HelperSpec($"{labels.Prefix}-helper", labels.All), cancellation);
            return await EngineSweep.EndAsync(engine, helper.Kernel, cancellation);
        }
        catch (Exception failure) when (failure is ClusterException or KernelException)
        {
            return [$"could not search the engine's machine for firewall rules, disks and control groups: {failure.InOneLine()}", .. await new DockerLeftovers(engine).EndAsync(cancellation)];
        }
    }
}
