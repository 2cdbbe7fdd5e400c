using System.Text.Json;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Lockstep;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>What a forecast advises, and how a validation uses it.</summary>
public class ForecastTests : ValidationFixture
{
    private static readonly Forecast Limited = new()
    {
        Lacks = ["term", "members", "threshold"],
        Untestable =
            ["one-vote", "old-vote", "members/join", "large-state/join-snapshot", "large-state/join-log", "late-snapshot", "own-vote"],
    };

    [Test]
    public void The_best_change_counts_only_the_tests_that_need_nothing_else()
    {
        var gain = Limited.BestChange(Campaign)?.Gain.Select(each => each.Name);

        Assert.That(gain, Is.EqualTo(["one-vote", "old-vote", "own-vote"]));
    }

    [TestCase(null)]
    [TestCase("Use version 2")]
    public void The_user_of_a_built_in_system_gets_only_the_advice_of_that_system(string? advice)
    {
        var plan = Campaign with { Audience = new(SystemSource.BuiltIn) { SnapshotAdvice = advice } };

        Assert.That(Limited.BestChange(plan)?.Advice, Is.EqualTo(advice));
    }

    [Test]
    public void The_budget_grows_with_the_time_of_a_test_and_leaves_out_the_rules_that_cannot_run()
    {
        var slow = new Forecast { SecondsPerTest = 60 };

        Assert.That(slow.Minutes, Is.GreaterThan(Lockstep.Rule.All.Length));
        Assert.That((slow with { Untestable = Limited.Untestable }).Minutes, Is.LessThan(slow.Minutes));
        Assert.That((slow with { SecondsPerTest = 0.1 }).Minutes, Is.EqualTo(3));
    }

    [TestCase(false, Validity.Unknown)]
    [TestCase(true, Validity.Valid)]
    public async Task A_failure_in_the_forecast_leaves_the_verdict_unknown_unless_a_sweep_has_one_too(bool recurs, Validity expected)
    {
        Campaign = Expecting(Held.Name);

        var outcome = await PlayAsync(each => each.Method != Method.Rules ? null
            : (recurs ? Found(each, Broken(Held.Name, "seen")) : Tested(each, Held)) with { Forecast = new() { Failure = "n2 crashed" } });

        Assert.That(outcome.Validity, Is.EqualTo(expected));
    }

    [Test]
    public async Task One_forecast_precedes_the_sweeps_and_calibrates_them()
    {
        var directory = CampaignDirectory.At(Folder.FullName, new(Campaign, "", Shard.Whole));
        var subject = new ValidationSubject(new Plan { Seed = 1 }, system: null, plan => plan) { WhyNoLockstep = null };
        var report = new MethodReport(new(0, Validity.Valid) { Forecast = Limited }) { Habits = new() { IsMeasured = true, TickNs = 7 } };
        var requests = new List<MethodRequest>();
        var cases = new ValidationCases(subject, directory, StartAsync);
        var search = PassedCheck.Ran! with { Method = Method.Fuzz, TimeLimitSeconds = 5 };

        var forecast = await cases.CreateRun(_ => { }).ForecastAsync!(CancellationToken.None);
        var first = await cases.RunAsync(search, CancellationToken.None);
        await cases.RunAsync(search with { Number = 1, Method = Method.Rules }, CancellationToken.None);

        Assert.That(requests.Select(each => each.IsForecast), Is.EqualTo([true, false, false]));
        Assert.That(requests[1].Habits?.TickNs, Is.EqualTo(7));
        Assert.That(first.Forecast, Is.SameAs(forecast));

        Task<string?> StartAsync(Plan plan, RunDirectory files, CancellationToken interrupt)
        {
            var request = File.ReadAllText(Path.Combine(files.Path, "method.json"));
            requests.Add(JsonSerializer.Deserialize<MethodRequest>(request, RunJson.Line)!);
            File.WriteAllText(Path.Combine(files.Path, "method-result.json"), JsonSerializer.Serialize(report, RunJson.Line));
            return Task.FromResult<string?>(null);
        }
    }
}
