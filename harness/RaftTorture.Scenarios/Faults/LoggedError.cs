using System.Text.Json;
using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Finds the error in a node's last log lines, and derives an id for the failure that is the same in every run.</summary>
public static partial class LoggedError
{
    internal const int MaxIdLength = 100;

    private const int MaxLineLength = 2_000;

    private static readonly string[] MessageFields = ["msg", "message", "@message", "Message", "error", "err"];

    private static readonly string[] LevelFields = ["level", "@level", "severity", "LogLevel"];

    /// <summary>The fields that a quoted line omits. The report says when it was logged, and the log has the rest.</summary>
    private static readonly string[] RoutineFields = ["ts", "time", "timestamp", "@timestamp", "caller", "@caller", "stacktrace"];

    private static readonly string[] Signals =
    [
        "SIGHUP", "SIGINT", "SIGQUIT", "SIGILL", "SIGTRAP", "SIGABRT", "SIGBUS", "SIGFPE", "SIGKILL", "SIGUSR1", "SIGSEGV", "SIGUSR2",
        "SIGPIPE", "SIGALRM", "SIGTERM",
    ];

    /// <summary>How likely a line is to explain an exit: 2 for a panic or similar, 1 for an error, otherwise 0.</summary>
    public static int Rank(string line) => Fatal().IsMatch(Start(line)) ? 2 : Error().IsMatch(Start(line)) ? 1 : 0;

    /// <summary>Quotes the last log lines of a node at the end of a summary, from which a report removes them again.</summary>
    internal static string QuoteTail(IEnumerable<string> lines) => $"its log ends: {string.Join(" | ", lines)}";

    /// <summary>The line that most likely has the error; null if none looks like one.</summary>
    public static string? FindLine(IEnumerable<string> log) => log.Where(line => Rank(line) > 0).Reverse().MaxBy(Rank);

    /// <summary>The message of a line: without its time, its process id, the directories of its paths, and the JSON around it.</summary>
    public static string MessageOf(string line)
    {
        var text = FromJson(line, MessageFields) ?? Start(line);
        text = Field().Matches(text) is [_, ..] fields ? string.Join(": ", fields.Select(field => field.Groups["text"].Value)) : text;
        return Spaces().Replace(Noise().Replace(Prefix().Replace(text, ""), ""), " ").Trim();
    }

    /// <summary>The words of a text without digits, because times, indexes, addresses and names of nodes differ each time.</summary>
    /// <remarks>A long text keeps its start and its end, because a wrapped error has its cause last.</remarks>
    public static string Slug(string text)
    {
        const int headLength = 40;
        var slug = string.Join('-', Words().Matches(text).Select(word => word.Value).Where(word => !word.Any(char.IsDigit)));
        if (slug.Length <= MaxIdLength)
            return slug.ToLowerInvariant();
        var (head, tail) = (slug[..headLength], slug[^(MaxIdLength - headLength)..]);
        return (head[..(head.LastIndexOf('-') + 1)] + tail[(tail.IndexOf('-') + 1)..]).ToLowerInvariant();
    }

    /// <summary>
    /// The failure's id, made from its error and its location. The same error during a restart counts as a different bug.
    /// </summary>
    internal static string IdOf(NodeFailure failure)
    {
        if (IsHang(failure))
            return "no-restart-hangs";
        var report = ReportOf(failure);
        var unquoted = QuotedError().Replace(report.Error, " ${text} ");
        var words = Slug(Values().Replace(unquoted, " ").Replace(Credentials.Omitted, " "));
        var error = words is "" ? SlugOfEnd(failure) : words.TrimEnd('-');
        return PrefixOf(failure) + error + (report.Place is { } place ? $"-in-{SlugOfPlace(place)}" : "");
    }

    /// <summary>Whether an id has only a signal or an exit code, so that all crashes without a message share it.</summary>
    internal static bool IsBareId(string id) => BareId().IsMatch(id);

    /// <summary>Whether an id belongs to a crash or a failed restart, and includes an error message.</summary>
    internal static bool IsSpecificId(string id) => id.Split('-') is ["crash", ..] or ["no", "restart", not "hangs", ..] && !IsBareId(id);

