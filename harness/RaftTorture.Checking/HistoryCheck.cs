using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Formats;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Transactions;

namespace RaftTorture.Checking;

/// <summary>
/// Checks a history in one call, as <c>raft-torture check FILE</c> does:
/// <list type="number">
/// <item>reads it in any format,</item>
/// <item>uses the model that the options name, or infers it from the operations,</item>
/// <item>normalises the events for that model,</item>
/// <item>runs the model's checker,</item>
/// <item>makes a valid verdict unknown if too few operations succeeded, if nobody read what was written, or if the file is cut off.</item>
/// </list>
/// </summary>
public static class HistoryCheck
{
    private const string IncompleteLine = "the last line is incomplete and was not checked: complete or remove it";

    /// <param name="bytes">A file in any format that <see cref="HistoryFile"/> reads. It is not closed.</param>
    /// <exception cref="HistoryFormatException">The content is not a history, or has operations that the model does not have.</exception>
    /// <exception cref="HistoryCheckOptionException">An option is missing or does not fit the model.</exception>
    /// <exception cref="IOException">Reading the stream failed.</exception>
    public static HistoryCheckResult Run(Stream bytes, HistoryCheckOptions options)
    {
        try
        {
            return Run(HistoryFile.ReadWithin(bytes, options.Limits), options);
        }
        catch (TimeoutException) when (options.Limits.IsExpired())
        {
            var verdict = new Verdict("history", Validity.Unknown, "not decided, the time limit was reached while the file was read");
            return new HistoryCheckResult { Verdict = verdict, Model = options.Model ?? options.Checker?.Name ?? "" };
        }
    }

    /// <param name="events">All events, in real-time order.</param>
    /// <exception cref="HistoryFormatException">The events are inconsistent, or the model does not have one of the operations.</exception>
    /// <exception cref="HistoryCheckOptionException">An option is missing or does not fit the model.</exception>
    public static HistoryCheckResult Run(IReadOnlyList<HistoryEvent> events, HistoryCheckOptions options) =>
        Check(events, options, file: null);

    /// <param name="file">A file that was already read.</param>
    /// <exception cref="HistoryFormatException">The model does not have one of the operations. The message names its line.</exception>
    /// <exception cref="HistoryCheckOptionException">An option is missing or does not fit the model.</exception>
    public static HistoryCheckResult Run(HistoryFile file, HistoryCheckOptions options)
    {
        try
        {
            var result = Check(file.Events, options, file);
            if (file.MayEndWithinValue && result.Verdict.Validity == Validity.Invalid)
                result = DoubtLastEvent(result, file, options);
            if (file.IsTruncated)
                result = result with { Verdict = result.Verdict.UnknownIfUnread(IncompleteLine) };
            string[] omitted = file.IsTruncated ? [IncompleteLine] : [];
            string[] notices = [.. omitted, .. file.Assumptions, .. result.Notices];
            return result with { Format = file.Format, IsPacked = file.IsPacked, Notices = notices };
        }
        catch (HistoryFormatException complaint)
        {
            throw file.Locate(complaint);
        }
    }

    /// <summary>Makes an invalid verdict unknown if it depends on the last event, whose value may be cut off, as 12 is to 1.</summary>
    private static HistoryCheckResult DoubtLastEvent(HistoryCheckResult invalid, HistoryFile file, HistoryCheckOptions options)
    {
        var without = Check([.. file.Events.SkipLast(1)], options, file);
        if (without.Verdict.Validity == Validity.Invalid)
            return invalid with { Verdict = without.Verdict };
        var why = $"the last line has no line break and may be cut off: add one if it is complete, and then {invalid.Verdict.Summary}";
        return invalid with { Verdict = new Verdict(invalid.Verdict.Checker, Validity.Unknown, why) };
    }

