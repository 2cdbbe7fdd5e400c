using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Lockstep.Tests;

/// <summary>
/// The documented tables of rules, activities, settings and waivers, and the names in the plan's schema, are generated from the code. Run
/// these tests with <c>RAFTTORTURE_UPDATE_DOCS=1</c> to rewrite them.
/// </summary>
[NonParallelizable] // Several tests rewrite one page.
public sealed class ManualTests
{
    private const string FuzzPage = "guide/fuzz.md";
    private const string DesignNotes = "../harness/RaftTorture.Lockstep/README.md";

    [Test]
    public void The_manual_lists_every_rule() => AssertTable(
        "guide/rules.md", "Rule.cs", ["rule", "what must hold", "source", "scenario", "prerequisites"],
        Rule.All.Select(rule => new[] { $"`{rule.Name}`", rule.Statement, rule.Source, rule.Outline, Join(PrerequisitesOf(rule)) }));

    [Test]
    public void The_manual_lists_every_activity() => AssertTable(
        FuzzPage, "Activity.All.cs", ["activity", "what happens", "prerequisites"],
        Activity.All.Select(activity => new[] { $"`{activity}`", activity.Description, Join(PrerequisitesOf(activity)) }));

    [Test]
    public void The_manual_lists_every_numeric_setting() => AssertTable(
        FuzzPage, "StartingState.cs", ["setting", "meaning", "activities", "range", "random up to"],
        from each in StartingState.Numbers
        let range = each.Min == each.Max ? Number(each.Max) : $"{Number(each.Min)} to {Number(each.Max)}"
        select new[] { $"`{each.Name}`", each.Meaning, ActivitiesWith(each), range, each.MaxRandom > 0 ? Number(each.MaxRandom) : "" });

    [Test]
    public void The_design_notes_list_every_waiver()
    {
        var checks = Waivers.All.Select(waiver => new[] { $"`{waiver.Check.Id}`", waiver.Question ?? waiver.Check.Question }).ToArray();
        var rows = Waivers.All.Select(string[] (waiver, i) =>
            [.. i > 0 && checks[i].SequenceEqual(checks[i - 1]) ? ["", ""] : checks[i], waiver.Reason, waiver.Abandons ? "yes" : ""]);

        AssertTable(DesignNotes, "Waivers.cs", ["check", "what is left out", "because", "abandons"], rows);
    }

    [Test]
    public void The_schema_of_plans_lists_every_rule() => AssertChoices("rules", Rule.All.Select(rule => rule.Name));

    [Test]
    public void The_schema_of_plans_lists_every_activity() => AssertChoices("activities", Activity.Names.Prepend(Activity.Any));

    private static IEnumerable<string> PrerequisitesOf(Rule rule) => Present(
        (rule.Prerequisites.HasFlag(RulePrerequisites.DuplicateDetection),
            "[`detects-duplicates`](target-reference.md#deletes-and-retries)"),
        (rule.Prerequisites.HasFlag(RulePrerequisites.Leader), "`leader`"),
        (rule.Prerequisites.HasFlag(RulePrerequisites.Terms), "`term`"),
        (rule.Prerequisites.HasFlag(RulePrerequisites.Applied), "`applied`"),
        (rule.RestartsNodes, "restarts"),
        (rule.NeedsSnapshots, "snapshots"),
        (rule.NodeCount > 3, $"{rule.NodeCount} nodes"));

    private static IEnumerable<string> PrerequisitesOf(Activity activity) => Present(
        (activity.Command is not null, $"`operator.{activity.Command}`"),
        (activity.NeedsTerms, "`term`"),
        (activity.NeedsRestarts, "restarts"),
        (activity.NeedsSnapshots, "snapshots"),
        (activity.NeedsTracer, "tracer"),
        (activity.HasOneVoter, "one voter"),
        (activity.MinNodes > Episode.NodeCount, $"{activity.MinNodes} nodes"));

    private static IEnumerable<string> Present(params (bool IsNeeded, string Name)[] all) =>
        all.Where(each => each.IsNeeded).Select(each => each.Name);

    /// <summary>Lists the activities that accept a setting, or the others if those are fewer.</summary>
    private static string ActivitiesWith(NumericSetting setting)
    {
        if (!Activity.All.Any(setting.Applies))
            return Join(new[] { Activity.OfRules[0], Activity.OfCommand("own") }.Where(setting.Applies).Select(each => $"`{each.Name}`"));
        return Activity.All.Count(setting.Applies) * 2 <= Activity.All.Length ? Join(NamesOf(setting.Applies))
            : $"not {Join(NamesOf(activity => !setting.Applies(activity)))}";

        static IEnumerable<string> NamesOf(Func<Activity, bool> isListed) => Activity.All.GroupBy(activity => activity.Name)
            .SelectMany(same => same.All(isListed) ? [$"`{same.Key}`"] : same.Where(isListed).Select(activity => $"`{activity}`"));
    }

    private static string Join(IEnumerable<string> parts) => string.Join(", ", parts);

    private static string Number(int number) => number.ToString("N0", CultureInfo.InvariantCulture);

    private static void AssertTable(string page, string source, string[] columns, IEnumerable<string[]> rows)
    {
        var table = $"{Row(columns)}|{string.Concat(columns.Select(_ => "---|"))}\n{string.Concat(rows.Select(Row))}";
        AssertGenerated(page, $@"(?<=<!-- generated from {Regex.Escape(source)} -->\n)(\|.*\n)*", table);

        static string Row(string[] cells) => $"|{string.Concat(cells.Select(cell => cell == "" ? " |" : $" {cell} |"))}\n";
    }

    private static void AssertChoices(string field, IEnumerable<string> names)
    {
        var lines = names.Chunk(6).Select(some => $"\n        {Join(some.Select(name => $"\"{name}\""))}");
        var place = $@"(?<=""{field}"": \{{[^}}]*""enum"": \[)[^\]]*";
        AssertGenerated("schemas/plan.schema.json", place, $"{string.Join(',', lines)}\n      ");
    }

    /// <param name="place">A regular expression for the part of the file that is generated.</param>
    private static void AssertGenerated(string file, string place, string generated, [CallerFilePath] string here = "")
    {
        var path = Path.Combine(Path.GetDirectoryName(here)!, "../../docs", file);
        var text = File.ReadAllText(path).ReplaceLineEndings("\n");
        var part = Regex.Match(text, place);
        Assert.That(part.Success, $"{file} has no place that matches {place}");

        if (Environment.GetEnvironmentVariable("RAFTTORTURE_UPDATE_DOCS") == "1")
            File.WriteAllText(path, text[..part.Index] + generated + text[(part.Index + part.Length)..]);
        else
            Assert.That(part.Value, Is.EqualTo(generated), "run this test with RAFTTORTURE_UPDATE_DOCS=1");
    }
}