    /// <summary>Such as "A node exited unexpectedly (SIGABRT) in log.c:append: Assertion 'n' failed."</summary>
    /// <param name="subject">Stands for the node.</param>
    /// <param name="circumstances">Such as " after a power cut".</param>
    internal static string Describe(NodeFailure failure, string subject = "A node", string circumstances = "")
    {
        if (IsHang(failure))
            return $"{subject} failed to restart{circumstances}: it ran, but did not become ready.";
        var ((error, place), code) = (ReportOf(failure), failure.ExitCode);
        error = ColourCodes.Remove(error);
        var what = failure.IsAtStart ? "failed to restart" : code is null && error != "" ? "logged a failure" : "exited unexpectedly";
        var how = code is not null && (error == "" || NodeExit.IsCrash(code.Value)) ? $" ({HowEnded(code)})" : "";
        return $"{subject} {what}{how}{(place is null ? "" : $" in {place}")}{circumstances}{(error == "" ? "." : $": {error}")}";
    }

    /// <summary>
    /// Rewrites a line of JSON as its level, its message and then its other fields, so that a cut spares the message. Any other line stays
    /// as it is.
    /// </summary>
    internal static string Readable(string line)
    {
        if (FromJson(line, MessageFields) is not { } message)
            return line;
        try
        {
            using var json = JsonDocument.Parse(line);
            var fields = json.RootElement.EnumerateObject().SelectMany(Flatten).ToList();
            var level = fields.Where(field => LevelFields.Contains(field.Name)).Select(field => $"{field.Value}");
            var others = fields.ExceptBy([.. MessageFields, .. LevelFields, .. RoutineFields], field => field.Name)
                .Select(field => $"{field.Name}={field.Value.GetRawText()}");
            return string.Join(' ', [.. level, message, .. others]).ReplaceLineEndings(" ");
        }
        catch (InvalidOperationException)
        {
            return message; // A field has an escape that is no character.
        }

        static JsonProperty[] Flatten(JsonProperty field) =>
            field is { Name: "fields", Value.ValueKind: JsonValueKind.Object } ? [.. field.Value.EnumerateObject()] : [field];
    }

    /// <summary>The lines of the stack in a line of JSON, as zap writes it; empty if there is none.</summary>
    internal static string[] StackOf(string line) => FromJson(line, ["stacktrace"])?.Split('\n') ?? [];

    /// <summary>Truncates a line before regular expressions see it, because they backtrack.</summary>
    internal static string Start(string line) =>
        line.Length <= MaxLineLength ? line : line[..(char.IsHighSurrogate(line[MaxLineLength - 1]) ? MaxLineLength - 1 : MaxLineLength)];

    private static bool IsHang(NodeFailure failure) => failure is { IsAtStart: true, ExitCode: null, HasEnded: false };

    /// <summary>
    /// The failure's crash report. Results of earlier versions stored only the last log lines, so those are parsed again.
    /// </summary>
    private static CrashReport ReportOf(NodeFailure failure) => failure.Error is { } error ? new(error, failure.Place)
        : MatchedLine(failure) is { } line ? CrashReport.Read([line], 0)
        : CrashReport.Find(failure.Log ?? [], failure.ExitCode);

    /// <summary>The line that matched a failure pattern, for a node that is still running.</summary>
    private static string? MatchedLine(NodeFailure failure) => failure is { ExitCode: null, Log: [var only] } ? only : null;

    /// <summary>Whether an id is that of an exit, a logged failure or a failed restart.</summary>
    public static bool IsCrashId(string id) => id.StartsWith("crash-", StringComparison.Ordinal) || IsRestartId(id);

    public static bool IsRestartId(string id) => id.StartsWith("no-restart-", StringComparison.Ordinal);

    private static string PrefixOf(NodeFailure failure) => failure.IsAtStart ? "no-restart-" : "crash-";

    private static string SlugOfEnd(NodeFailure failure) => HowEnded(failure.ExitCode).Replace(' ', '-').ToLowerInvariant();

