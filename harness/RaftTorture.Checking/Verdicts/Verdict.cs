using System.Text.Json.Serialization;

namespace RaftTorture.Checking.Checkers;

/// <summary>The possible verdicts, in order of severity. When verdicts are combined, the most severe one wins.</summary>
public enum Validity
{
    Valid,
    Unknown,
    Invalid,
}

/// <summary>The verdict of a checker on a history. Verdicts can be combined: the parts are kept, and the most severe one decides.</summary>
/// <param name="Checker">The checker's name, e.g. <c>linearizable</c>.</param>
/// <param name="Validity">Valid, unknown or invalid.</param>
/// <param name="Summary">One sentence that can be understood without the history.</param>
public sealed record Verdict(string Checker, Validity Validity, string Summary)
{
    /// <summary>The key that this verdict is about; null for the whole history.</summary>
    public string? Key { get; init; }

    /// <summary>The verdicts that were combined into this one, per checker or per key.</summary>
    public IReadOnlyList<Verdict> Parts { get; init; } = [];

    /// <summary>Facts for the report, as names and values in order.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Facts { get; init; } = [];

    /// <summary>The events that show the problem, in the order of the history.</summary>
    public IReadOnlyList<HistoryEvent> Evidence { get; init; } = [];

    /// <summary>Why the history is invalid; null if it is not, or if a part contains the reason.</summary>
    public Violation? Violation { get; init; }

    /// <summary>Proofs that keys are valid: one verified order per key. Empty if the checker does not provide them.</summary>
    public IReadOnlyList<Linearization> Linearizations { get; init; } = [];

    /// <summary>The first node that exited or logged a failure. Only the checks of a run that look for these set it.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal NodeFailure? NodeFailure { get; init; }

    /// <summary>All node failures in order, each distinct failure once; null in results written by earlier versions.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<NodeFailure>? NodeFailures { get; init; }

    /// <summary>
    /// The status of the response that a target file interpreted as an absent key, if the violation depends on such a response.
    /// </summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal int? AnswerStatus { get; init; }

    /// <summary>Why no result in the history could have contradicted the model; null if one could, or if the checker cannot tell.</summary>
    internal string? WhyUntested { get; init; }

    /// <summary>The message of a failure that counts only as a warning; null if there is none. It is not stored.</summary>
    internal string? Warning { get; init; }

    /// <summary>What a checker has counted in one key, to be summed over all keys.</summary>
    internal IReadOnlyList<(string Name, int Count)> Figures { get; init; } = [];

    /// <summary>
    /// Turns a valid verdict into an unknown one if the history tested nothing, for example because nobody read what was written. Such a
    /// history is linearizable, and the checkers of this package say so, because it may be a part of a larger one. Call this before you
    /// report a verdict on a whole history. <c>HistoryCheck</c> does.
    /// </summary>
    public Verdict UnknownIfUntested() => this is { Validity: Validity.Valid, WhyUntested: { } why }
        ? this with { Validity = Validity.Unknown, Summary = $"nothing was tested: {why}" }
        : this;

    /// <summary>Turns a valid verdict into an unknown one, because a part of its input could not be read.</summary>
    /// <param name="why">Names that part.</param>
    internal Verdict UnknownIfUnread(string why) => Validity == Validity.Valid
        ? this with { Validity = Validity.Unknown, Summary = why, Parts = [.. Parts, new Verdict("input", Validity.Unknown, why)] }
        : this;

    /// <summary>All violations of this verdict and its parts, in order.</summary>
    public IEnumerable<Violation> Violations() => [.. Violation is null ? [] : new[] { Violation }, .. Parts.SelectMany(part => part.Violations())];

    /// <summary>Combines verdicts. The result has the validity and summary of the most severe one.</summary>
    public static Verdict Compose(string checker, IReadOnlyList<Verdict> parts)
    {
        if (parts.Count == 0)
            return new Verdict(checker, Validity.Unknown, "nothing was checked");
        var mostSevere = parts[0];
        foreach (var part in parts)
        {
            // Among unknown verdicts, prefer one with another reason than "nothing was tested", because it is usually the cause.
            var isCause = part is { Validity: Validity.Unknown, WhyUntested: null }
                && mostSevere is { Validity: Validity.Unknown, WhyUntested: not null };
            if (part.Validity > mostSevere.Validity || isCause)
                mostSevere = part;
        }

        return new Verdict(checker, mostSevere.Validity, mostSevere.Summary)
        {
            Parts = parts,
            WhyUntested = parts.All(part => part.WhyUntested is not null) ? mostSevere.WhyUntested : null,
        };
    }
}

/// <summary>A node that exited unexpectedly, or logged a failure.</summary>
/// <param name="TimeNs">Nanoseconds since the start of the run.</param>
/// <param name="IsAtStart">Whether it failed during a restart, before it had served again.</param>
internal sealed record NodeFailure(string Node, long TimeNs, bool IsAtStart = false)
{
    /// <summary>128 + n stands for signal n. Null if it only logged a failure, or if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ExitCode { get; init; }

    /// <summary>The last lines of its log, or the line with the failure; null if they are not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Log { get; init; }

    /// <summary>The kind and the message of the crash; empty if the node printed none, null in results of earlier versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Error { get; init; }

    /// <summary>The first function outside the runtime and the logger, or else a file; null if the node printed neither.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Place { get; init; }

    /// <summary>
    /// Whether the node exited although no exit code is known. A failed start with neither this flag nor an exit code is a hang.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasEnded { get; init; }
}

/// <summary>A checker reads a history and returns a verdict.</summary>
public interface IChecker
{
    string Name { get; }

    /// <param name="history">All events, in real-time order.</param>
    /// <param name="limits">Limits for the search. If they are reached, the verdict is unknown.</param>
    Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits);
}
