using System.Text.Json;
using System.Text.RegularExpressions;
using RaftTorture.Checking.Histories;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Systems.Described;

/// <summary>Writes the sections of a target file that an experiment has shown to be missing or wrong, as YAML.</summary>
internal static partial class DescriptionWriter
{
    private const string ConfirmFail =
        "Such a write had no effect here. Confirm that the node always answers so before it writes anything, or delete the rule.";

    /// <param name="written">The file as it is.</param>
    /// <param name="working">The same with the headers that its requests need.</param>
    public static DescriptionProposal Propose(
        TargetFile written, TargetFile working, IReadOnlyList<NodeEndpoint> all, IReadOnlyList<Exchange> exchanges,
        IReadOnlyList<StatusSample> samples)
    {
        var (yaml, problems) = (new List<string>(), new List<string>());
        if (written.Leader is not null && StatusInference.Find(written, all, samples) is var status)
        {
            if (status is null)
                problems.AddRange(NoRole(samples));
            else if (!StatusInference.IsReadBy(status, written, all, samples) || IsDigestUnread(written, status, samples))
                yaml.AddRange(LeaderSection(written, status));
        }

        foreach (var f in (string[])[Functions.Read, Functions.Write])
        {
            var answers = AnswerInference.Classify([.. exchanges.Where(each => each.IsWrite == (f == Functions.Write))], all);
            var (form, rules) = (working.Operations[f], AnswerInference.FindRules(answers, all));
            if (form == written.Operations[f] && !form.Answers.IsEmpty && answers.TrueForAll(each => IsReadBy(form, each)))
                continue;
            Meaning[] needed = f == Functions.Read ? [Meaning.Ok, Meaning.Absent] : [Meaning.Ok];
            problems.AddRange(needed.Where(meaning => !rules.Exists(rule => rule.Then == meaning)).Select(meaning =>
                $"no rule of '{f}' with 'then: {Word(meaning)}' was found. The answers were: "
                + string.Join("; ", answers.Select(each => each.Exchange.Answer.Quote()).Distinct().Take(6))));
            yaml.AddRange(OperationSection(written, f, form, rules));
        }

        return new(yaml, problems);
    }

    /// <summary>Whether the rules of the file give an answer the meaning that it was seen to have.</summary>
    private static bool IsReadBy(OperationForm form, (Exchange Exchange, Meaning Meaning) seen)
    {
        var (exchange, value) = (seen.Exchange, seen.Exchange.Value is { } text ? Value.Of(text) : Value.Absent);
        var operation = new Operation(exchange.IsWrite ? Functions.Write : Functions.Read, exchange.Key, value);
        var completion = InterpretedAnswer.Of(form, operation, exchange.Answer).Completion;
        return seen.Meaning switch
        {
            Meaning.Ok => completion is Completion.Ok ok && ok.Value.Equals(value),
            Meaning.Absent => completion is Completion.Ok { Value: Value.Nil },
            _ when exchange.IsWrite && exchange.HadEffect => completion is not (null or Completion.Fail),
            _ when exchange.IsWrite && exchange.Moment == Moment.Calm => completion is null or Completion.Fail,
            _ => completion is not Completion.Ok,
        };
    }

    private static bool IsDigestUnread(TargetFile target, ProposedStatus status, IReadOnlyList<StatusSample> samples) =>
        target.Digest is { } digest && digest.Path == target.Leader!.Request.Path && status.Digest is not null
        && samples[0].Answers[status.Leaders[0]] is var answer
        && (digest.Value.From(answer) is null || digest.Applied.From(answer) is null);

    private static IEnumerable<string> NoRole(IReadOnlyList<StatusSample> samples) =>
    [
        "nothing in the answers to the request of 'leader' sets one node apart and follows a change of leader: name another page",
        .. samples.Take(1).SelectMany(sample => sample.Answers).Select(each => $"{each.Key.Node} answers '{each.Value.Quote()}'"),
    ];

    private static IEnumerable<string> LeaderSection(TargetFile target, ProposedStatus status)
    {
        var request = target.Leader!.Request;
        var isPlain = request.Method == HttpMethod.Get && request.Body is null;
        yield return "leader:";
        foreach (var line in RequestLines(target, request, asPath: isPlain))
            yield return line;
        yield return $"  when: {Mapping(Fields(status.When))}";
        (string Name, string? Location)[] fields =
            [("term", status.Term), ("applied", status.Applied), ("snapshot", status.Snapshot), ("voters", status.Voters)];
        foreach (var (name, location) in fields.Where(field => field.Location is not null))
            yield return $"  {name}: {Scalar(location!)}{(name == "snapshot" ? "    # by its name: no snapshot was seen to move it" : "")}";
        if (isPlain && request.Headers.IsEmpty && status.Digest is not null)
        {
            yield return "digest: " + Mapping(
                [("port", PortName(target, request)), ("path", request.Path.Text), ("value", status.Digest), ("applied", status.Applied)]);
        }
    }

    private static IEnumerable<string> OperationSection(TargetFile target, string f, OperationForm form, List<ProposedRule> rules) =>
    [
        $"{f}:",
        .. RequestLines(target, form, asPath: false),
        "  answers:",
        .. rules.SelectMany(rule => rule.Then == Meaning.Fail ? [$"    # {ConfirmFail}", Line(rule)] : (string[])[Line(rule)]),
    ];

    private static string Line(ProposedRule rule) => "    - " + Mapping(
        [.. Fields(rule.When), ("then", Word(rule.Then)), ("value", rule.Value), ("decode", rule.IsBase64 ? "base64" : null)]);

    private static IEnumerable<string> RequestLines(TargetFile target, OperationForm form, bool asPath) => new[]
    {
        asPath ? $"  path: {Scalar(form.Path.Text)}" : $"  request: {Scalar($"{form.Method} {form.Path.Text}")}",
        PortName(target, form) is { } port ? $"  port: {Scalar(port)}" : null,
        form.Headers.IsEmpty ? null : $"  headers: {Mapping([.. form.Headers.Select(each => (each.Key, (string?)each.Value.Text))])}",
        form.Body is null ? null : $"  body: {Scalar(form.Body.Text)}",
    }.OfType<string>();

    /// <returns>Null for the default.</returns>
    private static string? PortName(TargetFile target, OperationForm form) =>
        target.Ports[TargetFile.ClientPort] == form.Port ? null : target.Ports.First(port => port.Value == form.Port).Key;

    private static (string, string?)[] Fields(ProposedCondition when) =>
        [("status", when.Status is { } status ? $"{status}" : null), ("json", when.Json), ("is", when.Is), ("matches", when.Matches)];

    private static string Mapping((string Name, string? Value)[] fields) =>
        $"{{{string.Join(", ", fields.Where(field => field.Value is not null).Select(e => $"{Scalar(e.Name)}: {Scalar(e.Value!)}"))}}}";

    private static string Word(Meaning meaning) => $"{meaning}".ToLowerInvariant();

    /// <summary>A string of JSON is one of YAML too, and can have any character.</summary>
    private static string Scalar(string text) => PlainText().IsMatch(text) ? text
        : text.All(letter => letter is >= ' ' and <= '~') ? $"'{text.Replace("'", "''", StringComparison.Ordinal)}'"
        : JsonSerializer.Serialize(text);

    [GeneratedRegex(@"\A[A-Za-z0-9/]([A-Za-z0-9/_. -]*[A-Za-z0-9/])?\z")]
    private static partial Regex PlainText();
}