    /// <summary>
    /// Turns a location into part of an id. Digits are kept, because they are part of names. A long name keeps its end, which is the
    /// function.
    /// </summary>
    private static string SlugOfPlace(string place)
    {
        var slug = string.Join('-', Words().Matches(place).Select(word => word.Value));
        return slug[Math.Max(0, slug.Length - MaxIdLength)..].TrimStart('-').ToLowerInvariant();
    }

    private static string HowEnded(int? code) => code is null ? "unknown"
        : code > 128 && code <= 128 + Signals.Length ? Signals[code.Value - 129]
        : $"exit code {code}";

    /// <returns>Null if the line is no JSON object with a text in one of these fields.</returns>
    private static string? FromJson(string line, string[] names)
    {
        if (!line.StartsWith('{'))
            return null;
        try
        {
            using var json = JsonDocument.Parse(line);
            var root = json.RootElement.TryGetProperty("fields", out var fields) && fields.ValueKind == JsonValueKind.Object
                ? fields
                : json.RootElement;
            var texts = names.Select(name => root.TryGetProperty(name, out var field) ? field : default)
                .Where(field => field.ValueKind == JsonValueKind.String).Select(field => field.GetString());
            return string.Join(": ", texts) is { Length: > 0 } message ? Start(message) : null;
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    [GeneratedRegex(
        @"\b(panic|panicked|fatal|unhandled exception|exception in thread|assertion|segmentation fault)\b"
        + @"|^[\w.]*(error|exception):|^F\d{4} ",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Fatal();

    [GeneratedRegex(
        @"(error|exception)\b|^E\d{4} ", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Error();

    /// <summary>The message and the error of a line in logfmt.</summary>
    [GeneratedRegex(@"(?<=^(time|ts|level)=.* )(msg|err|error)=(""(?<text>[^""]*)""|(?<text>\S+))", RegexOptions.ExplicitCapture)]
    private static partial Regex Field();

    /// <summary>What loggers put first: glog's header; or process ids, dates and times in any order, and the bars between them.</summary>
    [GeneratedRegex(
        @"^[IWEF]\d{4} [\d:.]+ +\d+ "
        + @"|^(\[?(\d{4}[-/]\d\d[-/]\d\d|(\d\d? )?(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)( +\d{1,4}\b(?!:))+"
        + @"|T?\d\d:\d\d:\d\d([.,]\d+)?(Z| ?[+-]\d\d:?\d\d| UTC)?|\d+:[A-Z]?(?= )|\d+\.\d+(?=[] ])|\d+(?=\]))\]?[ |:#*-]*)+",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Prefix();

    /// <summary>The directories of absolute paths, and process ids within a line.</summary>
    [GeneratedRegex(@"(?<![\w./:-])/([^\s/]+/)+|\(?\bpid[ =:]+\d+\)?|(?<=\w)\[\d+\](?=:)|==\d+==", RegexOptions.ExplicitCapture)]
    private static partial Regex Noise();

    /// <summary>
    /// Matches values that vary between runs: quoted text other than an assertion's condition, generated words with a digit such as
    /// <c>amber-otter-17</c>, and the fixed keys of the harness's probes.
    /// </summary>
    [GeneratedRegex(
        @"""(\\.|[^""\\])*(""|$)|(?<!\w|Assertion |Assertion ['`].*)b?'(\\.|[^'\\])*('|$)"
        + @"|(?<![\w-])([\w-]*\d|rehearsal|nobody-reads-this|unread\b)[\w-]*",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Values();

    /// <summary>The field with the error in a structured log line. Its quotes mark no value.</summary>
    [GeneratedRegex(@"(?<=\berr(or)?=)""(?<text>(\\.|[^""\\])*)""", RegexOptions.ExplicitCapture)]
    private static partial Regex QuotedError();

    [GeneratedRegex(@"^(crash|no-restart)-(sig[a-z0-9]+|exit-code-\d+)$", RegexOptions.ExplicitCapture)]
    private static partial Regex BareId();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex Words();
}
