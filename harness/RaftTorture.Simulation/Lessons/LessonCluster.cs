using RaftTorture.Kv;
using RaftTorture.Kv.Api;
using RaftTorture.Simulation.Networks;
using RaftTorture.Simulation.Nodes;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Lessons;

/// <summary>
/// The commands that lesson scripts use. They control a small cluster with a slow network, so that viewers can follow the messages.
/// </summary>
public sealed class LessonCluster
{
    /// <summary>A message takes a tenth of the shortest election timeout.</summary>
    private static readonly NetworkConditions SlowNetwork = new(14_000, 17_000) { KeepsOrder = true };

    private const int TimeoutMs = 1_500;

    /// <summary>The time until a client's request arrives.</summary>
    private const int ToServerMs = 17;

    private readonly SimulatedCluster _cluster;
    private int _written;

    internal LessonCluster(int servers, ulong seed, RunTrace trace)
    {
        var setup = new NodeSetup { Founders = [.. Enumerable.Range(1, servers).Select(number => new NodeId(number))], Configure = AsInThePaper };
        _cluster = new SimulatedCluster(setup, servers, SlowNetwork, new Prng(seed), () => $"a lesson, seed {seed}", trace: trace);
        Wait(10); // Skips the start of the servers.
    }

    /// <summary>The leader of the highest term.</summary>
    /// <exception cref="NotObservedException">There is none.</exception>
    public NodeId Leader => _cluster.Leader?.Id ?? throw new NotObservedException();

    /// <summary>All other servers, in order.</summary>
    public IReadOnlyList<NodeId> Followers => [.. _cluster.Nodes.Select(node => node.Id).Where(id => id != Leader)];

    /// <summary>The next server in the ring.</summary>
    public NodeId NeighbourOf(NodeId server) => new((server.Value % _cluster.Nodes.Count) + 1);

    public void Say(string sentence) => _cluster.Trace!.Caption(sentence);

    public void Wait(int forMs) => _cluster.Timeline.RunTo(_cluster.Timeline.NowMs + forMs);

    /// <summary>Waits until this many servers are candidates in the same term.</summary>
    public void UntilCandidates(int count) =>
        Until(() => _cluster.Nodes.Where(node => Has(node, Role.Candidate)).GroupBy(node => node.Replica.Term).Any(term => term.Count() == count));

    /// <summary>Checks for a split vote: all servers are in one term with two candidates and no leader.</summary>
    /// <exception cref="NotObservedException">There is no split vote.</exception>
    public void ExpectSplitVote()
    {
        var areInOneTerm = _cluster.Nodes.DistinctBy(node => node.Replica.Term).Count() == 1;
        if (!areInOneTerm || _cluster.Nodes.Count(node => Has(node, Role.Candidate)) != 2 || _cluster.Leader is not null)
            throw new NotObservedException();
    }

    /// <summary>Waits for a leader in a higher term than before.</summary>
    public void UntilLeader()
    {
        var before = _cluster.Leader?.Replica.Term ?? default;
        Until(() => _cluster.Leader is { } leader && leader.Replica.Term > before);
    }

    /// <summary>Waits until all running servers that the leader can reach have committed its whole log.</summary>
    public void UntilAgreed() => Until(() => _cluster.Leader is { } leader && _cluster.Nodes.Where(node => node.IsUp && !IsCutOff(node.Id)).All(node =>
        node.Replica.CommitIndex == leader.Replica.LastIndex && node.Replica.StateHash == leader.Replica.StateHash));

    /// <summary>Waits until the leader has committed its last entry.</summary>
    public void UntilCommitted() => Until(() => _cluster[Leader].Replica is var leader && leader.CommitIndex == leader.LastIndex);

    /// <summary>A client sends a write to this server, which leads or believes that it does. Waits until the entry is in its log.</summary>
    public void Write(NodeId server)
    {
        Wait(ToServerMs);
        var (value, before) = ($"{++_written}", _cluster[server].Replica.LastIndex);
        _cluster.Trace!.Asked(server, $"x = {value}");
        _cluster[server].Ask(new KvCall.Write(new LogCommand.Once(new KvCommand.Put("x", value))), answer =>
        {
            if (answer is ClientAnswer.Done)
                _cluster.Trace!.Answered(server, $"x = {value}");
        });
        Until(() => _cluster[server].Replica.LastIndex > before);
    }

    public void Kill(NodeId server) => _cluster[server].Kill();

    public void Start(NodeId server) => _cluster[server].Start();

    /// <summary>Partitions these servers from the others.</summary>
    public void Partition(params IReadOnlyList<NodeId> side) => Border(side, _cluster.Network.Cut);

    public void Heal(params IReadOnlyList<NodeId> side)
    {
        Border(side, _cluster.Network.Mend);
        _cluster.ConnectAll();
    }

    private static RaftConfig AsInThePaper(RaftConfig config) =>
        config with { PreVote = false, CheckQuorum = false, NoOpOnElection = false, SnapshotThreshold = 0 };

    private static bool Has(SimulatedNode node, Role role) => node.IsUp && node.Replica.Role == role;

    private bool IsCutOff(NodeId server) => _cluster.Network.IsCut(server, Leader);

    private void Border(IReadOnlyList<NodeId> side, Action<NodeId, NodeId> change)
    {
        foreach (var (from, to) in _cluster.Border(side))
            change(from, to);

        _cluster.Trace!.Look();
    }

    private void Until(Func<bool> isSeen)
    {
        for (var left = TimeoutMs; !isSeen(); left--)
        {
            if (left == 0)
                throw new NotObservedException();
            Wait(1);
        }
    }
}
