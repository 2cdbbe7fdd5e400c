using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Runs a validation with one job on a fake clock. Each case has the result that the test supplies.</summary>
/// <remarks>A real-time test and the search take their whole time limit. The rules and the activities take 100 s each.</remarks>
public abstract class ValidationFixture
{
    private protected static readonly SubjectStatus Held = new("one-vote", Validity.Valid, "seen");
    private protected static readonly SubjectStatus Hit = new("catch-up/behind", Validity.Valid, "seen")
    {
        Pairs = 40,
        Coverage = new(Covered: 1, NotTriggered: 0, All: 20),
        Tried = ["catch-up/behind: lost at message 1"],
    };

    private protected static readonly CaseResult PassedCheck =
        PassedAs(new(0, "netns", "my.yaml", null, null, 1) { Method = Method.Check });

    private int _campaigns;

    private protected string TrendPath => Path.Combine(Folder.FullName, "trend.jsonl");

    private protected DirectoryInfo Folder { get; set; } = null!;
    private protected List<CampaignCase> Played { get; set; } = null!;
    private protected CampaignPlan Campaign { get; set; } = null!;

    private protected int SweepSeconds { get; set; }

    private protected ICaseRunner? Shrinker { get; set; }

    [SetUp]
    public void Create()
    {
        (Folder, Played, Campaign) = (Directory.CreateTempSubdirectory("raft-torture-validation-"), [], PlanOf(10));
        (SweepSeconds, Shrinker) = (100, null);
    }

    [TearDown]
    public void Remove() => Folder.Delete(recursive: true);

    /// <summary>The plan owes only the rules and activities that its results name, so that a test need not script all of them.</summary>
    private protected static CampaignPlan PlanOf(double? minutes) => FullPlanOf(minutes) with { Subjects = null };

    private protected static CampaignPlan FullPlanOf(double? minutes) =>
        Validation.Create("test", "my.yaml", "netns", minutes, [Method.Check, Method.Rules, Method.Fuzz, Method.Run]);

    private protected static CampaignPlan Expecting(params string[] ids) =>
        PlanOf(10) with { Expected = new(ids.ToDictionary(id => id, _ => "ticket 7"), Expectations.None.Gaps) };

    private protected static string FileOf(CampaignSummary outcome, string name) =>
        CampaignFiles.Of(outcome, new()).Single(file => file.Name == name).Text;

    private protected static Occurrence Broken(string rule, params string[] story) =>
        new(rule, new LikelyCause(rule, Rule.Find(rule)!.Violation, "", ""), story, rule, "again")
        {
            BrokenRule = rule,
        };

    private protected static Occurrence Seen(string id) => new("seed 1", new LikelyCause(id, "It fails.", "", ""), ["seen"], id, "again");

    /// <summary>A finding of <c>fuzz</c> whose trigger was tested.</summary>
    private protected static Occurrence Explained(string symptom, TriggerClass trigger)
    {
        var isCrash = symptom.StartsWith("crash", StringComparison.Ordinal);
        var seen = Seen(isCrash ? symptom : Triggers.IdOf(symptom, trigger));
        return seen with { Harm = isCrash ? Harm.NodeEnds : Harm.WrongData, Trigger = new(trigger, IsTested: true) };
    }

    private protected static CaseResult Found(CampaignCase each, params Occurrence[] occurrences) =>
        With(each, occurrences, [.. occurrences.Select(seen => FailureOf(each, seen))]);

    /// <summary>Creates the result of a case as its process would, with a reproducer for each failure.</summary>
    private protected static CaseResult With(CampaignCase each, Occurrence[] occurrences, params TestResult[] tests) =>
        new(each.Number, occurrences.Length > 0 ? Validity.Invalid : Validity.Valid)
        {
            Tests = TestResult.WithEvidence(tests, [.. occurrences.Select(seen => seen.With(TestOf(each, seen)))]),
        };