    private static HistoryCheckResult Check(IReadOnlyList<HistoryEvent> recorded, HistoryCheckOptions options, HistoryFile? file)
    {
        var events = options.Meaning.Apply(recorded);
        var model = ChooseModel(options, events);
        var inferred = options is { Initial: null, Checker: null } ? model.InferInitial(events) : null;
        var initial = options.Initial ?? inferred;
        var checker = CreateChecker(model, initial, options);
        var spelled = model.Prepare(Spellings.RenameFinalReads(events), initial);
        var verdict = file is { HasIndependentKeys: true } && model.SpansKeys
            ? CheckByKey(checker, spelled, options.Limits)
            : checker.Check(spelled, options.Limits);
        if (file is { LacksInvocations: true })
            verdict = WithoutRealTime(verdict, options.Consistency ?? ConsistencyLevel.StrictSerializable);
        string?[] notices =
        [
            inferred is null ? null : "an absent key was read as the empty text, which nobody wrote",
            verdict.Validity != Validity.Invalid || options.Checker is not null || model.Weaker is null ? null
                : $"the model {model.Name} requires linearizability; {model.Weaker} requires less, as Jepsen's checker does",
        ];
        var invocations = Spellings.Invocations(events);
        return new HistoryCheckResult
        {
            Verdict = options.RequireEvidence ? RequireEvidence(verdict, recorded, options) : verdict,
            Model = model.Name,
            IsModelRecognised = options is { Model: null, Checker: null },
            SpansKeys = model.SpansKeys,
            Initial = initial,
            Events = events,
            Operations = invocations.Count(),
            Keys = invocations.Select(e => e.Key).Distinct().Count(),
            Notices = [.. notices.OfType<string>()],
        };
    }

    /// <summary>
    /// Makes a valid verdict unknown if the level depends on real time. A violation still counts, because the added invocations are as
    /// early as possible.
    /// </summary>
    private static Verdict WithoutRealTime(Verdict verdict, ConsistencyLevel level) =>
        verdict.Validity != Validity.Valid || level.Order != TransactionOrder.RealTime ? verdict : verdict with
        {
            Validity = Validity.Unknown,
            Summary = $"{level} depends on real time, which a history without invocations lacks: choose a level such as serializable",
        };

    private static ModelDescriptor ChooseModel(HistoryCheckOptions options, IReadOnlyList<HistoryEvent> events)
    {
        if (options.Model is { } name)
            return ModelCatalog.Find(name) ?? throw new HistoryCheckOptionException(nameof(options.Model), ModelCatalog.WhyUnknown(name));
        if (options.Checker is { } checker)
            return new ModelDescriptor(checker.Name, _ => checker);
        var functions = events.Where(e => !e.Process.IsNemesis).Select(e => e.F).Distinct().Order(StringComparer.Ordinal);
        return ModelCatalog.Recognise(events) ?? throw new HistoryCheckOptionException(
            nameof(options.Model), $"the operations {string.Join(", ", functions)} do not identify the model");
    }

    private static IChecker CreateChecker(ModelDescriptor model, Value? initial, HistoryCheckOptions options)
    {
        if (options.Consistency is not null && model.Objects is null)
        {
            throw new HistoryCheckOptionException(
                nameof(options.Consistency), $"a consistency level applies only to transactions, but the model is {model.Name}");
        }

        if (options.Consistency is { NeedsLists: true } ofLists && model.Objects == TransactionObjects.Registers)
            throw new HistoryCheckOptionException(nameof(options.Consistency),
                $"{ofLists} can be checked only for lists, not for {model.Name}");
        try
        {
            return options.Consistency switch
            {
                null => options.Checker ?? model.CreateChecker(initial),
                { } level when level == ConsistencyLevel.StrictSerializable => model.CreateChecker(initial),
                { } level => new TransactionChecker(model.Objects!.Value, level, initial),
            };
        }
        catch (ArgumentException unfit)
        {
            var reason = unfit.Message.Replace($" (Parameter '{unfit.ParamName}')", "", StringComparison.Ordinal); // Added by .NET.
            throw new HistoryCheckOptionException(nameof(options.Initial), $"model {model.Name}: {reason}");
        }
    }

    /// <summary>Checks each key separately. A completion may lack its key, and then belongs to the key of its invocation.</summary>
    private static Verdict CheckByKey(IChecker checker, IReadOnlyList<HistoryEvent> events, CheckLimits limits)
    {
        var keyOf = new Dictionary<ProcessId, string?>();
        var keyed = new List<HistoryEvent>();
        foreach (var e in events.Where(e => !e.Process.IsNemesis))
        {
            if (e.Type == EventType.Invoke)
                keyOf[e.Process] = e.Key;
            keyed.Add(e with { Key = keyOf[e.Process] });
        }

        Verdict[] parts = [.. keyed.GroupBy(e => e.Key).Select(key => checker.Check([.. key], limits) with { Key = key.Key })];
        return Verdict.Compose(checker.Name, parts);
    }

