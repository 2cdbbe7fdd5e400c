using System.Text.RegularExpressions;
using RaftTorture.Checking.Results;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Findings;

/// <summary>One failure with the files of its test, and the period of the test that led to it.</summary>
internal sealed class FailedTest
{
    /// <summary>How long before and after a failure the evidence of a real-time run is taken from.</summary>
    private const long BeforeNs = 5_000_000_000, AfterNs = 1_000_000_000;

    private readonly List<StoryStep> _steps;

    public FailedTest(Occurrence seen, RunRecord record)
    {
        Record = record;
        Crash = TrialFailure.CrashesIn(record.Verdict).FirstOrDefault(each => LoggedError.IdOf(each) == seen.Cause.Id);

        // Only the journal of an earlier version has no number. Its timeline ends with a copy of the violation's stored sentence.
        Violation = seen.ViolationNumber is { } number ? record.Verdict.Violations().ElementAtOrDefault(number)
            : record.Verdict.Violations().FirstOrDefault(each => seen.Story[^1].Contains(each.Sentence.TrimEnd('.')));
        var steps = Story.Steps(record);
        (_steps, HasEarlierTests) = (steps.FindAll(step => !step.IsAboutEarlierTests), steps.Exists(step => step.IsAboutEarlierTests));
        Timeline = _steps is [] ? seen.Story : [.. _steps.SkipLast(1).Select(step => step.Sentence), seen.Story[^1]];
        var failedNs = Violation?.FirstImpossible.TimeNs ?? Crash?.TimeNs ?? record.Phases.Select(phase => phase.TimeNs).LastOrDefault();
        EndNs = failedNs + (IsLockstep && Crash is null ? 0 : AfterNs);
        StartNs = IsLockstep ? Story.StartOf(record) : (Violation?.Core.Min(each => (long?)each.Invocation.TimeNs) ?? failedNs) - BeforeNs;
    }

    public RunRecord Record { get; }

    /// <summary>Null unless the failure is a violation in the history.</summary>
    public Violation? Violation { get; }

    /// <summary>Null unless the failure is a crash or a logged error.</summary>
    public NodeFailure? Crash { get; }

    /// <summary>The sentences of the timeline, without the one about earlier tests of the cluster.</summary>
    public IReadOnlyList<string> Timeline { get; }

    public bool HasEarlierTests { get; }

    public long StartNs { get; }

    public long EndNs { get; }

    public bool IsLockstep => _steps is not [];

    /// <summary>The node that crashed or gave the wrong response; null if there is none.</summary>
    public string? Node => Crash?.Node ?? (Violation is null ? null : WrongAnswer.Of(Violation).Answer.Node);

    /// <summary>The faults before the failure. A lockstep test records only its kills and power cuts in this way.</summary>
    public IEnumerable<Receipt> Faults =>
        Record.Receipts.Where(fault => !fault.IsHeal && fault.StartNs <= EndNs && (!IsLockstep || fault.StartNs >= StartNs));

    /// <summary>The last log lines of each node before <see cref="EndNs"/>.</summary>
    public IReadOnlyList<LogLine> Log { get; set; } = [];

    /// <summary>The disk calls of each node since the cluster started. Only lockstep records them.</summary>
    public IReadOnlyDictionary<string, LoggedDiskCall[]> DiskCalls { get; init; } = new Dictionary<string, LoggedDiskCall[]>();

    /// <summary>Returns all nodes: first <see cref="Node"/>, and then those that the finding's sentence names, in its order.</summary>
    public List<string> NodesByRelevance()
    {
        // Only the names matter, whatever words and punctuation surround them.
        var named = Record.Plan.Nodes.Select(node => Regex.Match(Timeline[^1], $@"(?<![\w-]){Regex.Escape(node)}(?![\w-])"))
            .Where(name => name.Success).OrderBy(name => name.Index).Select(name => name.Value).Prepend(Node);
        return [.. named.OfType<string>().Where(Record.Plan.Nodes.Contains).Union(Record.Plan.Nodes)];
    }

    /// <summary>Whether a moment belongs to a step that injects the first fault or tests the rule.</summary>
    public bool IsDecisive(long timeNs) => _steps.Find(step => timeNs <= step.EndNs) is { IsDecisive: true };

    /// <summary>Names a moment as the timeline does: by its step in lockstep, and otherwise by its time.</summary>
    public string When(long timeNs) => !IsLockstep ? $"{timeNs / 1e9:0.000} s"
        : timeNs < StartNs ? "earlier"
        : $"step {Math.Min(_steps.FindIndex(step => timeNs <= step.EndNs) + 1, Math.Max(1, _steps.Count - 1))}";
}
