using System.Collections.Immutable;
using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Systems.Described;

/// <summary>Parses the parts of a target file that describe HTTP requests and their answers.</summary>
internal sealed class OperationFormParser(TemplateParser words, ImmutableSortedDictionary<string, int> ports)
{
    private static readonly string[] OfCondition = ["status", "json", "is", "matches"];

    /// <summary>The operations, with the placeholders that their texts may use.</summary>
    private static readonly ImmutableArray<(string F, string[] Words)> Known =
        [(Functions.Read, ["key"]), (Functions.Write, ["key", "value"]), (Functions.Cas, ["key", "value", "expected"]), (Functions.Txn, ["value"])];

    private static readonly ImmutableSortedDictionary<string, Meaning> Meanings =
        Enum.GetValues<Meaning>().ToImmutableSortedDictionary(meaning => $"{meaning}".ToLowerInvariant(), meaning => meaning);

    /// <summary>Meanings that are valid for one operation only. Elsewhere they would record events that never happened.</summary>
    private static readonly ImmutableSortedDictionary<Meaning, string> OnlyOf =
        ImmutableSortedDictionary<Meaning, string>.Empty.Add(Meaning.Absent, Functions.Read).Add(Meaning.Miss, Functions.Cas);

    /// <summary>Parses the operations that the file defines.</summary>
    /// <exception cref="PlanException">An operation is invalid.</exception>
    public ImmutableSortedDictionary<string, OperationForm> All(YamlFieldReader fields) => Known
        .Where(each => fields.Has(each.F) && !(each.F == Functions.Cas && fields.Has("client") && fields.Fields(each.F)!.Names.SequenceEqual(["keys"])) && !TargetYaml.IsOfClient(fields, each.F))
        .ToImmutableSortedDictionary(each => each.F, each => Operation(each.F, fields.Fields(each.F)!, each.Words));

    /// <inheritdoc cref="All"/>
    public ReadyForm Ready(YamlFieldReader? fields) => fields is null
        ? new ReadyForm(ports[TargetFile.ClientPort], null, ReadyForm.UsualPatience)
        : new ReadyForm(
            Port(fields.Only("port", "path", "within")),
            words.Template(fields, "path"),
            fields.Number("within") is { } seconds ? TimeSpan.FromSeconds(seconds) : ReadyForm.UsualPatience);

    /// <inheritdoc cref="All"/>
    public CommittedLogForm? Log(YamlFieldReader? fields)
    {
        if (fields is null)
            return null;
        fields.Only("port", "path", "entries", "index", "key", "value", "decode");
        foreach (var name in (string[])["path", "key", "value"])
            fields.Demand(name);
        var index = fields.Has("index") ? Where(fields, "index")! with { IsBase64 = false } : null;
        return new CommittedLogForm(
            Port(fields), words.Template(fields, "path")!, Pointer(fields, "entries"), index, Where(fields, "key")!, Where(fields, "value")!);
    }

    /// <inheritdoc cref="All"/>
    public LeaderForm? Leader(YamlFieldReader? fields)
    {
        if (fields is null)
            return null;
        fields.Only(["port", "path", "when", "term", "applied", "snapshot", "voters", "learners"]);
        var when = fields.Fields("when") ?? throw fields.Refusal("leader needs a 'when': what the answer of a leader is like");
        var path = words.Template(fields, "path") ?? throw fields.Refusal("leader needs a 'path'");
        words.Template(when, "is");
        return new LeaderForm(Port(fields), path, When(when.Only(OfCondition)), Where(fields, "term"), Where(fields, "applied"))
        {
            Snapshot = Where(fields, "snapshot"),
            Voters = Where(fields, "voters"),
            Learners = Where(fields, "learners"),
        };
    }

    /// <inheritdoc cref="All"/>
    public ClockReadingForm? Clock(YamlFieldReader? fields) => fields is null ? null : new ClockReadingForm(
        Port(fields.Only("port", "path", "time")),
        words.Template(fields, "path") ?? throw fields.Refusal("clock needs a 'path'"),
        Where(fields, "time"));

