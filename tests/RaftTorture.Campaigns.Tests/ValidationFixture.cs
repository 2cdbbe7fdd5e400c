using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Runs a validation with one job on a fake clock. Each case has the result that the test supplies.</summary>
/// <remarks>A case takes its whole time limit, except that the rules and the crash points are done after ten minutes.</remarks>
public abstract class ValidationFixture
{
    private protected static readonly TestedItem Held = new("one-vote", Validity.Valid, "seen");
    private protected static readonly TestedItem Hit = new("catch-up/behind", Validity.Valid, "seen")
    {
        Pairs = 40,
        Coverage = new(Covered: 1, NotTriggered: 0, All: 20),
        Accidents = new Dictionary<string, int> { ["lost"] = 1 },
        Tried = ["catch-up/behind: lost at message 1"],
    };

    private protected DirectoryInfo Folder { get; set; } = null!;
    private protected List<CampaignCase> Played { get; set; } = null!;
    private protected CampaignPlan Campaign { get; set; } = null!;

    [SetUp]
    public void Create() => (Folder, Played, Campaign) = (Directory.CreateTempSubdirectory("raft-torture-validation-"), [], PlanOf(10));

    [TearDown]
    public void Remove() => Folder.Delete(recursive: true);

    private protected static CampaignPlan PlanOf(double minutes) =>
        Validation.Create("test", "my.yaml", "netns", minutes, Enum.GetValues<Method>().Except([Method.Operations]));

    private protected static CampaignPlan Expecting(params string[] ids) =>
        PlanOf(10) with { Expected = new(ids.ToDictionary(id => id, _ => "ticket 7"), Expectations.None.Gaps) };

    private protected static string FileOf(CampaignSummary outcome, string name) =>
        CampaignFiles.Of(outcome, []).Single(file => file.Name == name).Text;

    private protected static Occurrence Broken(string rule, params string[] story) =>
        new(rule, new LikelyCause(rule, Rule.Find(rule)!.Violation, "", ""), story, rule, "again")
        {
            BrokenRule = rule,
            ReplayFlags = ["--rule", rule],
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
        new(each.Number, Validity.Invalid) { Details = new() { Occurrences = occurrences } };

    private protected static CaseResult Tested(CampaignCase each, params TestedItem[] items) =>
        new(each.Number, items.Max(item => item.Validity)) { Details = new() { Items = items } };

    /// <param name="play">Returns null for a case that finds nothing.</param>
    private protected async Task<ValidationSummary> PlayAsync(
        Func<CampaignCase, CaseResult?> play, string name = "first", Shard? shard = null, CancellationToken interrupt = default)
    {
        var directory = CampaignDirectory.At(Path.Combine(Folder.FullName, name), new(Campaign, "", shard ?? Shard.Whole));
        var seconds = 0;
        var player = new ScriptedPlayer((each, _) =>
        {
            Played.Add(each);
            var result = play(each) ?? each.Method switch
            {
                _ when each.Replays.Count > 0 => ScriptedPlayer.Valid(each) with
                {
                    Details =
                        new() { Replays = [.. each.Replays.Select(known => new ReplayResult(known.Signature, known.PassesLeft ?? 1))] },
                },
                Method.Rules => Tested(each, Held),
                Method.Fuzz => Tested(each, Hit),
                _ => ScriptedPlayer.Valid(each),
            };
            var taken = each.Method == Method.Check || each.Replays.Count > 0 ? 0
                : Math.Min(each.TimeLimitSeconds!.Value, each.Method is Method.Rules or Method.Points ? 600 : int.MaxValue);
            seconds += taken;
            return result with { Seconds = taken };
        });
        var run = new CampaignRun(directory.Identity.Plan, directory.Identity.Shard, directory, _ => player, _ => { })
        {
            Clock = () => TimeSpan.FromSeconds(seconds),
        };
        await run.PlayAsync(interrupt);
        return new(directory.Identity.Plan, directory.Identity.Shard, directory.Journal());
    }
}
