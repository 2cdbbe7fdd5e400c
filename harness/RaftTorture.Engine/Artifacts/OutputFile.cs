using System.Text.RegularExpressions;

namespace RaftTorture.Engine.Artifacts;

/// <summary>A kind of file that we write. It is recognized by its beginning, so that we never replace a file of another program.</summary>
/// <remarks>The patterns must match what earlier releases wrote too.</remarks>
public sealed class OutputFile
{
    private const int HeadLength = 4096;

    private readonly string _pattern;

    private OutputFile(string pattern) => _pattern = pattern;

    public static OutputFile Page { get; } =
        new("""<meta name="color-scheme" content="light dark">\s+<meta [^>]*content="default-src 'none'; style-src """);

    public static OutputFile Plan { get; } = new(@"\A# (Shrunk from: |A simulated run\. `raft-torture )");

    public static OutputFile SimulatedTrace { get; } = new("""\A\{"tag":"world","ts":0,""");

    public static OutputFile MutantTarget { get; } = new(@"\A# The reference node described as a black box");

    internal static OutputFile Chart { get; } = new(@"\A<svg [^>]*>\s*<title>(raft-torture: |.*: \d+ campaigns from )");

    /// <summary>Refuses a path that <see cref="Write"/> would refuse, so that a command can do so before it begins its work.</summary>
    /// <exception cref="PlanException">The file is not ours.</exception>
    public void Demand(string path)
    {
        if (!MayReplace(path))
            throw new PlanException(WhyKept(path));
    }

    /// <summary>Writes a file that the user has named. It may be an empty file, a device, or a link to a file of this kind.</summary>
    /// <exception cref="IOException">The file is not ours, or cannot be written.</exception>
    public void Write(string path, string text)
    {
        if (!MayReplace(path))
            throw new IOException(WhyKept(path));
        File.WriteAllText(path, text);
        OutputFolder.UpdateListOf(path);
    }

    /// <summary>The kind of a result file of a run or a campaign; null if the name is not that of one.</summary>
    internal static OutputFile? Named(string name) => name switch
    {
        "report.html" => Page,
        ArtifactWriter.ShrunkPlan => Plan,
        "summary.md" => new(@"\A(### )?(✓ valid|✗ invalid|\? unknown): "),
        "junit.xml" => new("""<testsuites>\s+<testsuite name="[^"]*" tests="\d+" failures="\d+" errors="[^>]*>\s+<properties"""),
        "results.sarif" => new(""" "driver": \{\s+"name": "raft-torture","""),
        "results.json" => new("""\A\{\s+"name": .*\s+"validity": """),
        "findings.json" => new("""\A\[\s+\{\s+"system": .*\s+"signature": """),
        "history.edn" or "elle.edn" => new(@"\A(\z|\{:index \d+, :time )"),
        "results.edn" => new(@"\A\{:valid\? \S+\s+:summary "),
        "repro.sh" => new(@"\A#!/bin/sh\s+# (Repeats this run: |Runs the test again with )|\nraft_torture\(\) \{"),
        _ => null,
    };

    internal static string WhyKept(string path) =>
        $"{path} is not replaced, because raft-torture did not write it, or it was edited: move it, or choose another path";

    /// <summary>Follows symbolic links. The result need not exist.</summary>
    internal static FileInfo Resolve(string path) => new FileInfo(Path.GetFullPath(path)) is var file && file.LinkTarget is null
        ? file
        : new FileInfo(file.ResolveLinkTarget(returnFinalTarget: true)!.FullName);

    /// <summary>The beginning of a file. An empty one is not opened, because it may be a pipe, and opening that blocks.</summary>
    internal static string HeadOf(FileInfo file)
    {
        if (!file.Exists || file.Length == 0)
            return "";
        using var text = file.OpenText();
        var head = new char[HeadLength];
        return new string(head, 0, text.ReadBlock(head));
    }

    internal bool Matches(FileInfo file) => Regex.IsMatch(HeadOf(file), _pattern);

    /// <summary>A link may have a name that we derive, such as a badge's. So only a file that we wrote is replaced through one.</summary>
    private bool MayReplace(string path)
    {
        if (path is "/dev/stdout" or "/dev/stderr")
            return true;
        var file = Resolve(path);
        var isUsersLink = new FileInfo(path).LinkTarget is not null && !path.StartsWith("/dev/fd/", StringComparison.Ordinal);
        return !Directory.Exists(path) && (file is { Exists: true, Length: > 0 } ? Matches(file) : !isUsersLink);
    }
}
