using RaftTorture.Running.Files;
using RaftTorture.Systems.Described;

namespace RaftTorture.Systems;

/// <summary>The command that starts a node, in any world.</summary>
/// <param name="Program">The program, with arguments that precede the node's own. Empty for the entry point of the image.</param>
/// <param name="Arguments">The node's own arguments.</param>
public sealed record NodeLaunch(ImmutableArray<string> Program, ImmutableArray<string> Arguments)
{
    /// <summary>The program, for worlds without images.</summary>
    /// <exception cref="ClusterException">The system is only available as an image.</exception>
    public ImmutableArray<string> InstalledProgram =>
        Program.IsEmpty ? throw new ClusterException("there is no command that starts a node, only an image: use --world docker") : Program;

    /// <summary>The directory in which the node starts, as seen by the node; null for that of the harness, or of the image.</summary>
    public string? Directory { get; init; }

    public ImmutableSortedDictionary<string, string> Environment { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>A directory of the harness's machine that the node must see at the same path; null if it needs none.</summary>
    internal string? SharedDirectory { get; init; }

    /// <summary>Whether the node's standard input ends at once. By default it stays open, because some nodes exit at its end.</summary>
    internal bool HasEmptyInput { get; init; }

    /// <summary>Whether it is the command of the system's second version, which has an image of its own.</summary>
    internal bool IsOfSecondVersion { get; init; }

    /// <summary>The environment variables as <c>NAME=value</c>, the program and its arguments, without the harness's variables.</summary>
    internal IReadOnlyList<string> Words =>
        [.. Environment.Except(DescribedSystem.Backtraces).Select(each => $"{each.Key}={each.Value}"), .. Program, .. Arguments];

    /// <summary>A copy with additional environment variables. They replace those of the same name.</summary>
    public NodeLaunch With(IEnumerable<KeyValuePair<string, string>> environment) => this with { Environment = Environment.SetItems(environment) };
}

/// <summary>An argument for all nodes, with a placeholder for each node's data directory.</summary>
public static class NodeArgument
{
    public const string Data = "{data}";

    /// <summary>Makes nodes write a trace into their data directory. Every world copies it to the run directory.</summary>
    public static readonly IReadOnlyList<string> Trace = ["--trace", $"{Data}/{RunDirectory.TraceName}"];

    public static string For(string argument, string dataDirectory) => argument.Replace(Data, dataDirectory);
}
