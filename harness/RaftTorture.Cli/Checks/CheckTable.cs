using RaftTorture.Campaigns;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Violations;

namespace RaftTorture.Cli.Checks;

/// <summary>Prints the results of several files: a row for each, the options that applied, and a total.</summary>
internal static class CheckTable
{
    private static readonly string[] Heads = ["file", "format", "operations", "keys", "verdict", "expected", "ms", "class", "core", "why"];
    private static readonly string[] Numbers = ["operations", "keys", "ms", "core"];

    /// <param name="output">Gets plain text. Each row is one line, however long it is, so that the output can be searched and cut.</param>
    /// <param name="files">At least one file.</param>
    public static void Write(TextWriter output, IReadOnlyList<CheckedFile> files)
    {
        string[][] rows = [Heads, .. files.Select(file => Array.ConvertAll(Cells(file), VisibleText.Sentence))];
        int[] columns = [.. Enumerable.Range(0, Heads.Length).Where(column => rows.Skip(1).Any(row => row[column].Length > 0))];
        var widths = columns.ToDictionary(column => column, column => rows.Max(row => row[column].Length));
        foreach (var row in rows)
            output.WriteLine(string.Join("  ", columns.Select(column => Pad(row[column], widths[column], Heads[column]))).TrimEnd());
        output.WriteLines(["", .. Options(files), Total(files)]);
    }

    public static string Total(IReadOnlyList<CheckedFile> files)
    {
        var judging = files.Sum(file => file.Judging.TotalMilliseconds);
        var operations = English.Count(files.Sum(file => (long)file.Operations), "operation");
        return $"{English.Count(files.Count, "file")}, {operations} in {judging:N0} ms: "
            + $"{Count(Validity.Valid)} valid, {Count(Validity.Invalid)} invalid, {Count(Validity.Unknown)} unknown, {Count(null)} bad"
            + (files.Any(file => file.Target.Expected is not null) ? TotalExpected(files) : "");

        int Count(Validity? validity) => files.Count(file => file.Verdict?.Validity == validity);
    }

    private static string TotalExpected(IReadOnlyList<CheckedFile> files)
    {
        var (right, wrong) = (files.Count(file => file.IsRight), files.Count(file => file.IsWrong));
        return $"; {right} right, {wrong} WRONG, {files.Count(file => file.Target.Expected is not null) - right - wrong} unknown";
    }

    /// <summary>The options that applied, once for all files that share them.</summary>
    public static IEnumerable<string> Options(IReadOnlyList<CheckedFile> files) =>
        from file in files
        where file.Meaning is not null
        group file by $"{file.Model!.Words}; {file.Meaning!.Words}" into same
        select $"{English.Count(same.Count(), "file")}: {VisibleText.Sentence(same.Key)}";

    private static string Pad(string cell, int width, string head) => Numbers.Contains(head) ? cell.PadLeft(width) : cell.PadRight(width);

    private static string[] Cells(CheckedFile file)
    {
        if (file.Verdict is not { } verdict)
            return [file.Target.Name, "", "", "", "✗ bad file", Expected(file), "", "", "", file.Problem!];
        var first = verdict.Violations().FirstOrDefault();
        return
        [
            file.Target.Name, file.FormatWords, $"{file.Operations:N0}", $"{file.Keys:N0}", VerdictWords.Label(verdict.Validity),
            Expected(file), $"{file.Judging.TotalMilliseconds:N1}", first is null ? "" : ViolationWords.Name(first.Class),
            $"{first?.CoreCount:N0}", verdict.Validity == Validity.Valid ? "" : verdict.Summary,
        ];
    }

    private static string Expected(CheckedFile file) => file switch
    {
        { Target.Expected: null } => "",
        { IsRight: true } => "right",
        _ => $"{(file.IsWrong ? "WRONG" : "unknown")}, expected {VerdictWords.Word(file.Target.Expected.Validity)}",
    };
}
