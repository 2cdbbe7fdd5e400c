using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Decides whether power cuts test durability. They do only if they hit the data that the nodes write.</summary>
internal static partial class PowerCutVerdict
{
    /// <summary>The name of the part of a verdict, of the lockstep check, and of the gap that accepts either.</summary>
    public const string Name = "power-cuts";

    public const string Question = "whether acknowledged data survive a power cut";

    /// <summary>Explains why a power cut would miss the nodes' data; null if it hits them, or if no node was running.</summary>
    /// <remarks>One node with data is enough, because a witness or a new member may have none.</remarks>
    public static string? WhyMissed(IReadOnlyList<WrittenFiles> nodes)
    {
        var hasData = nodes.Count == 0 || nodes.Any(node => node.HasData);
        var elsewhere = nodes.SelectMany(node => node.Elsewhere).Distinct()
            .Where(path => !hasData || !OutputName().IsMatch(Path.GetFileName(path)))
            .Union(nodes.SelectMany(node => node.Reread).Where(path => Path.GetExtension(path) is not (".pid" or ".lock" or ".pyc")))
            .ToList();
        if (hasData && elsewhere is [])
            return null;
        var files = elsewhere is [] ? "nothing to" : $"{string.Join(", ", elsewhere.Take(3))}, outside";
        return $"the nodes write {files} the disk that loses power: keep their log, term and vote in {{data}}";
    }

    /// <param name="why">Why there was no power cut, or why it missed the data.</param>
    public static Verdict NotTested(string why) => new(Name, Validity.Unknown, $"it was not tested {Question}, because {why}");

    /// <summary>Matches the names of debug logs. A Raft log may have such a name too, so it counts only beside other data.</summary>
    [GeneratedRegex(@"\.(out|err|pid|lock)$|^(?!.*(raft|wal|journal|entries)|\d+\.).*\.(log|txt)$", RegexOptions.ExplicitCapture)]
    private static partial Regex OutputName();
}

/// <summary>The files that a node has written since its cluster was ready.</summary>
/// <param name="HasData">Whether any is in its data directory.</param>
/// <param name="Elsewhere">The paths of the others.</param>
internal sealed record WrittenFiles(bool HasData, ImmutableArray<string> Elsewhere)
{
    /// <summary>The files outside its data directory that it has written at any time, and has read after a restart.</summary>
    public ImmutableArray<string> Reread { get; init; } = [];
}
