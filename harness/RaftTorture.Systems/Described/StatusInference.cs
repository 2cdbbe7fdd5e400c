namespace RaftTorture.Systems.Described;

/// <summary>Finds the condition by which a status page shows its leader. <see cref="StatusFields"/> finds the other fields.</summary>
internal sealed partial class StatusInference(TargetFile target, IReadOnlyList<NodeEndpoint> all, IReadOnlyList<StatusSample> samples)
{
    public const int WritesOfSample = 3;

    /// <summary>The samples taken while the cluster was idle and able to accept requests.</summary>
    private readonly List<StatusSample> _serving = [.. samples.Where(sample => sample.Moment is Moment.Calm or Moment.OneStopped)];

    /// <summary>Whether a condition with a word like "leader" singles out one node in each sample.</summary>
    public bool NamesLeader => Roles().Any(role => LeaderWord().IsMatch($"{role.When}"));

    /// <summary>The most likely leader in a new sample; null if no condition singles one out.</summary>
    public NodeEndpoint? LeaderIn(StatusSample sample) =>
        Roles().FirstOrDefault().When is { } when ? LeaderBy(when.ToCondition(), sample) : null;

    /// <returns>Null unless some condition is met by exactly one node each time, and not always by the same one.</returns>
    public ProposedStatus? Find()
    {
        var (when, leaders) = Roles().FirstOrDefault(role => role.Leaders.Distinct().Count() > 1);
        return when?.ToCondition() is { } condition
            ? new StatusFields(all, samples, sample => LeaderBy(condition, sample)).Complete(new(when, leaders))
            : null;
    }

    /// <summary>
    /// Whether the file's <c>leader</c> section identifies the same leaders, and can read all its fields from their responses.
    /// </summary>
    public bool IsReadByFile(ProposedStatus status) =>
        LeadersBy(target.Leader!.When)?.SequenceEqual(status.Leaders) is true && FieldsOfFile(status).All(field => field.IsRead);

    /// <summary>The fields of the file's <c>leader</c> section, and whether each can be read from the leaders' responses.</summary>
    public IEnumerable<(string Name, string Location, bool IsRead)> FieldsOfFile(ProposedStatus status)
    {
        var form = target.Leader!;
        var answers = _serving.Zip(status.Leaders, (sample, leader) => sample.Answers[leader]).ToList();
        (string Name, Extraction? Place, Func<Extraction, bool> IsRead)[] fields =
        [
            ("term", form.Term, IsNumber),
            ("applied", form.Applied, IsNumber),
            ("snapshot", form.Snapshot, place =>
                status.Snapshot is [] || samples.SelectMany(sample => sample.Answers.Values).Any(each => place.From(each) is not null)),
            ("voters", form.Voters, place => MemberListReader.NamesNodes(place.From(answers[0]) ?? "", all, needsAll: false)),
            ("learners", form.Learners, _ => true),
        ];
        return fields.Where(field => field.Place is not null).Select(field => (field.Name, field.Place!.Text!, field.IsRead(field.Place)));

        bool IsNumber(Extraction place) => answers.All(answer => ReportedNumber.Parse(place.From(answer)) is not null);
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
        NodeEndpoint[] leaders = [.. _serving.Select(sample => LeaderBy(when, sample)).TakeWhile(node => node is not null)!];
        return leaders.Length == _serving.Count ? leaders : null;
    }

    private NodeEndpoint? LeaderBy(Condition when, StatusSample sample)
    {
        var form = target.Leader! with { When = when };
        var leaders = sample.Answers.Where(each => form.IsLeader(each.Value, NodeWords.Of(target, each.Key, all))).ToList();
        return leaders is [var only] ? only.Key : null;
    }

    /// <summary>
    /// Lists the conditions that could identify a leader: a distinct status code, a role field, or a leader field with the node's own name
    /// or id.
    /// </summary>
    private IEnumerable<ProposedCondition> RoleCandidates(NodeEndpoint node, HttpOutcome.Answered answer)
    {
        yield return new(answer.Status);
        var words = NodeWords.Of(target, node, all);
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
        target.Ports.Keys.Aggregate(text, (known, name) => known.Replace($":{words[$"port.{name}"]}", $":{{port.{name}}}"));

    [GeneratedRegex("lead|master|primary", RegexOptions.IgnoreCase)]
    private static partial Regex LeaderWord();

    [GeneratedRegex("role|state", RegexOptions.IgnoreCase)]
    private static partial Regex RoleWord();
}
