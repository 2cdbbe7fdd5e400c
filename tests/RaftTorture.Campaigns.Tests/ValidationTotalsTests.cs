using System.Text.Json.Nodes;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;

namespace RaftTorture.Campaigns.Tests;

/// <summary>The numbers under <c>totals</c> in the <c>results.json</c> of a validation.</summary>
public class ValidationTotalsTests : ValidationFixture
{
    [Test]
    public async Task A_rule_that_failed_earlier_is_neither_passed_nor_violated()
    {
        SubjectStatus[] rules = [Held, new("majority", Validity.Invalid, "violated"), new("figure-8", Validity.Invalid, "failed earlier")];
        Occurrence[] failures = [Broken("majority", "seen"), Seen("stale-read")];

        var totals = await TotalsAsync(
            e => e.Method == Method.Rules ? With(e, failures, [.. Tested(e, Held).Tests]) with { Subjects = rules } : null);

        Assert.That(totals, Is.EqualTo(["1", "1", "20", "1", "0", "[]"]));
    }

    [Test]
    public async Task A_rule_that_passed_one_test_and_failed_another_counts_only_as_violated()
    {
        var totals =
            await TotalsAsync(e => e.Method == Method.Rules ? Found(e, Broken(Held.Name, "seen")) with { Subjects = [Held] } : null);

        Assert.That(totals[..2], Is.EqualTo(["0", "1"]));
    }

    [Test]
    public async Task Operations_count_only_if_they_had_a_result()
    {
        Campaign = PlanOf(60) with { Methods = [.. Campaign.Methods!, Method.Operations] };
        var warned = new TestResult("upgrade", new TrialOutcome.Warned("slow-shutdown", "seen"));

        var totals = await TotalsAsync(each => each.Operation is null ? null
            : new(each.Number, each.Operation == "upgrade" ? Validity.Valid : Validity.Unknown) { Tests = [warned] });

        Assert.That(totals[^2..], Is.EqualTo(["1", "[\"slow-shutdown\"]"]));
    }

    [Test]
    public async Task A_cluster_that_never_started_has_tested_nothing() =>
        Assert.That(await TotalsAsync(each => new(each.Number, Validity.Unknown)), Is.EqualTo(["0", "0", "0", "0", "0", "[]"]));

    private async Task<string[]> TotalsAsync(Func<CampaignCase, CaseResult?> play)
    {
        var totals = JsonNode.Parse(FileOf(await PlayAsync(play), "results.json"))!["totals"]!;
        string[] names = ["rulesPassed", "rulesViolated", "faultClasses", "faultClassesCovered", "operationsTested", "warnings"];
        return [.. names.Select(name => totals[name]!.ToJsonString())];
    }
}
