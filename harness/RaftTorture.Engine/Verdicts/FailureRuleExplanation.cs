using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Described;

namespace RaftTorture.Engine.Verdicts;

/// <summary>
/// Adds the relevant rule of the target file to the explanation of a violation that depends on a failed operation or an absent key. A wrong
/// rule makes a correct system look broken.
/// </summary>
internal static class FailureRuleExplanation
{
    /// <param name="verdict">The verdict of the workload's checker.</param>
    /// <param name="directory">The run directory, in which a recorded run may have its target file.</param>
    public static Verdict Add(Verdict verdict, Plan plan, RunDirectory directory)
    {
        if (FindSource(plan, directory) is not { } source)
            return verdict;
        return AddAbsentRule(Append(verdict, violation => RuleOf(violation, source)), source, directory);
    }

    /// <summary>Names the field that allows stale reads, if the history has no other violation.</summary>
    public static Verdict AddStaleReadAdvice(Verdict verdict, Plan plan, RunDirectory directory)
    {
        if (verdict.Validity != Validity.Invalid || FindSource(plan, directory) is null)
            return verdict;
        var stages = directory.ReadMoves().Where(move => move.Kind is MoveKind.Audit or MoveKind.Scenario).ToList();
        return verdict.Violations().All(IsOnlyStale) ? Append(verdict, _ => $"; {StaleReadPromise.Advice}") : verdict;

        // The final checks of lockstep read from the leader of a healthy cluster, so an old value there is a wrong state.
        bool IsOnlyStale(Violation violation) => violation.Class is ViolationClass.StaleRead or ViolationClass.Inversion
            && stages.FindLast(move => move.TimeNs < violation.FirstImpossible.TimeNs) is not { Kind: MoveKind.Audit };
    }

    private static TargetSource? FindSource(Plan plan, RunDirectory directory)
    {
        var name = SystemName.Parse(plan.System);
        var file = SystemCatalog.TargetFileOf(name.Name) ?? (SystemCatalog.Names.Contains(name.Name) ? null : name.Name);
        var path = file is null ? null : Array.Find([file, Path.Combine(directory.Path, file)], File.Exists);
        return path is null ? null : new TargetSource(path, name.Versions.FirstOrDefault());
    }

    /// <summary>
    /// Adds the rule that interpreted a read as absent. Only the first violation gets it, because there may be thousands.
    /// </summary>
    private static Verdict AddAbsentRule(Verdict verdict, TargetSource source, RunDirectory directory)
    {
        if (verdict.Violation is not { FirstImpossible: var read })
        {
            var first = verdict.Parts.FirstOrDefault(part => part.Violations().Any());
            return verdict with
            {
                Parts = [.. verdict.Parts.Select(part => ReferenceEquals(part, first) ? AddAbsentRule(part, source, directory) : part)],
            };
        }

        if (directory.ReadAbsentAnswer(read.Index) is not (_, var answer, var line) absent)
            return verdict;
        var text = File.ReadLines(source.File).ElementAtOrDefault((int)line - 1)?.Trim(' ', '-');
        var rule = $"line {line} of {Path.GetFileName(source.File)} takes the answer \"{answer}\" for an absent key: {text}";
        return verdict with
        {
            Facts = [.. verdict.Facts, new(Diagnosis.TargetRuleFact, rule), new(Diagnosis.RawAnswerFact, answer)],
            AnswerStatus = absent.Status,
        };
    }

    /// <summary>Adds a clause to each violation. The summary gets that of the first.</summary>
    private static Verdict Append(Verdict verdict, Func<Violation, string?> clause)
    {
        if (verdict.Violations().FirstOrDefault() is not { } first)
            return verdict;
        return verdict with
        {
            Summary = verdict.Summary + clause(first),
            Violation = verdict.Violation is { } own ? own with { Sentence = own.Sentence + clause(own) } : null,
            Parts = [.. verdict.Parts.Select(part => Append(part, clause))],
        };
    }

    /// <summary>The rule that made an operation of a violation count as failed; null if there is none.</summary>
    private static string? RuleOf(Violation violation, TargetSource source) =>
        violation.Named.FirstOrDefault(operation => operation.Completion?.Type == EventType.Fail) is { Completion: { } failed }
        && AppliedRuleFinder.Find(source, failed) is var (line, text)
            ? $"; line {line} of {Path.GetFileName(source.File)} makes it a failure: {text}"
            : null;
}
