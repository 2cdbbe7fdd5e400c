using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Streaming;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>Adds unique elements to sets. An acknowledged element must be in every later read, and no other elements may appear.</summary>
public static class SetWorkload
{
    public const string Name = "set";

    public static Workload Create(Plan plan, ITestData data) =>
        new(Name, KeyedLoad.Updates(plan, data, Functions.Add, data.Value), new SetChecker())
        {
            Model = SetModel.Name,
            Streaming = StreamingCheckers.Set,
        };
}
