using RaftTorture.Checking.Core;

namespace RaftTorture.Scenarios.Workloads.Maelstrom;

/// <summary>Adds elements to one set, which may reach other nodes later. At the end every node must have all of them.</summary>
public static class SetWorkloads
{
    public const string Broadcast = "broadcast", GrowOnly = "g-set";

    public const int DefaultReadsPerElement = 50;

    /// <param name="add">The operation that adds an element.</param>
    public static Workload Create(string name, string add, Plan plan)
    {
        var load = new AddsAndReads(add, plan.ReadsPerElement ?? DefaultReadsPerElement, new SeededRandom(plan.Seed).Fork("workload"), 0);
        return new Workload(name, load, new Checker(name, add)).WithFinalReadsOfEveryNode();
    }

    /// <summary>Half of the operations are reads at first. They become rarer as the set grows, because each returns all of it.</summary>
    private sealed record AddsAndReads(string Add, int ReadsPerElement, SeededRandom SeededRandom, int Added) : IGenerator<Operation>
    {
        public Step<Operation> Next(Context context)
        {
            var random = SeededRandom;
            var isRead = random.Below(Math.Max(2, Added / ReadsPerElement)) == 0;
            var operation = isRead ? new Operation(Functions.Read, Operation.NoKey, Value.Absent) : new Operation(Add, Operation.NoKey, Value.Of(Added));
            return new Step<Operation>.Emit(operation, context.Free[0], this with { SeededRandom = random, Added = isRead ? Added : Added + 1 });
        }
    }

    /// <remarks>Maelstrom accepts an element that is missing on some nodes if the read that starts last returns it. Here every final read must.</remarks>
    private sealed class Checker(string name, string add) : MaelstromChecker(name, add, Functions.Read)
    {
        private static readonly (string Name, double Point)[] Quantiles =
            [("min", 0), ("median", 0.5), ("p95", 0.95), ("p99", 0.99), ("max", 1)];

        protected override Verdict Check(IReadOnlyList<Call> calls, IReadOnlyList<HistoryEvent> history, Deadline deadline)
        {
            Call[] adds = [.. calls.Where(call => call.F != Functions.Read)];
            Call[] reads = [.. calls.Where(call => call.F == Functions.Read && call.IsOk)];
            if (Array.Find(reads, read => read.Result is not (Value.Items or Value.Nil)) is { } unreadable)
                throw Unreadable(unreadable.Completion!, "a list");
            var sent = adds.DistinctBy(call => call.Argument).ToDictionary(call => call.Argument);
            if (Array.Find(reads, read => !ElementsOf(read).All(sent.ContainsKey)) is { } wrong)
            {
                var stranger = ElementsOf(wrong).First(element => !sent.ContainsKey(element));
                return Invalid($"process {wrong.Process} read {stranger}, which was never sent", wrong);
            }

            var knownAtNs = KnownTimes(calls);
            var finals = FinalReadsIn(calls, adds);
            var losses = finals.Select(read => (Read: read, Lost: knownAtNs.Keys.Except(ElementsOf(read)).ToArray()))
                .Where(loss => loss.Lost.Length > 0).ToArray();
            if (losses is [var (lacking, lost), ..])
            {
                var first = lost.MinBy(element => sent[element].InvokedAt)!;
                var missing = losses.SelectMany(loss => loss.Lost).Distinct().Count();
                var summary = losses.Length == 1
                    ? $"{lost.Length:N0} of {knownAtNs.Count:N0} elements never reached {ClientOf(lacking)}; the first is {first}"
                    : $"{missing:N0} of {knownAtNs.Count:N0} elements are missing from at least one final read, and {losses.Length} of "
                        + $"{finals.Length} such reads lack some; {lost.Length:N0} never reached {ClientOf(lacking)}, the first is {first}";
                return Invalid(summary, sent[first], lacking);
            }

            if (finals.Length == 0 || knownAtNs.Count == 0)
                return finals.Length == 0 ? NoFinalRead() : Unknown("no element was added");
            var valid = Valid($"at the end all {finals.Length} reads had all {knownAtNs.Count:N0} elements");
            var hasTimes = finals[^1].Completion!.TimeNs > 0;
            return hasTimes ? WithLatencies(valid, StableLatenciesMs(knownAtNs, reads)) : valid;
        }

        /// <summary>
        /// The final reads. Maelstrom does not mark those of <c>g-set</c>, so they are the reads after its pause, or else the one that
        /// starts last.
        /// </summary>
        private Call[] FinalReadsIn(IReadOnlyList<Call> calls, Call[] adds)
        {
            var reads = ReadsAfterChanges(calls);
            if (Name != GrowOnly || adds is not [.., var lastAdd] || !IsImported(lastAdd) || calls.Any(FinalReads.IsFinal))
                return [.. reads.Where(FinalReads.IsFinal)];
            return IsAfterPause(calls[^1], lastAdd) ? [.. reads.Where(read => IsAfterPause(read, lastAdd))] : [.. reads.TakeLast(1)];
        }

        /// <summary>The elements that exist, each with the time at which it was first acknowledged or read.</summary>
        private static Dictionary<Value, long> KnownTimes(IReadOnlyList<Call> calls)
        {
            var known = new Dictionary<Value, long>();
            foreach (var call in calls.Where(call => call.IsOk).OrderBy(call => call.CompletedAt))
            {
                foreach (var element in call.F == Functions.Read ? ElementsOf(call) : [call.Argument])
                    known.TryAdd(element, call.Completion!.TimeNs);
            }

            return known;
        }

        /// <summary>
        /// For each element, the time from when it was known to the start of the last read that missed it, as in Jepsen's <c>set-full</c>.
        /// Going back from the last read, an element is dropped at its first miss, so the work is linear in what was read.
        /// </summary>
        /// <returns>The latencies in ascending order.</returns>
        private static long[] StableLatenciesMs(Dictionary<Value, long> knownAtNs, Call[] reads)
        {
            var latencies = new List<long>();
            var present = knownAtNs.Keys.ToList();
            foreach (var read in Enumerable.Reverse(reads))
            {
                var isRead = present.ToLookup(ElementsOf(read).ToHashSet().Contains);
                latencies.AddRange(isRead[false].Select(element => Math.Max(0, read.Invocation.TimeNs - knownAtNs[element]) / 1_000_000));
                present = [.. isRead[true]];
            }

            return [.. present.Select(_ => 0L), .. latencies.Order()];
        }

        private static Verdict WithLatencies(Verdict verdict, long[] sortedMs)
        {
            return verdict with
            {
                Summary = $"{verdict.Summary}; stable latencies: median {At(0.5)} ms, maximum {At(1)} ms",
                Facts = [.. Quantiles.Select(each => KeyValuePair.Create($"stable latencies {each.Name} ms", $"{At(each.Point)}"))],
            };

            long At(double point) => sortedMs[Math.Min(sortedMs.Length - 1, (int)(sortedMs.Length * point))];
        }

        private static ImmutableArray<Value> ElementsOf(Call read) => read.Result is Value.Items { Content: var elements } ? elements : [];
    }
}
