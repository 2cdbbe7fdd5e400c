using RaftTorture.Reporting.Messages;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Findings;

/// <summary>Formats the command line of a node for the results of a run, which users publish.</summary>
internal static class NodeCommand
{
    /// <summary>Omits the values of flags and variables that are named like a credential, and the path of the run directory.</summary>
    /// <param name="words">The environment variables, the program and its arguments.</param>
    public static KeyValuePair<string, string> ToEntry(string node, IReadOnlyList<string> words, string runDirectory)
    {
        var prefix = Path.GetFullPath(runDirectory).TrimEnd('/') + "/";
        var shown = words.Select((word, n) => WithoutSecret(word.Replace(prefix, ""), n == 0 ? "" : words[n - 1]));
        return new(RunRecord.CommandOf + node, string.Join(' ', shown.Select(RepeatCommand.Quoted)));
    }

    private static string WithoutSecret(string word, string previous)
    {
        if (previous.StartsWith('-') && !previous.Contains('=') && Credentials.IsHeader(previous) && word is not ['-', '-', ..])
            return Credentials.Omitted;

        // A word may be a script or a URL, with a credential anywhere in it.
        word = Credentials.OmitFrom(word);
        return word.Split('=', 2) is [var name, _] && Credentials.IsHeader(name) ? $"{name}={Credentials.Omitted}" : word;
    }
}
