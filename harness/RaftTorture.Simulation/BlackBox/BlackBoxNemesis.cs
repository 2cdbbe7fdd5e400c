using System.Diagnostics;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Simulation.Nodes;

namespace RaftTorture.Simulation.BlackBox;

/// <summary>
/// Applies the faults of real runs to a simulated cluster, and polls for the leader. Each fault takes about as long as injecting and
/// confirming it takes in the <c>netns</c> world, so a schedule is no faster here than there.
/// </summary>
/// <param name="pollNs">Returns the current polling interval.</param>
internal sealed class BlackBoxNemesis(SimulatedCluster cluster, Func<long> pollNs)
{
    /// <summary>The supported fault families. The only supported packet fault is a delay.</summary>
    public static readonly ImmutableArray<FaultKind> Kinds =
        [FaultKind.Partition, FaultKind.Kill, FaultKind.Pause, FaultKind.Packet, FaultKind.Power];

    private const int FirewallMs = 20, SilenceMs = 120, SignalMs = 5, PowerMs = 200, StartMs = 700, ShapingMs = 200;

    private ImmutableArray<Link> _cut = [];
    private int _delayMs;

    public ClusterView View { get; private set; } = ClusterView.Nothing;

    /// <summary>Starts polling for the leader.</summary>
    public void Watch()
    {
        var leaders = cluster.Nodes.Where(node => node is { IsLeader: true, IsPaused: false }).ToList();
        var known = View.Observations.Election;
        var latest = leaders.Where(node => node.Replica.Term.Value >= (known?.Term ?? 0)).MaxBy(node => node.Replica.Term);
        if (latest is not null && ($"{latest.Id}", latest.Replica.Term.Value) != (known?.Node, known?.Term))
            known = new ElectionObserved($"{latest.Id}", latest.Replica.Term.Value, cluster.Timeline.NowUs * 1000);
        View = new ClusterView(known?.Node, View.InForce)
        {
            IsLeaderless = latest is null,
            Primaries = [.. leaders.Select(node => $"{node.Id}")],
            Observations = new ClusterObservations { Election = known },
        };
        cluster.Timeline.After(pollNs() / 1000, Watch);
    }

    /// <summary>Runs the cluster until the generator is done.</summary>
    public void Run(IGenerator<Fault> faults)
    {
        for (var step = Ask(faults); step is not Step<Fault>.Done;)
        {
            if (step is Step<Fault>.Emit emit)
                Apply(emit.Item);
            else
                Pass(Math.Max(1, (((Step<Fault>.Pending)step).UntilNs!.Value / 1_000_000) - cluster.Timeline.NowMs));
            step = Ask((step as Step<Fault>.Emit)?.Then ?? ((Step<Fault>.Pending)step).Then);
        }
    }

    public void HealAll()
    {
        while (View.InForce.MinBy(fault => fault.Kind) is { } fault)
            Apply(fault.Heal!);
    }

    /// <summary>Runs the cluster for some time.</summary>
    /// <exception cref="MessageStormException">A node repeats a message endlessly.</exception>
    public void Pass(long ms)
    {
        const int maxEventsPerMs = 2_000;
        var (untilMs, maxEvents) = (cluster.Timeline.NowMs + ms, cluster.Timeline.Played + ((ms + 100) * maxEventsPerMs));
        while (cluster.Timeline.TryStep(untilMs * 1000))
        {
            if (cluster.Timeline.Played > maxEvents)
                throw new MessageStormException();
        }

        cluster.Timeline.RunTo(untilMs);
    }

    private Step<Fault> Ask(IGenerator<Fault> faults) => faults.Next(new Context(cluster.Timeline.NowUs * 1000, 0, [0]) { Cluster = View });

    private void Apply(Fault fault)
    {
        if (fault.Heal is not null)
            View = View with { InForce = View.InForce.Add(fault) };
        var (beforeMs, effect, afterMs) = EffectOf(fault);
        Pass(beforeMs);
        effect();
        Pass(afterMs);
        View = View with { InForce = View.InForce.RemoveAll(healed => fault.Equals(healed.Heal)) };
    }

    private (int BeforeMs, Action Effect, int AfterMs) EffectOf(Fault fault) => fault switch
    {
        Fault.Partition partition => (FirewallMs + _delayMs, () => Cut(partition.Cut), SilenceMs + (2 * _delayMs)),
        Fault.HealPartition => (FirewallMs, () => Cut([]), FirewallMs + _delayMs),
        Fault.Packet packet => (FirewallMs, () => Slow(packet.Links, packet.DelayMs), ShapingMs + packet.DelayMs),
        Fault.HealPacket => (FirewallMs, () => Slow([], 0), ShapingMs),
        Fault.Kill kill => (SignalMs, Each(kill.Nodes, node => node.Kill()), FirewallMs),
        Fault.CutPower cut => (SignalMs, Each(cut.Nodes, node => node.CutPower()), PowerMs),
        Fault.Pause pause => (SignalMs, Each(pause.Nodes, node => node.Pause()), SignalMs),
        Fault.Resume resume => (SignalMs, Each(resume.Nodes, node => node.Resume()), SignalMs),
        Fault.Start start => (StartMs, Each(start.Nodes, node => node.Start()), FirewallMs),
        Fault.RestorePower restore => (StartMs, Each(restore.Nodes, node => node.Start()), FirewallMs),
        _ => throw new UnreachableException($"{fault}"),
    };

    private Action Each(ImmutableArray<string> nodes, Action<SimulatedNode> act) => () =>
    {
        foreach (var node in nodes)
            act(cluster[NodeId.Parse(node)]);
    };

    private void Cut(ImmutableArray<Link> links)
    {
        foreach (var link in _cut)
            cluster.Network.Mend(NodeId.Parse(link.From), NodeId.Parse(link.To));
        foreach (var link in _cut = links)
            cluster.Network.Cut(NodeId.Parse(link.From), NodeId.Parse(link.To));
        cluster.ConnectAll();
    }

    private void Slow(ImmutableArray<Link> links, int delayMs)
    {
        _delayMs = delayMs;
        foreach (var (from, to) in cluster.Nodes.SelectMany(_ => cluster.Nodes, (from, to) => (from.Id, to.Id)))
            cluster.Network.Slow(from, to, links.Contains(new Link($"{from}", $"{to}")) ? delayMs * 1000L : 0);
    }
}

/// <summary>Nodes send messages faster than real ones could. A real cluster in this state would be unavailable.</summary>
internal sealed class MessageStormException() : Exception("nodes repeat a message endlessly");
