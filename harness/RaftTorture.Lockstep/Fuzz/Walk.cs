using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>A random fault sequence. Each action starts something, and the next one interrupts that after a few bursts.</summary>
/// <remarks>Its actions are faults, so a walk is written, shrunk and checked like any other episode.</remarks>
internal static class Walk
{
    public const int MaxDeliveries = 99;

    private const string Leader = "leader", Same = "same", Subject = "node";

    /// <summary>The targets of an action: the current leader, its followers, the previous action's node, or the activity's node.</summary>
    public static readonly ImmutableArray<string> Roles = [Leader, "second", "third", "fourth", Same, Subject];

    /// <summary>The actions that every walk may use. Without them, most walks would leave the cluster stuck and idle.</summary>
    private static readonly string[] Essential = ["isolate", "heal", "writes", "rejoin"];

    /// <summary>Picks actions from about half of the kinds, so that each kind is frequent (swarm testing, Groce et al. 2012).</summary>
    public static FaultAt[] CreateRandom(Activity activity, IEnumerable<FuzzFault> possible, int count, ref SeededRandom random)
    {
        var bag = new List<FuzzFault>();
        foreach (var action in possible.Where(each => each.Steps.HasFlag(StepKind.Move)))
        {
            if (Essential.Contains(action.Name) || random.Below(2) == 0)
                bag.Add(action);
        }

        List<string> roles = [Leader, Same, activity.IsWalk ? Same : Subject, .. Roles.Take(activity.MinNodes)];
        var actions = new FaultAt[bag is [] ? 0 : count];
        for (var n = 0; n < actions.Length; n++)
        {
            var deliveries = random.Below(4) == 0 ? 20 + random.Below(20) : random.Below(7);
            actions[n] = new(random.Pick(bag), new StepId(StepKind.Move, deliveries)) { Role = random.Pick(roles) };
        }

        return actions;
    }

    public static void Run(EpisodeRun run)
    {
        var c = run.Conductor;
        c.Chains.Extend(run.Leader, c.Others(run.Leader), run.Start.Lag ?? Chains.Count);
        run.Steps.Add(new(StepId.End));
        foreach (var action in run.Episode.Faults)
            RunAction(run, action);
        if (c.Links.HasAny)
            LastingFaults.End(run);
    }

    /// <summary>Takes one action, in a walk or after a fault of any other episode.</summary>
    public static void RunAction(EpisodeRun run, FaultAt action)
    {
        var c = run.Conductor;
        var leader = run.CurrentLeader ?? c.Others().MaxBy(node => node.Term)!;
        Member[] nodes = [leader, .. c.Others(leader)];
        var named = action.Role == Same ? run.Node : action.Role == Subject ? run.Subject : null;
        var node = named is { IsWiped: false } ? named : nodes[Roles.IndexOf(action.Role!) % nodes.Length];
        var burst = action.Kind.NeedsBurst ? FindBurst(c, node, leader) : null;
        if (burst is not null || !action.Kind.NeedsBurst)
            run.Inject(action, node, node == leader ? nodes[1 % nodes.Length] : leader, burst);
        var connected = Array.FindAll(c.All, each => each != run.Absent);
        Deliver(c, connected, action.Step.Number, new SeededRandom(action.Step.Number).Fork(action.Kind.Name));
    }

    /// <summary>Finds the largest burst from or to a node. If there is none, it first sends the leader a write.</summary>
    private static Burst? FindBurst(Conductor c, Member node, Member leader)
    {
        if (Largest() is null)
            c.Create(leader);
        return Largest();

        Burst? Largest() =>
            c.Network.Waiting([node], c.All).Concat(c.Network.Waiting(c.All, [node])).Where(e => e.HasMessage).MaxBy(burst => burst.Bytes);
    }

    /// <summary>Delivers bursts from randomly chosen connections. Time passes for all nodes when nothing is left to deliver.</summary>
    private static void Deliver(Conductor c, Member[] nodes, int count, SeededRandom random)
    {
        const int maxEmptyBursts = 200;
        for (var (ticks, empty) = (0, 0); count > 0 && ticks < c.Profile.Ticks(2 * SystemProfile.LongestTimeout) && empty < maxEmptyBursts;)
        {
            if (c.Network.Waiting(nodes, nodes).DistinctBy(burst => (burst.Connection, burst.From)).ToList() is [_, ..] oldest)
            {
                var burst = random.Pick(oldest);
                (count, empty) = burst.HasMessage ? (count - 1, empty) : (count, empty + 1);
                if (burst.FillsBuffer)
                    c.Network.Release(burst, burst.Bytes); // The rest stays held, so the next action may find the sender mid-write.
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
