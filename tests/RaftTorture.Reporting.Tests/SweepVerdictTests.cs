using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Tests;

/// <summary>The verdict of <c>rules</c> or <c>fuzz</c> has the statuses and findings that a validation records for the same case.</summary>
public sealed class SweepVerdictTests
{
    [Test]
    public void Each_rule_has_its_status_and_each_failure_has_one_row()
    {
        var result = ResultOf(
            [
                new("one-vote", Validity.Invalid, ""), new("majority", Validity.Invalid, ""), new("figure-8", Validity.Valid, ""),
                new("old-vote", Validity.Unknown, ""), new("own-vote", Validity.Unknown, "") { IsSkipped = true },
            ],
            Seen("one-vote", "one-vote") with { BrokenRule = "one-vote" }, Seen("no-election", "majority"), Seen("replicas", "majority"),
            Seen("crash-a", "old-vote"), Seen("no-restart-b", "old-vote"), Seen("crash-c", "old-vote"));

        var rows = SweepRow.AllIn(SweepVerdict.OfRules(result, Validity.Invalid));

        Assert.That(rows.Select(row => (row.Name, row.State, row.Directory)), Is.EqualTo(new (string, SweepState, string?)[]
        {
            ("one-vote", SweepState.Broken, "trials/one-vote"), ("majority", SweepState.FailedEarlier, "trials/no-election"),
            ("figure-8", SweepState.Held, null), ("old-vote", SweepState.NotTested, null), ("own-vote", SweepState.Untestable, null),
            ("crash", SweepState.Broken, "trials/crash-a"), ("crash-2", SweepState.Broken, "trials/crash-c"),
            ("restart", SweepState.Broken, "trials/no-restart-b"), ("replicas", SweepState.Finding, "trials/replicas"),
        }));
        Assert.That(rows.Take(5).Select(row => row.Validity), Is.EqualTo(result.Subjects.Select(rule => rule.Validity)));
    }

    [Test]
    public void A_failed_activity_is_one_test_case_under_the_id_of_its_finding()
    {
        var result = ResultOf(
            [new("catch-up/behind", Validity.Invalid, ""), new("failover/idle", Validity.Valid, "") { Coverage = new(1, 0, 2) }],
            Seen("wrong-data", "catch-up/behind"));
        var run = SyntheticRun.Of(operations: 5) with { Verdict = SweepVerdict.OfFuzz(result, Validity.Invalid, "2 tests") };

        var cases = Exports.RunTestCases.Of(run);

        Assert.That(cases.Select(each => each.Validity), Is.EqualTo([Validity.Invalid, Validity.Valid]));
        Assert.That(SweepRow.AllIn(run.Verdict).Select(row => (row.Name, row.Word, row.Harm)), Is.EqualTo(new (string, string, Harm?)[]
        {
            ("wrong-data", "failed", Harm.WrongData), ("catch-up/behind", "failed", null), ("failover/idle", "partly passed", null),
        }));
    }

    [Test]
    public void A_case_without_a_result_has_no_row_that_passed()
    {
        var verdict = SweepVerdict.OfRules(ResultOf([new("one-vote", Validity.Unknown, "interrupted")]), Validity.Unknown);

        Assert.That(verdict.Parts.Append(verdict).Select(part => part.Validity), Is.EqualTo([Validity.Unknown, Validity.Unknown]));
    }

    private static Occurrence Seen(string id, string where) =>
        (Occurrence.WithoutTimeline(id, where, "Finding: it failed.", $"trials/{id}") with { Harm = Harm.WrongData }).With(new("", 1));

    private static CaseResult ResultOf(SubjectStatus[] subjects, params Occurrence[] failures) =>
        new(0, Validity.Unknown) { Subjects = subjects, Tests = TestResult.WithEvidence([], failures) };
}
