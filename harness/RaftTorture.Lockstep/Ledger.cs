using System.Text.Json.Serialization;

namespace RaftTorture.Lockstep;

/// <summary>
/// The test outcomes of one test method, such as <c>rules</c> or <c>fuzz</c>, in order. Its verdict is computed from these alone.
/// </summary>
/// <remarks>
/// A <em>subject</em> is what a test is about: a Raft rule or a fuzz activity. It is <em>decided</em> once it has passed or conclusively
/// failed. A <em>gap</em> is a subject that is undecided or has an inconclusive test, or a check that was abandoned every time. A
/// <em>waiver</em> is a reason to skip a check. Searches and schedules may delete the files of a trial, but never its entry here.
/// </remarks>
public sealed class Ledger
{
    /// <summary>The subject of outcomes that belong to no rule or activity, such as that of a real-time run.</summary>
    public const string WholeMethod = "";

    private readonly ILookup<string, TestResult> _bySubject;

    /// <summary>
    /// Merges equal entries into the last one, with a count. Of tests that were not triggered, only the last reason is kept.
    /// </summary>
    public Ledger(IEnumerable<TestResult> entries)
    {
        Entries =
        [
            .. entries.Reverse()
                .GroupBy(entry => entry with { Count = 1, Outcome = Kind(entry.Outcome) })
                .Select(same => same.First() with { Count = same.Sum(entry => entry.Count) }).Reverse(),
        ];
        _bySubject = Entries.ToLookup(entry => entry.Subject);

        static TrialOutcome Kind(TrialOutcome outcome) =>
            outcome is TrialOutcome.NotTriggered ? new TrialOutcome.NotTriggered("") : outcome;
    }

    public IReadOnlyList<TestResult> Entries { get; }

    public IEnumerable<TestResult> this[string subject] => _bySubject[subject];

    public IEnumerable<TrialOutcome.Failed> Failures => OutcomesOf<TrialOutcome.Failed>();

    /// <summary>The inconclusive trials that have not passed or failed since.</summary>
    public IEnumerable<TestResult> Inconclusive => _bySubject.SelectMany(same => InconclusiveOf(same.Key));

    public bool HasDecidedSubject => _bySubject.Any(same => IsDecided(same.Key));

    /// <summary>Whether there are subjects, and each of them lacks a prerequisite.</summary>
    public bool AllLackPrerequisites => _bySubject.Count > 0 && _bySubject.All(same => LacksPrerequisite(same.Key));

    /// <summary>The subjects with an inconclusive trial, and the rules and activities that are not decided.</summary>
    /// <param name="requiresPrerequisites">Whether subjects that lack a prerequisite count as undecided.</param>
    public IEnumerable<string> OpenSubjects(bool requiresPrerequisites = false) =>
        from subject in _bySubject.Select(same => same.Key)
        let isRequired = subject != WholeMethod && (requiresPrerequisites || !LacksPrerequisite(subject))
        where InconclusiveOf(subject).Any() || (isRequired && !IsDecided(subject))
        select subject;

    /// <summary>For each check that was abandoned and never ran to its end, the first waiver that abandoned it.</summary>
    public IEnumerable<TrialOutcome.Skipped> AbandonedChecks => OutcomesOf<TrialOutcome.Skipped>()
        .Where(skipped => skipped.AbandonedCheck is { } check && !HasCompleted(check)).DistinctBy(skipped => skipped.AbandonedCheck);

    /// <summary>The first warning of each check.</summary>
    public IEnumerable<TrialOutcome.Warned> Warnings => OutcomesOf<TrialOutcome.Warned>().DistinctBy(warning => warning.Check);

    /// <summary>Says why an entry of <see cref="AbandonedChecks"/> makes the verdict unknown.</summary>
    public static string Describe(TrialOutcome.Skipped abandoned) =>
        $"the check '{abandoned.AbandonedCheck}' ({abandoned.Check}) was abandoned, because {abandoned.Why}";

    /// <summary>The verdict of a standalone <c>rules</c> or <c>fuzz</c>.</summary>
    /// <inheritdoc cref="OpenSubjects" path="/param"/>
    public Validity Decide(bool requiresPrerequisites)
    {
        if (Failures.Any())
            return Validity.Invalid;
        var hasGaps = OpenSubjects(requiresPrerequisites).Any() || AbandonedChecks.Any();
        return HasDecidedSubject && !hasGaps ? Validity.Valid : Validity.Unknown;
    }

    /// <summary>Whether a check has run to its end, and no permanent waiver has abandoned it.</summary>
    public bool HasCompleted(string check)
    {
        var waivers = OutcomesOf<TrialOutcome.Skipped>().Where(skipped => skipped.AbandonedCheck == check).Select(each => each.Waiver);
        var isGivenUp = waivers.Any(id => Waivers.All.Any(waiver => waiver.IsPermanent && waiver.Id == id));
        return !isGivenUp && OutcomesOf<TrialOutcome.Checked>().Any(done => done.Check == check);
    }

