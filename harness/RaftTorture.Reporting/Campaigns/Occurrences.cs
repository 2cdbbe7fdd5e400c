using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Operations;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>Gives each failure of a trial or a run its title and timeline. <see cref="TrialFailure"/> has named it.</summary>
public static class Occurrences
{
    /// <summary>What any run with faults, and the scenario of any rule, is likely to contain.</summary>
    private const TriggerClass Ordinary =
        TriggerClass.LogCatchUp | TriggerClass.LogConflict | TriggerClass.LeaderChange | TriggerClass.NetworkFault;

    /// <summary>The same for a test with more than <see cref="ManyWrites"/>, in which nodes may take snapshots by themselves.</summary>
    private const TriggerClass UnderLoad = Ordinary | TriggerClass.Snapshot | TriggerClass.SnapshotInstall | TriggerClass.LargeWrites;

    private const int ManyWrites = 100;

    /// <param name="trigger">What a broken rule was seen to need; null if that was not tested.</param>
    /// <param name="place">Says where the trial is, and how it is run again.</param>
    internal static Occurrence FromRule(RunRecord trial, RuleFailure found, TriggerEvidence? trigger, Occurrence place)
    {
        var rule = found.Rule;
        if (!found.IsBroken || found.Failure.Part is not { } part)
        {
            var title = FindingTitle.Of(trial, found.Failure, trigger: null, $" in the {rule.Name} scenario");
            var writes = trial.History.Count(each => each is { Type: EventType.Invoke, F: not Functions.Read });
            return InTrial(trial, found.Failure, title, place) with
            {
                Trigger = new((writes > ManyWrites ? UnderLoad : Ordinary) | rule.Trigger | found.Crashes, IsTested: false),
            };
        }

        trigger ??= new(rule.Trigger, IsTested: false);
        return InTrial(trial, found.Failure, FindingTitle.Of(rule, trigger), place) with
        {
            Cause = new(rule.Name, rule.Violation, part.Summary, $"{rule.Statement.TrimEnd('.')} ({rule.Source})."),
            BrokenRule = rule.Name,
            Trigger = trigger,
        };
    }

    /// <param name="place">Has the id of the finding, and says how it is run again.</param>
    internal static Occurrence FromEpisodes(RunRecord trial, TrialFailure failure, TriggerEvidence trigger, Occurrence place)
    {
        var needed = trigger.PassingTests.Aggregate(TriggerClass.None, (all, test) => all | test.Without);
        var soFar = needed == TriggerClass.None ? "the trigger is not known yet"
            : $"this test needs {needed.Words()}; shrinking is not finished";
        var title = FindingTitle.Of(trial, failure, trigger, $" ({soFar})");
        return InTrial(trial, failure with { Id = place.Id }, title, place) with { Trigger = trigger };
    }

    /// <summary>Returns the failures of a lockstep test that has run alone, so that their triggers are not known.</summary>
    internal static IEnumerable<Occurrence> FromTrial(RunRecord trial) =>
        from failure in TrialFailure.AllIn(trial.Verdict, episode: null)
        let place = Occurrence.At("", ".", RepeatCommand.For(trial))
        select InTrial(trial, failure, FindingTitle.Of(trial, failure, trigger: null, otherwise: ""), place);

