using System.Globalization;
using System.Text.RegularExpressions;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems.Http;

namespace RaftTorture.Systems.Described;

/// <summary>Finds the rule of a target file by which an operation failed or missed, from what the history says about its answer.</summary>
internal static class AppliedRuleFinder
{
    /// <param name="source">The target file of the run.</param>
    /// <param name="failed">The completion of the operation.</param>
    /// <returns>The line and its text; null if the file cannot be read any more, or if no single rule can be told from the history.</returns>
    public static (long Line, string Text)? Find(TargetSource source, HistoryEvent failed)
    {
        try
        {
            return FormOf(source.Read(), failed.F) is { } form && RuleOf(form, failed) is { } rule
                ? (rule.Line, File.ReadLines(source.File).ElementAt((int)rule.Line - 1).Trim(' ', '-'))
                : null;
        }
        catch (Exception unreadable) when (unreadable is PlanException or IOException or RegexMatchTimeoutException)
        {
            return null;
        }
    }

    private static OperationForm? FormOf(TargetFile target, string f) =>
        target.Operations.GetValueOrDefault(f) ?? target.WorkloadOperations.FirstOrDefault(each => each.Syntax.F == f).Form;

    private static AnswerRule? RuleOf(OperationForm form, HistoryEvent failed)
    {
        if (failed.Error == HistoryEvent.CasMiss)
            return form.Answers.Where(rule => rule.Then == Meaning.Miss).ToArray() is [var only] ? only : null;
        return failed.Error?.Split(' ', 2) is [var code, var body] && int.TryParse(code, NumberStyles.None, CultureInfo.InvariantCulture, out var status)
            ? form.Answers.FirstOrDefault(rule => rule.When.Fits(new HttpOutcome.Answered(status, body, null, null))) is { Then: Meaning.Fail } rule ? rule : null
            : null;
    }
}
