using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Faults.Paced;

/// <summary>The end of a run with a paced load: it restarts all nodes, and reads each of them as the leader.</summary>
/// <remarks>The load of the run must go on beside each of its generators, which run one after the other.</remarks>
public sealed class ReplicaExam
{
    /// <summary>The cause that is recorded for faults whose only purpose is to read the replicas.</summary>
    public const string Examination = "examination of replicas";

    /// <summary>
    /// How often each node is tried. A node that was already read may win the election, and a leader may step down before it is read.
    /// </summary>
    private const int Attempts = 4;

    /// <summary>No node is retried after this many liveness limits, so that a slow or broken system cannot hold up its verdict.</summary>
    private const int RetryLimits = 3;

    /// <summary>An attempt before the others, which finds the voters: a transfer to a standby fails far sooner than an election.</summary>
    private const int OnlyTransfers = -1;

    /// <summary>The nodes that were read as the leader.</summary>
    private readonly HashSet<string> _voters = [];
    private readonly Scene _scene;
    private readonly SeededRandom _random;
    private readonly bool _mayCrash;

    /// <param name="mayCrash">Whether all nodes are crashed, if the run has kills or power cuts.</param>
    internal ReplicaExam(Scene scene, SeededRandom random, bool mayCrash) => (_scene, _random, _mayCrash) = (scene, random, mayCrash);

    /// <summary>The time limit for reading one replica. It is a thirtieth of the fault phase, because each replica is read twice.</summary>
    public long ReadBudgetNs => (long)(Math.Max(0.5, _scene.Plan.TimeLimitSeconds / 30) * 1e9);

    /// <summary>Whether <see cref="CrashAll"/> does anything.</summary>
    public bool CanCrash => _scene.CanCrash && _mayCrash;

    /// <summary>Whether each node is made the leader in turn. That needs faults, so a run without any does not do it.</summary>
    public bool CanElect => _scene.ReportsLeader && !NemesisCatalog.Kinds(_scene.Plan).IsEmpty;

    /// <summary>How many nodes do not vote.</summary>
    public int Standbys => Math.Max(0, _scene.Plan.Nodes.Length - (_scene.Traits.Voters ?? int.MaxValue));

    /// <summary>
    /// Crashes all nodes at once and leaves them down. It uses a power cut if the run has them, otherwise a kill, and does nothing if the
    /// run has neither.
    /// </summary>
    public IGenerator<Fault> CrashAll() => new Script(_scene, CanCrash ? CrashAllMoves() : []);

    /// <summary>
    /// Ends the workload, makes each of the nodes the leader in turn, and reads keys from it. It may leave faults active.
    /// </summary>
    /// <param name="nodes">Empty to read from any node.</param>
    /// <param name="examined">
    /// Called for each node that responded, with its name, the number of keys that it returned, and the number of all keys.
    /// </param>
    /// <param name="passes">For a node, the time to wait before each pass over its keys; null for one pass.</param>
    public IGenerator<Fault> ReadReplicas(
        IReadOnlyList<string> nodes, IReadOnlyList<string> keys, Action<string, int, int> examined,
        Func<string?, IEnumerable<long>>? passes = null)
    {
        _scene.IsLoadOver = true;
        _scene.EndScript();
        return new Script(_scene, ReadMoves([.. nodes], [.. ContendedKeys(keys)], examined, passes ?? (_ => [0])));
    }

    /// <summary>
    /// Lists the keys of the history that may have a value, the most likely to reveal a bug first. Do not call it while the load runs.
    /// </summary>
    public IEnumerable<string> ByRisk(IReadOnlyList<string> keys) => _scene.Load.KeysByRisk(0).Union(ContendedKeys(keys));

    private static IEnumerable<string> ContendedKeys(IEnumerable<string> keys) => keys.Where(key => !MixedWorkload.IsWrittenOnce(key));

    private IEnumerable<Move> CrashAllMoves()
    {
        _scene.Begin(Examination, _random.Fork(Examination));
        if (_scene.Has(FaultKind.Power))
            yield return new Fault.CutPower(_scene.Up);
        else if (_scene.Has(FaultKind.Kill))
            yield return new Fault.Kill(_scene.Up);
    }

