using System.Text.Json.Serialization;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Lockstep;

/// <summary>What the trials of one method have shown, in their order. Verdicts are made from nothing else.</summary>
/// <remarks>Schedules read it. They may delete the files of a trial, but never its entry.</remarks>
public sealed class Ledger
{
    /// <summary>The subject of a paced run, and of anything else that concerns a whole method.</summary>
    public const string WholeMethod = "";

    private readonly ILookup<string, LedgerEntry> _bySubject;

    /// <summary>Equal entries are counted, and stand where the last of them stood. Of misses, only the last reason is kept.</summary>
    public Ledger(IEnumerable<LedgerEntry> entries)
    {
        Entries =
        [
            .. entries.Reverse().GroupBy(entry => (entry.Subject, entry.Trial, entry.Outcome is TrialOutcome.Missed ? null : entry.Outcome))
                .Select(same => same.First() with { Count = same.Sum(entry => entry.Count) }).Reverse(),
        ];
        _bySubject = Entries.ToLookup(entry => entry.Subject);
    }

    public IReadOnlyList<LedgerEntry> Entries { get; }

    public IEnumerable<TrialOutcome.Failed> Failures => Entries.Select(entry => entry.Outcome).OfType<TrialOutcome.Failed>();

    /// <summary>The unresolved trials that have not passed or failed since.</summary>
    public IEnumerable<LedgerEntry> Unresolved => _bySubject.SelectMany(same => UnresolvedOf(same.Key));

    /// <summary>Whether any subject is decided.</summary>
    public bool HasDecidedSubject => _bySubject.Any(same => IsDecided(same.Key));

    /// <summary>Whether there are subjects, and each needs something that is missing.</summary>
    public bool NeedsAll => _bySubject.Count > 0 && _bySubject.All(same => HasNeed(same.Key));

    /// <summary>The subjects with an unresolved trial, and the rules and activities that are not decided.</summary>
    /// <param name="countsNeeds">Whether that includes those that need something that is missing.</param>
    public IEnumerable<string> OpenSubjects(bool countsNeeds = false) => _bySubject.Select(same => same.Key).Where(subject =>
        UnresolvedOf(subject).Any() || (subject != WholeMethod && !IsDecided(subject) && (countsNeeds || !HasNeed(subject))));

    /// <summary>The verdict if no failure and no gap is expected.</summary>
    /// <inheritdoc cref="OpenSubjects" path="/param"/>
    public Validity Decide(bool countsNeeds) => Failures.Any() ? Validity.Invalid
        : HasDecidedSubject && !OpenSubjects(countsNeeds).Any() ? Validity.Valid
        : Validity.Unknown;

    /// <summary>Whether a subject has passed, a rule in each of its cases, or has a failure that answers its question.</summary>
    public bool IsDecided(string subject)
    {
        var entries = _bySubject[subject];
        var passed = entries.Where(each => each.Outcome is TrialOutcome.Passed { CountsForSubject: true }).Select(e => e.Trial).ToHashSet();
        return entries.Any(entry => entry.Outcome is TrialOutcome.Failed { DecidesSubject: true })
            || (passed.Count > 0 && (Rule.Find(subject)?.Cases.OfType<string>() ?? []).All(passed.Contains));
    }

    /// <summary>The ids of the failures that have ended the trials of a subject; empty if it is decided all the same.</summary>
    public IEnumerable<string> Blockers(string subject) => IsDecided(subject) || HasNeed(subject)
        ? []
        : _bySubject[subject].Select(entry => entry.Outcome).OfType<TrialOutcome.Failed>().Select(failure => failure.Id).Distinct();

    /// <inheritdoc cref="Unresolved"/>
    public IEnumerable<LedgerEntry> UnresolvedOf(string subject) => _bySubject[subject]
        .Where(entry => entry.Outcome is TrialOutcome.Unresolved or TrialOutcome.Passed or TrialOutcome.Failed)
        .GroupBy(entry => entry.Trial).Select(same => same.Last()).Where(last => last.Outcome is TrialOutcome.Unresolved);

    /// <summary>The checks that were left out, each with the number of trials and episodes in which it was.</summary>
    public IEnumerable<(TrialOutcome.Skipped Check, int Count)> SkippedChecks() =>
        from entry in Entries
        where entry.Outcome is TrialOutcome.Skipped
        group entry.Count by (TrialOutcome.Skipped)entry.Outcome into same
        select (same.Key, same.Sum());

    private bool HasNeed(string subject) => _bySubject[subject].Any(entry => entry.Outcome is TrialOutcome.Needs);
}

/// <summary>What one trial, episode or run has shown.</summary>
/// <param name="Subject">The rule, the activity, or <see cref="Ledger.WholeMethod"/>.</param>
public sealed record LedgerEntry(string Subject, TrialOutcome Outcome)
{
    /// <summary>Equal for a trial and its repeats: the case of a rule, the seed of a run, or an episode that was unresolved.</summary>
    public string Trial { get; init; } = "";

    public int Count { get; init; } = 1;
}

[JsonPolymorphic(TypeDiscriminatorPropertyName = "is")]
[JsonDerivedType(typeof(Passed), "passed"), JsonDerivedType(typeof(Skipped), "skipped"), JsonDerivedType(typeof(Missed), "missed")]
[JsonDerivedType(typeof(Needs), "needs"), JsonDerivedType(typeof(Unresolved), "unresolved"), JsonDerivedType(typeof(Failed), "failed")]
public abstract record TrialOutcome
{
    private TrialOutcome()
    {
    }

    /// <param name="CountsForSubject">False for an episode without an accident, and for the replay of a known finding.</param>
    public sealed record Passed(bool CountsForSubject = true) : TrialOutcome;

    /// <summary>A check that did not run in a trial, or that the audit gave up. It stands beside the entry of that trial.</summary>
    /// <param name="Check">Such as "whether each majority serves".</param>
    public sealed record Skipped(string Check, string Why) : TrialOutcome;

    /// <summary>The situation was not built, or the step never came. Nothing was learned.</summary>
    public sealed record Missed(string Why) : TrialOutcome;

    /// <summary>The system, its description or the machine lacks something, so another attempt is useless.</summary>
    public sealed record Needs(string Why) : TrialOutcome;

    /// <summary>The cluster was disturbed, and nobody knows whether it is right.</summary>
    public sealed record Unresolved(string Why) : TrialOutcome;

    /// <param name="Id">Made from what was observed; see <see cref="TrialFailure"/>.</param>
    public sealed record Failed(string Id, Harm Harm) : TrialOutcome
    {
        /// <summary>True for a broken rule, and for a run in which all checks came to a result. Other failures cut a trial short.</summary>
        public bool DecidesSubject { get; init; }
    }
}
