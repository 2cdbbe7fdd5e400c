using System.Text.RegularExpressions;
using RaftTorture.Systems.Http;
using static RaftTorture.Systems.Described.StatusInference;

namespace RaftTorture.Systems.Described;

/// <summary>Finds the fields of a status page that no sample of a <see cref="StatusExperiment"/> refutes.</summary>
/// <remarks>A name can rule a field out. It never chooses among those that behave alike.</remarks>
internal sealed partial class StatusFields(
    IReadOnlyList<NodeEndpoint> all, IReadOnlyList<StatusSample> samples, Func<StatusSample, NodeEndpoint?> findLeader)
{
    private readonly List<Led> _led =
        [.. samples.Select(sample => findLeader(sample) is { } leader ? new Led(sample, leader) : null).OfType<Led>()];

    private List<Led> Serving => In(Moment.Calm, Moment.OneStopped);

    public ProposedStatus Complete(ProposedStatus status)
    {
        // A field may be left out until it has a value.
        var names = new[] { _led[0], _led[^1] }.SelectMany(led => AnswerField.AllIn(led.Answer)).Select(field => field.Location)
            .Distinct().ToList();
        var (terms, rising) = (FindTerms(names), names.FindAll(RisesWithCommits));
        var applied = rising.FindAll(IsEqualAfterRestart);
        var index = applied.Concat(rising).FirstOrDefault();
        var snapshots = index is null ? [] : names.FindAll(name => SnapshotWord().IsMatch(name) && MayBeSnapshot(name, index));
        var moved = snapshots.FindAll(name => In(Moment.Loaded).Select(led => led.Number(name) ?? 0).Distinct().Count() > 1);
        return status with
        {
            Term = terms,
            Applied = applied is [] ? rising : applied,
            IsRestartSeen = applied is [_, ..],
            Snapshot = moved is [] ? snapshots : moved,
            IsSnapshotSeen = moved is [_, ..],
            Voters = names.FindAll(IsVoters),
            Digest = index is null ? [] : names.FindAll(name => IsDigest(name, index)),
            NeedlessElections = Pairs(In(Moment.Calm)).Concat(Pairs(In(Moment.Loaded)))
                .Count(pair => pair.Before.Leader != pair.After.Leader
                    || (terms is [var term, ..] && pair.After.Number(term) > pair.Before.Number(term))),
        };
    }

    private static IEnumerable<(Led Before, Led After)> Pairs(List<Led> samples) => samples.Zip(samples.Skip(1));

    private static long? Number(string name, HttpOutcome.Answered answer) => ReportedNumber.Parse(AnswerField.Parse(name).From(answer));

    private List<Led> In(params Moment[] moments) => _led.FindAll(led => moments.Contains(led.Sample.Moment));

    /// <summary>A follower that is left alone raises its term, and not that of its last entry. With pre-votes it raises neither.</summary>
    private List<string> FindTerms(List<string> names)
    {
        var terms = names.FindAll(IsTerm);
        var alone = samples.FirstOrDefault(sample => sample.Moment == Moment.Leaderless)?.Answers.Values.FirstOrDefault();
        var raised = terms.FindAll(name => alone is not null && Number(name, alone) > In(Moment.Calm)[^1].Number(name));
        return raised is [] ? terms : raised;
    }

    /// <summary>The id of a node may rise by chance, and so may a count of elections, which differs among the nodes.</summary>
    /// <remarks>A leader may also be elected again. Only the name tells that from a clock.</remarks>
    private bool IsTerm(string name) => !IdWord().IsMatch(name) && Serving[0].Number(name) > 0
        && Pairs(Serving).All(pair => (pair.After.Number(name) - pair.Before.Number(name)) switch
        {
            0 => pair.Before.Leader == pair.After.Leader,
            > 0 => pair.Before.Leader != pair.After.Leader || TermWord().IsMatch(name),
            _ => false,
        })
        && Serving.TrueForAll(led => led.Sample.Answers.Values.Select(AnswerField.Parse(name).From).Distinct().Count() == 1);

    /// <summary>Each write is sent to all nodes, which may forward it. A clock or a count of bytes rises faster.</summary>
    private bool RisesWithCommits(string name) =>
        Pairs(In(Moment.Calm)).Select(pair => pair.After.Number(name) - pair.Before.Number(name))
            .All(rise => rise >= WritesOfSample && rise <= (2 * WritesOfSample * all.Count) + 4)
        && Serving[^1].Number(name) > In(Moment.Calm)[^1].Number(name)
        && IsAlikeIn(Serving[0].Sample, name)
        && !Pairs(In(Moment.Loaded))
            .Any(pair => pair.Before.Leader == pair.After.Leader && pair.After.Number(name) < pair.Before.Number(name))
        && samples.Where(sample => sample.Moment == Moment.NoMajority).TakeLast(2).SelectMany(sample => sample.Answers.Values)
            .Select(answer => Number(name, answer)).OfType<long>().Distinct().Count() <= 1;

    /// <summary>A count of what one process has applied begins at 0, and skips what a snapshot brings.</summary>
    private bool IsEqualAfterRestart(string name) =>
        samples[^1] is { Moment: Moment.Restarted } last && last.Answers.Count == all.Count && IsAlikeIn(last, name);

    /// <summary>Followers may lag by a few entries, or report nothing.</summary>
    private static bool IsAlikeIn(StatusSample sample, string name) =>
        sample.Answers.Values.Select(answer => Number(name, answer)).ToList() is var numbers
        && numbers.Max() - numbers.Min() <= WritesOfSample;

    /// <summary>It stands still during some writes, and otherwise jumps to an index that was applied a moment ago.</summary>
    private bool MayBeSnapshot(string name, string applied)
    {
        var load = In(Moment.Loaded);
        return _led[^1].Number(name) <= _led[^1].Number(applied) + 1
            && Pairs(In(Moment.Calm)).Any(pair => pair.Before.Number(name) == pair.After.Number(name))
            && Pairs(load).Index().All(each => IsStillOrJumps(each.Item.Before, each.Item.After, load[Math.Max(0, each.Index - 2)]));

        bool IsStillOrJumps(Led before, Led after, Led earlier) =>
            before.Leader != after.Leader || after.Number(name) == before.Number(name)
            || (after.Number(name) >= earlier.Number(applied) && after.Number(name) <= after.Number(applied) + 1);
    }

    /// <summary>A list of the nodes that are alive would lose the one that is stopped.</summary>
    private bool IsVoters(string name) => MembersWord().IsMatch(name.Split('/')[^1]) && new MemberListReader() is var reader
        && Serving.TrueForAll(led => reader.Read(led.Leader.Node, true, 0, led.Text(name), null, all)?.Voters.Length == all.Count);

    /// <summary>
    /// The third sample has the state of the first, which refutes a hash of the log. The last one has the same last write and more keys.
    /// </summary>
    private bool IsDigest(string name, string applied) => DigestWord().IsMatch(name)
        && Serving.ConvertAll(led => led.Text(name)) is [{ } first, var second, var third, .., var last]
        && first == third && first != second && first != last
        && Serving.SelectMany(led => led.Sample.Answers.Values).GroupBy(AnswerField.Parse(applied).From)
            .All(same => same.Select(AnswerField.Parse(name).From).Distinct().Count() == 1);

    [GeneratedRegex("term|epoch", RegexOptions.IgnoreCase)]
    private static partial Regex TermWord();

    [GeneratedRegex("^(?!.*term).*(lead|vote|id$|/[0-9]+$)", RegexOptions.IgnoreCase)]
    private static partial Regex IdWord();

    [GeneratedRegex("^(?!.*term).*(snap|included|compact)", RegexOptions.IgnoreCase)]
    private static partial Regex SnapshotWord();

    [GeneratedRegex("voter|member|peer|server|node|config|cluster", RegexOptions.IgnoreCase)]
    private static partial Regex MembersWord();

    [GeneratedRegex("hash|digest|checksum|crc", RegexOptions.IgnoreCase)]
    private static partial Regex DigestWord();

    /// <summary>A sample that has one leader, and the fields of that node.</summary>
    private sealed record Led(StatusSample Sample, NodeEndpoint Leader)
    {
        public HttpOutcome.Answered Answer => Sample.Answers[Leader];

        public string? Text(string name) => AnswerField.Parse(name).From(Answer);

        public long? Number(string name) => ReportedNumber.Parse(Text(name));
    }
}

/// <summary>For each field of a status, the locations that the experiment has not refuted. Only a single one can be proposed.</summary>
/// <param name="Leaders">Of each sample in which the cluster served.</param>
internal sealed record ProposedStatus(ProposedCondition When, NodeEndpoint[] Leaders)
{
    public List<string> Term { get; init; } = [];

    public List<string> Applied { get; init; } = [];

    /// <summary>Whether those of <see cref="Applied"/> have caught up at a node that had been down.</summary>
    public bool IsRestartSeen { get; init; }

    public List<string> Snapshot { get; init; } = [];

    /// <summary>Whether those of <see cref="Snapshot"/> have moved.</summary>
    public bool IsSnapshotSeen { get; init; }

    public List<string> Voters { get; init; } = [];

    public List<string> Digest { get; init; } = [];

    /// <summary>How often the leader or the term changed although the leader had its majority.</summary>
    public int NeedlessElections { get; init; }
}
