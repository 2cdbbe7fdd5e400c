using System.Text.RegularExpressions;
using RaftTorture.Systems.Http;

namespace RaftTorture.Systems.Described;

/// <summary>Finds the fields of a status page by how they behave at writes and at a change of leader.</summary>
/// <remarks>Names only choose among the fields that behave right. Only the snapshot is found by name: no experiment moves it.</remarks>
internal sealed partial class StatusInference
{
    public const int CalmSamples = 3, WritesOfSample = 3;

    private readonly TargetFile _target;
    private readonly IReadOnlyList<NodeEndpoint> _all;

    /// <summary>Those of a cluster that serves.</summary>
    private readonly List<StatusSample> _serving;

    private readonly StatusSample? _stalled;

    private StatusInference(TargetFile target, IReadOnlyList<NodeEndpoint> all, IReadOnlyList<StatusSample> samples) =>
        (_target, _all, _serving, _stalled) = (
            target, all, [.. samples.Where(sample => sample.Moment != Moment.NoMajority)],
            samples is [.., { Moment: Moment.NoMajority } last] ? last : null);

    /// <summary>The node that most likely leads in the last sample; null if nothing sets one apart.</summary>
    public static NodeEndpoint? GuessLeader(TargetFile target, IReadOnlyList<NodeEndpoint> all, IReadOnlyList<StatusSample> samples) =>
        new StatusInference(target, all, samples).Roles().Select(role => role.Leaders[^1]).FirstOrDefault();

    /// <returns>Null unless some condition is met by exactly one node each time, and not always by the same one.</returns>
    public static ProposedStatus? Find(TargetFile target, IReadOnlyList<NodeEndpoint> all, IReadOnlyList<StatusSample> samples)
    {
        var inference = new StatusInference(target, all, samples);
        var (when, leaders) = inference.Roles().FirstOrDefault(role => role.Leaders.Distinct().Count() > 1);
        return when is null ? null : inference.Complete(when, leaders);
    }

    /// <summary>Whether the section <c>leader</c> of the file names these leaders, and can read all its fields at them.</summary>
    public static bool IsReadBy(
        ProposedStatus status, TargetFile target, IReadOnlyList<NodeEndpoint> all, IReadOnlyList<StatusSample> samples)
    {
        var (inference, form) = (new StatusInference(target, all, samples), target.Leader!);
        var answers = inference._serving.Zip(status.Leaders, (sample, leader) => sample.Answers[leader]).ToList();
        return inference.LeadersBy(form.When)?.SequenceEqual(status.Leaders) is true
            && new[] { form.Term, form.Applied }.OfType<Extraction>()
                .All(place => answers.All(answer => ReportedNumber.Parse(place.From(answer)) is not null))
            && (form.Voters is null || MemberListReader.NamesNodes(form.Voters.From(answers[0]) ?? "", all, needsAll: false))
            && (form.Snapshot is null || status.Snapshot is null || form.Snapshot.From(answers[0]) is not null);
    }

    /// <summary>The conditions that one node meets in each sample, the likeliest first.</summary>
    private IEnumerable<(ProposedCondition When, NodeEndpoint[] Leaders)> Roles() =>
        from when in (_serving.FirstOrDefault()?.Answers.SelectMany(each => RoleCandidates(each.Key, each.Value)) ?? []).Distinct()
        let text = $"{when.Json} {when.Is} {when.Matches}"
        orderby text.Contains("vote", StringComparison.OrdinalIgnoreCase), !LeaderWord().IsMatch($"{when.Is}"),
            !LeaderWord().IsMatch(text), !RoleWord().IsMatch(text), text.Length
        let leaders = LeadersBy(when.ToCondition())
        where leaders is not null
        select (when, leaders);

    /// <returns>Null unless exactly one node meets it in each sample.</returns>
    private NodeEndpoint[]? LeadersBy(Condition when)
    {
        var (form, leaders) = (_target.Leader! with { When = when }, new List<NodeEndpoint>());
        foreach (var sample in _serving)
        {
            if (sample.Answers.Where(each => form.IsLeader(each.Value, NodeWords.Of(_target, each.Key, _all))).ToList() is not [var only])
                return null;
            leaders.Add(only.Key);
        }

        return [.. leaders];
    }

    /// <summary>A leader may have a status of its own, name its role, name itself, or give its own id as the leader's.</summary>
    private IEnumerable<ProposedCondition> RoleCandidates(NodeEndpoint node, HttpOutcome.Answered answer)
    {
        yield return new(answer.Status);
        var words = NodeWords.Of(_target, node, _all);
        var fields = AnswerField.AllIn(answer).Where(field => field.Value is [not ('{' or '['), ..] && field.Value.Length < 80).ToList();
        foreach (var (location, value) in fields)
        {
            if (location is not ("" or ['/', ..]))
            {
                yield return new() { Matches = AnswerField.PatternFor(location, value) };
                continue;
            }

            if (!value.Contains('{'))
                yield return new() { Json = location, Is = value };
            foreach (var word in ((string[])["node", "ip", "number", "index"]).Where(word => value.Contains(words[word])))
                yield return new() { Json = location, Is = WithPorts(value.Replace(words[word], $"{{{word}}}"), words) };
            if (!LeaderWord().IsMatch(location))
                continue;
            foreach (var twin in fields.Where(other => other.Value == value && other.Location != location))
            {
                var (one, other) = (Regex.Escape(location.Split('/')[^1]), Regex.Escape(twin.Location.Split('/')[^1]));
                yield return new() { Matches = $@"(?s)""{other}"": ?""?([^"",}}]+).*""{one}"": ?""?\1["",}}]" };
                yield return new() { Matches = $@"(?s)""{one}"": ?""?([^"",}}]+).*""{other}"": ?""?\1["",}}]" };
            }
        }
    }

