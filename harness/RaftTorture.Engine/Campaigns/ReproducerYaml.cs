using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Systems.Described;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Reads and writes a reproducer: the id of a finding, and the one test that shows it.</summary>
internal static partial class ReproducerYaml
{
    private const string Header =
        "# `raft-torture retest` and `raft-torture validate` replay this file. Commit it, so that the bug stays fixed.\n";

    private const int MaxEpisodes = 100;

    /// <summary>A file has exactly one of these fields.</summary>
    private static readonly string[] Tests = ["episodes", "rule", "plan", "run", "target-check"];

    private static readonly JsonSerializerOptions WithoutComputed = new(RunJson.Line) { IgnoreReadOnlyProperties = true };

    public static string Write(Reproducer finding)
    {
        var trigger = finding.Trigger is { IsTested: true } tested && Triggers.ParseId(finding.Id) is null ? tested : null;
        var needs = finding.Needs;
        if (finding is { Needs: null, Rule.RestartsNodes: true, Trigger.IsTested: false })
            needs = finding.NeedsPowerCut ? [RunConditions.Power] : [];
        (string Name, YamlNode? Value)[] fields =
        [
            ("id", Text(finding.Id)),
            ("title", finding.Title is { } title ? Quoted(title) : null),
            ("trigger", Names(trigger?.Classes.Names())),
            ("needs", Names(needs)),
            ("episodes", List(finding.Episodes)),
            ("steps", List(finding.Steps)),
            ("snapshot-threshold", Text(finding.SnapshotThreshold)),
            ("rule", Text(finding.RuleName)),
            ("trial", Text(finding.Trial)),
            ("after-rules", List(finding.AfterRules)),
            ("write-back", finding.WritesBack ? Text("true") : null),
            ("plan", finding.Plan is { } plan ? YamlFile.RootOf(plan, finding.Id) : null),
            ("run", finding is { Method: Method.Run, Plan: null } ? Mapping(
                ("workload", Text(finding.Workload)), ("nemesis", Text(finding.Nemesis)), ("node-count", Text(finding.Nodes)),
                ("time-limit-seconds", Text(finding.TimeLimitSeconds))) : null),
            ("target-check", finding.Method == Method.Check ? Text("true") : null),
            ("seed", finding.Plan is null && finding.Method != Method.Check ? Text(finding.Seed) : null),
            ("reproduced", finding.Rate is { Runs: > 0 } rate ? Text(rate) : null),
            ("failed-on", finding.FailedOn is { } build ? Quoted(build) : null),
            ("failed-with", finding.FailedWith is { } files ? Mapping([.. files.Select(e => (e.Key, (YamlNode?)Quoted(e.Value)))]) : null),
            ("options", List(finding.Options ?? [])),
            ("recording", finding.Recording is { } recording ? Json(recording) : null),
        ];
        return Header + YamlFile.TextOf(Mapping(fields));

        static YamlSequenceNode? Names(IEnumerable<string>? names) =>
            names is null ? null : new(names.Select(name => (YamlNode)name)) { Style = SequenceStyle.Flow };

        static YamlSequenceNode? List(IReadOnlyList<string> texts) => texts is [] ? null : new(texts.Select(Quoted));

        static YamlScalarNode Json(RunRecording recording) =>
            new(JsonSerializer.Serialize(recording, WithoutComputed)) { Style = ScalarStyle.SingleQuoted };

        static YamlScalarNode Quoted(string text) => new(text) { Style = ScalarStyle.DoubleQuoted };
    }

