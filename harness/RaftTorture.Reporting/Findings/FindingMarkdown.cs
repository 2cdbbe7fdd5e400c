using RaftTorture.Checking.Histories;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Exports;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Reporting.Findings;

/// <summary>Writes a finding as Markdown for an issue of the system's project. It must make sense to a reader without this tool.</summary>
internal sealed class FindingMarkdown
{
    /// <summary>The folder of these files, beside the report.</summary>
    public const string Folder = "findings";

    /// <summary>The disk calls of at most this many nodes are listed, because a power cut of all nodes gives similar lists.</summary>
    private const int MaxListings = 2;

    /// <summary>GitHub accepts 65,536 characters in an issue, and the person who files it adds some. A title may have 256.</summary>
    private const int MaxChars = 60_000, MaxTitleChars = 250, MaxCommandChars = 10_000;

    /// <summary>The most lines of a list, and characters of a line. A page takes the first of these that makes it short enough.</summary>
    private static readonly (int Lines, int Chars)[] Limits =
        [(int.MaxValue, MaxChars), (64, 2_000), (32, 1_000), (16, 500), (8, 300), (2, 150)];

    private readonly StringBuilder _text = new();
    private readonly (int Lines, int Chars) _limit;

    private FindingMarkdown((int Lines, int Chars) limit) => _limit = limit;

    public static string PathOf(string id) => $"{Folder}/{id}.md";

    /// <param name="test">Null if the files of the test are gone. Only what the occurrence itself holds is written then.</param>
    public static string Render(Occurrence seen, string system, string command, FailedTest? test)
    {
        var pages = Limits.Select(limit => new FindingMarkdown(limit).Write(seen, system, command, test));
        return pages.FirstOrDefault(page => page.Length <= MaxChars) ?? pages.Last();
    }

    private string Write(Occurrence seen, string system, string command, FailedTest? test)
    {
        _text.Append($"# {MarkdownText.Of(EntryText.Title(Clean(seen.Title, MaxChars), MaxTitleChars))}\n");
        Paragraph($"**Broken promise:** {MarkdownText.Of(FindingAssumptions.Promise(seen, test))}");
        AddSystem(system, test?.Record);

        // Markdown numbers a list by itself, so an empty line must end it where steps are left out.
        var steps = (test?.Timeline ?? seen.Story).Select((sentence, n) => $"{n + 1}. {Safe(sentence)}");
        Section("Timeline", Limit(steps, factor: 4, gap: count => $"\n({count:N0} steps are left out.)\n"));
        if (test is not null)
            AddEvidence(test);
        else
            Listings("Log", [("", [.. seen.Log.Select(LoggedError.Readable)])]);
        var passing = PassingTests(seen).DefaultIfEmpty("None is known.").Select(line => $"- {Safe(line)}");
        Section("Similar tests that pass", Limit(passing, factor: 4, gap: count => $"- ({count:N0} more)"));
        var assumptions = test is null ? [] : FindingAssumptions.Of(seen, test);
        Section("Assumptions", assumptions.Select(each => $"- **{each.Name}:** {MarkdownText.Of(each.Text)}"));
        var found = $"RaftTorture found it as {MarkdownText.Of(seen.Id)}.{Rate(seen)} {FindingAssumptions.DescribeReplay(seen)}";
        Section("To reproduce it", [found.TrimEnd()]);
        var repeat = command.Split('\n').Select(line => Clean(line, Math.Max(_limit.Chars, MaxCommandChars)));
        Paragraph(MarkdownText.Fenced("sh", string.Join('\n', repeat)).TrimEnd());
        return _text.ToString();
    }

    /// <summary>Omits secrets too, because the files of earlier versions have them, and so may the user's own arguments.</summary>
    private static string Clean(string text, int maxChars) => VisibleText.Of(Secrets.Known.OmitFrom(ColourCodes.Remove(text)), maxChars);

    private string Safe(string text) => MarkdownText.Of(Clean(text, _limit.Chars));

    private string Block(string language, IEnumerable<string> lines) => MarkdownText.Fenced(
        language, string.Join('\n', Limit(lines, factor: 1, gap: count => $"({count:N0} more)").Select(line => Clean(line, _limit.Chars))));

