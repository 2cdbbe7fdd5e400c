using System.Collections.Immutable;
using System.Text.RegularExpressions;
using NUnit.Framework;
using RaftTorture.Raft;
using RaftTorture.Simulation;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Nodes;

namespace RaftTorture.TestKit;

/// <summary>The simulator's cluster, driven by a test: the test is its clients, its operators and its faults. All invariants are checked meanwhile.</summary>
internal sealed partial class ScriptedCluster
{
    private const int TickMs = 5;
    private const int HeartbeatMs = 50;

    /// <summary>Longer than a node needs for a request, and shorter than a message takes.</summary>
    private const int RequestUs = 100;

    private readonly ClusterOptions _options;
    private readonly SimulatedCluster _cluster;
    private readonly AppliedEntries _applied = new();
    private readonly SortedDictionary<string, int> _effects = new(StringComparer.Ordinal);
    private bool _hasCampaigned;

    public ScriptedCluster(ClusterOptions options)
    {
        _options = options;
        var setup = new NodeSetup
        {
            Founders = [.. Enumerable.Range(1, options.Nodes).Select(number => new NodeId(number))],
            Configure = options.Configure,
            Plan = NodeSetup.DefaultPlan with { SnapshotBytesPerBatch = options.SnapshotBytesPerBatch },
            Storage = options.Storage,
            MinFlushUs = options.MaxFlushUs / 10,
            MaxFlushUs = options.MaxFlushUs,
            TickUs = options.TimersRun ? TickMs * 1000 : 0,
            Hooks = options.Hooks with { Effects = effects => Seen(options.Hooks.Effects(effects)) },
            Invariants = [_applied, new RefusalIsFinal()],
        };
        _cluster = new SimulatedCluster(
            setup, options.Nodes + options.Spares, options.Network, new Prng(options.Seed), () => $"seed {options.Seed}", options.Overlooked, options.Trace)
        {
            Lets = (_, message) => !_traps.Any(trap => trap.Catches(message)),
        };
        _cluster.Timeline.RunTo(1); // The nodes start and connect.
    }

    public ScriptedCluster(int nodes)
        : this(new ClusterOptions { Nodes = nodes })
    {
    }

    public long NowMs => _cluster.Timeline.NowMs;

    /// <summary>All nodes in order of id, members or not.</summary>
    public IReadOnlyList<SimulatedNode> Nodes => _cluster.Nodes;

    public IEnumerable<NodeId> Ids => Nodes.Select(node => node.Id);

    /// <summary>The members according to the leader; the founding members while there is none.</summary>
    public IReadOnlyList<SimulatedNode> Members =>
        Leader is { } leader ? [.. leader.Core.Configuration.Members.Select(member => this[member.Id])] : [.. Nodes.Take(_options.Nodes)];

    /// <summary>What state machines have applied.</summary>
    public AppliedEntries Applied => _applied;

    /// <summary>How often the nodes had each kind of effect, by its name.</summary>
    public IReadOnlyDictionary<string, int> Effects => _effects;

    /// <summary>The last steps that had an effect.</summary>
    public StepLog Steps => _cluster.Steps;

    /// <summary>
    /// The <see cref="Steps"/> with their times cut to whole milliseconds. The fractions are only the nodes' processing time.
    /// </summary>
    public string Transcript => PartsOfMilliseconds().Replace($"{Steps}", " ms");

    /// <summary>The leader that a majority of its voters follows. An old leader that was cut off may still consider itself one.</summary>
    public SimulatedNode? Leader => Nodes.FirstOrDefault(node => node.IsLeader && 2 * FollowersOf(node) > node.Core.Configuration.Voters.Length);

    public Term HighestTerm => Nodes.Max(node => node.Core.Term);

    public SimulatedNode this[NodeId id] => _cluster[id];

    public void Run(long durationMs) => _cluster.Timeline.RunTo(NowMs + durationMs);

    /// <summary>Runs until nothing is left to happen.</summary>
    public void Settle()
    {
        if (_options.TimersRun)
            throw new InvalidOperationException("a cluster whose timers run never settles: use Run or RunUntil");
        while (_cluster.Timeline.TryStep(long.MaxValue))
        {
        }
    }

    /// <summary>Runs event by event until the condition holds.</summary>
    /// <exception cref="TimeoutException">It did not hold within that virtual time. The message has the last steps.</exception>
    public void RunUntil(Func<bool> condition, long maxMs = 10_000)
    {
        var untilUs = _cluster.Timeline.NowUs + (maxMs * 1000);
        while (!condition())
        {
            if (!_cluster.Timeline.TryStep(untilUs))
                throw new TimeoutException($"did not happen within {maxMs} ms; {Steps}");
        }
    }

    /// <summary>Runs until a majority follows one leader that is not <paramref name="otherThan"/>.</summary>
    public NodeId ElectLeader(NodeId? otherThan = null, long maxMs = 10_000)
    {
        RunUntil(() => Leader is { } leader && leader.Id != otherThan, maxMs);
        return Leader!.Id;
    }

    /// <inheritdoc cref="ElectLeader"/>
    public SimulatedNode ElectedLeader() => this[ElectLeader()];

    /// <summary>Ends all faults, then runs until all members agree.</summary>
    public void Converge(long maxMs = 10_000)
    {
        Heal();
        NetworkConditions = _options.Network;
        foreach (var node in Nodes)
            node.Start();
        Agree(maxMs);
    }

