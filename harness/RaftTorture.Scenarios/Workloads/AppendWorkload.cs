using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Streaming;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>Appends unique elements to lists and reads the lists. Every read must be a prefix of all later ones.</summary>
public static class AppendWorkload
{
    public const string Name = "append";

    public static Workload Create(Plan plan, ITestData data) =>
        new(Name, KeyedLoad.Updates(plan, data, Functions.Append, data.Value), new AppendChecker())
        {
            Model = AppendListModel.Name,
            Streaming = StreamingCheckers.List,
        };
}
