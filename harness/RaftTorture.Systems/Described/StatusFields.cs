using static RaftTorture.Systems.Described.StatusInference;

namespace RaftTorture.Systems.Described;

/// <summary>Finds the fields of a status page that are consistent with every sample of a <see cref="StatusExperiment"/>.</summary>
/// <remarks>A field's name can rule it out, but never decides between fields that behave alike.</remarks>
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
            NeedlessElections = Pairs(In(Moment.Calm)).Concat(Pairs(In(Moment.Loaded))).Count(e => e.Before.Leader != e.After.Leader),
        };
    }

    private static IEnumerable<(Led Before, Led After)> Pairs(List<Led> samples) => samples.Zip(samples.Skip(1));

    private static long? Number(string name, HttpOutcome.Answered answer) => ReportedNumber.Parse(Extraction.Parse(name).From(answer));

    private List<Led> In(params Moment[] moments) => _led.FindAll(led => moments.Contains(led.Sample.Moment));

    /// <summary>Finds the candidates for the current term.</summary>
    /// <remarks>
    /// An isolated follower raises its current term but not the term of its last entry, which tells the two apart. With PreVote it raises
    /// neither, while a count of events may still rise. So this test decides only between fields that are named like a term.
    /// </remarks>
    private List<string> FindTerms(List<string> names)
    {
        var terms = Prefer(names.FindAll(IsTerm), name => !EntryWord().IsMatch(name));
        var named = terms.FindAll(TermWord().IsMatch);
        var alone = samples.FirstOrDefault(sample => sample.Moment == Moment.Leaderless)?.Answers.Values.FirstOrDefault();
        return named is [] ? terms : Prefer(named, name => alone is not null && Number(name, alone) > In(Moment.Calm)[^1].Number(name));

        static List<string> Prefer(List<string> all, Predicate<string> isBetter) => all.FindAll(isBetter) is [_, ..] better ? better : all;
    }

    /// <summary>
    /// Whether a field rises with each new leader and is the same on all nodes. A node id may rise by chance, so ids are excluded by name.
    /// An election counter rises too, but differs among nodes.
    /// </summary>
    /// <remarks>The term also rises when the same leader is re-elected. Only the field's name distinguishes that from a clock.</remarks>
    private bool IsTerm(string name) => !IdWord().IsMatch(name) && Serving[0].Number(name) > 0
        && (TermWord().IsMatch(name) || !Pairs(In(Moment.Loaded))
            .Any(pair => pair.Before.Leader == pair.After.Leader && pair.After.Number(name) > pair.Before.Number(name)))
        && Pairs(Serving).All(pair => (pair.After.Number(name) - pair.Before.Number(name)) switch
        {
            0 => pair.Before.Leader == pair.After.Leader,
            > 0 => pair.Before.Leader != pair.After.Leader || TermWord().IsMatch(name),
            _ => false,
        })
        && Serving.TrueForAll(led => led.Sample.Answers.Values.Select(Extraction.Parse(name).From).Distinct().Count() == 1);

    /// <summary>
    /// Whether a field rises like a log index. Each write is sent to all nodes, which may forward it, so it can add several entries. A
    /// clock or a byte count rises faster still.
    /// </summary>
    private bool RisesWithCommits(string name) =>
        Pairs(In(Moment.Calm)).Select(pair => pair.After.Number(name) - pair.Before.Number(name))
            .All(rise => rise >= WritesOfSample && rise <= (2 * WritesOfSample * all.Count) + 4)
        && Serving[^1].Number(name) > In(Moment.Calm)[^1].Number(name)
        && IsAlikeIn(Serving[0].Sample, name)
        && !Pairs(In(Moment.Loaded))
            .Any(pair => pair.Before.Leader == pair.After.Leader && pair.After.Number(name) < pair.Before.Number(name))
        && samples.Where(sample => sample.Moment == Moment.NoMajority).TakeLast(2).SelectMany(sample => sample.Answers.Values)
            .Select(answer => Number(name, answer)).OfType<long>().Distinct().Count() <= 1;

    /// <summary>
    /// Whether a restarted node catches up in this field. A per-process count of applied entries would not, because it restarts at 0 and
    /// skips the entries in a snapshot.
    /// </summary>
    private bool IsEqualAfterRestart(string name) =>
        samples[^1] is { Moment: Moment.Restarted } last && last.Answers.Count == all.Count && IsAlikeIn(last, name);

    /// <summary>Whether all nodes report about the same number. Followers may lag by a few entries, or omit the field.</summary>
    private static bool IsAlikeIn(StatusSample sample, string name) =>
        sample.Answers.Values.Select(answer => Number(name, answer)).ToList() is var numbers
        && numbers.Max() - numbers.Min() <= WritesOfSample;

    /// <summary>
    /// Whether a field behaves like a snapshot index: it stays constant during some writes, and otherwise jumps to a recently applied
    /// index.
    /// </summary>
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

    /// <summary>Whether a field always lists every node. A list of live nodes fails this, because it drops the paused one.</summary>
    private bool IsVoters(string name) => MembersWord().IsMatch(name.Split('/')[^1]) && new MemberListReader() is var reader
        && Serving.TrueForAll(led => reader.Read(led.Leader.Node, true, 0, led.Text(name), null, all)?.Voters.Length == all.Count);

    /// <summary>
    /// Whether a field behaves like a hash of the state. The third sample has the same state as the first, which rules out a hash of the
    /// log. The last sample has more keys, which rules out a hash of the last write.
    /// </summary>
    private bool IsDigest(string name, string applied) => DigestWord().IsMatch(name)
        && Serving.ConvertAll(led => led.Text(name)) is [{ } first, var second, var third, .., var last]
        && first == third && first != second && first != last
        && Serving.SelectMany(led => led.Sample.Answers.Values).GroupBy(Extraction.Parse(applied).From)
            .All(same => same.Select(Extraction.Parse(name).From).Distinct().Count() == 1);

    [GeneratedRegex("term|epoch", RegexOptions.IgnoreCase)]
    private static partial Regex TermWord();

    /// <summary>Matches the name of the term of a log entry, or of a vote.</summary>
    [GeneratedRegex("log|last|entry|snap|commit|appl|vote", RegexOptions.IgnoreCase)]
    private static partial Regex EntryWord();

    [GeneratedRegex("^(?!.*term).*(lead|vote|id$|/[0-9]+$)", RegexOptions.IgnoreCase)]
    private static partial Regex IdWord();

    [GeneratedRegex("^(?!.*term).*(snap|included|compact)", RegexOptions.IgnoreCase)]
    private static partial Regex SnapshotWord();

    [GeneratedRegex("voter|member|peer|server|node|config|cluster", RegexOptions.IgnoreCase)]
    private static partial Regex MembersWord();

    [GeneratedRegex("hash|digest|checksum|crc", RegexOptions.IgnoreCase)]
    private static partial Regex DigestWord();

    /// <summary>A sample with exactly one leader, and access to that leader's fields.</summary>
    private sealed record Led(StatusSample Sample, NodeEndpoint Leader)
    {
        public HttpOutcome.Answered Answer => Sample.Answers[Leader];

        public string? Text(string name) => Extraction.Parse(name).From(Answer);

        public long? Number(string name) => ReportedNumber.Parse(Text(name));
    }
}

/// <summary>
/// For each status field, the locations that the experiment has not ruled out. A field is proposed only if exactly one remains.
/// </summary>
/// <param name="Leaders">The leader of each sample in which the cluster accepted requests.</param>
internal sealed record ProposedStatus(ProposedCondition When, NodeEndpoint[] Leaders)
{
    public List<string> Term { get; init; } = [];

    public List<string> Applied { get; init; } = [];

    /// <summary>Whether the candidates in <see cref="Applied"/> caught up on a restarted node.</summary>
    public bool IsRestartSeen { get; init; }

    public List<string> Snapshot { get; init; } = [];

    /// <summary>Whether the candidates in <see cref="Snapshot"/> changed during the experiment.</summary>
    public bool IsSnapshotSeen { get; init; }

    public List<string> Voters { get; init; } = [];

    public List<string> Digest { get; init; } = [];

    /// <summary>How often the leader changed although it had its majority. The term is not used, because it is only a guess.</summary>
    public int NeedlessElections { get; init; }
}
