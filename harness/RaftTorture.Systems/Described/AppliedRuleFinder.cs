namespace RaftTorture.Systems.Described;

/// <summary>Finds the rule in a target file that classified an operation as failed, using the error recorded in the history.</summary>
internal static class AppliedRuleFinder
{
    /// <param name="source">The target file of the run.</param>
    /// <param name="failed">The completion of the operation.</param>
    /// <returns>The rule's line number and text; null if the file is no longer readable, or the history does not identify a single
    /// rule.</returns>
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