    /// <summary>Runs until the logs of all members are equal and applied to their end.</summary>
    public void Agree(long maxMs = 10_000)
    {
        ElectLeader(maxMs: maxMs);
        RunUntil(
            () => Leader is { Core.LastIndex: var last } && Members.All(node => node.IsUp && node.Replica.AppliedIndex == last && node.Core.LastIndex == last),
            maxMs);
    }

    /// <summary>Checks that all members have the same state, and that every acknowledged write is in it.</summary>
    public void AssertNothingIsLost()
    {
        Assert.That(Members.Select(node => node.Replica.StateHash).Distinct().Count(), Is.EqualTo(1));
        var acknowledged = Writes.Where(write => write.Outcome == Outcome.Ok).Select(write => $"{write}").ToArray();
        Assert.That(Applied.Commands.Intersect(acknowledged), Is.EquivalentTo(acknowledged));
    }

    /// <summary>Advances the node's clock until its election timeout expires. Its vote requests are not delivered yet.</summary>
    public void StartCampaign(NodeId node)
    {
        _hasCampaigned = false;
        for (var elapsedMs = 0; elapsedMs < 10_000; elapsedMs += TickMs)
        {
            PassTime(node, TickMs);
            if (_hasCampaigned)
                return;
        }

        throw new TimeoutException($"{node} does not campaign; {Steps}");
    }

    /// <summary>Makes the node start an election, and runs until the cluster is idle.</summary>
    public void Campaign(NodeId node)
    {
        StartCampaign(node);
        Settle();
    }

    /// <summary>Makes the node start elections until it leads. That takes several if its term is behind.</summary>
    public void Elect(NodeId node)
    {
        for (var tries = 0; !this[node].IsLeader; tries++)
        {
            if (tries == 10)
                throw new TimeoutException($"{node} is not elected; {Steps}");
            Campaign(node);
        }
    }

    /// <summary>Makes a leader send a heartbeat, and runs until the cluster is idle.</summary>
    public void Beat(NodeId leader)
    {
        PassTime(leader, HeartbeatMs);
        Settle();
    }

    /// <summary>Advances the clock of only one node.</summary>
    public void PassTime(NodeId node, int durationMs)
    {
        this[node].Clock.Jump(_cluster.Timeline.NowUs, durationMs);
        this[node].Look();
    }

    [GeneratedRegex(@"\.\d{3} ms", RegexOptions.CultureInvariant)]
    private static partial Regex PartsOfMilliseconds();

    /// <summary>How many voters follow it, itself included if it is one.</summary>
    private int FollowersOf(SimulatedNode leader) => leader.Core.Configuration.Voters.Select(voter => this[voter])
        .Count(node => node.IsUp && node.Core.Term == leader.Core.Term && node.Core.Leader == leader.Id);

    private ImmutableArray<Effect> Seen(ImmutableArray<Effect> effects)
    {
        foreach (var effect in effects)
        {
            var kind = effect.GetType().Name;
            _effects[kind] = _effects.GetValueOrDefault(kind) + 1;
            _hasCampaigned |= effect is Effect.Send { Message: Message.RequestVote } or Effect.RoleChanged { Role: Role.Leader };
        }

        return effects;
    }
}

/// <summary>Records what state machines apply. It rejects nothing.</summary>
internal sealed class AppliedEntries : Invariant
{
    private readonly Dictionary<(NodeId Node, int Life), List<Entry>> _byLife = [];

    /// <summary>All committed entries in order of the log.</summary>
    public List<Entry> Entries { get; } = [];

    /// <summary>The commands of <see cref="Entries"/>.</summary>
    public IEnumerable<string> Commands => Entries.Select(StepText.CommandOf);

    /// <summary>The entries that a node has applied since it started, in order.</summary>
    public IReadOnlyList<Entry> By(SimulatedNode node) => _byLife.GetValueOrDefault((node.Id, node.Life)) ?? [];

    public override void OnApply(NodeId node, int incarnation, Entry entry, ulong stateHash)
    {
        if (entry.Index.Value == Entries.Count + 1)
            Entries.Add(entry);
        if (!_byLife.TryGetValue((node, incarnation), out var applied))
            _byLife.Add((node, incarnation), applied = []);
        applied.Add(entry);
    }
}

/// <summary>Shortcuts for reading and setting the state of a node in tests.</summary>
internal static class SimulatedNodeExtensions
{
    extension(SimulatedNode node)
    {
        /// <summary>The commands in its log; <c>-</c> is the empty entry of a new leader.</summary>
        public IReadOnlyList<string> Commands => [.. node.Core.Entries.Select(StepText.CommandOf)];

        /// <summary>How long an fsync takes, in milliseconds.</summary>
        public int FlushMs
        {
            set => (node.MinFlushUs, node.MaxFlushUs) = (value * 1000, value * 1000);
        }
    }
}

/// <summary>The node ids that tests use.</summary>
public static class Nodes
{
    public static readonly NodeId N1 = new(1);
    public static readonly NodeId N2 = new(2);
    public static readonly NodeId N3 = new(3);
    public static readonly NodeId N4 = new(4);
    public static readonly NodeId N5 = new(5);
}