    private IEnumerable<Move> ReadMoves(
        List<string> left, IReadOnlyList<string> keys, Action<string, int, int> examined, Func<string?, IEnumerable<long>> passes)
    {
        _scene.Absence = null;
        _scene.Begin(Examination, _random.Fork(Examination));
        var audits = new SortedDictionary<string, Audit>(StringComparer.Ordinal);
        if (left.Count == 0 || !_scene.ReportsLeader)
        {
            yield return new Move.Call(Read(leader: null));
            yield break;
        }

        // The last leader stays cut off until the next election. It is behind by then, so it cannot win.
        var retriesEndNs = _scene.NowNs + (long)(RetryLimits * _scene.Plan.LivenessSeconds * 1e9);
        string[] order = Standbys == 0 ? [.. left] : [.. left.OrderByDescending(_voters.Contains)];
        var firstAttempt = Standbys > 0 && _scene.Has(FaultKind.Transfer) ? OnlyTransfers : 0;
        var attempts = Enumerable.Range(firstAttempt, Attempts - firstAttempt).SelectMany(attempt => order.Select(node => (attempt, node)));
        var hasSucceeded = false;
        foreach (var (attempt, wanted) in attempts)
        {
            if (IsComplete() || (attempt > 0 && _scene.NowNs > retriesEndNs))
                yield break;
            if (!left.Contains(wanted))
                continue;
            if (_scene.Up.Count(node => _scene.LeaderAmong([node]) is not null) != 1)
            {
                yield return _scene.HealAll();
                yield return _scene.AwaitLeader(_scene.Up);
                if (_scene.LeaderAmong(_scene.Up) is null)
                    yield break;
            }

            if (_scene.LeaderAmong(left) is { } first)
                yield return new Move.Call(Read(first));
            if (left.Contains(wanted) && CanElect && !IsComplete())
            {
                yield return Elect(wanted, attempt, hasSucceeded);
                hasSucceeded = attempt != OnlyTransfers && !UsesPauses(attempt, hasSucceeded) && _scene.LeaderAmong(left) is not null;
            }

            if (_scene.LeaderAmong(left) is { } elected)
                yield return new Move.Call(Read(elected));
        }

        // A node that does not vote cannot win, and each attempt to elect it would last until its timeout.
        bool IsComplete() => audits.Count > 0 && left.Count <= Standbys && !left.Exists(audits.ContainsKey);

        IEnumerable<Move> Read(string? leader)
        {
            Audit? audit = null;
            foreach (var waitNs in passes(leader))
            {
                yield return new Move.Wait(() => false, waitNs);
                yield return _scene.Read(audit = new Audit(leader, 0, keys), ReadBudgetNs);
                if (audit.Read == 0)
                    yield break;
            }

            if (leader is null || !left.Remove(leader) || !audits.TryAdd(leader, audit!))
                yield break;
            _voters.Add(leader);
            examined(leader, audit!.Read, audit.Total);

            // An indeterminate write may take effect late, so a difference is a violation only if the earlier node returns the same value
            // again.
            left.AddRange([.. audits.Where(earlier => earlier.Value.DiffersFrom(audit)).Select(earlier => earlier.Key).Except(left)]);
        }
    }

    private Move Elect(string node, int attempt, bool hasSucceeded) =>
        attempt == OnlyTransfers ? _scene.TransferTo(node)
        : UsesPauses(attempt, hasSucceeded) ? new Move.Call(ElectByPauses(node, attempt))
        : _scene.Elect(node);

    /// <summary>
    /// Whether this attempt elects a node by pausing the others. Transfers and partitions come first, but pauses alternate with them,
    /// because some systems elect nobody in such a partition. They take about five elections instead of one.
    /// </summary>
    /// <param name="hasSucceeded">Whether the last attempt has elected a node that was still to be read, without pauses.</param>
    private bool UsesPauses(int attempt, bool hasSucceeded)
    {
        var hasOtherWay = _scene.Has(FaultKind.Partition) || _scene.Has(FaultKind.Transfer);
        return _scene.Traits.CanPause && (!hasOtherWay || (attempt % 2 == 1 && !hasSucceeded));
    }

    /// <summary>
    /// Pauses all other nodes until a node has requested their votes. The leader resumes last, so that it cannot stay the leader.
    /// </summary>
    private IEnumerable<Move> ElectByPauses(string node, int attempt)
    {
        yield return _scene.HealAll();
        yield return _scene.AwaitLeader(_scene.Up);
        yield return _scene.Rest(1); // A node that is behind cannot win.
        if (_scene.LeaderAmong(_scene.Up.Remove(node)) is not { } leader || _scene.Spare < 1)
            yield break;
        var (ofLeader, ofVoters) = (new Fault.Pause([leader]), new Fault.Pause(_scene.Up.Remove(node).Remove(leader)));
        yield return ofVoters;
        yield return ofLeader;
        yield return _scene.Rest(2 + attempt);
        yield return _scene.Undo(ofVoters);
        yield return _scene.AwaitLeader(_scene.Up.Remove(leader), 12);
        yield return _scene.Undo(ofLeader);
    }
}
