using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftTorture.Engine.Campaigns;

/// <summary>
/// Upgrades the plans, journals, trends and known findings of format 1 as they are read. No other code knows that format.
/// </summary>
internal static class OlderCampaigns
{
    public static CampaignIdentity Identity(JsonObject stored)
    {
        var copy = stored.DeepClone();
        var known = List(copy["plan"], "known").Select(each => Finding(each) with { WantedPasses = Turns(each, stored["plan"]!) }).ToList();
        (copy["plan"] as JsonObject)?.Remove("known");
        var identity = Read<CampaignIdentity>(copy)!;
        return identity with
        {
            Version = 1,
            Plan = identity.Plan with { Known = known is [] ? null : known, Build = identity.Fingerprint },
        };
    }

    /// <summary>Reads a known finding of either format. Format 1 has the flags of its command in place of its test.</summary>
    public static Reproducer Finding(JsonNode stored)
    {
        if (Read<string>(stored["signature"]) is not { } id)
            return Read<Reproducer>(stored)!;
        var copy = stored.DeepClone();
        (copy["id"], copy["steps"]) = (id, stored["steps"]?.DeepClone() ?? new JsonArray());
        return WithFlags(Read<Reproducer>(copy)!, stored["flags"]);
    }

    /// <summary>Adds a line of a trend. It does not say which build it tested, so its replays count only among such lines.</summary>
    public static Trend AddNight(Trend trend, JsonObject line)
    {
        var ages = Read<IReadOnlyDictionary<string, IReadOnlyDictionary<string, int>>>(line["classAges"]);
        var night = Read<TrendPoint>(line)!.WithClasses(ages);
        var (found, next) = (night.Findings ?? [], Read<long?>(line["nextSeed"]));
        var passes = List(line, "passes").ToLookup(each => Read<CampaignFinding>(each["finding"]), each => Read<int>(each["count"]));
        var renamed = List(line, "renamed")
            .ToLookup(each => Read<CampaignFinding>(each["former"]), each => Read<string>(each["signature"]));
        var (tests, merged) = (List(line, "replays").Select(Finding).ToList(), Read<CampaignFinding[]>(line["merged"]) ?? []);
        night = night with
        {
            Found = found.Count,
            IsIncomplete = line["interrupted"] is not null,
            IsRetest = next is null && night.FirstSeed is not null,
        };
        var lives = trend.Findings.ToLookup(life => life.Name == night.Name && night.Findings is not null);
        var own = lives[true].ToLookup(life => new CampaignFinding(life.System, life.Signature));
        var seen = found.Select(each => FindingLife.Seen(
            own[each].Concat(own.Where(same => renamed[same.Key].Contains(each.Signature)).SelectMany(same => same)).FirstOrDefault(), each,
            tests.Find(test => test.Id == each.Signature && SystemCount.NameOf(test) == each.System), night, trend.Nights));
        var unseen = own.Where(same => !found.Contains(same.Key) && !renamed.Contains(same.Key) && !merged.Contains(same.Key));
        var nextSeed = Math.Max(next ?? 0, trend.Progress.GetValueOrDefault(night.Name)?.NextSeed ?? 0);
        var progress = new SearchProgress(nextSeed) { Tried = Read<string[]>(line["tried"]), ClassAges = ages };
        var after = trend with
        {
            Progress = next is null ? trend.Progress : trend.Progress.SetItem(night.Name, progress),
            Findings = [.. lives[false], .. seen, .. unseen.Select(same => Unseen(same.First(), same.Key))],
        };
        return after.With(night with { Passed = night.Passed ?? [.. passes.Where(same => same.Sum() > 0).Select(same => same.Key!)] });

        // The first lines counted no replays, and what they called gone stays gone.
        FindingLife Unseen(FindingLife life, CampaignFinding finding)
        {
            if (night.Systems.FirstOrDefault(each => each.Name == life.System) is not { } system)
                return life;
            var added = system.Valid switch
            {
                null => night.Passed?.Contains(finding) is false ? 0 : life.Needed,
                _ when passes.Contains(finding) => passes[finding].Sum(),
                _ => system.Valid > 0 && night.Passed is null && RepeatsSeed(life) ? 1 : 0,
            };
            return life.Unseen(life.Passed + added, failsOnBuild: false);
        }

        bool RepeatsSeed(FindingLife life) =>
            night.FirstSeed is null
                || night.FirstSeed == (trend.Nights.Find(each => each.At == life.LastSeen)?.FirstSeed ?? night.FirstSeed);
    }

