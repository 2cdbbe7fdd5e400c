using System.Text;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Histories;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Messages;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Findings;

/// <summary>Writes a finding as Markdown for an issue of the system's project. It must make sense to a reader without this tool.</summary>
internal sealed class FindingMarkdown
{
    /// <summary>The folder of these files, beside the report.</summary>
    public const string Folder = "findings";

    /// <summary>The disk calls of at most this many nodes are listed, because a power cut of all nodes gives similar lists.</summary>
    private const int MaxListings = 2;

    private readonly StringBuilder _text = new();

    public static string PathOf(string id) => $"{Folder}/{id}.md";

    /// <param name="test">Null if the files of the test are gone. Only what the occurrence itself holds is written then.</param>
    public static string Render(Occurrence seen, string system, string command, FailedTest? test)
    {
        var page = new FindingMarkdown();
        page._text.Append($"# {Safe(seen.Title)}\n");
        page.Paragraph($"**Broken promise:** {Safe(FindingAssumptions.Promise(seen, test))}");
        page.AddSystem(system, test?.Record);
        page.Section("Timeline", (test?.Timeline ?? seen.Story).Select((sentence, n) => $"{n + 1}. {Safe(sentence)}"));
        if (test is not null)
            page.AddEvidence(test);
        else
            page.Listings("Log", [("", seen.Log.Select(Credentials.OmitFrom).ToList())]);
        page.Section("Similar tests that pass", PassingTests(seen).DefaultIfEmpty("None is known.").Select(line => $"- {Safe(line)}"));
        var assumptions = test is null ? [] : FindingAssumptions.Of(seen, test);
        page.Section("Assumptions", assumptions.Select(each => $"- **{each.Name}:** {Safe(each.Text)}"));
        page.Section("To reproduce it", [$"RaftTorture found it as {Safe(seen.Id)}.{Rate(seen)}"]);
        page.Paragraph(MarkdownText.Fenced("sh", Credentials.OmitFrom(command)).TrimEnd());
        return page._text.ToString();
    }

    private static string Safe(string text) => MarkdownText.Of(text);

    private static IEnumerable<string> PassingTests(Occurrence seen) => FindingTitle.PassingTests(seen.Trigger).Concat(
        seen.BrokenRule is { } name && Rule.Find(name) is { } rule ? [$"Without {rule.DecisiveAction}: the same scenario"] : []);

    private static string Rate(Occurrence seen) =>
        seen is { BrokenRule: null, Rate: { } rate } ? $" It failed in {rate} runs of this test on a new cluster." : "";

    private void AddSystem(string system, RunRecord? record)
    {
        var environment = record?.Environment ?? [];
        var version = environment.FirstOrDefault(entry => entry.Key == RunRecord.SystemVersion).Value ?? "unknown";
        Paragraph($"**System:** {Safe(Path.GetFileName(system))}. **Version:** {Safe(version.ReplaceLineEndings(" "))}");
        var commands = environment.Where(entry => entry.Key.StartsWith(RunRecord.CommandOf, StringComparison.Ordinal))
            .Select(entry => $"# {entry.Key[RunRecord.CommandOf.Length..]}\n{entry.Value}").ToList();
        if (commands is not [])
            Details("The nodes' command lines", MarkdownText.Fenced("sh", string.Join('\n', commands)));
    }

    private void AddEvidence(FailedTest test)
    {
        if (test.Violation is { } violation)
        {
            var key = violation.FirstImpossible.Key is { } name ? $" on {Safe(name)}" : "";
            Section("Operations that contradict each other", [
                $"| client | node | operation{key} | sent | answered |", "|---|---|---|---|---|", .. CoreRow.Of(violation).Select(Row),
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
    private void Listings(string heading, IEnumerable<(string Node, IReadOnlyList<string> Lines)> all, string introduction = "") =>
        Section(heading, all.Where(each => each.Lines is not []).Select((each, n) =>
            (n == 0 && introduction != "" ? $"{introduction}\n\n" : n == 0 ? "" : "\n")
            + (each.Node == "" ? "" : $"{Safe(each.Node)}:\n\n")
            + MarkdownText.Fenced("", string.Join('\n', each.Lines)).TrimEnd()));

    private void Section(string heading, IEnumerable<string> lines)
    {
        if (lines.ToList() is [_, ..] all)
            Paragraph($"## {heading}\n\n{string.Join('\n', all)}");
    }

    private void Details(string summary, string content) => Paragraph($"<details><summary>{summary}</summary>\n\n{content}\n</details>");

    private void Paragraph(string text) => _text.Append($"\n{text}\n");
}
