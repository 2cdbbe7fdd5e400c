using System.Text.Json;
using RaftTorture.Cli.Simulations.Plans;
using RaftTorture.Raft;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Networks;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Tests.Recorded;

/// <summary>
/// Users keep the plans of failing simulated runs, and the names in these files derive from names in the code. <c>simulated.yaml</c> was
/// written by version 0.1.0, with every field, fault and operation that it had.
/// </summary>
public sealed class SimulatedPlanTests
{
    private static readonly FaultTarget N1 = new(new NodeId(1));
    private static readonly FaultTarget N2 = new(new NodeId(2));
    private static readonly NetworkConditions Rain = new(300, 4_000)
    {
        DropPermille = 11,
        DuplicatePermille = 12,
        StragglerPermille = 13,
        StragglerUs = 14_000,
        KeepsOrder = true,
    };

    private static readonly Fault[] Faults =
    [
        new Fault.Kill(N1, 31),
        new Fault.PowerCut(N2, 7, 32),
        new Fault.Blackout(33),
        new Fault.Pause(FaultTarget.Leader, 34),
        new Fault.Wipe(N1, 35),
        new Fault.Partition([new NodeId(1), new NodeId(3)], 36),
        new Fault.Isolate(N2, 37),
        new Fault.Mute(N1, 38),
        new Fault.Deaf(N2, 39),
        new Fault.Lag(N1, 40),
        new Fault.CutOneWay(N1, N2, 41),
        new Fault.CutPairs([(new NodeId(1), new NodeId(2)), (new NodeId(2), new NodeId(4))], 42),
        new Fault.Filter(MessageKind.Vote, 101, 43),
        new Fault.Filter(MessageKind.Append, 102, 44),
        new Fault.Filter(MessageKind.Heartbeat, 103, 45),
        new Fault.Filter(MessageKind.AppendReply, 104, 46),
        new Fault.Filter(MessageKind.Snapshot, 105, 47),
        new Fault.Filter(MessageKind.Other, 106, 48),
        new Fault.Storm(Rain, 49),
        new Fault.Clog(N2, N1, 50),
        new Fault.Replay(8),
        new Fault.SlowDisk(N1, 9_000, 51),
        new Fault.FlushError(N2, 52),
        new Fault.FullDisk(N1, 53),
        new Fault.BitFlip(N2, 54),
        new Fault.LyingDisk(N1, 55),
        new Fault.ClockRate(N2, 900, 56),
        new Fault.ClockJump(N1, 57),
        new Fault.Transfer(new NodeId(3)),
        new Fault.Transfer(null),
        new Fault.Snapshot(N2),
        new Fault.ChangeMembers([new MembershipChange.AddLearner(new NodeId(5), ""), new MembershipChange.Promote(new NodeId(5))]),
        new Fault.ChangeMembers([new MembershipChange.Demote(new NodeId(1)), new MembershipChange.Remove(new NodeId(1))]),
    ];

    private static readonly RunPlan Plan = new()
    {
        Seed = 15,
        Nodes = 4,
        Spares = 1,
        PreVoteAndCheckQuorum = true,
        NoOpOnElection = false,
        ReadMode = ReadMode.Lease,
        FollowerReads = true,
        MaxEntriesPerAppend = 16,
        MaxEntriesInFlight = 17,
        SnapshotThreshold = 18,
        EntriesKept = 19,
        SnapshotChunkBytes = 120,
        SegmentBytes = 2_100,
        MaxFlushUs = 22,
        StartUs = 23,
        ClockDriftPermille = 24,
        Climate = Rain,
        Clients = new ClientSetup { Count = 3, ThinkUs = 25_000, PatienceMs = 260, LossPermille = 27, Keys = 2, ReadPercent = 28, CasPercent = 29 },
        Operations =
        [
            new TimedOperation(1_000, 0, new Operation.Write("a", "v1")),
            new TimedOperation(2_000, 1, new Operation.Read("a")),
            new TimedOperation(3_000, 2, new Operation.Cas("a", "v1", "v2")),
            new TimedOperation(4_000, 0, new Operation.Cas("b", null, "v3")),
        ],
        FaultsForMs = 400,
        Faults = [.. Faults.Select((fault, i) => new TimedFault(10 * (i + 1), fault))],
        MaxDisksLost = 1,
        HealsQuorumFirst = false,
        LeavesLeaderDeaf = true,
        Overlooked = ["CommitRule"],
    };

    [Test]
    public void A_plan_that_the_first_version_wrote_is_still_the_same_plan()
    {
        var read = RecordedRunYaml.Parse(RecordedFiles.Text("simulated.yaml"), "simulated.yaml");

        Assert.That(Written(read.Plan), Is.EqualTo(Written(Plan)));
        Assert.That(read.Mutant?.Id, Is.EqualTo("C01"));
        Assert.That(read.Hash, Is.Not.Null, "its fingerprint fits, so it does not pass for a plan that somebody edited");
    }

    [Test]
    public void A_stored_plan_of_any_revision_gives_the_run_of_the_node_that_we_ship([Range(1, 3)] int revision)
    {
        const string Text = "seed: 7\nfaults-for-ms: 300\nfaults:\n- {at-ms: 200, fault: kill, aim: leader, for-ms: 50}\n";

        var stored = SimulatedRun.Of(RecordedRunYaml.Parse($"revision: {revision}\n{Text}", "stored.yaml").Plan);

        Assert.That(stored.Hash, Is.EqualTo(SimulatedRun.Of(RecordedRunYaml.Parse(Text, "new.yaml").Plan).Hash));
        Assert.That(stored.Finding, Is.Null);
    }

    [Test]
    public void A_trace_still_uses_the_same_fault_names()
    {
        var trace = new RunTrace();
        SimulatedRun.Of(Plan, trace: trace);
        var kinds = trace.Lines.Select(line => JsonElement.Parse(line)).Where(line => line.TryGetProperty("world", out var world) && world.TryGetProperty("kind", out _))
            .Select(line => line.GetProperty("world").GetProperty("kind").GetString());

        Assert.That(kinds.Distinct(), Is.EquivalentTo(new[]
        {
            "Kill", "PowerCut", "Blackout", "Pause", "Wipe", "Partition", "Isolate", "Mute", "Deaf", "Lag", "CutOneWay", "CutPairs", "Filter", "Storm", "Clog", "Replay",
            "SlowDisk", "FlushError", "FullDisk", "BitFlip", "LyingDisk", "ClockRate", "ClockJump", "Transfer", "Snapshot", "ChangeMembers",
        }));
    }

    private static string Written(RunPlan plan) => RecordedRunYaml.Write(new RunResult(plan, null, 0, 0, 0, 0), mutant: null);
}