    /// <summary>Creates the result of a sweep whose first replay had these passes, or these failures.</summary>
    private protected static CaseResult Replayed(CampaignCase each, int passes, params Occurrence[] failures)
    {
        var replays = TestResult.OfReplays(each.Known!, passes, failures.Select(seen => new TrialOutcome.Failed(seen.Id, seen.Harm)), null);
        return Found(each, failures) is var found ? found with { Tests = [.. found.Tests, .. replays] } : found;
    }

    private protected static CaseResult Tested(CampaignCase each, params SubjectStatus[] subjects) =>
        ScriptedPlayer.Tested(each, subjects);

    /// <summary>Returns the plan of the next night, which tests another build unless one is named.</summary>
    private protected CampaignPlan Continue(CampaignPlan plan, string? build = null) =>
        TrendFile.Read(TrendPath, plan).Continue(plan with { Build = build ?? $"build-{++_campaigns}" });

    private protected Trend Record(ValidationSummary night) =>
        TrendFile.Add(TrendPath, night with { Began = [DateTimeOffset.UnixEpoch.AddDays(++_campaigns)] }, Assert.Fail);

    /// <param name="play">Returns null for a case that finds nothing.</param>
    private protected async Task<ValidationSummary> PlayAsync(
        Func<CampaignCase, CaseResult?> play, string name = "first", Shard? shard = null, CancellationToken interrupt = default)
    {
        var directory = CampaignDirectory.At(
            Path.Combine(Folder.FullName, name), new(Campaign, "", shard ?? Shard.Whole) { Fingerprint = Campaign.Build });
        directory.Resume(Campaign);
        var seconds = 0;
        var run = new ValidationRun(directory, RunAsync) { Clock = () => TimeSpan.FromSeconds(seconds), Shrinker = Shrinker };
        await run.RunAsync(interrupt);
        return new(directory.Identity.Plan, directory.Identity.Shard, directory.Journal());

        Task<CaseResult> RunAsync(CampaignCase each, CancellationToken _)
        {
            Played.Add(each);
            var result = play(each) ?? each.Method switch
            {
                _ when each is { IsSweep: true, Known: not null } =>
                    With(each, [], [.. each.Replays.SelectMany(known => TestResult.OfReplays(known, known.WantedPasses, [], null))]),
                Method.Rules => Tested(each, Held),
                Method.Fuzz => Tested(each, Hit),
                _ => ScriptedPlayer.Valid(each),
            };
            var taken = each.Method == Method.Check || each is { IsSweep: true, Known: not null } ? 0
                : Math.Max(each.TimeLimitSeconds ?? 0, each.IsSweep ? SweepSeconds : 0);
            seconds += taken;
            var build = each.IsOnBaseline ? Campaign.Baseline!.Fingerprint : Campaign.Build;
            return Task.FromResult(MethodRun.ForBuild(each, result with { Seconds = taken }, build));
        }
    }

    private static CaseResult PassedAs(CampaignCase each) => ScriptedPlayer.Valid(each) with { Ran = each };

    private static TestResult FailureOf(CampaignCase each, Occurrence seen)
    {
        var subject = each is { IsSweep: true, Known: null } ? seen.Where.Split(':')[0] : Ledger.WholeMethod;
        return new(subject, new TrialOutcome.Failed(
            seen.Id, seen.Harm)
        { DecidesSubject = each.Known is null && (!each.IsSweep || seen.Id == subject) });
    }

    private static Reproducer TestOf(CampaignCase each, Occurrence seen) => each.Method switch
    {
        Method.Rules => new("", each.Seed) { Method = Method.Rules, RuleName = seen.BrokenRule ?? Held.Name },
        Method.Fuzz => new("", each.Seed) { Method = Method.Fuzz, Episodes = [$"{Hit.Name}: lost at message {seen.Id.Length}"] },
        Method.Check => new("", each.Seed) { Method = Method.Check },
        _ => each.ToReproducer(""),
    };
}
