using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Models;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>Increments counters by one and reads them. Every increment must count exactly once.</summary>
public static class CounterWorkload
{
    public const string Name = "counter";

    public static Workload Create(Plan plan, ITestData data) =>
        new(Name, KeyedLoad.Updates(plan, data, Functions.Increment, _ => Value.Absent), new ModelChecker<CounterModel, long>())
        {
            Model = CounterModel.Name,
        };
}
