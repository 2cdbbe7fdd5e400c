using System.Collections.Immutable;
using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>An episode without a script: each move begins something, and after a few bursts the next falls into its middle.</summary>
/// <remarks>Its moves are faults, so a walk is written, shrunk and audited like any episode.</remarks>
internal static class Walk
{
    public const string Name = "walk";

    public const int MaxDeliveries = 99;

    private const string Leader = "leader", Same = "same", Subject = "node";

    /// <summary>The leader of the moment, the others in their order, the node of the move before, and that of the activity.</summary>
    public static readonly ImmutableArray<string> Roles = [Leader, "second", "third", "fourth", Same, Subject];

    /// <summary>Without these, most walks would end in a cluster that only waits.</summary>
    private static readonly string[] Essential = ["isolate", "heal", "writes", "rejoin"];

    /// <summary>Draws moves from about half of the kinds, so that each of them comes often (swarm testing, Groce et al. 2012).</summary>
    public static FaultAt[] CreateRandom(Activity activity, IEnumerable<FuzzFault> possible, int count, ref SeededRandom random)
    {
        var bag = new List<FuzzFault>();
        foreach (var move in possible.Where(each => each.Steps.HasFlag(StepKind.Move)))
        {
            if (Essential.Contains(move.Name) || random.Below(2) == 0)
                bag.Add(move);
        }

        List<string> roles = [Leader, Same, activity.IsWalk ? Same : Subject, .. Roles.Take(activity.MinNodes)];
        var moves = new FaultAt[bag is [] ? 0 : count];
        for (var n = 0; n < moves.Length; n++)
        {
            var deliveries = random.Below(4) == 0 ? 20 + random.Below(20) : random.Below(7);
            moves[n] = new(random.Pick(bag), new StepId(StepKind.Move, deliveries)) { Role = random.Pick(roles) };
        }

        return moves;
    }

    public static void Run(EpisodeRun run)
    {
        var c = run.Conductor;
        c.Chains.Extend(run.Leader, c.Others(run.Leader), run.Start.Lag ?? Chains.Count);
        run.Steps.Add(new(StepId.End));
        foreach (var move in run.Episode.Faults)
            RunAction(run, move);
        if (c.Links.HasAny)
            LastingFaults.End(run);
    }

    /// <summary>Makes an action, in a walk or after a fault of any other episode.</summary>
    public static void RunAction(EpisodeRun run, FaultAt move)
    {
        var c = run.Conductor;
        var leader = run.CurrentLeader ?? c.Others().MaxBy(node => node.Term)!;
        Member[] nodes = [leader, .. c.Others(leader)];
        var named = move.Role == Same ? run.Node : move.Role == Subject ? run.Subject : null;
        var node = named is { IsWiped: false } ? named : nodes[Roles.IndexOf(move.Role!) % nodes.Length];
        var burst = move.Kind.NeedsBurst ? FindBurst(c, node, leader) : null;
        if (burst is not null || !move.Kind.NeedsBurst)
            run.Inject(move, node, node == leader ? nodes[1 % nodes.Length] : leader, burst);
        var connected = Array.FindAll(c.All, each => each != run.Absent);
        Deliver(c, connected, move.Step.Number, new SeededRandom(move.Step.Number).Fork(move.Kind.Name));
    }

    /// <summary>The largest burst from or to a node. If there is none, the leader gets a write.</summary>
    private static Burst? FindBurst(Conductor c, Member node, Member leader)
    {
        if (Largest() is null)
            c.Write(leader);
        return Largest();

        Burst? Largest() =>
            c.Network.Waiting([node], c.All).Concat(c.Network.Waiting(c.All, [node])).Where(e => e.Bytes > 0).MaxBy(burst => burst.Bytes);
    }

    /// <summary>Delivers bursts, link by link in a drawn order. Time passes for all nodes when nothing is left to deliver.</summary>
    private static void Deliver(Conductor c, Member[] nodes, int count, SeededRandom random)
    {
        const int maxEmptyBursts = 200;
        for (var (ticks, empty) = (0, 0); count > 0 && ticks < c.Profile.Ticks(2 * SystemProfile.LongestTimeout) && empty < maxEmptyBursts;)
        {
            if (c.Network.Waiting(nodes, nodes).DistinctBy(burst => (burst.Connection, burst.From)).ToList() is [_, ..] oldest)
            {
                var burst = random.Pick(oldest);
                (count, empty) = burst.Bytes > 0 ? (count - 1, empty) : (count, empty + 1);
                if (burst.FillsBuffer)
                    c.Network.Release(burst, burst.Bytes); // Without the rest, so that the next move may find the sender still writing.
                else
                    c.Network.Release([burst]);
                continue;
            }

            ticks++;
            foreach (var node in random.Shuffle(nodes))
                c.Tick(node);
        }
    }
}
