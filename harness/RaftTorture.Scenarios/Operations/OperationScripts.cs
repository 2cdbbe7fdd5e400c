using System.Diagnostics;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;

namespace RaftTorture.Scenarios.Operations;

/// <summary>The script of each <see cref="OperationTest"/>. It begins on a healthy cluster, and a step that fails ends it.</summary>
internal static class OperationScripts
{
    /// <summary>How long a resolver may cache an address or a failed lookup. It is the default of the JVM and of Kubernetes' DNS.</summary>
    private const long ResolverCacheNs = 30_000_000_000;

    public static Func<OperationSteps, IEnumerable<Move>> For(OperationTest test) =>
        test == OperationTest.GracefulRestart ? GracefulRestart
        : test == OperationTest.Upgrade ? Upgrade
        : test == OperationTest.Downgrade ? Downgrade
        : test == OperationTest.EmptyDisk ? EmptyDisk
        : test == OperationTest.NewAddress ? NewAddress
        : test == OperationTest.SingleNode ? SingleNode
        : throw new UnreachableException(test.Name);

    private static IEnumerable<Move> GracefulRestart(OperationSteps steps)
    {
        yield return steps.WriteAndSnapshot();
        foreach (var node in steps.LeaderLast())
        {
            yield return steps.RestartGracefully([node]);
            yield return steps.AwaitRejoin(node, $"after the graceful restart of {node}");
        }

        yield return new Move.Call(RestartAll(steps, "all nodes"));
        steps.Pass("each node was shut down and restarted in turn, then all at once, and then all were killed and restarted");
    }

    /// <summary>Restarts the cluster gracefully, and then crashes it, in case the first restart has left something stale on disk.</summary>
    /// <remarks>A leader can repair what one node has lost. Nothing repairs a loss on all nodes.</remarks>
    private static IEnumerable<Move> RestartAll(OperationSteps steps, string nodes)
    {
        yield return steps.RestartGracefully(steps.Nodes);
        yield return steps.AwaitWrites($"after a graceful restart of {nodes}");
        yield return steps.Write();
        yield return steps.Restart(new Fault.Kill(steps.Nodes));
        yield return steps.AwaitWrites($"after a crash of {nodes}");
    }

    private static IEnumerable<Move> Upgrade(OperationSteps steps) => ChangeVersion(steps, NodeVersion.Other, "upgrade");

    /// <summary>Rolls back an upgrade. It starts on the old version, as a cluster created by the new one may use unknown formats.</summary>
    private static IEnumerable<Move> Downgrade(OperationSteps steps)
    {
        foreach (var node in steps.LeaderLast())
        {
            yield return steps.Apply(new Fault.RollingRestart([node], NodeVersion.Other));
            yield return steps.AwaitRejoin(node, $"after the upgrade of {node}");
        }

        yield return new Move.Call(ChangeVersion(steps, NodeVersion.First, "downgrade"));
    }

    private static IEnumerable<Move> EmptyDisk(OperationSteps steps)
    {
        yield return steps.WriteAndSnapshot();
        var outcomes = new List<string>();
        var hasRefusal = false;
        Fault.Wipe? wipe = null;
        foreach (var state in (string[])["a busy", "an idle"])
        {
            yield return steps.AwaitLeader();

            // The wiped node may be down or have no vote yet, so wiping another one could leave no majority.
            wipe = wipe is not null && !steps.Leads(wipe.Node) ? wipe : new(steps.Follower());
            var node = wipe.Node;
            var when = $"after the disk of {node} was emptied in {state} cluster";
            var applied = steps.IsDown(node) ? steps.Replicas.Remove(node).Min(steps.AppliedBy) : steps.AppliedBy(node);
            yield return steps.Wipe(wipe);
            if (outcomes is [])
                steps.ResumeLoad();
            yield return steps.Start(wipe, when);
            yield return steps.AwaitApplied(node, applied, when);
            steps.ResumeLoad();
            yield return steps.AwaitCatchUp(node, when);
            yield return steps.AwaitWrites(when);
            hasRefusal |= steps.IsDown(node);
            outcomes.Add(steps.IsDown(node) ? $"{node} exited in {state} cluster"
                : steps.ReportsApplied || outcomes is [] ? $"{node} caught up in {state} cluster"
                : $"{node} caught up when {state} cluster got writes again");
        }

        var summary = $"with an empty disk, {string.Join(", and ", outcomes)}; the other nodes kept accepting writes";
        if (steps.CanStartAlone)
        {
            var (founder, hasMajority) = (new Fault.Wipe(steps.Nodes[0]), false);
            var when = $"after the disk of {founder.Node} was emptied";
            yield return steps.Wipe(founder);

            // The others have no majority if the node that was wiped before is down, or has returned without a vote.
            if (!steps.IsDown(wipe!.Node))
                yield return steps.TryWrites(succeeds => hasMajority = succeeds);
            yield return steps.StartAlone(founder, when);
            if (hasMajority)
                yield return steps.AwaitCatchUp(founder.Node, when);
            hasRefusal |= !hasMajority || steps.IsDown(founder.Node);
            summary += $"; {founder.Node} founded no second cluster";
        }

        steps.Pass(summary, hasRefusal);
    }

