using System.Text.Json;
using System.Text.Json.Serialization;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Cli.Checks;

/// <summary>
/// The results as JSON: <c>files</c>, <c>skipped</c>, <c>limits</c> and <c>total</c>, as <c>docs/histories/check.md</c> describes them.
/// Fields may be added, but never changed.
/// </summary>
internal static class CheckJson
{
    private static readonly JsonSerializerOptions Options =
        new(RunJson.Document) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    public static string Of(IReadOnlyList<CheckedFile> files, IReadOnlyList<SkippedFile> skipped, CheckOptions options, int exitCode)
    {
        var hasExpected = files.Any(file => file.Target.Expected is not null);
        var document = new
        {
            Files = files.Select(Describe),
            Skipped = NullIfEmpty(skipped),
            Limits = new { DeadlineSeconds = options.DeadlineSecondsOrUsual, MemoryBytes = options.MemoryBytesOrUsual },
            Total = new
            {
                Files = files.Count,
                Operations = files.Sum(file => (long)file.Operations),
                Valid = Count(Validity.Valid),
                Invalid = Count(Validity.Invalid),
                Unknown = Count(Validity.Unknown),
                Bad = Count(null),
                Right = hasExpected ? files.Count(file => file.IsRight) : (int?)null,
                Wrong = hasExpected ? files.Count(file => file.IsWrong) : (int?)null,
                CheckMs = Math.Round(files.Sum(file => file.Judging.TotalMilliseconds), 3),
                ExitCode = exitCode,
            },
        };
        return JsonSerializer.Serialize(document, Options);

        int Count(Validity? validity) => files.Count(file => file.Verdict?.Validity == validity);
    }

    private static object Describe(CheckedFile file)
    {
        var read = file.Format is null ? null : file;
        return new
        {
            File = file.Target.Path,
            file.Format,
            Packed = read?.IsPacked,
            read?.Operations,
            read?.Keys,
            Model = file.Model?.Name,
            ModelGuessed = file.Model?.IsGuessed,
            Initial = file.Model?.Initial is { } initial ? Describe(initial) : null,
            file.Meaning?.NullRead,
            file.Meaning?.CasFail,
            Verdict = file.Verdict is { } verdict ? Describe(verdict) : null,
            Expected = file.Target.Expected?.Validity,
            Right = file.Target.Expected is null ? (bool?)null : file.IsRight,
            Problem = file.Problem is null ? null : new { Line = file.ProblemLine, Reason = file.Problem },
            file.Notices,
            ReadMs = Math.Round(file.Reading.TotalMilliseconds, 3),
            CheckMs = Math.Round(file.Judging.TotalMilliseconds, 3),
            file.ExitCode,
        };
    }

    private static object Describe(Verdict verdict) => new
    {
        verdict.Checker,
        verdict.Validity,
        verdict.Summary,
        verdict.Key,
        Facts = NullIfEmpty(verdict.Facts)?.ToDictionary(),
        verdict.Violation,
        Evidence = NullIfEmpty(verdict.Evidence),
        Parts = NullIfEmpty(verdict.Parts)?.Select(Describe),
    };

    /// <summary>Writes a value as <c>history.jsonl</c> does.</summary>
    private static JsonElement? Describe(Value value)
    {
        var read = new HistoryEvent { Index = 0, TimeNs = 0, Process = default, Type = EventType.Ok, F = "read", Value = value };
        return JsonSerializer.SerializeToElement(read, Options).GetProperty("value");
    }

    private static IReadOnlyList<T>? NullIfEmpty<T>(IReadOnlyList<T> list) => list.Count == 0 ? null : list;
}
