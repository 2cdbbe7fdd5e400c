namespace RaftTorture.Checking.Checkers;

/// <summary>
/// Counts the outcomes of operations. The verdict is unknown if too few succeeded, because a history without successes is trivially
/// linearizable.
/// </summary>
/// <remarks>
/// Every function must succeed at least once, as in Jepsen. By default, one in ten operations must also succeed in each of three groups:
/// all operations, those invoked before the last fault ended, and those invoked after the first fault began. A fault is tested only by
/// later results about a state from before it ended. Successes during a fault are not required, because a fault may stop the whole cluster.
/// A cas that found another value counts as a success, because it shows the state.
/// </remarks>
public sealed class StatsChecker : IChecker
{
    /// <summary>
    /// In recorded runs, clusters that were down nearly all the time had under 8 % successes, and all others had over 30 %.
    /// </summary>
    public const double DefaultMinOkPercent = 10;

    /// <summary>The share of the operations that must have succeeded, from 0 to 100. Default: 10.</summary>
    public double MinOkPercent { get; init; } = DefaultMinOkPercent;

    public string Name => "stats";

    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits)
    {
        int[] faults = [.. history.Index().Where(e => e.Item.Process.IsNemesis).Select(e => e.Index)];
        var (firstFault, lastFault) = faults is [var first, ..] ? (first, faults[^1]) : (int.MaxValue, -1);
        var (all, until, since) = (new Tally("all"), new Tally("until the last fault had ended"), new Tally("since the first fault"));
        var functions = new SortedDictionary<string, Tally>(StringComparer.Ordinal);
        var open = new OpenOperations();
        for (var position = 0; position < history.Count; position++)
        {
            var e = history[position];

            // The Kafka tests of Jepsen and Maelstrom restart a client by an operation that never succeeds.
            if (e.Process.IsNemesis || e.F == "crash")
                continue;
            var invokedAt = open.Accept(e, position, e.Index + 1);
            if (!functions.TryGetValue(e.F, out var function))
                functions.Add(e.F, function = new Tally(e.F));
            all.Add(e);
            function.Add(e);
            if (invokedAt < lastFault)
                until.Add(e);
            if (invokedAt > firstFault)
                since.Add(e);
        }

        var (validity, summary) = Judge(all, [.. functions.Values], faults.Length == 0 ? [] : [until, since]);
        return new Verdict(Name, validity, summary) { Facts = [.. functions.Values.Append(all).Select(tally => tally.Fact)] };
    }

    /// <summary>Counts some operations by outcome.</summary>
    private sealed class Tally(string name)
    {
        private HistoryEvent? _cause;

        public string Name => name;

        public int Total { get; private set; }

        public int Ok { get; private set; }

        /// <summary>How many of the failed operations are cas that found another value.</summary>
        public int Miss { get; private set; }

        public int Fail { get; private set; }

        /// <summary>
        /// Describes one of the errors. An unknown outcome is preferred, because it may be a response that the client did not understand.
        /// </summary>
        public string Cause => _cause is null ? ""
            : $"; one {_cause.F} {(_cause.Type == EventType.Info ? "has an unknown outcome" : "failed")}: {_cause.Error}";

        public KeyValuePair<string, string> Fact => new(name, $"{Ok} ok, {Fail} fail, {Total - Ok - Fail} info");

        public void Add(HistoryEvent e)
        {
            Total += e.Type == EventType.Invoke ? 1 : 0;
            Ok += e.Type == EventType.Ok ? 1 : 0;
            Fail += e.Type == EventType.Fail ? 1 : 0;
            Miss += e.Type == EventType.Fail && e.Error == HistoryEvent.CasMiss ? 1 : 0;
            if (e.Error is not (null or "" or HistoryEvent.CasMiss)
                && (_cause is null || (_cause.Type, e.Type) is (EventType.Fail, EventType.Info)))
            {
                _cause = e;
            }
        }
    }

    private (Validity Validity, string Summary) Judge(Tally all, Tally[] functions, Tally[] aroundFaults)
    {
        if (all.Total == 0)
            return (Validity.Unknown, "no operation was invoked");
        if (IsTooFew(all))
        {
            var counts = $"{all.Ok} of {all.Total} operations were ok{Until(aroundFaults)}";
            return (Validity.Unknown, $"hardly any operation succeeded: {counts}{all.Cause}");
        }

        if (aroundFaults.FirstOrDefault(IsTooFew) is { } few)
            return (Validity.Unknown, $"hardly any operation succeeded {few.Name}: {few.Ok} of {few.Total} operations were ok");
        return functions.FirstOrDefault(tally => tally.Ok + tally.Miss == 0) is { } withoutOk
            ? (Validity.Unknown, $"no {withoutOk.Name} succeeded, of {withoutOk.Total} invoked{withoutOk.Cause}")
            : (Validity.Valid, $"{all.Ok} of {all.Total} operations were ok");
    }

    /// <summary>The required number is rounded down, so a few operations need no success.</summary>
    private bool IsTooFew(Tally tally) => tally.Ok + tally.Miss < Math.Floor(tally.Total * MinOkPercent / 100);

    private static string Until(Tally[] aroundFaults) => aroundFaults is [var until, ..] ? $", {until.Ok} of them {until.Name}" : "";
}