    private static IEnumerable<Move> NewAddress(OperationSteps steps)
    {
        var moved = steps.Follower();
        var (move, restarted) = (new Fault.ChangeAddress(moved), steps.LeaderLast().First(node => node != moved));
        var (whileAway, afterReturn) = ($"while the name {moved} did not resolve", $"after the address of {moved} had changed");
        yield return steps.Apply(move);
        yield return steps.Restart(new Fault.Kill([restarted]), whileAway);
        yield return steps.AwaitWrites(whileAway);
        steps.ExtendDeadlines(ResolverCacheNs);
        steps.Moved = moved;
        yield return steps.Start(move, "at a new address");
        yield return steps.AwaitRejoin(moved, afterReturn);

        // The restarted node may have cached a failed lookup, and the others the old address. So far only the leader has been tested.
        foreach (var peer in steps.Replicas.Remove(moved))
            yield return steps.RequireInQuorum(moved, peer, afterReturn);
        steps.Pass($"{restarted} restarted {whileAway}, and {moved} caught up at a new address");
    }

    private static IEnumerable<Move> SingleNode(OperationSteps steps)
    {
        var kill = new Fault.Kill(steps.Nodes);
        Fault[] crashes = steps.CanCutPower ? [kill, new Fault.CutPower(steps.Nodes)] : [kill];

        // A snapshot would make up for a log that is not durable, so the first round has none.
        foreach (var hasSnapshot in (bool[])[false, true])
        {
            foreach (var crash in crashes)
            {
                yield return hasSnapshot ? steps.WriteAndSnapshot() : steps.Write();
                yield return steps.Restart(crash);
                yield return steps.AwaitWrites("after the only node was restarted");
            }
        }

        steps.Pass($"the only node was restarted after two kills{(steps.CanCutPower ? " and two power cuts" : ", but had no power cut")}");
    }

    /// <summary>
    /// Moves the nodes to a version one by one. The first and the last node are made to lag while they alone have their version.
    /// </summary>
    /// <remarks>A node that lags cannot be elected, so the other version must lead and bring it up to date.</remarks>
    private static IEnumerable<Move> ChangeVersion(OperationSteps steps, NodeVersion version, string change)
    {
        yield return steps.WritePastSnapshot();
        var first = steps.Follower();
        var rest = steps.LeaderLast().Remove(first);
        yield return steps.Apply(new Fault.RollingRestart([first], version));
        yield return steps.AwaitRejoin(first, $"after the {change} of {first}");
        yield return new Move.Call(Lag(first, $"while only {first} was {change}d"));
        foreach (var node in rest)
        {
            if (node == rest[^1])
                yield return new Move.Call(Lag(node, $"while all nodes but {node} were {change}d"));

            // Under load the node could fall behind, and the leader's snapshot would replace any data that it has misread.
            yield return steps.PauseLoad();
            yield return steps.Apply(new Fault.RollingRestart([node], version));
            steps.ResumeLoad();
            yield return steps.AwaitRejoin(node, $"after the {change} of {node}");
        }

        // A migration may run again at the next start, and undo what was written since.
        yield return steps.Write();
        yield return new Move.Call(RestartAll(steps, $"the {change}d cluster"));
        steps.Pass($"the nodes were {change}d one by one and restarted, and each version brought a lagging node of the other up to date"
            + (steps.HasMissedSnapshot ? "; snapshots were not confirmed" : ", after a snapshot"));

        IEnumerable<Move> Lag(string node, string when)
        {
            var stop = new Fault.Kill([node]);
            yield return steps.Apply(stop);
            yield return steps.AwaitWrites($"{when}, and {node} was down");
            yield return steps.WritePastSnapshot();
            yield return steps.Start(stop, when);
            yield return steps.AwaitCatchUp(node, when);
            yield return steps.ReadAsLeader(node);
            yield return steps.AwaitWrites(when);
        }
    }
}
