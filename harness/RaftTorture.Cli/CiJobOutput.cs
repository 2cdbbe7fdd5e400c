using System.Text;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Markup;

namespace RaftTorture.Cli;

/// <summary>What GitHub Actions shows of a result: a summary on the job's page, and annotations. Other CI servers may set the same variables.</summary>
internal static class CiJobOutput
{
    /// <summary>GitHub refuses longer summaries of a step.</summary>
    public const int MostSummaryBytes = 1024 * 1024;

    private const string Cut = "\n\nThis summary was cut. The artifacts have all of it.\n";

    public static void Summarize(RunRecord record, Action<string> warn) => Summarize(() => RunMarkdown.Render(record), warn);

    /// <summary>Appends to the summary, if there is one. A failure does not affect the verdict.</summary>
    public static void Summarize(Func<string> render, Action<string> warn)
    {
        if (Environment.GetEnvironmentVariable("GITHUB_STEP_SUMMARY") is { Length: > 0 } path)
            FileErrors.Try(() => Append(path, render()), problem => warn($"{path} could not be written: {problem}"));
    }

    private static void Append(string path, string markdown)
    {
        var text = Encoding.UTF8.GetBytes($"{markdown}\n");
        using var file = new FileStream(path, FileMode.Append);
        var room = MostSummaryBytes - file.Length - Cut.Length;
        if (text.Length <= room)
            file.Write(text);
        else if (room > 0)
            file.Write([.. text.AsSpan(0, LastLineEnd(text, (int)room)), .. Encoding.UTF8.GetBytes(Cut)]);
    }

    /// <summary>Prints an error for each invalid result and a warning for each unknown one that counts, as workflow commands.</summary>
    public static void Annotate(IEnumerable<Trial> trials, TextWriter output)
    {
        if (Environment.GetEnvironmentVariable("GITHUB_ACTIONS") != "true")
            return;
        foreach (var trial in trials.Where(trial => trial.IsProblem).OrderByDescending(trial => trial.Validity))
        {
            var title = Escaped($"{trial.Group}, {trial.Name}").Replace(":", "%3A").Replace(",", "%2C");
            var command = $"::{(trial.Validity == Validity.Invalid ? "error" : "warning")} title={title}::{Escaped(trial.Message)}";
            if (output is WorkflowCommandEscaper harmless)
                harmless.WriteCommand(command);
            else
                output.WriteLine(command);
        }
    }

    private static int LastLineEnd(byte[] text, int room) => text.AsSpan(0, room).LastIndexOf((byte)'\n') + 1;

    /// <summary>Line breaks stay. Other control characters and direction marks become codes, because GitHub's log obeys them.</summary>
    private static string Escaped(string text) =>
        string.Join("%0A", text.Replace("\r\n", "\n").Split('\n').Select(line => VisibleText.Of(line).Replace("%", "%25")));
}