    /// <summary>Whether a subject has passed, or has a failure that decides it. A rule must pass in each of its cases.</summary>
    public bool IsDecided(string subject)
    {
        var entries = _bySubject[subject];
        var passed = entries.Where(each => each.Outcome is TrialOutcome.Passed { CountsForSubject: true }).Select(e => e.Trial).ToHashSet();
        return entries.Any(entry => entry.Outcome is TrialOutcome.Failed { DecidesSubject: true })
            || (passed.Count > 0 && (Rule.Find(subject)?.Cases.OfType<string>() ?? []).All(passed.Contains));
    }

    /// <summary>The ids of the failures that have ended the trials of a subject; empty if it is decided anyway.</summary>
    public IEnumerable<string> Blockers(string subject) => IsDecided(subject) || LacksPrerequisite(subject)
        ? []
        : _bySubject[subject].Select(entry => entry.Outcome).OfType<TrialOutcome.Failed>().Select(failure => failure.Id).Distinct();

    /// <inheritdoc cref="Inconclusive"/>
    public IEnumerable<TestResult> InconclusiveOf(string subject) => _bySubject[subject]
        .Where(entry => entry.Outcome is TrialOutcome.Inconclusive or TrialOutcome.Passed or TrialOutcome.Failed)
        .GroupBy(entry => entry.Trial).Select(same => same.Last()).Where(last => last.Outcome is TrialOutcome.Inconclusive);

    /// <summary>The checks that were skipped, each with the number of trials and episodes that skipped it.</summary>
    public IEnumerable<(TrialOutcome.Skipped Check, int Count)> SkippedChecks() =>
        from entry in Entries
        where entry.Outcome is TrialOutcome.Skipped
        group entry.Count by (TrialOutcome.Skipped)entry.Outcome into same
        select (same.Key, same.Sum());

    public bool LacksPrerequisite(string subject) => _bySubject[subject].Any(entry => entry.Outcome is TrialOutcome.MissingPrerequisite);

    private IEnumerable<T> OutcomesOf<T>() => Entries.Select(entry => entry.Outcome).OfType<T>();
}

[JsonPolymorphic(TypeDiscriminatorPropertyName = "is")]
[JsonDerivedType(typeof(Passed), "passed"), JsonDerivedType(typeof(Skipped), "skipped"), JsonDerivedType(typeof(NotTriggered), "missed")]
[JsonDerivedType(typeof(MissingPrerequisite), "needs"), JsonDerivedType(typeof(Inconclusive), "unresolved")]
[JsonDerivedType(typeof(Failed), "failed"), JsonDerivedType(typeof(Checked), "checked"), JsonDerivedType(typeof(Warned), "warned")]
public closed record TrialOutcome
{
    /// <summary>Adds to a warning the command that reproduces it.</summary>
    internal TrialOutcome WithCommand(string command) => this is Warned warning ? warning with { Command = command } : this;

    /// <param name="CountsForSubject">False for an episode without a fault, and for the replay of a known finding.</param>
    public sealed record Passed(bool CountsForSubject = true) : TrialOutcome;

    /// <summary>A check that was waived in a trial. The trial's own outcome is a separate entry.</summary>
    /// <param name="Check">Such as "whether each majority accepts writes".</param>
    public sealed record Skipped(string Check, string Why) : TrialOutcome
    {
        /// <summary>The id of the waiver; null in files of earlier versions.</summary>
        public string? Waiver { get; init; }

        /// <summary>The id of the check if it was applicable and was given up; otherwise null.</summary>
        public string? AbandonedCheck { get; init; }
    }

    /// <summary>A check has run to its end without a violation.</summary>
    /// <param name="Check">Its id.</param>
    public sealed record Checked(string Check) : TrialOutcome;

    /// <summary>A check has seen something that Raft does not forbid, but that hurts users. It does not change the verdict.</summary>
    /// <param name="Check">Its id.</param>
    public sealed record Warned(string Check, string Message) : TrialOutcome
    {
        /// <summary>The command and the flag that reproduce it; null if it is the only test.</summary>
        public string? Command { get; init; }

        /// <param name="audience">Null for a user with a target file.</param>
        internal string Describe(Audience? audience = null)
        {
            audience ??= new(SystemSource.TargetFile);
            var repeat = Command is null || audience.Source == SystemSource.Code ? "" : $". `{Command}` reproduces it";
            return audience.WithEdit(Message + repeat, $"To fail on this, add '{Check}' to 'fail-on'") + ".";
        }
    }

    /// <summary>The situation was not set up, or the fault's step was never reached. Nothing was learned.</summary>
    public sealed record NotTriggered(string Why) : TrialOutcome;

    /// <summary>The system, its target file or the machine lacks something, so another attempt is useless.</summary>
    public sealed record MissingPrerequisite(string Why) : TrialOutcome;

    /// <summary>Faults were injected, but the test does not show whether the cluster is correct.</summary>
    public sealed record Inconclusive(string Why) : TrialOutcome;

    /// <param name="Id">Made from what was observed; see <see cref="TrialFailure"/>.</param>
    public sealed record Failed(string Id, Harm Harm) : TrialOutcome
    {
        /// <summary>True for a broken rule, and for a run in which all checks came to a result. Other failures cut a trial short.</summary>
        public bool DecidesSubject { get; init; }

        /// <summary>The comparison that a stored validation has without its replays; otherwise null.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public BaselineResult? StoredComparison { get; init; }
    }
}
