using System.Text.Json;
using System.Text.RegularExpressions;
using RaftTorture.Checking.Checkers;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Finds the error in the last lines of a node, and names its failure the same way in every run and trial.</summary>
public static partial class LoggedError
{
    private const int MaxIdLength = 100, MaxLineLength = 2_000;

    private static readonly string[] MessageFields = ["msg", "message", "@message", "Message", "error", "err"];

    private static readonly string[] Signals =
    [
        "SIGHUP", "SIGINT", "SIGQUIT", "SIGILL", "SIGTRAP", "SIGABRT", "SIGBUS", "SIGFPE", "SIGKILL", "SIGUSR1", "SIGSEGV", "SIGUSR2",
        "SIGPIPE", "SIGALRM", "SIGTERM",
    ];

    /// <summary>How likely a line says why a node ended: 2 for a panic or the like, 1 for an error, else 0.</summary>
    public static int Rank(string line) => Fatal().IsMatch(Start(line)) ? 2 : Error().IsMatch(Start(line)) ? 1 : 0;

    /// <summary>The line that most likely has the error; null if none looks like one.</summary>
    public static string? FindLine(IEnumerable<string> log) => log.Where(line => Rank(line) > 0).Reverse().MaxBy(Rank);

    /// <summary>The message of a line: without its time, its process id, the directories of its paths, and the JSON around it.</summary>
    public static string MessageOf(string line)
    {
        var text = FromJson(line) ?? Start(line);
        text = Field().Matches(text) is [_, ..] fields ? string.Join(": ", fields.Select(field => field.Groups["text"].Value)) : text;
        return Spaces().Replace(Noise().Replace(Prefix().Replace(text, ""), ""), " ").Trim();
    }

    /// <summary>The words of a text without digits, because times, indexes, addresses and names of nodes differ each time.</summary>
    public static string Slug(string text)
    {
        var slug = string.Join('-', Words().Matches(text).Select(word => word.Value).Where(word => !word.Any(char.IsDigit)));
        return slug[..Math.Min(slug.Length, MaxIdLength)].ToLowerInvariant();
    }

    /// <summary>Equal for failures with the same error. At a start, that error is taken for the sign of another bug.</summary>
    internal static string IdOf(NodeFailure failure) => (failure.IsAtStart ? "no-restart-" : "crash-")
        + (ErrorOf(failure) is { } error ? Slug(error) : HowEnded(failure.ExitCode).Replace(' ', '-').ToLowerInvariant());

    /// <summary>Such as "A node ended by itself with SIGABRT: Assertion 'n' failed."</summary>
    /// <param name="subject">Stands for the node.</param>
    internal static string Describe(NodeFailure failure, string subject = "A node")
    {
        var (error, code) = (ErrorOf(failure), failure.ExitCode);
        var what = failure.IsAtStart ? "did not start again" : code is null && error is not null ? "logged a failure" : "ended by itself";
        var how = code is not null && (error is null || NodeExit.IsCrash(code.Value)) ? $" ({HowEnded(code)})" : "";
        return $"{subject} {what}{how}{(error is null ? "." : $": {error}")}";
    }

    /// <summary>The line of a node that has not ended is the one that matched a pattern.</summary>
    private static string? ErrorOf(NodeFailure failure) =>
        (FindLine(failure.Log ?? []) ?? (failure is { ExitCode: null, Log: [var only] } ? only : null)) is { } line
            ? MessageOf(line)
            : null;

    private static string HowEnded(int? code) => code is null ? "unknown"
        : code > 128 && code <= 128 + Signals.Length ? Signals[code.Value - 129]
        : $"exit code {code}";

    private static string Start(string line) =>
        line.Length <= MaxLineLength ? line : line[..(char.IsHighSurrogate(line[MaxLineLength - 1]) ? MaxLineLength - 1 : MaxLineLength)];

    /// <returns>Null if the line is no JSON object with a message.</returns>
    private static string? FromJson(string line)
    {
        if (!line.StartsWith('{'))
            return null;
        try
        {
            using var json = JsonDocument.Parse(line);
            var root = json.RootElement.TryGetProperty("fields", out var fields) && fields.ValueKind == JsonValueKind.Object
                ? fields
                : json.RootElement;
            var texts = MessageFields.Select(name => root.TryGetProperty(name, out var field) ? field : default)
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

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex Words();
}