    /// <param name="plan">Has the system and the world for which it is read.</param>
    /// <exception cref="PlanException">The text is malformed. The message has the file and the line.</exception>
    public static Reproducer Parse(string yaml, string file, CampaignPlan plan)
    {
        var fields = new YamlFieldReader(file, "a reproducer", YamlFile.RootOf(yaml, file))
            .Only([
                "id", "title", "trigger", "needs", .. Tests, "steps", "snapshot-threshold", "trial", "after-rules", "write-back", "seed",
                "reproduced", "failed-on", "failed-with", "options", "recording",
            ]);
        var id = fields.Demand("id");
        if (!Id().IsMatch(id))
            throw fields.Refusal("id", "must contain only lowercase letters, digits and dashes");
        if (Tests.Where(fields.Has).ToList() is not [var test])
            throw fields.Refusal($"a reproducer needs exactly one of {string.Join(", ", Tests)}");
        var finding = new Reproducer(id, SeedOf(fields))
        {
            World = plan.Worlds[0],
            System = plan.Systems[0],
            WritesBack = fields.Boolean("write-back") is true,
            Title = fields.Text("title"),
            Trigger = TriggerOf(fields, id),
            Needs = fields.Has("needs") ? NeedsOf(fields) : null,
            Rate = RateOf(fields),
            FailedOn = fields.Text("failed-on"),
            FailedWith = fields.Fields("failed-with") is { } files ? files.Names.ToDictionary(path => path, files.Demand) : null,
            Options = fields.Has("options") ? fields.Texts("options") : null,
            Recording = fields.Has("recording") ? RecordingOf(fields) : null,
            IsSaved = true,
        };
        finding = test switch
        {
            "episodes" => WithSteps(WithEpisodes(finding, fields, file), fields),
            "rule" => WithRule(finding, fields),
            "plan" => finding with { Method = Method.Run, Plan = PlanOf(fields) },
            "run" => WithRun(finding, fields.Fields("run")!),
            _ => fields.Boolean(test) is true ? finding with { Method = Method.Check } : throw fields.Refusal(test, "must be true"),
        };
        return finding with { WantedPasses = finding.PassesToClear };
    }

    private static YamlScalarNode? Text(object? value) => value is null ? null : new(Convert.ToString(value, CultureInfo.InvariantCulture));

    private static YamlMappingNode Mapping(params (string Name, YamlNode? Value)[] fields) =>
        new(fields.Where(each => each.Value is not null).Select(each => KeyValuePair.Create((YamlNode)each.Name, each.Value!)));

    private static long SeedOf(YamlFieldReader fields) =>
        long.TryParse(fields.Text("seed") ?? "1", NumberStyles.None, CultureInfo.InvariantCulture, out var seed)
            ? seed
            : throw fields.Refusal("seed", "must be a whole number");

    /// <summary>A saved finding is never explained again, so that its id stays the one in the file.</summary>
    private static TriggerEvidence TriggerOf(YamlFieldReader fields, string id)
    {
        var named = fields.Texts("trigger").Select(name => Triggers.Find(name)
            ?? throw fields.Refusal("trigger", $"has no class '{name}': choose from {string.Join(", ", Triggers.AllNames)}"));
        var classes = named.Aggregate(TriggerClass.None, (all, each) => all | each);
        return Triggers.ParseId(id) is var (_, trigger) ? new(trigger, IsTested: true) : new(classes, IsTested: fields.Has("trigger"));
    }

    private static string[] NeedsOf(YamlFieldReader fields) =>
        fields.Texts("needs").Except(RunConditions.Names).FirstOrDefault() is { } unknown
            ? throw fields.Refusal("needs", $"cannot have '{unknown}': choose from {string.Join(", ", RunConditions.Names)}")
            : [.. fields.Texts("needs")];

    private static RunRecording RecordingOf(YamlFieldReader fields)
    {
        try
        {
            if (JsonSerializer.Deserialize<RunRecording>(fields.Demand("recording"), RunJson.Line) is { IsComplete: true } recording)
                return recording;
        }
        catch (JsonException)
        {
            // It is refused below.
        }

        throw fields.Refusal("recording", "is damaged: restore it, or leave it out");
    }

