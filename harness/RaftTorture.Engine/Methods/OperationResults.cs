using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Operations;

namespace RaftTorture.Engine.Methods;

/// <summary>Creates the result of an operation test in a validation. Its ledger entries have the operation as their subject.</summary>
internal static class OperationResults
{
    /// <summary>Adds the warnings and the operation's row of the report to the result of its real-time run.</summary>
    public static CaseResult From(CampaignCase each, RunRecord record, CaseResult run)
    {
        var name = each.Operation!;
        var script = record.Verdict.Parts.FirstOrDefault(part => part.Checker == OperationVerdict.Name);
        if (name == OperationTest.SingleNode.Name && script is not null && record.Receipts.IsEmpty)
            return Skipped(each, script.Summary) with { Directory = run.Directory };
        var warnings = OperationVerdict.WarningsOf(record.Verdict).Select(warning =>
            new TestResult(name, new TrialOutcome.Warned(warning.Id, warning.Message) { Command = RepeatCommand.For(record) }));
        var why = script?.Validity == run.Validity ? script.Summary : run.Sentence;
        return run with
        {
            Tests = [.. run.Tests.Select(test => test with { Subject = name }), .. warnings],
            Subjects = [new(name, run.Validity, why) { HasWarning = warnings.Any() }],
        };
    }

    /// <summary>The result of a test whose cluster did not start. A system need not be able to run alone.</summary>
    public static CaseResult NotStarted(CampaignCase each, RunRecord record)
    {
        var why = Headline.WithErrorLine(record.Verdict);
        var result = each.Operation == OperationTest.SingleNode.Name ? Skipped(each, OperationVerdict.DoesNotRunAlone(why))
            : Untested(each, $"the cluster did not start: {why}", new TrialOutcome.NotTriggered(why));
        return result with { Directory = "." };
    }

    /// <summary>The result of a test that lacks a prerequisite.</summary>
    public static CaseResult Skipped(CampaignCase each, string why) => Untested(each, why, new TrialOutcome.MissingPrerequisite(why));

    private static CaseResult Untested(CampaignCase each, string why, TrialOutcome outcome) => new(each.Number, Validity.Unknown)
    {
        Sentence = why,
        Tests = [new(each.Operation!, outcome)],
        Subjects = [new(each.Operation!, Validity.Unknown, why) { IsSkipped = outcome is TrialOutcome.MissingPrerequisite }],
    };
}
