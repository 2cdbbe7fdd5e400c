using RaftTorture.Checking.Models;
using RaftTorture.Checking.Streaming;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>The workloads whose objects have one kind of update, and a read of the whole object.</summary>
internal static class UpdateWorkloads
{
    public const string Append = "append", Set = "set", Counter = "counter";

    /// <summary>Appends unique elements to lists and reads the lists. Every read must be a prefix of all later ones.</summary>
    public static Workload CreateAppend(Plan plan, ITestData data) =>
        new(Append, Updates(plan, data, Functions.Append, data.Value), new AppendChecker())
        {
            Model = AppendListModel.Name,
            Streaming = StreamingCheckers.List,
        };

    /// <summary>Adds unique elements to sets. An acknowledged element must be in every later read, and no other may appear.</summary>
    public static Workload CreateSet(Plan plan, ITestData data) =>
        new(Set, Updates(plan, data, Functions.Add, data.Value), new SetChecker())
        {
            Model = SetModel.Name,
            Streaming = StreamingCheckers.Set,
        };

    /// <summary>Increments counters by one and reads them. Every increment must count exactly once.</summary>
    public static Workload CreateCounter(Plan plan, ITestData data) =>
        new(Counter, Updates(plan, data, Functions.Increment, _ => Value.Absent), new ModelChecker<CounterModel, long>())
        {
            Model = CounterModel.Name,
        };

    /// <summary>Two updates for every read.</summary>
    /// <param name="valueOf">The argument of the n-th operation.</param>
    private static RotatingKeys Updates(Plan plan, ITestData data, string function, Func<long, Value> valueOf) =>
        KeyedLoad.Over(plan, data, (key, random) =>
        {
            var read = new Always<Operation>(_ => new Operation(Functions.Read, key, Value.Absent));
            var update = new Always<Operation>(context => new Operation(function, key, valueOf(context.Serial)));
            return new Mix<Operation>(random, [update, update, read]);
        });
}
