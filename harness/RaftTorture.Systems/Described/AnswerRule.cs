using System.Diagnostics;
using RaftTorture.Protobuf;
using RaftTorture.Running.Files;
using static RaftTorture.Systems.Described.OperationSyntax;

namespace RaftTorture.Systems.Described;

/// <summary>What an answer can mean.</summary>
internal enum Meaning
{
    /// <summary>The outcome is unknown.</summary>
    Info,

    /// <summary>The operation happened. For a read, the answer contains the value.</summary>
    Ok,

    /// <summary>A read found no value, a consume no message, or a delete no key.</summary>
    Absent,

    /// <summary>A compare-and-set found a different value than it expected.</summary>
    Miss,

    /// <summary>The operation did not happen and never will.</summary>
    Fail,

    /// <summary>The operation did not happen; another node must be asked.</summary>
    Redirect,

    /// <summary>The revision that a watch asked for has been compacted. The response contains the oldest remaining revision.</summary>
    Compacted,
}

/// <summary>The meaning of one kind of answer. The first matching rule applies.</summary>
/// <param name="Value">Where the answer has the value, or the node that a redirect names; null if nowhere.</param>
/// <param name="Line">Its line in the target file, from 1.</param>
internal sealed record AnswerRule(Condition When, Meaning Then, Extraction? Value, long Line)
{
    /// <summary>Where the response has the value that the next request must send back: a key's revision or a message's tag.</summary>
    public Extraction? Reference { get; init; }

    /// <summary>Whether a redirect identifies its node by a zero-based index.</summary>
    public bool NamesIndex { get; init; }
}

/// <summary>Matches answers. Null properties are ignored.</summary>
/// <param name="Statuses">Allowed HTTP or gRPC status codes; empty for any.</param>
/// <param name="Json">A place in the answer's JSON. Its value must be neither null nor false, and with gRPC not a default.</param>
/// <param name="Is">The text that must be at that place.</param>
/// <param name="Matches">Must match somewhere in the body.</param>
internal sealed record Condition(ImmutableArray<int> Statuses, JsonPointer? Json, string? Is, Regex? Matches)
{
    private const string Expected = "expected";

    /// <summary>Matches no answer.</summary>
    public static readonly Condition Never = new([-1], null, null, null);

    /// <summary>
    /// Whether <c>{expected}</c> means an absent key, which JSON may show as null, as an empty string, or by omitting the field.
    /// </summary>
    private bool ExpectsAbsent { get; init; }

    public bool Fits(HttpOutcome.Answered answer) =>
        FitsStatus(answer) && (Json is null || FitsJson(Json, answer)) && (Matches is null || Matches.IsMatch(answer.Body));

    /// <summary>Whether the condition cannot be evaluated, because it needs a body that could not be decoded.</summary>
    public bool IsUndecidedBy(HttpOutcome.Answered answer) =>
        answer.UndecodedCoding is not null && FitsStatus(answer) && (Json is not null || Matches is not null);

    /// <summary>Specializes the condition for one operation: for a compare-and-set, it substitutes <c>{expected}</c>.</summary>
    public Condition For(Operation operation)
    {
        if (operation is not { F: Functions.Cas, Value: Value.Items { Content: [var expected, _] } })
            return this;
        var (isAbsent, pattern) = (expected is Value.Nil, $"{Matches}");
        var fillsIs = new TextTemplate(Is ?? "").Uses(Expected);
        return this with
        {
            Is = fillsIs ? Fill(Is!, text => text) : Is,
            ExpectsAbsent = fillsIs && isAbsent,
            Matches = new TextTemplate(pattern).Uses(Expected)
                ? new Regex(Fill(pattern, Regex.Escape), Matches!.Options, Matches.MatchTimeout)
                : Matches,
        };

        string Fill(string template, Func<string, string> escape) => new TextTemplate(template).FillKnown(
            isAbsent ? new() { [Expected] = "", [$"{Expected}.json"] = "null" } : new() { [Expected] = ValueText.Scalar(expected) },
            escape);
    }

    /// <summary>Whether this condition matches every response that the other one matches, judging only by how both are written.</summary>
    public bool Covers(Condition other) =>
        (Statuses.IsEmpty || (!other.Statuses.IsEmpty && other.Statuses.All(Statuses.Contains)))
        && (Json is null || (other.Json is not null && Json.Steps.SequenceEqual(other.Json.Steps) && Is == other.Is))
        && (Matches is null || $"{Matches}" == $"{other.Matches}");

    private bool FitsStatus(HttpOutcome.Answered answer) => Statuses.IsEmpty || Statuses.Contains(answer.Status);

    private bool FitsJson(JsonPointer place, HttpOutcome.Answered answer)
    {
        var field = answer.Type is { } type ? ProtoField.Find(type, place.Steps.AsSpan()) : null;
        return place.In(answer.Body) switch
        {
            null when ExpectsAbsent => JsonPointer.Root.In(answer.Body) is not null || JsonPointer.Root.IsNullIn(answer.Body),
            null => Is is not null && field is { HasDefault: true } && place.Parent().In(answer.Body) is not null
                && IsExpected($"{ProtoDecoder.DefaultOf(field.Descriptor)}", field),
            var found when Is is not null => IsExpected(found, field),
            var found when answer.IsGrpc => !place.IsDefaultIn(answer.Body) && field?.IsUnset(found) != true,
            var found => found is not "false",
        };
    }

