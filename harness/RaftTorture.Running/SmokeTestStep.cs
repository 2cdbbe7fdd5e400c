using System.Text.RegularExpressions;

namespace RaftTorture.Running;

/// <summary>The result of one step.</summary>
/// <param name="IsRight">Whether it was as expected.</param>
/// <param name="What">The step.</param>
/// <param name="Words">The result, and the expected one if it was wrong.</param>
public sealed record SmokeTestStep(bool IsRight, string What, string Words)
{
    /// <summary>What to change in the target file; null if that is not known.</summary>
    public string? Remedy { get; init; }

    /// <summary>What the step shows if it has failed.</summary>
    public StepMeaning Meaning { get; init; }

    /// <summary>
    /// For a failed read or write: the response of each node when it is queried directly, the leader first. For one that another node had
    /// to serve: the response of the node that did not.
    /// </summary>
    public IReadOnlyList<string> Answers { get; init; } = [];

    /// <summary>The node that has exited; null if none has.</summary>
    public NodeExit? Exit { get; init; }

    /// <summary>The last result of the operation, if the step has failed.</summary>
    internal Completion? Result { get; init; }

    internal bool IsRead { get; init; }

    /// <summary>Whether a wrong response rule or a wrong status field in the target file could explain the failure.</summary>
    internal bool MayBeMisread { get; init; }
}

/// <summary>What a failed step shows. All but the first two are failures of the system.</summary>
public enum StepMeaning
{
    /// <summary>The cluster cannot be reached, or its responses are misread. Further tests could blame a correct system.</summary>
    Unusable,

    /// <summary>Either the target file or the system is wrong, but the remaining steps can run.</summary>
    Doubt,
    Crash,

    /// <summary>A node keeps returning an old value, while another one returns the new value.</summary>
    StaleNode,

    /// <summary>The last write before a restart becomes readable only after another write.</summary>
    StaleAfterRestart,
    LostAfterRestart,
    WrongLargeValue,

    /// <summary>A value is read again after the one that has replaced it.</summary>
    ValueCameBack,

    /// <summary>A short run with a workload or a fault from the target file is invalid, or a node has logged a failure.</summary>
    InvalidRun,
}

/// <summary>Compares and formats completions.</summary>
internal static partial class SmokeTestComparison
{
    private const int MaxValueShown = 40, MaxBodyShown = 120;

    /// <summary>Whether a result is as expected. A failed compare-and-set need not report the value that it found.</summary>
    public static bool IsRight(Completion actual, Completion expected) => (actual, expected) switch
    {
        (Completion.Ok ok, Completion.Ok wanted) => ok.Value.Equals(wanted.Value),
        (Completion.Fail { Error: HistoryEvent.CasMiss } miss, Completion.Fail wanted) =>
            miss.Observed is null || miss.Observed.Equals(wanted.Observed),
        _ => false,
    };

    /// <summary>Only reads, and operations that certainly did not happen, may be repeated. A read may have come too early.</summary>
    public static bool MayRepeat(Operation operation, Completion actual) =>
        operation.F == Functions.Read || actual is Completion.Fail { Error: not HistoryEvent.CasMiss };

    /// <summary>
    /// Whether the system itself has left the outcome indeterminate: by a server error, a response that a rule calls unknown, a closed
    /// connection, or <c>INFO</c>. An unreadable response and a failing client program are mistakes in the setup instead.
    /// </summary>
    public static bool LeavesOpen(Completion actual, RawAnswer? answer) => actual is Completion.Unknown { IsUnreadable: false } unknown
        && (answer is null
            ? !unknown.IsClientFailure
            : answer is { RuleLine: not null } or { Status: 408 or >= 500 } || GrpcStatus.IsServerError(answer.Status));

    /// <summary>Whether two answers differ only in numbers, such as a revision or a time, and in identifiers made of them.</summary>
    public static bool IsAlike(RawAnswer one, RawAnswer other) =>
        one.Status == other.Status && Varying().Replace(one.Body, "") == Varying().Replace(other.Body, "");

    /// <summary>Suggests a rule for a response that no rule of the target file matches; null if one does.</summary>
    public static string? MissingRule(Operation operation, Completion expected, RawAnswer? answer)
    {
        if (answer is not { RuleLine: null, Status: var status })
            return null;
        var (name, isGrpc) = (GrpcStatus.Format(status), GrpcStatus.IsDefined(status));
        var (place, field) = isGrpc ? ("/FIELD", "grpc") : ("body", "request");
        var (meaning, condition) = (expected, status) switch
        {
            _ when GrpcStatus.IsServerError(status) => (null, ""),
            (_, >= 300 and < 400) => ("redirect", ""),
            (Completion.Ok { Value: Value.Nil }, < 500) when !operation.IsDelete => ("absent", "if it is the answer for an absent key, "),
            (Completion.Fail, < 500) => ("miss", "if it says that the key has another value, "),
            _ when GrpcStatus.IsSuccess(status) => (operation.F == Functions.Read ? $"ok, value: {place}" : "ok", "if it is a success, "),
            _ => (null, ""),
        };
        var rule = $"{{status: {name}, then: {meaning}}}";
        return meaning is not null ? $"{condition}add {rule} to the answers of '{operation.Name}'"
            : operation.F == Functions.Read ? $"check '{field}' and 'port' of 'read'"
            : $"if the node refuses before it writes anything, as a follower does, add {{status: {name}, matches: TEXT, then: fail}} "
                + $"to the answers of '{operation.Name}', or 'then: redirect' with the 'value' that names the leader";
    }

    public static string Words(RawAnswer answer) =>
        $"{GrpcStatus.Format(answer.Status)} {Shorten(answer.Body.ReplaceLineEndings(" "), MaxBodyShown)}".Trim();

    /// <summary>Formats the raw response if there is one, and otherwise the result.</summary>
    public static string Words(Completion result, RawAnswer? answer) => answer is null ? Words(result) : Words(answer);

    public static string Words(Completion completion) => completion switch
    {
        Completion.Ok { Value: Value.Nil } => "absent",
        Completion.Ok ok => $"ok, {Shorten($"{ok.Value}", MaxValueShown)}",
        Completion.Fail { Error: HistoryEvent.CasMiss } miss => miss.Observed is null ? "a miss" : $"a miss that found {miss.Observed}",
        Completion.Fail fail => $"failed: {fail.Error}",
        Completion.Unknown unknown => $"unknown: {unknown.Error}",
    };

    private static string Shorten(string text, int max) => text.Length <= max ? text : $"{text[..max]}... ({text.Length} bytes)";

    [GeneratedRegex(@"[\w-]*\d[\w-]*")]
    private static partial Regex Varying();
}