    /// <summary>One for each crash, and one for each other id with each of its likely causes.</summary>
    /// <param name="record">An invalid run in real time.</param>
    public static IReadOnlyList<Occurrence> FromRun(RunRecord record, string where, string directory)
    {
        var operation = record.Plan.Operation;
        var inRun = operation is null ? " in a real-time test" : $" in the {operation} test";
        var run = RunSummary.Of(record);
        var place = Occurrence.At(where, directory, RepeatCommand.For(record)) with { Trigger = new(ClassesOf(record), IsTested: false) };
        var crashes = TrialFailure.CrashesIn(record.Verdict).Select(FromCrashInRun).ToList();
        var otherFailures = Diagnosis.WithoutCrashes(run);
        var incidents = (operation is null ? otherFailures : LargestOfEachId(otherFailures, operation))
            .Select(each => (each.First.Part, Seen: Named(FromIncident(each.First, each.Incident), each.First.Name)))
            .DistinctBy(each => (each.Seen.Id, each.Seen.Cause.Id))
            .ToList();

        // Shrinking keeps the failure of the first invalid part.
        var firstInvalid = record.Verdict.Parts.First(part => part.Validity == Validity.Invalid);
        var itsIncident = incidents.Find(each => each.Part == firstInvalid).Seen;
        var itsCrash = firstInvalid.NodeFailures is null ? null : crashes.FirstOrDefault();
        var primary = itsIncident ?? itsCrash;
        return [.. incidents.Select(each => each.Seen).Concat(crashes).Select(seen => seen with { IsSecondary = seen != primary })];

        Occurrence Named(Occurrence seen, TrialFailure failure) => seen with { Id = failure.In(operation).Id, Harm = failure.Harm };

        Occurrence FromCrashInRun(NodeFailure crash) =>
            Named(FromCrash(crash, Diagnosis.StoryOf(crash, run), place), TrialFailure.FromCrash(crash)) with
            {
                Title = LoggedError.Describe(crash, circumstances: operation is null ? "" : inRun),
            };

        Occurrence FromIncident(Failure failure, Incident incident)
        {
            var hasLimit = failure.Name.Harm == Harm.Stall
                && failure.Part.Checker is LivenessVerdict.Name or LivenessVerdict.ProgressName or OperationVerdict.Name;
            var limit = hasLimit ? $" ({LivenessVerdict.HowToSetLimit})" : "";
            var sentence = (failure.Violation?.Sentence ?? incident.Title).TrimEnd('.');
            var finding = $"{Occurrence.FindingLabel}{sentence}{limit}. {incident.Size}".TrimEnd();
            var replicasDiffer = record.Verdict.Parts.Any(part => part is { Checker: RuleOutcome.Replicas, Validity: Validity.Invalid });
            var isMissing = operation is not null && failure.Violation?.Class == ViolationClass.StaleRead && replicasDiffer;
            var title = (isMissing ? FindingTitle.MissingWrite : FindingTitle.SymptomOf(failure.Part, failure.Violation, record)) + inRun;
            return place with
            {
                Title = title,
                Story = [.. incident.Story, finding],
                Cause = incident.Cause ?? new(failure.Name.Id, $"{title}.", failure.Part.Summary, ""),
                ViolationNumber = NumberOf(failure.Violation, record),
                Guess = incident.Cause?.Sentence,
            };
        }
    }

    /// <summary>A failure that the check of a target file has met.</summary>
    /// <param name="contains">What its step does to the cluster.</param>
    internal static Occurrence FromCheck(Symptom symptom, TriggerClass contains, IReadOnlyList<string> story, Occurrence place) =>
        place with
        {
            Cause = new LikelyCause(symptom.Id, $"{symptom.Title}.", story[^1], ""),
            Title = symptom.Title,
            Story = story,
            Harm = symptom.Harm,
            ViolationNumber = Occurrence.NoViolation,
            Trigger = new(contains, IsTested: false),
        };

    internal static Occurrence FromCrash(NodeFailure crash, IEnumerable<string> story, Occurrence place)
    {
        var failure = TrialFailure.FromCrash(crash);
        return place with
        {
            Cause = new(failure.Id, LoggedError.Describe(crash), crash.Error ?? LoggedError.FindLine(crash.Log ?? []) ?? "", ""),
            Story = [.. story, Occurrence.FindingLabel + LoggedError.Describe(crash, crash.Node)],
            Harm = failure.Harm,
            ViolationNumber = Occurrence.NoViolation,
            Log = crash.Log ?? [],
        };
    }

    /// <summary>Of the failures that have the same id in an operation test, keeps the one that affects the most keys.</summary>
    private static IEnumerable<(Failure First, Incident Incident)> LargestOfEachId(
        IEnumerable<(Failure First, Incident Incident)> failures, string operation) =>
        failures.OrderByDescending(each => each.Incident.Keys.Length).DistinctBy(each => each.First.Name.In(operation).Id);

    /// <summary>The timeline of a trial ends with its worst failure. Any other takes that place in its own timeline.</summary>
    private static Occurrence InTrial(RunRecord trial, TrialFailure failure, string title, Occurrence place)
    {
        var story = Story.Sentences(trial).SkipLast(1);
        if (failure.Part is not { } part)
            return FromCrash(failure.Crash!, story, place) with { Title = title };
        var violation = SecondApply.OrFirstViolation(part, trial);
        return place with
        {
            Id = failure.Id,
            Title = title,
            Harm = failure.Harm,
            Story = [.. story, $"{Occurrence.FindingLabel}{(violation?.Sentence ?? part.Summary).TrimEnd('.')}."],
            ViolationNumber = NumberOf(violation, trial),
            Cause = new(failure.Id, $"{title}.", part.Summary, ""),
        };
    }

    private static int NumberOf(Violation? violation, RunRecord test) =>
        violation is not null && test.Verdict.Violations().ToList().IndexOf(violation) is >= 0 and var number
            ? number
            : Occurrence.NoViolation;

    private static TriggerClass ClassesOf(RunRecord run) => run.Receipts.Aggregate(
        UnderLoad, (all, fault) => all | fault.Kind switch
        {
            FaultKind.Kill or FaultKind.Restart => TriggerClass.Restart,
            FaultKind.Power => TriggerClass.TornWrite,
            FaultKind.Disk => TriggerClass.DiskError | TriggerClass.StalledFsync,
            FaultKind.Membership => TriggerClass.MembershipChange,
            FaultKind.Transfer => TriggerClass.LeadershipTransfer,
            _ => TriggerClass.None,
        });
}