    /// <summary>Upgrades the journal of a validation. A case may have several lines there, of which the last sums up the others.</summary>
    public static IReadOnlyList<CaseResult> Journal(JsonObject stored, CampaignIdentity identity, IReadOnlyList<JsonObject> lines)
    {
        var (plan, cases) = (identity.Plan, CasesOf(identity.Plan, stored["plan"]!));
        var openIds = Read<string[]>(stored["plan"]!["baseline"]?["openIds"]) ?? [];
        var results = lines.GroupBy(line => Read<int>(line["case"])).Where(same => same.Key < cases.Count)
            .Select(same => Line(cases[same.Key] with { Number = same.Key }, [.. same], plan, openIds)).ToList();

        // Without these, the passes of one shard would hide that another never began its rules or its search.
        var missing =
            from method in stored["plan"]!["shards"] is null ? [] : (Method[])[Method.Rules, Method.Fuzz]
            where !results.Exists(
                line => line.Ran!.Method == method && line.Ran.Known is null && (line.IsLeftOut || line.Subjects is not []))
            let each = cases.Find(each => each.Method == method)! with { Number = cases.Count + (int)method, Replays = [] }
            let subjects = method == Method.Rules ? identity.Shard.Rules : identity.Shard.Activities
            select new CaseResult(each.Number, Validity.Unknown)
            {
                Ran = each,
                Tests = [.. subjects.Select(name => new TestResult(name, new TrialOutcome.NotTriggered("its shard did not test it")))],
            };
        return [.. results.Concat(missing).Select(line => line with { Tests = [.. line.Tests.Select(OfBuild)] })];

        TestResult OfBuild(TestResult test) => test with { Build = plan.Build };
    }

    private static T? Read<T>(JsonNode? node) => node is null ? default : node.Deserialize<T>(RunJson.Line);

    private static BaselineResult? Comparison(JsonNode? stored) => Read<string>(stored?["status"]) == "not-reproduced"
        ? new(BaselineStatus.Unconfirmed, Read<string>(stored!["basis"])!)
        : Read<BaselineResult>(stored);

    private static IEnumerable<JsonNode> List(JsonNode? parent, string name) =>
        ((parent as JsonObject)?[name] as JsonArray ?? []).OfType<JsonNode>();

