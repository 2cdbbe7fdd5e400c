using RaftTorture.Checking.Core;

namespace RaftTorture.Scenarios.Workloads.Maelstrom;

/// <summary>Asks for ids, which must all be different.</summary>
internal static class UniqueIdsWorkload
{
    public const string Name = "unique-ids";

    public static Workload Create() =>
        new(Name, new Always<Operation>(_ => new Operation(Functions.Generate, Operation.NoKey, Value.Absent)), new Checker());

    private sealed class Checker() : MaelstromChecker(UniqueIdsWorkload.Name, Functions.Generate)
    {
        protected override Verdict Check(IReadOnlyList<Call> calls, IReadOnlyList<HistoryEvent> history, Deadline deadline)
        {
            var first = new Dictionary<Value, Call>();
            foreach (var call in calls.Where(call => call.IsOk))
            {
                if (!first.TryAdd(call.Result, call))
                    return Twice(first[call.Result], call);
            }

            return first.Count < 2
                ? Unknown("fewer than two ids were generated, so none could be compared")
                : Valid($"all {first.Count:N0} ids are different");
        }

        private Verdict Twice(Call one, Call other) =>
            Invalid($"processes {one.Process} and {other.Process} got the same id, {one.Result}", one, other);
    }
}
