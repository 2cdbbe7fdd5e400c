using System.Diagnostics;
using RaftTorture.Checking.Formats.Edn;

namespace RaftTorture.Reporting.Exports;

/// <summary><c>results.edn</c> in Jepsen's format: nested maps with <c>:valid?</c>, checkers by name, and keys under <c>:results</c>.</summary>
internal static class ResultsEdn
{
    public static string Render(Verdict verdict) => $"{MapOf(verdict, indent: 0)}\n";

    private static string MapOf(Verdict verdict, int indent) => Map(Entries(verdict, indent + 1), indent + 1);

    private static string Map(IEnumerable<(string Name, string Value)> entries, int indent) =>
        $"{{{string.Join($"\n{new string(' ', indent)}", entries.Select(entry => $"{entry.Name} {entry.Value}"))}}}";

    private static IEnumerable<(string Name, string Value)> Entries(Verdict verdict, int indent)
    {
        yield return (":valid?", Valid(verdict.Validity));
        yield return (":summary", EdnPrinter.Text(verdict.Summary));
        foreach (var (name, value) in verdict.Facts)
            yield return (EdnPrinter.Name(name.Replace(' ', '-')), EdnPrinter.Text(value));
        if (verdict.Violation is { } violation)
            yield return (":anomaly", $":{ViolationWords.IdOf(violation.Class)}");
        foreach (var checker in verdict.Parts.Where(part => part.Key is null))
            yield return (EdnPrinter.Name(checker.Checker), MapOf(checker, indent));
        Verdict[] keys = [.. verdict.Parts.Where(part => part.Key is not null)];
        if (keys.Length == 0)
            yield break;
        var failures = keys.Where(key => key.Validity == Validity.Invalid).Select(key => EdnPrinter.Text(key.Key!));
        yield return (":failures", $"[{string.Join(' ', failures)}]");
        yield return (":results", Map(keys.Select(key => (EdnPrinter.Text(key.Key!), MapOf(key, indent + 1))), indent + 1));
    }

    private static string Valid(Validity validity) => validity switch
    {
        Validity.Valid => "true",
        Validity.Invalid => "false",
        Validity.Unknown => ":unknown",
        _ => throw new UnreachableException(),
    };
}
