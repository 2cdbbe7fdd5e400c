using System.Diagnostics;
using NUnit.Framework.Constraints;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;

namespace RaftTorture.NUnit;

/// <summary>Succeeds if a history is proved linearizable. It fails if the check reaches a limit, and the message says so.</summary>
public sealed class LinearizableConstraint : Constraint
{
    private static readonly TimeSpan ExcerptTimeLimit = TimeSpan.FromSeconds(10);

    private readonly IChecker _checker;
    private readonly string _model;
    private TimeSpan _timeLimit = TimeSpan.FromSeconds(60);
    private long _bytes = 1L << 30;

    internal LinearizableConstraint(IChecker checker, string model)
        : base(model)
    {
        _checker = checker;
        _model = model;
    }

    public override string Description => $"a history of a linearizable {_model}";

    /// <summary>Whether it follows an operator such as <c>Not</c>, under which an undecided history must not pass either.</summary>
    internal bool FollowsOperator { get; set; }

    /// <summary>Validates the events for a model of the catalog, as for a file.</summary>
    internal Func<IReadOnlyList<HistoryEvent>, IReadOnlyList<HistoryEvent>> Prepare { get; init; } = history => history;

    /// <summary>Sets the time limit of the check. Default: 60 s.</summary>
    public LinearizableConstraint DecidedWithin(TimeSpan patience)
    {
        _timeLimit = patience;
        return this;
    }

    /// <summary>Sets the memory limit of the check's tables, in bytes. Default: 1 GiB.</summary>
    public LinearizableConstraint DecidedIn(long bytes)
    {
        _bytes = bytes;
        return this;
    }

    /// <param name="actual">A <see cref="Recording"/>, or events in real-time order.</param>
    /// <exception cref="ArgumentException">The value is not a history, or it tests nothing, as one without reads does.</exception>
    /// <exception cref="HistoryFormatException">The events are inconsistent, or the model does not have one of the operations.</exception>
    public override ConstraintResult ApplyTo<TActual>(TActual actual)
    {
        var events = actual switch
        {
            Recording recording => recording.Events,
            IEnumerable<HistoryEvent> history => [.. history],
            _ => throw new ArgumentException(
                $"the value must be a {nameof(Recording)} or a list of {nameof(HistoryEvent)}, not {actual?.GetType().Name ?? "null"}",
                nameof(actual)),
        };
        if (events.Count == 0)
            throw new ArgumentException("the history is empty, so it proves nothing: record some calls", nameof(actual));
        var watch = Stopwatch.StartNew();
        var prepared = Prepare(events);
        var verdict = _checker.Check(prepared, new CheckLimits(_bytes, () => watch.Elapsed > _timeLimit));

        // These throw, because Is.Not would turn a failed result into a passed test.
        if (verdict.Validity == Validity.Valid && WhyUntested(verdict, events) is { } why)
            throw new ArgumentException(why, nameof(actual));
        if (verdict.Validity == Validity.Unknown && FollowsOperator)
            throw new global::NUnit.Framework.AssertionException($"unknown: {verdict.Summary}");
        return new LinearizableResult(this, actual, verdict) { Shorten = violation => Shorten(prepared, violation.FirstImpossible) };
    }

    private IReadOnlyList<HistoryEvent>? Shorten(IReadOnlyList<HistoryEvent> events, HistoryEvent impossible)
    {
        var watch = Stopwatch.StartNew();
        return Excerpt.Find([.. events.Where(e => e.Index <= impossible.Index)], Check);

        // Each check has its own short limit, because a checker spends what is left on an explanation.
        Validity Check(IReadOnlyList<HistoryEvent> some)
        {
            if (watch.Elapsed > ExcerptTimeLimit)
                return Validity.Unknown;
            var end = watch.Elapsed + (ExcerptTimeLimit / 40);
            return _checker.Check(some, new CheckLimits(_bytes, () => watch.Elapsed > end)).Validity;
        }
    }

    /// <summary>
    /// Says why a valid verdict proves nothing, or null. It also looks for a success itself, as third-party checkers do not.
    /// </summary>
    private static string? WhyUntested(Verdict valid, IReadOnlyList<HistoryEvent> events)
    {
        if (valid.UnknownIfUntested() is { Validity: Validity.Unknown } untested)
            return untested.Summary;
        var hasSuccess = events.Any(e => !e.Process.IsNemesis && (e.Type == EventType.Ok || e.Error == HistoryEvent.CasMiss));
        return hasSuccess ? null : "nothing was tested: no operation succeeded";
    }
}

/// <summary>Succeeds if a verdict is valid. It fails if the verdict is unknown or nothing was tested, and the message says why.</summary>
public sealed class ValidConstraint : Constraint
{
    internal ValidConstraint()
    {
    }

    public override string Description => "a valid verdict";

    /// <param name="actual">A <see cref="Verdict"/>, such as that of a run.</param>
    /// <exception cref="ArgumentException">The value is not a verdict.</exception>
    public override ConstraintResult ApplyTo<TActual>(TActual actual) => actual is Verdict verdict
        ? new LinearizableResult(this, actual, verdict.UnknownIfUntested())
        : throw new ArgumentException($"the value must be a {nameof(Verdict)}, not {actual?.GetType().Name ?? "null"}", nameof(actual));
}

/// <summary>The message of a failed test: the summary of the verdict, and the events that prove it.</summary>
internal sealed class LinearizableResult(IConstraint constraint, object? actual, Verdict verdict)
    : ConstraintResult(constraint, actual, verdict.Validity == Validity.Valid)
{
    private const double NanosecondsPerMillisecond = 1e6;

    /// <summary>Longer evidence is shortened.</summary>
    private const int MaxEvents = 12;

    /// <summary>Returns fewer events that contradict each other; null if it finds none.</summary>
    public Func<Violation, IReadOnlyList<HistoryEvent>?> Shorten { get; init; } = _ => null;

    public override void WriteActualValueTo(MessageWriter writer)
    {
        writer.Write($"{verdict.Validity.ToString().ToLowerInvariant()}: {verdict.Summary}");
        foreach (var line in Evidence(Deciding(verdict)))
        {
            writer.WriteLine();
            writer.Write($"    {line}");
        }
    }

    /// <summary>The part that decided the verdict. The summary comes from it too.</summary>
    private static Verdict Deciding(Verdict verdict) =>
        verdict.Parts.FirstOrDefault(part => part.Validity == verdict.Validity) is { } part ? Deciding(part) : verdict;

    private IEnumerable<string> Evidence(Verdict part)
    {
        var events = part.Evidence;
        var isLong = part.Violation is { CoreCount: > MaxEvents / 2 };
        if (isLong && Shorten(part.Violation!) is { Count: <= MaxEvents } few)
            return few.Select(Line).Prepend("these operations alone contradict each other:");
        if (events.Count <= MaxEvents)
            return events.Select(Line);
        return events.TakeLast(MaxEvents / 2).Select(Line).Prepend($"the proof has {events.Count} events, and ends with these:");
    }

    private static string Line(HistoryEvent e)
    {
        var key = e.Key is null ? "" : $" {ShownValue.Cut(e.Key)}";
        var why = e.Error is null ? "" : $" ({ShownValue.Cut(e.Error)}{(e.Observed is { } seen ? $", saw {seen.Shown()}" : "")})";
        return $"{e.TimeNs / NanosecondsPerMillisecond,9:F3} ms  process {e.Process,-3} {e.Type.ToString().ToLowerInvariant(),-6} {e.F}{key} {e.Value.Shown()}{why}";
    }
}