    /// <summary>
    /// Compares a value with <see cref="Is"/>. YAML has three spellings of true and false where JSON has one, and an integer may arrive as
    /// a float.
    /// </summary>
    private bool IsExpected(string found, ProtoField? field) => found == Is
        || field?.IsSameEnumValue(found, Is!) == true
        || (found is "true" or "false" && ScalarTexts.ParseBoolean(Is!) == (found == "true"))
        || (found.Contains('.') && ReportedNumber.Parse(found) is { } number && $"{number}" == Is);
}

/// <summary>The meaning of an HTTP answer for an operation.</summary>
/// <param name="Completion">How the operation ended; null if another node must be asked.</param>
/// <param name="ElsewhereAt">The node that a redirect names.</param>
/// <param name="Rule">The number of the matching rule, counted from 1; null if none matched.</param>
internal sealed record InterpretedAnswer(Completion? Completion, string? ElsewhereAt = null, int? Rule = null)
{
    /// <summary>The revision or tag that the matching rule has found; null if there is none.</summary>
    public string? Reference { get; private init; }

    /// <summary>Applies the first matching rule. If none matches, the outcome is unknown. For a read it is a failure, because reads have no effect.</summary>
    public static InterpretedAnswer Of(OperationForm form, Operation operation, HttpOutcome outcome)
    {
        if (outcome is HttpOutcome.NotSent notSent)
            return new InterpretedAnswer(new Completion.Fail(notSent.Why));
        if (outcome is not HttpOutcome.Answered answer)
            return new InterpretedAnswer(Unclear(operation, ((HttpOutcome.NoAnswer)outcome).Why));
        var words = answer.Quote();
        var first = form.Answers.Index().FirstOrDefault(rule => rule.Item.When.IsUndecidedBy(answer) || Fits(rule.Item));
        if (first is not (var index, { } rule))
            return new InterpretedAnswer(Unclear(operation, $"no rule for the answer {words}"));
        if (rule.When.IsUndecidedBy(answer))
            return new InterpretedAnswer(Unreadable(operation, $"the answer {words}"), null, index + 1);
        if (rule.Then == Meaning.Redirect)
            return new InterpretedAnswer(null, rule.Value?.From(answer) ?? answer.Location?.OriginalString, index + 1);
        var completion = ResultOf(form.Syntax, rule, operation, answer, words);
        return new InterpretedAnswer(completion, null, index + 1) { Reference = rule.Reference?.From(answer) };

        bool Fits(AnswerRule candidate) => candidate.When.For(operation).Fits(answer);
    }

    /// <param name="syntax">Null for the operations of registers and transactions.</param>
    private static Completion ResultOf(
        OperationSyntax? syntax, AnswerRule rule, Operation operation, HttpOutcome.Answered answer, string words)
    {
        if (syntax is null || rule.Then is not (Meaning.Ok or Meaning.Absent or Meaning.Compacted))
            return CompletionOf(rule, operation, answer, words);
        if (rule.Then == Meaning.Absent || (rule.Value is null && operation.F == Functions.Acquire))
            return new Completion.Ok(syntax.Parse(operation, null)!);
        var text = ValueIn(answer, rule);
        if (rule.Then == Meaning.Compacted && Compacted(text) is { } compacted)
            return compacted;
        if (rule.Then == Meaning.Ok && text is not null && syntax.Parse(operation, text) is { } result)
            return new Completion.Ok(result);
        return Unreadable(operation, $"no result of a {operation.F} in the answer {words}");
    }

    private static Completion CompletionOf(AnswerRule rule, Operation operation, HttpOutcome.Answered answer, string words) => rule.Then switch
    {
        Meaning.Ok when operation.F == Functions.Txn => TransactionResult(ValueIn(answer, rule), operation, words),
        Meaning.Ok when operation.F == Functions.Read => ReadResult(ValueIn(answer, rule), operation, words),
        Meaning.Ok => new Completion.Ok(operation.Value),
        Meaning.Absent => new Completion.Ok(Value.Absent),
        Meaning.Miss => Miss(rule.Value?.From(answer)),
        Meaning.Fail => new Completion.Fail(words),
        Meaning.Info => Unclear(operation, words),
        _ => throw new UnreachableException($"{rule.Then}"),
    };

    /// <summary>The text at the rule's location, or the whole body if it has none.</summary>
    private static string? ValueIn(HttpOutcome.Answered answer, AnswerRule rule) =>
        (rule.Value ?? Extraction.Parse(Extraction.Body)).From(answer);

    private static Completion TransactionResult(string? text, Operation operation, string words)
    {
        if (text is not null && TransactionJson.Read(text, operation.Value) is { } result)
            return new Completion.Ok(result);
        return Unreadable(operation, $"no transaction in the answer {words}");
    }

    private static Completion ReadResult(string? text, Operation operation, string words) =>
        text is null ? Unclear(operation, $"no value in the answer {words}") : new Completion.Ok(ValueText.Read(text, ValueShape.Scalar));

    private static Completion.Fail Miss(string? seen) =>
        new(HistoryEvent.CasMiss, string.IsNullOrEmpty(seen) ? null : ValueText.Read(seen, ValueShape.Scalar));
}
