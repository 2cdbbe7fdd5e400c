using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Operations;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Schedules;

/// <summary>Runs the script of an <see cref="OperationTest"/> under the load of the paced schedule.</summary>
internal sealed class OperationSchedule(Plan plan, OperationTest test) : IGeneratedSchedule
{
    public ImmutableArray<FaultKind> Kinds => test.RequiredKinds;

    public string Description => $"the {test.Name} test";

    /// <summary>Returns null, because the script checks the confirmation of each fault that it depends on.</summary>
    public Verdict? Judge(IReadOnlyList<Receipt> receipts) => null;

    public ScheduleRun Start(Workload workload, ClusterTraits cluster)
    {
        var scene = new Scene(plan, new PacedLoad(plan, workload), cluster);
        var (steps, random) = (new OperationSteps(scene), new SeededRandom(plan.Seed).Fork(test.Name));
        scene.Begin(test.Name, random);
        return new(scene.Load, new Script(scene, steps.Run(OperationScripts.For(test))), () => scene.PollNs)
        {
            ScriptResult = () => steps.Result,
            Exam = test == OperationTest.SingleNode ? null : new ReplicaExam(scene, random, mayCrash: false),
        };
    }
}