    private static FailureRate? RateOf(YamlFieldReader fields)
    {
        if (fields.Text("reproduced") is not { } text)
            return null;
        int[] counts = [.. Rate().Match(text).Groups.Values.Skip(1).Where(e => e.Success)
            .Select(e => int.Parse(e.Value, CultureInfo.InvariantCulture))];
        return counts is [var failed, > 0 and var runs] && failed <= runs
            ? new(failed, runs)
            : throw fields.Refusal("reproduced", "must give the failure rate, such as 2 of 3");
    }

    private static Reproducer WithEpisodes(Reproducer finding, YamlFieldReader fields, string file)
    {
        var items = fields.List("episodes");
        if (items.Length is 0 or > MaxEpisodes)
            throw fields.Refusal("episodes", $"must list from 1 to {MaxEpisodes} episodes");
        string[] episodes = [.. items.Select(TextOf)];
        return finding with { Method = Method.Fuzz, Episodes = [.. episodes], SnapshotThreshold = fields.Number("snapshot-threshold") };

        string TextOf(YamlNode item, int index)
        {
            if (item is not YamlScalarNode { Value: { } text })
                throw YamlFieldReader.Refusal(file, item, $"an episode needs quotes, as in \"{Episode.Example}\"");
            if (Episode.WhyInvalid(text) is { } why)
                throw YamlFieldReader.Refusal(file, item, why);
            var isMisplaced = index > 0 && Episode.Parse(text).Activity.IsFirstStart;
            return isMisplaced ? throw YamlFieldReader.Refusal(file, item, $"'{text}' must come first") : text;
        }
    }

    private static Reproducer WithSteps(Reproducer finding, YamlFieldReader fields)
    {
        var (faults, steps) = (StepSearch.NumberedFaults(finding.ParseEpisodes()).Count(), fields.Texts("steps"));
        return fields.Has("steps") && steps.Length != faults
            ? throw fields.Refusal("steps", $"needs an entry for each fault at a numbered step ({faults}): correct it, or leave it out")
            : finding with { Steps = steps };
    }

    private static Reproducer WithRule(Reproducer finding, YamlFieldReader fields)
    {
        var (rule, after) = (Rule.Find(fields.Choice("rule", [.. Rule.All.Select(each => each.Name)]))!, fields.Texts("after-rules"));
        if (after.Select(test => RuleTest.WhyNotBefore(test, rule)).FirstOrDefault(why => why is not null) is { } problem)
            throw fields.Refusal("after-rules", $"is invalid: {problem}");
        return finding with { Method = Method.Rules, RuleName = rule.Name, Trial = fields.Number("trial"), AfterRules = after };
    }

    private static string PlanOf(YamlFieldReader fields)
    {
        var yaml =
            YamlFile.TextOf(fields.Find("plan") as YamlMappingNode ?? throw fields.Refusal("plan", "must have the fields of a plan file"));
        try
        {
            PlanYaml.Parse(yaml, "it");
            return yaml;
        }
        catch (PlanException wrong)
        {
            throw fields.Refusal("plan", $"is not a plan file: {Place().Replace(wrong.Message, "")}");
        }
    }

    private static Reproducer WithRun(Reproducer finding, YamlFieldReader run) => finding with
    {
        Method = Method.Run,
        Workload = run.Only("workload", "nemesis", "node-count", "time-limit-seconds").Text("workload"),
        Nemesis = run.Text("nemesis"),
        Nodes = run.Number("node-count") is 0 or > 99 ? throw run.Refusal("node-count", "must be from 1 to 99") : run.Number("node-count"),
        TimeLimitSeconds = run.Number("time-limit-seconds"),
    };

    [GeneratedRegex(@"^[a-z0-9][a-z0-9-]{0,299}\z")]
    private static partial Regex Id();

    [GeneratedRegex(@"^([0-9]{1,6}) of ([0-9]{1,6})\z")]
    private static partial Regex Rate();

    /// <summary>The lines of a plan's own text are not those of the file.</summary>
    [GeneratedRegex(@"^it, line \d+: ", RegexOptions.Multiline)]
    private static partial Regex Place();
}
