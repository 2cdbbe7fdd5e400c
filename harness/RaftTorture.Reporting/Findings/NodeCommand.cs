using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Reporting.Findings;

/// <summary>Formats the command line of a node for the results of a run, which users publish.</summary>
internal static class NodeCommand
{
    /// <summary>Omits secrets, the values of all variables, and the path of the run directory.</summary>
    /// <param name="words">The environment variables, the program and its arguments.</param>
    public static KeyValuePair<string, string> ToEntry(string node, IReadOnlyList<string> words, string runDirectory)
    {
        var prefix = Path.GetFullPath(runDirectory).TrimEnd('/') + "/";
        var shown = Secrets.Known.Show(words).Select(word => RepeatCommand.Quoted(word.Replace(prefix, "")));
        return new(RunRecord.CommandOf + node, string.Join(' ', shown));
    }
}
