using RaftTorture.Checking.Streaming;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>
/// Reads and writes registers, with bursts of reads after failures. A new leader that serves reads before it knows the commit index shows stale data
/// only then (thesis 6.4).
/// </summary>
internal static class ReadsWorkload
{
    public const string Name = "reads";

    /// <summary>The number of reads of a key after the first success that follows a failure.</summary>
    private const int Burst = 15;

    /// <summary>How far burst reads may get ahead of the other operations. Beyond that they alternate, so writes never stop.</summary>
    private const int MaxAhead = 4 * Burst;

    /// <remarks>
    /// Without compare-and-sets, registers need no search, so unknown operations do not retire a key. Otherwise an outage would retire
    /// exactly the keys that a new leader must know, just before they are read.
    /// </remarks>
    public static Workload Create(Plan plan, ITestData data) =>
        new(Name, KeyedLoad.Over(plan, data, (key, random) => OnKey(key, data, random), unknownPerKey: int.MaxValue), new LinearizabilityChecker())
        {
            Model = "cas-register",
            Streaming = () => StreamingCheckers.Register(Value.Absent),
        };

    private static ReadsAfterTrouble OnKey(string key, ITestData data, SeededRandom random)
    {
        var read = new Always<Operation>(_ => new Operation(Functions.Read, key, Value.Absent));
        var write = new Always<Operation>(context => new Operation(Functions.Write, key, data.Value(context.Serial)));
        return new ReadsAfterTrouble(read, new Mix<Operation>(random, [read, write]), IsInTrouble: false, Left: 0);
    }

    /// <summary>Detects an election as clients see it: operations fail, and then one succeeds.</summary>
    /// <remarks>If only the leader accepts requests, followers fail all the time. Only a change in a node's behaviour therefore
    /// counts.</remarks>
    private sealed record ReadsAfterTrouble(IGenerator<Operation> Reads, IGenerator<Operation> Usual, bool IsInTrouble, int Left)
        : IGenerator<Operation>
    {
        /// <summary>Whether each node's last read, and its last write, succeeded.</summary>
        private ImmutableDictionary<(string Node, string F), bool> Served { get; init; } =
            ImmutableDictionary<(string, string), bool>.Empty;

        private int Ahead { get; init; }

        public Step<Operation> Next(Context context) => Left > 0 && Ahead < MaxAhead
            ? Reads.Next(context).Wrap(reads => this with { Reads = reads, Left = Left - 1, Ahead = Ahead + 1 })
            : Usual.Next(context).Wrap(usual => this with { Usual = usual, Ahead = Math.Max(0, Ahead - 1) });

        public IGenerator<Operation> Observe(Outcome<Operation> outcome)
        {
            var isOk = outcome.Completion is Completion.Ok;
            if (outcome.SentTo is not { } node)
                return isOk && !IsInTrouble ? this : Changed(isOk);
            var hasChanged = Served.GetValueOrDefault((node, outcome.Item.F), isOk) != isOk;
            var next = hasChanged || (isOk && IsInTrouble) ? Changed(isOk) : this;
            return next with { Served = Served.SetItem((node, outcome.Item.F), isOk) };
        }

        private ReadsAfterTrouble Changed(bool isOk) => this with { IsInTrouble = !isOk, Left = isOk ? Burst : Left };
    }
}
