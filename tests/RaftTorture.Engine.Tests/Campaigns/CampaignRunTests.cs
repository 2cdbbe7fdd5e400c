using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Reporting.Campaigns;
using static RaftTorture.Engine.Tests.Campaigns.ScriptedPlayer;

namespace RaftTorture.Engine.Tests.Campaigns;

/// <summary>Real runs are not deterministic, so a campaign must keep every finding, whatever happens afterwards.</summary>
public class CampaignRunTests
{
    private static readonly CampaignPlan Plan = new() { Seeds = 4, Worlds = ["local"] };

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make() => _folder = Directory.CreateTempSubdirectory("raft-torture-campaign-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [Test]
    public async Task A_failed_case_is_rerun_and_each_rerun_is_counted_separately()
    {
        var player = new ScriptedPlayer((each, time) => (each.Number, time) switch
        {
            (1, 1 or 3) => Invalid(each),
            (1, 2) => new CaseResult(each.Number, Validity.Unknown),
            _ => Valid(each),
        });

        var outcome = await PlayAsync(player);

        Assert.That(player.Played, Is.EqualTo(new[] { 0, 1, 2, 3, 1, 1, 1 }));
        Assert.That((outcome.Validity, outcome.Systems[0].Invalid, outcome.Systems[0].Unknown), Is.EqualTo((Validity.Invalid, 1, 0)));
        var finding = outcome.Findings.Single();
        Assert.That((finding.RerunRate!.Failed, finding.Reruns.Count), Is.EqualTo((1, 3)));
    }

    [Test]
    public async Task A_campaign_that_is_killed_during_the_reruns_resumes_them()
    {
        var killed = new ScriptedPlayer((each, time) => each.Number == 1 && time == 1 ? Invalid(each) : time == 3 ? throw new OperationCanceledException("killed") : Valid(each));
        Assert.That(() => PlayAsync(killed), Throws.InstanceOf<OperationCanceledException>());
        var player = new ScriptedPlayer((each, _) => Valid(each));

        var outcome = await PlayAsync(player);

        Assert.That(player.Played, Is.EqualTo(new[] { 1, 1 }));
        Assert.That((outcome.Validity, outcome.Findings.Single().Reruns.Count), Is.EqualTo((Validity.Invalid, 3)));
    }

    [Test]
    public async Task A_rerun_that_throws_does_not_hide_the_failure()
    {
        var player = new ScriptedPlayer((each, time) => each.Number != 0 ? Valid(each) : time == 1 ? Invalid(each) : throw new IOException("no room\nleft"));

        var outcome = await PlayAsync(player);

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(outcome.Findings.Single().Reruns, Has.All.Matches<CaseResult>(again => again!.Validity == Validity.Unknown));
    }

    [Test]
    public async Task A_failure_that_cannot_be_shrunk_is_reported_and_rerun()
    {
        var told = new List<string>();
        var player = new ScriptedPlayer((each, _) => each.Number == 1 ? Invalid(each) : Valid(each), () => throw new InvalidOperationException("no such\nfault"));

        var outcome = await PlayAsync(player, tell: told.Add);

        Assert.That(told, Has.One.Contains("seed 2 could not be shrunk: no such fault"));
        Assert.That(outcome.Findings.Single().Reruns, Has.Count.EqualTo(3));
    }

    [Test]
    public async Task An_unknown_campaign_verdict_gives_its_reason()
    {
        var outcome = await PlayAsync(new ScriptedPlayer((each, _) => each.Number == 2 ? throw new IOException("no room\nleft") : Valid(each)));

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(outcome.Reservations, Is.EqualTo(new[]
        {
            "reference in local: 3 valid, 0 invalid, 0 unknown, 1 harness failure; the first without a verdict is local reference mixed paced seed 3: the run failed with an error: no room left",
        }));
    }

    [Test]
    public void A_campaign_directory_can_be_claimed_by_only_one_process()
    {
        var directory = CampaignDirectory.At(_folder.FullName, new CampaignIdentity(Plan, "", Shard.Whole));
        using (directory.Claim())
            Assert.That(directory.Claim, Throws.TypeOf<IOException>().With.Message.Contains("is in use by another process"));

        Assert.That(() => directory.Claim().Dispose(), Throws.Nothing);
    }

    [Test]
    public async Task If_a_shard_ran_twice_the_merge_keeps_the_worse_verdict()
    {
        await PlayAsync(new ScriptedPlayer((each, _) => Valid(each)), "sound");
        await PlayAsync(new ScriptedPlayer((each, time) => time == 1 ? Invalid(each) with { Directory = "runs/x" } : Valid(each)), "broken");

        var merged = ShardMerger.Merge([In("sound"), In("broken")], In("merged"), _ => { });

        Assert.That(merged.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(merged.Findings.Single().Directory, Is.EqualTo(Path.Combine("..", "broken", "runs", "x")),
            "the path is relative to the merged results");
    }

    [Test]
    public void A_shard_without_a_case_is_not_valid()
    {
        var outcome = CampaignSummary.Of(new CampaignPlan { Seeds = 1 }, Shard.Parse("2/2"), new CampaignResults([], [], []));

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(outcome.Reservations, Is.EqualTo(new[] { "no run was completed" }));
    }

    [Test]
    public async Task The_next_night_runs_the_known_finding_and_then_new_seeds()
    {
        var shrunk = new ShrunkFailure(1, "1 fault", true, ["Kill."], "the plan", []) { Rate = new(9, 10) };
        var night = await PlayAsync(new ScriptedPlayer((each, _) => each.Seed == 2 ? Invalid(each) : Valid(each), () => shrunk));
        TrendFile.Add(In("trend.jsonl"), night, Assert.Fail);

        CampaignDirectory.At(In("next"), new(TrendFile.Read(In("trend.jsonl")).Continue(Plan), "", Shard.Whole));

        var resumed = CampaignCase.Of(CampaignDirectory.At(In("next"), new(Plan, "", Shard.Whole)).Identity.Plan);
        Assert.That(resumed.Select(each => each.Seed), Is.EqualTo(new long[] { 2, 2, 5, 6, 7, 8 }), "9 of 10 needs two passes");
        Assert.That(resumed.Select(each => each.Known?.Plan), Is.EqualTo(new[] { "the plan", "the plan", null, null, null, null }));
        Assert.That(SeedsAfter(Plan with { FirstSeed = 1 }), Is.EqualTo(new long[] { 1, 2, 3, 4 }), "the file fixes them");
        Assert.That(SeedsAfter(Plan with { Name = "other" }), Is.EqualTo(new long[] { 1, 2, 3, 4 }));
        Assert.That(SeedsAfter(Plan with { Systems = ["etcd"] }), Is.EqualTo(new long[] { 5, 6, 7, 8 }));

        IEnumerable<long> SeedsAfter(CampaignPlan plan) =>
            CampaignCase.Of(TrendFile.Read(In("trend.jsonl")).Continue(plan)).Select(each => each.Seed);
    }

    [TestCase(true, 9, FindingTrend.Gone)]
    [TestCase(true, 3, FindingTrend.NotTried)]
    [TestCase(false, 9, FindingTrend.NotTried)]
    public async Task A_finding_is_gone_only_when_enough_of_its_replays_have_passed(bool starts, int failedOfTen, FindingTrend stage)
    {
        var shrunk = new ShrunkFailure(1, "1 fault", true, ["Kill."], "the plan", []) { Rate = new(failedOfTen, 10) };
        var night = await PlayAsync(new ScriptedPlayer((each, _) => each.Seed == 2 ? Invalid(each) : Valid(each), () => shrunk));
        TrendFile.Add(In("trend.jsonl"), night, Assert.Fail);
        var plan = TrendFile.Read(In("trend.jsonl")).Continue(Plan with { Build = "fixed" });
        var results = CampaignCase.Of(plan).Select(
            each => starts ? Valid(each) : new(each.Number, Validity.Unknown) { IsHarnessFailure = true });

        var next = CampaignSummary.Of(plan, Shard.Whole, new([.. results], [], [])) with { Began = [default] };

        Assert.That(TrendFile.Add(In("trend.jsonl"), next, Assert.Fail).Findings.Single().Stage, Is.EqualTo(stage));
    }

    private async Task<CampaignSummary> PlayAsync(ScriptedPlayer player, string name = "campaign", Action<string>? tell = null)
    {
        var directory = CampaignDirectory.At(In(name), new CampaignIdentity(Plan, "", Shard.Whole));
        Assert.That(await new CampaignRun(Plan, Shard.Whole, directory, _ => player, tell ?? (_ => { })).PlayAsync(CancellationToken.None), Is.True);
        File.WriteAllText(directory.In("results.json"), "{}");
        return directory.Summarize(isComplete: true);
    }

    private string In(string name) => Path.Combine(_folder.FullName, name);
}