    private string WithPorts(string text, IReadOnlyDictionary<string, string> words) =>
        _target.Ports.Keys.Aggregate(text, (known, name) => known.Replace($":{words[$"port.{name}"]}", $":{{port.{name}}}"));

    private ProposedStatus Complete(ProposedCondition when, NodeEndpoint[] leaders)
    {
        var fields = AnswerField.AllIn(_serving[0].Answers[leaders[0]]).Select(field => field.Location)
            .OrderBy(name => name.Length).ToList();
        var applied = fields.Where(IsApplied).MinBy(name => AppliedWord().IsMatch(name) ? 0 : Has(name, "commit") ? 1 : 2);
        return new(when, leaders)
        {
            Term = fields.Where(IsTerm).MinBy(name => !Has(name, "term") ? 2 : OfEntryWord().IsMatch(name) ? 1 : 0),
            Applied = applied,
            Snapshot = applied is null ? null
                : fields.Find(name => SnapshotWord().IsMatch(name) && Numbers(name)[0] <= Numbers(applied)[0]),
            Voters = fields.Where(IsVoters).MinBy(name => Has(name, "voter") ? 0 : 1),
            Digest = applied is null ? null : fields.Find(IsDigest),
        };

        string?[] Texts(string name) =>
            [.. _serving.Zip(leaders, (sample, leader) => AnswerField.Parse(name).From(sample.Answers[leader]))];

        long?[] Numbers(string name) => [.. Texts(name).Select(ReportedNumber.Parse)];

        IEnumerable<bool> Steps(string name, Func<long?, long?, bool, bool> isRight) => Numbers(name) is var numbers
            ? numbers.Skip(1).Select((next, n) => isRight(numbers[n], next, leaders[n] == leaders[n + 1]))
            : [];

        // The id of the leader may rise by chance, and so may a count of elections, which differs among the nodes.
        bool IsTerm(string name) => !IdWord().IsMatch(name) && Numbers(name)[0] > 0
            && Steps(name, (before, after, isSameLeader) => isSameLeader ? after == before : after > before).All(isRight => isRight)
            && _serving.All(sample => sample.Answers.Values.Select(AnswerField.Parse(name).From).Distinct().Count() == 1);

        // Each write is sent to all nodes, which may forward it. A clock or a count of bytes rises faster.
        bool IsApplied(string name) => Numbers(name) is var numbers
            && numbers.Take(CalmSamples).Zip(numbers.Skip(1).Take(CalmSamples - 1), (before, after) => after - before)
                .All(rise => rise >= WritesOfSample && rise <= (2 * WritesOfSample * _all.Count) + 4)
            && numbers[^1] > numbers[CalmSamples - 1]
            && (AppliedWord().IsMatch(name) || Has(name, "commit") || IsStillWithoutMajority(name, numbers[^1]))
            && _serving[0].Answers.Values.Select(AnswerField.Parse(name).From).Select(ReportedNumber.Parse)
                .All(number => number is null || Math.Abs(number.Value - numbers[0]!.Value) <= WritesOfSample);

        bool IsStillWithoutMajority(string name, long? before) => _stalled?.Answers.GetValueOrDefault(leaders[^1]) is { } answer
            && ReportedNumber.Parse(AnswerField.Parse(name).From(answer)) == before;

        // A list of the nodes that are alive would lose the one that is stopped.
        bool IsVoters(string name) => MembersWord().IsMatch(name.Split('/')[^1]) && new MemberListReader() is var reader
            && Texts(name).Zip(leaders)
                .All(each => reader.Read(each.Second.Node, true, 0, each.First, null, _all)?.Voters.Length == _all.Count);

        bool IsDigest(string name) => DigestWord().IsMatch(name) && Texts(name).Distinct().Count() == _serving.Count
            && _serving.SelectMany(sample => sample.Answers.Values).GroupBy(AnswerField.Parse(applied!).From)
                .All(same => same.Select(AnswerField.Parse(name).From).Distinct().Count() == 1);
    }

    private static bool Has(string name, string word) => name.Contains(word, StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex("lead|master|primary", RegexOptions.IgnoreCase)]
    private static partial Regex LeaderWord();

    [GeneratedRegex("role|state", RegexOptions.IgnoreCase)]
    private static partial Regex RoleWord();

    [GeneratedRegex("appl", RegexOptions.IgnoreCase)]
    private static partial Regex AppliedWord();

    [GeneratedRegex("log|snap|last", RegexOptions.IgnoreCase)]
    private static partial Regex OfEntryWord();

    [GeneratedRegex("^(?!.*term).*(lead|vote|id$)", RegexOptions.IgnoreCase)]
    private static partial Regex IdWord();

    [GeneratedRegex(@"snap(shot)?[_-]?(last[_-]?)?(index|idx)?($|\\s)|last[_-]?included[_-]?index", RegexOptions.IgnoreCase)]
    private static partial Regex SnapshotWord();

    [GeneratedRegex("voter|member|peer|server|node|config|cluster", RegexOptions.IgnoreCase)]
    private static partial Regex MembersWord();

    [GeneratedRegex("hash|digest|checksum|crc", RegexOptions.IgnoreCase)]
    private static partial Regex DigestWord();
}

/// <summary>The fields of a status as they would stand in a target file. A location is null if there is no such field.</summary>
/// <param name="Leaders">Of each sample in which the cluster served.</param>
internal sealed record ProposedStatus(ProposedCondition When, NodeEndpoint[] Leaders)
{
    public string? Term { get; init; }

    public string? Applied { get; init; }

    public string? Snapshot { get; init; }

    public string? Voters { get; init; }

    public string? Digest { get; init; }
}
