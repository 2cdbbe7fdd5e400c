using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Traces;
using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.Traces;

/// <summary>Checks the traces of a cluster's nodes against Raft's guarantees.</summary>
public sealed class TraceCheck
{
    private const string SelfReported = "the nodes' own reports do not contradict it; only power cuts can verify what is on their disks";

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
        check.Findings = [.. Guarantee.All.Select(check.Find)];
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

    private GuaranteeResult Find(Guarantee guarantee)
    {
        var lines = guarantee.Events.Sum(name => _events.GetValueOrDefault(name));
        if (guarantee.Invariants.Select(_invariants.Broken.GetValueOrDefault).OfType<string>().FirstOrDefault() is { } broken)
            return Result(Validity.Invalid, broken);
        if (guarantee.Events.Length == 0)
            return Result(Validity.Unknown, guarantee.Remark!);
        if (guarantee.Invariants.Select(_invariants.WhyStopped).OfType<string>().FirstOrDefault() is { } missed)
            return Result(Validity.Unknown, missed) with { IsMissed = true };
        if (lines == 0)
            return Result(Validity.Unknown, $"nothing to check: no {string.Join(" and no ", guarantee.Events)}");
        return guarantee.IsSelfReported ? Result(Validity.Unknown, SelfReported) : Result(Validity.Valid, guarantee.Remark ?? "");

        GuaranteeResult Result(Validity validity, string why) => new(guarantee.Number, guarantee.Name, validity, lines, why, false);
    }
}

/// <summary>The result for one guarantee.</summary>
/// <param name="Validity">Unknown if it was not checked, for whatever reason.</param>
/// <param name="Lines">The number of lines that were checked.</param>
/// <param name="Why">Where and how it was violated, why it was not checked, or what the check does not cover; may be empty.</param>
/// <param name="IsMissed">Whether traces could show this guarantee, but the given ones lack the necessary lines.</param>
public sealed record GuaranteeResult(int Number, string Name, Validity Validity, long Lines, string Why, bool IsMissed);
