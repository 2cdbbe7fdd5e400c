using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Traces;
using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.Traces;

/// <summary>Checks the traces of a cluster's nodes against Raft's guarantees.</summary>
public sealed class TraceCheck
{
    private readonly TraceNodeIds _names = new();
    private readonly TraceInvariants _invariants = new();
    private readonly Dictionary<string, (TracedNode Node, string Source)> _nodes = [];
    private readonly Dictionary<string, long> _events = [];

    private TraceCheck()
    {
    }

    /// <summary>One finding for each guarantee, in order of number.</summary>
    public IReadOnlyList<GuaranteeResult> Findings { get; private set; } = [];

    /// <summary>Further messages for the user.</summary>
    public IReadOnlyList<string> Notices { get; private set; } = [];

    public int Nodes => _nodes.Count;

    public long Lines { get; private set; }

    /// <summary>
    /// Invalid if a guarantee is violated. Unknown if the traces lack information that a guarantee needs, or if no node became leader.
    /// </summary>
    public Validity Validity =>
        Findings.Any(finding => finding.Validity == Validity.Invalid) ? Validity.Invalid
        : Findings.Any(finding => finding.IsMissed) || !_events.ContainsKey("BecomeLeader") ? Validity.Unknown
        : Validity.Valid;

    /// <param name="traces">The traces of all nodes. Each contains all starts of its node in order.</param>
    /// <exception cref="TraceFormatException">A file is not a trace. The message has the line and the reason.</exception>
    public static TraceCheck Of(IEnumerable<TraceSource> traces)
    {
        var check = new TraceCheck();
        TraceReader[] readers = [.. traces.Select(trace => new TraceReader(trace))];
        foreach (var (line, isUncaused) in new TraceMerge(readers).Lines())
            check.Take(line, isUncaused);
        foreach (var reader in readers)
            reader.Dispose();
        check.Findings = [.. TraceCoverage.All.Select(check.Find)];
        check.Notices =
        [
            .. readers.Where(reader => reader.HasIncompleteEnd)
                .Select(reader => $"{reader.Name} ends in an incomplete line, which is ignored"),
            .. check._names.Renamed,
        ];
        return check;
    }

    private void Take(PlacedLine placed, bool isUncaused)
    {
        Lines++;
        _invariants.Place = placed.Place;
        try
        {
            if (placed.Line is { Header: { } header })
                NodeOf(header.Nid!, placed.Place).Take(header);
            else if (placed.Line is { Event: { } e })
                Take(e, placed, isUncaused);
        }
        catch (FormatException bad)
        {
            throw new TraceFormatException(placed.Place, bad.Message);
        }
    }

    private void Take(TraceEvent e, PlacedLine placed, bool isUncaused)
    {
        if (isUncaused)
            _invariants.ReportMissing(RequiredTraceData.Everything, $"{e.Msg!.Type} of term {e.Msg.Term} was received from {e.Msg.From}, but no line shows that it was sent");
        _events[e.Name] = _events.GetValueOrDefault(e.Name) + 1;
        NodeOf(e.Nid, placed.Place).Take(e, placed.Line.Extra ?? new TraceExtra());
    }

    private TracedNode NodeOf(string name, TracePlace place)
    {
        if (!_nodes.TryGetValue(name, out var known))
        {
            var id = _names.Of(name);
            _nodes[name] = known = (new TracedNode(id, _invariants.Disks[id.Value - 1], _names, _invariants), place.Source);
        }

        return known.Source == place.Source ? known.Node : throw new FormatException($"{name} already has a trace in {known.Source}");
    }

    private GuaranteeResult Find(TraceCoverage rule)
    {
        var guarantee = Guarantee.All[rule.Number - 1];
        var lines = rule.Events.Sum(name => _events.GetValueOrDefault(name));
        var broken = guarantee.Invariants.Select(_invariants.Broken.GetValueOrDefault).FirstOrDefault(what => what is not null);
        var missed = guarantee.Invariants.Select(_invariants.WhyStopped).FirstOrDefault(why => why is not null);
        var (validity, why) = broken is not null ? (Validity.Invalid, broken)
            : rule.Events.Length == 0 ? (Validity.Unknown, rule.Remark!)
            : missed is not null ? (Validity.Unknown, missed)
            : lines == 0 ? (Validity.Unknown, $"nothing to check: no {string.Join(" and no ", rule.Events)}")
            : rule.IsSelfReported ? (Validity.Unknown, TraceCoverage.SelfReported)
            : (Validity.Valid, rule.Remark ?? "");
        return new GuaranteeResult(rule.Number, guarantee.Name, validity, lines, why, IsMissed: broken is null && rule.Events.Length > 0 && missed is not null);
    }
}

/// <summary>The result for one guarantee.</summary>
/// <param name="Validity">Unknown if it was not checked, for whatever reason.</param>
/// <param name="Lines">The number of lines that were checked.</param>
/// <param name="Why">Where and how it was violated, why it was not checked, or what the check does not cover; may be empty.</param>
/// <param name="IsMissed">Whether traces could show this guarantee, but the given ones lack the necessary lines.</param>
public sealed record GuaranteeResult(int Number, string Name, Validity Validity, long Lines, string Why, bool IsMissed);

/// <summary>How traces can show one of Raft's guarantees.</summary>
/// <param name="Events">The names of the events that are checked; none if no trace can show it.</param>
/// <param name="Remark">What the check does not cover, or null.</param>
/// <param name="IsSelfReported">
/// Whether it depends on what nodes report about their disks. Such reports can show a violation, but cannot prove that there is none.
/// </param>
internal sealed record TraceCoverage(int Number, string[] Events, string? Remark = null, bool IsSelfReported = false)
{
    public const string SelfReported = "the nodes' own reports do not contradict it; only power cuts can verify what is on their disks";

    public static readonly IReadOnlyList<TraceCoverage> All =
    [
        new(1, ["BecomeLeader", "SendAppendEntriesRequest"]),
        new(2, ["SendRequestVoteResponse", "SendRequestVoteRequest"]),
        new(3, ["Ready"], IsSelfReported: true),
        new(4, ["Append"]),
        new(5, ["Append"]),
        new(6, ["BecomeLeader"]),
        new(7, ["Applied"]),
        new(8, ["Commit"], IsSelfReported: true),
        new(9, ["Commit"]),
        new(10, ["BecomeFollower", "BecomeCandidate", "Commit", "FollowerCommit"], "traces do not contain matchIndex"),
        new(11, ["Append", "Applied", "Compact"], "traces do not contain matchIndex and nextIndex"),
        new(12, ["FollowerCommit"]),
        new(13, ["SendAppendEntriesResponse"], IsSelfReported: true),
        new(14, ["SendAppendEntriesResponse"], IsSelfReported: true),
        new(15, ["Truncate"]),
        new(16, [], "traces do not contain the replies to clients"),
        new(17, ["ReadAnswered"], "lease reads are not checked"),
        new(18, [], "traces do not contain the true time, which leases depend on"),
        new(19, ["BecomeLeader", "Commit"]),
        new(20, ["ChangeConf"]),
        new(21, [], "traces do not contain the session of a command"),
        new(22, ["InitState"], IsSelfReported: true),
        new(23, ["SnapshotInstalled", "InitState"]),
        new(24, [], "traces do not show when all faults are over"),
        new(25, ["Append"]),
    ];
}