    private static Verdict RequireEvidence(Verdict verdict, IReadOnlyList<HistoryEvent> recorded, HistoryCheckOptions options)
    {
        // A read of null counts as a success, even if its result is treated as unknown.
        var counted = (options.Meaning with { NullRead = NullRead.Absent }).Apply(recorded);
        var stats = new StatsChecker { MinOkPercent = options.MinOkPercent }.Check(counted, options.Limits);
        return Verdict.Compose("history", [verdict.UnknownIfUntested(), stats]);
    }
}

/// <summary>How <see cref="HistoryCheck"/> reads and checks a history.</summary>
public sealed record HistoryCheckOptions
{
    /// <summary>One of <see cref="ModelCatalog.Names"/>. Default: registers and transactions are recognised by their operations.</summary>
    public string? Model { get; init; }

    /// <summary>A checker to use instead of the model's. <see cref="Model"/> then only determines how the events are normalised.</summary>
    public IChecker? Checker { get; init; }

    /// <summary>The initial value of each object. Default: the model's, or the empty text if absent keys were read as that.</summary>
    public Value? Initial { get; init; }

    /// <summary>
    /// The consistency level to check transactions against. It overrides <see cref="Checker"/>. Default: strict serializability.
    /// </summary>
    public ConsistencyLevel? Consistency { get; init; }

    /// <summary>What reads of null and failed compare-and-sets mean. Default: <see cref="HistoryMeaning.Default"/>.</summary>
    public HistoryMeaning Meaning { get; init; } = HistoryMeaning.Default;

    /// <summary>Time, memory and parallelism. Default: no limits, on the calling thread.</summary>
    public CheckLimits Limits { get; init; } = CheckLimits.None;

    /// <summary>
    /// Whether a history that proves too little is unknown, see <see cref="StatsChecker"/> and <see cref="Verdict.UnknownIfUntested"/>.
    /// Default: true. With false, the verdict says only whether the history is possible, as an empty one is.
    /// </summary>
    public bool RequireEvidence { get; init; } = true;

    /// <inheritdoc cref="StatsChecker.MinOkPercent"/>
    public double MinOkPercent { get; init; } = StatsChecker.DefaultMinOkPercent;
}

/// <summary>The verdict of <see cref="HistoryCheck"/>, and how the history was understood.</summary>
public sealed record HistoryCheckResult
{
    public required Verdict Verdict { get; init; }

    /// <summary>The name of the model, or of the checker if only that was given.</summary>
    public required string Model { get; init; }

    /// <summary>Whether the model was recognised by the operations.</summary>
    public bool IsModelRecognised { get; init; }

    /// <summary>Whether the model's operations use several keys, so that all keys are one object.</summary>
    public bool SpansKeys { get; init; }

    /// <summary>The initial value of each object, given or inferred; null for the model's default.</summary>
    public Value? Initial { get; init; }

    /// <summary>The format of the file; null if events were given.</summary>
    public HistoryFormat? Format { get; init; }

    /// <summary>Whether the file was compressed with gzip.</summary>
    public bool IsPacked { get; init; }

    /// <summary>The events, with <see cref="HistoryCheckOptions.Meaning"/> applied.</summary>
    public IReadOnlyList<HistoryEvent> Events { get; init; } = [];

    /// <summary>The number of operations of clients, without faults.</summary>
    public int Operations { get; init; }

    /// <summary>The number of different keys in the invocations. A history without keys has one.</summary>
    public int Keys { get; init; }

    /// <summary>Omitted lines and assumptions, for the user to check.</summary>
    public IReadOnlyList<string> Notices { get; init; } = [];
}

/// <summary>An option of <see cref="HistoryCheck"/> is missing or does not fit the model.</summary>
/// <param name="option">The name of the property of <see cref="HistoryCheckOptions"/>.</param>
/// <param name="message">What is wrong.</param>
public sealed class HistoryCheckOptionException(string option, string message) : ArgumentException(message)
{
    /// <summary>The name of the property of <see cref="HistoryCheckOptions"/>.</summary>
    public string Option { get; } = option;
}