    private static Reproducer WithFlags(Reproducer test, JsonNode? stored)
    {
        var flags = (Read<string[]>(stored) ?? []).Chunk(2).ToLookup(pair => pair[0], pair => pair[^1]);
        return test.Method is not (Method.Rules or Method.Fuzz) ? test : test with
        {
            Episodes = [.. flags["--episode"]],
            RuleName = flags["--rule"].FirstOrDefault(),
            Trial = Number("--trial"),
            AfterRules = [.. flags["--after-rule"].SelectMany(tests => tests.Split(','))],
            SnapshotThreshold = Number("--snapshot-threshold"),
            WritesBack = flags.Contains("--write-back"),
        };

        int? Number(string flag) =>
            int.TryParse(flags[flag].FirstOrDefault(), CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>How many cases a known finding had.</summary>
    private static int Turns(JsonNode known, JsonNode plan) => (Read<int?>(known["passesLeft"]), Read<Method?>(known["method"])) switch
    {
        (var left, _) when Read<bool>(plan["isRetest"]) => left ?? 1,
        (var left, Method.Rules) => Math.Min(left ?? 1, 10),
        (var left, Method.Fuzz) => Math.Min(left ?? 3, 10),
        (var left, _) => Math.Min(left ?? 1, 3),
    };

    /// <summary>Lists the cases in the order of their numbers, which are all that a line says about its case.</summary>
    private static List<CampaignCase> CasesOf(CampaignPlan plan, JsonNode stored)
    {
        var first = new CampaignCase(0, plan.Worlds[0], plan.Systems[0], null, null, plan.FirstSeed);
        var (shards, takesTurns) = (Read<int?>(stored["shards"]) ?? 1, List(stored, "known").All(each => each["passesLeft"] is not null));
        var known =
            from finding in plan.Known ?? []
            from turn in Enumerable.Range(0, finding.WantedPasses)
            where finding.Method != Method.Check
            orderby takesTurns ? turn : 0
            select CampaignCase.Replaying([finding]);
        if (plan.IsRetest)
        {
            var checks = (plan.Known ?? []).Where(finding => finding.Method == Method.Check).ToList();
            var turns = checks.Max(each => (int?)each.WantedPasses) ?? 0;
            return [.. Enumerable.Range(0, turns).Select(_ => CampaignCase.Replaying(checks)), .. known];
        }

        var runs = 6 * Math.Clamp((int)plan.BudgetMinutes / 10, 1, 4);
        Method[] methods = [Method.Rules, Method.Fuzz, .. Enumerable.Repeat(Method.Run, runs), Method.Points];
        var blocks =
            from block in Enumerable.Range(0, plan.Seeds / runs * shards)
            from each in methods.SkipLast(block < shards ? 0 : 1).Index()
            let offset = each.Item == Method.Run ? each.Index - 2 : 0
            select first with { Method = each.Item, Seed = plan.FirstSeed + (block * runs) + offset };
        var operations = OperationTest.Names.Select(name => first with { Method = Method.Operations, Operation = name });
        CampaignCase[] all = [first with { Method = Method.Check }, .. known, .. blocks, .. operations];
        return [.. all.Where(each => each.Method is { } method && plan.Methods!.Contains(method))];
    }

    private static CaseResult Line(CampaignCase each, List<JsonObject> attempts, CampaignPlan plan, string[] openIds)
    {
        var (last, details) = (attempts[^1], attempts[^1]["details"] as JsonObject ?? []);
        var flat = new JsonObject(
            last.Concat(details).Where(field => field.Key != "details").Select(e => KeyValuePair.Create(e.Key, e.Value?.DeepClone())));
        var (result, items) = (Read<CaseResult>(flat)!, Read<SubjectStatus[]>(details["items"]) ?? []);
        each = each with { Nodes = each.Nodes ?? result.Nodes, IsRepeat = false };
        var evidence = List(details, "sightings").Select(seen => Evidence(seen, each)).ToList();
        var tests = attempts.SelectMany(attempt => attempt["details"]?["ledger"] is JsonArray entries
            ? entries.Select(entry => Entry(entry!))
            : attempt == last ? EntriesFromFields(each, result, details, evidence) : []);
        result = result with
        {
            Ran = each,
            Tests = [.. TestResult.WithEvidence(tests, evidence).Select(Compared)],
            Subjects = each.Method == Method.Check ? [] : items,
            Output = each.Method == Method.Check ? [.. items.Select(item => item.Why)] : [],
        };
        var inLockstep =
            from replay in List(details, "replays")
            join known in plan.Known ?? [] on Read<string>(replay["id"]) equals known.Id
            let ids = (Read<string[]>(replay["otherFailures"]) ?? []).Prepend(Read<string>(replay["failedAgainAs"])).OfType<string>()
            from test in TestResult.OfReplays(
                known, Read<int>(replay["passed"]), ids.Select(id => new TrialOutcome.Failed(id, Harm.Other)),
                Read<string>(replay["whyNotTriggered"]))
            select test;
        return result with { Tests = [.. result.Tests, .. details.ContainsKey("replays") ? inLockstep : result.AsReplays(each)] };

        // A failure that was excused because the baseline once had its symptom is undecided.
        TestResult Compared(TestResult test)
        {
            if (test.Failure is not { } failure || plan.Baseline is null)
                return test;
            var compared = each.Known is not null && openIds.Contains(failure.Id)
                ? new(BaselineStatus.Open, "its test failed on the baseline earlier")
                : Comparison(details["baseline"]?[failure.Id]) ?? failure.StoredComparison;
            return test with { Outcome = failure with { StoredComparison = compared } };
        }

        static TestResult Entry(JsonNode entry) => Read<TestResult>(entry) is var test && test!.Failure is { } failure
            ? test with { Outcome = failure with { StoredComparison = Comparison(entry["outcome"]!["baseline"]) } }
            : test;
    }

    private static Occurrence Evidence(JsonNode stored, CampaignCase each)
    {
        var (seen, yaml) = (Read<Occurrence>(stored)!, Read<string>(stored["replayPlan"]));
        var test = each.ToReproducer(seen.Id);
        test = yaml is not null ? test with { Plan = yaml }
            : each.Method == Method.Operations ? test
            : test with { Method = each.Method, Steps = Read<string[]>(stored["replaySteps"]) ?? [] };
        return seen.With(WithFlags(test, stored["replayFlags"]));
    }

    /// <summary>Derives the results of a line that has none, such as that of <c>target check</c> or of the crash points.</summary>
    private static IEnumerable<TestResult> EntriesFromFields(
        CampaignCase each, CaseResult result, JsonObject details, List<Occurrence> evidence)
    {
        var (hasSubjects, items) = (each is { IsSweep: true, Known: null }, List(details, "items").ToList());
        foreach (var seen in evidence)
        {
            var subject = hasSubjects ? seen.Where.Split(':')[0] : Ledger.WholeMethod;
            var decides = each.Known is null && (!each.IsSweep || seen.Id == subject);
            yield return new(subject, new TrialOutcome.Failed(seen.Id, seen.Harm) { DecidesSubject = decides });
        }

        foreach (var item in items.Where(_ => hasSubjects).Select(item => Read<SubjectStatus>(item)!))
        {
            TrialOutcome outcome = item.Tried.Count > 0 || item is { Validity: Validity.Valid, Pairs: 0 } ? new TrialOutcome.Passed()
                : item.IsSkipped ? new TrialOutcome.MissingPrerequisite(item.Why)
                : new TrialOutcome.NotTriggered(item.Why);
            foreach (var trial in Rule.Find(item.Name)?.Cases.OfType<string>().DefaultIfEmpty("") ?? [""])
                yield return new(item.Name, outcome) { Trial = trial };
        }

        foreach (var point in items.Where(item => Read<bool>(item["isInconclusive"])))
            yield return new(Ledger.WholeMethod, new TrialOutcome.Inconclusive($"{point["name"]}: {point["why"]}"))
            {
                Trial = $"{point["name"]}",
            };
        if (Read<string>(details["failedStep"]) is { } step)
            yield return new(Ledger.WholeMethod, new TrialOutcome.Inconclusive($"target check reported {step}")) { Trial = step };
        else if (result is { IsLeftOut: true, IsUnusable: false } && each.Known is null)
            yield return new(Ledger.WholeMethod, new TrialOutcome.MissingPrerequisite(result.Sentence));
        else if (result.Validity == Validity.Valid && !each.IsSweep)
            yield return new(Ledger.WholeMethod, new TrialOutcome.Passed(CountsForSubject: each.Known is null));
    }
}