    /// <inheritdoc cref="All"/>
    public DigestForm? Digest(YamlFieldReader? fields)
    {
        if (fields is null)
            return null;
        fields.Only("port", "path", "value", "applied");
        foreach (var name in (string[])["path", "value", "applied"])
            fields.Demand(name);
        return new DigestForm(Port(fields), words.Template(fields, "path")!, Where(fields, "value")!, Where(fields, "applied")!);
    }

    /// <inheritdoc cref="All"/>
    public OperationForm? LocalRead(YamlFieldReader? fields) => fields is null ? null : Operation(Functions.Read, fields, ["key"]);

    private OperationForm Operation(string f, YamlFieldReader fields, string[] own)
    {
        fields.Only(["request", "port", "headers", "body", "answers", .. f == Functions.Cas ? ["keys"] : Array.Empty<string>()]);
        var (method, path) = fields.Demand("request").Split(' ', 2) is [var verb, var rest] && rest.StartsWith('/')
            ? (verb, rest)
            : throw fields.Refusal("request", "is a method and a path, such as GET /keys/{key}");
        var answers = fields.List("answers");
        if (answers.IsEmpty)
            throw fields.Refusal("there are no 'answers': nothing would ever be ok");
        return new OperationForm(
            new HttpMethod(method.ToUpperInvariant()),
            Port(fields),
            words.Template(fields, "request", path, own),
            words.Templates(fields.Fields("headers"), own),
            words.Template(fields, "body", own),
            [.. answers.Select(answer => Rule(f, fields.FieldsOf(answer, "an answer")))]);
    }

    private static AnswerRule Rule(string f, YamlFieldReader fields)
    {
        fields.Only([.. OfCondition, "then", "value", "decode"]);
        var then = fields.Choice("then", [.. Meanings.Keys]) ?? throw fields.Refusal($"an answer needs a 'then': one of {string.Join(", ", Meanings.Keys)}");
        if (OnlyOf.GetValueOrDefault(Meanings[then], f) is var only && only != f)
            throw fields.Refusal("then", $"is {then}, which is only valid for a {only}");
        return new AnswerRule(When(fields), Meanings[then], Where(fields, "value"), fields.Line);
    }

    private static Condition When(YamlFieldReader fields)
    {
        if (fields.Has("is") && !fields.Has("json"))
            throw fields.Refusal("is", "(the expected value) needs 'json', the pointer to compare");
        var statuses = fields.Texts("status")
            .Select(text => int.TryParse(text, out var status) ? status : throw fields.Refusal("status", $"is a number, not {text}"));
        return new Condition([.. statuses], Pointer(fields, "json"), fields.Text("is"), Pattern(fields, "matches"));
    }

    /// <summary>
    /// Parses a JSON pointer, <c>body</c> for the whole body, or a regular expression. With only <c>decode</c> given, the whole body is decoded.
    /// </summary>
    private static Extraction? Where(YamlFieldReader fields, string name)
    {
        var isBase64 = fields.Choice("decode", "base64") is not null;
        return fields.Text(name) switch
        {
            null when !isBase64 => null,
            null or Extraction.Body => new Extraction(null, null, isBase64),
            ['/', ..] => new Extraction(Pointer(fields, name), null, isBase64),
            _ => new Extraction(null, Pattern(fields, name), isBase64),
        };
    }

    private static JsonPointer? Pointer(YamlFieldReader fields, string name) =>
        fields.Text(name) is { } text ? JsonPointer.Parse(text) ?? throw fields.Refusal(name, $"is a JSON pointer, which begins with a slash: not {text}") : null;

    private static Regex? Pattern(YamlFieldReader fields, string name)
    {
        try
        {
            return fields.Text(name) is { } text ? new Regex(text, RegexOptions.CultureInvariant, TimeSpan.FromSeconds(1)) : null;
        }
        catch (ArgumentException wrong)
        {
            throw fields.Refusal(name, $"is not a regular expression: {wrong.Message}");
        }
    }

    private int Port(YamlFieldReader fields)
    {
        var name = fields.Text("port") ?? TargetFile.ClientPort;
        return ports.TryGetValue(name, out var port)
            ? port
            : throw fields.Refusal("port", $"must be one of {string.Join(", ", ports.Keys)}");
    }
}