    /// <summary>Leaves out the middle of a list that is too long.</summary>
    /// <param name="factor">How many times the usual number of lines it may have.</param>
    /// <param name="gap">Makes the line that says how many are left out.</param>
    private List<string> Limit(IEnumerable<string> lines, int factor, Func<int, string> gap)
    {
        var all = lines.ToList();
        var half = (int)Math.Min(all.Count, (long)_limit.Lines * factor / 2);
        return all.Count <= 2 * half ? all : [.. all[..half], gap(all.Count - (2 * half)), .. all[^half..]];
    }

    private static IEnumerable<string> PassingTests(Occurrence seen) => FindingTitle.PassingTests(seen.Trigger).Concat(
        seen.BrokenRule is { } name && Rule.Find(name) is { } rule ? [$"Without {rule.DecisiveAction}: the same scenario"] : []);

    private static string Rate(Occurrence seen) =>
        seen is { BrokenRule: null, Rate: { } rate } ? $" It failed in {rate} runs of this test on a new cluster." : "";

    private void AddSystem(string system, RunRecord? record)
    {
        var environment = record?.Environment ?? [];
        var version = record?.TestedVersion ?? "unknown";
        Paragraph($"**System:** {Safe(Path.GetFileName(system))}. **Version:** {Safe(version.ReplaceLineEndings(" "))}");
        var commands = environment.Where(entry => entry.Key.StartsWith(RunRecord.CommandOf, StringComparison.Ordinal))
            .SelectMany(entry => entry.Value.Split('\n').Prepend($"# {entry.Key[RunRecord.CommandOf.Length..]}")).ToList();
        if (commands is not [])
            Paragraph($"<details><summary>The nodes' command lines</summary>\n\n{Block("sh", commands)}\n</details>");
    }

    private void AddEvidence(FailedTest test)
    {
        if (test.Violation is { } violation)
        {
            var key = violation.FirstImpossible.Key is { } name ? $" on {Safe(name)}" : "";
            Section("Operations that contradict each other", [
                $"| client | node | operation{key} | sent | answered |", "|---|---|---|---|---|",
                .. Limit(CoreRow.Of(violation).Select(Row), factor: 4, gap: count => $"| | | ({count:N0} more) | | |"),
            ]);
        }

        var nodes = test.NodesByRelevance();
        var calls = nodes.Select(node => (node, DiskCallListing.Lines(test, node))).Where(each => each.Item2 is not []).Take(MaxListings);
        Listings("File system calls", calls, "These calls changed or fsynced the node's data. Writes to mapped memory are not seen.");
        Listings("Log lines", nodes.Select(node => (node, RelevantLines.Of(test, node))), "These are the errors and the rarest lines.");

        string Row(CoreRow row)
        {
            var answered = row.Completion is { Type: not EventType.Info } end ? test.When(end.TimeNs) : "never";
            var operation = row.Part == OperationRole.Impossible ? $"**{Safe(row.Operation)}** (impossible)" : Safe(row.Operation);
            return $"| {Safe(row.Process)} | {Safe(row.Node ?? "")} | {operation} | {test.When(row.Invocation.TimeNs)} | {answered} |";
        }
    }

    /// <summary>Adds a section with a code block for each node that has lines.</summary>
    private void Listings(string heading, IEnumerable<(string Node, IReadOnlyList<string> Lines)> all, string introduction = "")
    {
        var blocks = all.Where(each => each.Lines is not []).Take(_limit.Lines)
            .Select(each => (each.Node == "" ? "" : $"{Safe(each.Node)}:\n\n") + Block("", each.Lines).TrimEnd()).ToList();
        if (blocks is not [])
            Section(heading, [string.Join("\n\n", introduction == "" ? blocks : blocks.Prepend(introduction))]);
    }

    private void Section(string heading, IEnumerable<string> lines)
    {
        if (lines.ToList() is [_, ..] all)
            Paragraph($"## {heading}\n\n{string.Join('\n', all)}");
    }

    private void Paragraph(string text) => _text.Append($"\n{text}\n");
}
