using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;

namespace RaftTorture.Worlds;

/// <summary>A world that is ready for a plan: it declares the faults that work on this machine, and creates the cluster.</summary>
/// <remarks>The cluster takes over whatever the world has started. Without a cluster, disposal removes it.</remarks>
/// <param name="Node">The program or image under test, as the report names it.</param>
/// <param name="WhyUnsupported">See <see cref="ICluster.WhyUnsupported"/>.</param>
public sealed record PreparedWorld(string Node, Func<FaultKind, string?> WhyUnsupported, CreateCluster Create) : IAsyncDisposable
{
    /// <summary>A resource that is disposed with this world; null if there is none.</summary>
    public IAsyncDisposable? Owned { get; init; }

    /// <summary>
    /// What the world cannot do here, or leaves out of the system's configuration. They are printed before any node starts.
    /// </summary>
    internal IReadOnlyList<string> Warnings { get; init; } = [];

    public ValueTask DisposeAsync() => Owned?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>A world whose clusters are <see cref="WorldCluster"/>s.</summary>
    /// <param name="createWorld">Gets the system of the run, the run directory and the id of the run.</param>
    internal static PreparedWorld For(
        Plan plan, SystemFactory factory, WorldAbilities abilities, Func<ISystem, string, string, IWorld> createWorld) =>
        new(plan.System, abilities.WhyUnsupported, (runDirectory, runId) =>
        {
            var context = new SystemContext(plan) { RunDirectory = Path.GetFullPath(runDirectory), RunId = runId };
            var system = factory.Make(context);
            var options = WorldClusterOptions.Of(plan, runDirectory, abilities) with
            {
                DiskSizeMib = factory.DiskSizeMib,
                OtherVersion = factory.Other?.Make(context),
                Faults = factory.Faults,
                Operations = factory.Checks(plan).Operations,
                IsForExperiments = factory.IsForExperiments,
            };
            return new WorldCluster(plan.Nodes, system, createWorld(system, runDirectory, runId), options);
        });
}

/// <summary>Creates a cluster without starting it.</summary>
/// <param name="runDirectory">Each node gets <c>nodes/ID/data</c> and <c>nodes/ID/node.log</c> here. The files remain after the run.</param>
/// <param name="runId">Unique among all runs; only characters that a file name may have.</param>
public delegate ICluster CreateCluster(string runDirectory, string runId);
