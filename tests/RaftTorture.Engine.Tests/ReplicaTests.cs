using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Execution;
using RaftTorture.Running.TestData;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Schedules;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Engine.Tests;

/// <summary>Every replica is examined at the end of a paced run.</summary>
public sealed class ReplicaTests
{
    private static readonly Plan Paced = Store.Quick with { Nemesis = ["paced", "kill"], NemesisIntervalSeconds = 5, RateHz = 500 };

    [Test]
    public async Task Equal_digests_verify_all_replicas_before_and_after_a_restart_and_a_recheck_agrees()
    {
        using var store = new Store();
        var reads = 0;
        var cluster = new MemoryCluster
        {
            Digest = node => new(node, "7", Interlocked.Increment(ref reads) <= 5 ? "empty" : "abc"),
            TellsStatus = false,
        };

        var run = await store.TestRunOf(Paced with { TimeLimitSeconds = 0 }, cluster).RunAsync(CancellationToken.None);

        Assert.That(cluster.Applied.OfType<Fault.Kill>().Single().Nodes, Is.EqualTo(cluster.Nodes));
        const string summary = "examined all 5 replicas at the end, and all 5 replicas after a restart of all nodes";
        Assert.That(ReplicasOf(run.Record.Verdict).Summary, Is.EqualTo(summary));
        Assert.That(ReplicasOf(store.CheckAgain().Verdict).Summary, Is.EqualTo(summary));
    }

    [Test]
    public async Task A_write_that_only_the_restart_loses_is_found_with_its_node_and_key()
    {
        using var store = new Store();
        var cluster = new MemoryCluster { ForgetsAtKill = true, TellsStatus = false };
        var run = store.TestRunOf(Paced with { TimeLimitSeconds = 0 }, cluster) with
        {
            Observe = _ => new Watcher
            {
                OnPhase = phase => SpinWait.SpinUntil(() => phase != Phase.Heal || cluster.KeyCount > 0, TestKit.Hang.Limit),
            },
        };

        var verdict = ReplicasOf((await run.RunAsync(CancellationToken.None)).Record.Verdict);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(verdict.Summary, Does.Match(@"^n\d has nothing in key \S+, which contradicts the history$"));
    }

    [Test]
    public async Task A_digest_that_differs_at_the_same_position_is_a_finding()
    {
        var verdict = await ExamineAsync(new MemoryCluster { Digest = node => new(node, "7", node == "n4" ? "xyz" : "abc") });

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(verdict.Summary, Does.EndWith("at the end, all at position 7; digests of n4: xyz; of n1, n2, n3, n5: abc"));
    }

    [Test]
    public async Task A_node_without_state_is_a_finding_unless_the_target_file_names_it_as_a_witness()
    {
        StateDigest[] initial = [new("n1", "1", "empty"), new("n4", "1", "empty")];
        MemoryCluster Cluster() => new() { Digest = node => new(node, "7", node == "n4" ? "empty" : "abc") };

        var (unnamed, named, other) =
            (await ExamineAsync(Cluster(), initial), await ExamineAsync(Cluster(), initial, ["n4"]),
                await ExamineAsync(Cluster(), initial, ["n3"]));

        Assert.That((unnamed.Validity, named.Validity, other.Validity), Is.EqualTo((Validity.Invalid, Validity.Valid, Validity.Invalid)));
        Assert.That(unnamed.Summary, Does.Contain("witnesses: [n4]"));
    }

    [TestCase("abc", "abc", "abc", "it did not change with the writes")]
    [TestCase("empty", "other", "xyz", "it differed between the nodes before the load")]
    public async Task A_broken_digest_is_ignored_and_leaves_the_check_unknown(string first, string firstOfN4, string lastOfN4, string why)
    {
        var cluster = new MemoryCluster { Digest = node => new(node, "7", node == "n4" ? lastOfN4 : "abc") };

        var verdict = await ExamineAsync(cluster, [new("n1", "1", first), new("n4", "1", firstOfN4)]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Does.EndWith($"the digest was ignored, because {why}"));
    }

    [Test]
    public async Task Digests_at_different_positions_prove_nothing()
    {
        var verdict = await ExamineAsync(new MemoryCluster { Digest = node => new(node, node, node) });

        Assert.That((verdict.Validity, verdict.Summary[..28]), Is.EqualTo((Validity.Unknown, "no replica could be examined")));
    }

    [Test]
    public async Task A_digest_that_cannot_be_read_leaves_the_check_undecided([Values] bool hasLocalReads)
    {
        var verdict = await ExamineAsync(new MemoryCluster { Digest = _ => null, HasLocalReads = hasLocalReads, TellsStatus = false });

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Does.StartWith("the digest of n1, n2, n3, n4, n5 could not be read"));
    }

    [Test]
    public async Task A_node_without_a_digest_does_not_hide_that_others_differ()
    {
        var verdict = await ExamineAsync(new MemoryCluster { Digest = node => node == "n1" ? null : new(node, "7", $"{node == "n4"}") });

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Invalid));
    }

    [Test]
    public async Task Equal_digests_do_not_replace_local_reads()
    {
        var cluster = new MemoryCluster { Digest = node => new(node, "7", "abc"), HasLocalReads = true, StaleReplica = "n3" };

        Assert.That((await ExamineAsync(cluster)).Summary, Does.StartWith("n3 has nothing in key k"));
    }

    [TestCase(true, Validity.Valid, "examined all 3 replicas at the end")]
    [TestCase(false, Validity.Unknown, "examined n1 but not n2, n3 at the end; the others could not be read")]
    public async Task The_replica_check_pauses_nodes_to_make_each_the_leader_even_if_the_plan_has_no_pause_faults(
        bool canWin, Validity validity, string summary)
    {
        var verdict = await ExamineByPausesAsync(canWin, _ => Value.Absent);

        Assert.That(verdict, Has.Property("Validity").EqualTo(validity).And.Property("Summary").StartsWith(summary));
    }

    [TestCase("none", "n1 n2 n3")]
    [TestCase("n3", "n1 n2 n3 n1 n2")]
    public async Task Earlier_replicas_are_read_again_if_a_later_one_has_another_value(string different, string order)
    {
        var readers = new List<string>();

        await ExamineByPausesAsync(canWin: true, leader =>
        {
            if (readers.LastOrDefault() != leader)
                readers.Add(leader);
            return leader == different ? Value.Of("uncommitted") : Value.Absent;
        });

        Assert.That(readers, Is.EqualTo(order.Split(' ')));
    }

    [Test]
    public async Task No_election_is_tried_for_a_standby_once_the_voters_are_examined()
    {
        string[] voters = ["n1", "n3"];
        var leader = "n1";
        var cluster = new MemoryCluster
        {
            StatusOf = node => new(node, 1, node == leader, 7, 7),
            Applying = (fault, _) =>
            {
                leader = fault is Fault.Transfer { To: { } to } && voters.Contains(to) ? to : leader;
                return Task.CompletedTask;
            },
        };
        var plan = Paced with { Nemesis = ["paced", "transfer", "partition"] };

        var verdict = await ExamineInVirtualTimeAsync(plan, cluster, _ => Value.Absent, voters.Length);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(cluster.Applied, Is.EqualTo(new Fault.Transfer[] { new("n2"), new("n3") }));
    }

    private static Task<Verdict> ExamineByPausesAsync(bool canWin, Func<string, Value> valueAt)
    {
        var (nodes, leader, term) = (new[] { "n1", "n2", "n3" }, "n1", 1);
        var paused = new HashSet<string>();
        var cluster = new MemoryCluster
        {
            Nodes = nodes,
            StatusOf = node => new(node, Volatile.Read(ref term), node == Volatile.Read(ref leader), 7, 7),
            Applying = (fault, _) =>
            {
                paused.UnionWith((fault as Fault.Pause)?.Nodes ?? []);
                if (paused.Count == 2 && canWin)
                    (leader, term) = (nodes.Except(paused).Single(), term + 1);
                paused.ExceptWith((fault as Fault.Resume)?.Nodes ?? []);
                return Task.CompletedTask;
            },
        };
        var plan = Paced with { Nodes = [.. nodes], Nemesis = ["paced", "clock"] };
        return ExamineInVirtualTimeAsync(plan, cluster, valueAt);
    }

    [Test]
    public async Task A_run_that_skips_the_replica_check_says_why()
    {
        using var store = new Store();

        var run = await store.RunAsync(Store.Quick, new MemoryCluster());

        Assert.That(SkippedChecks.Read(run.Verdict), Has.Member(("replicas", "it needs --nemesis paced")));
        Assert.That(SkippedChecks.Read(run.Verdict).Select(skipped => skipped.Check), Is.EqualTo(new[] { "progress", "replicas", "logs" }));
        Assert.That(SkippedChecks.Read(store.CheckAgain().Verdict), Is.EqualTo(SkippedChecks.Read(run.Verdict)));
    }

    [TestCase(null, Validity.Valid, "examined all 5 replicas at the end")]
    [TestCase("n3", Validity.Invalid, "n3 has nothing in key k at the end, while clients read v")]
    public async Task Local_reads_are_compared_with_what_clients_read(string? stale, Validity validity, string summary)
    {
        var verdict = await ExamineAsync(new MemoryCluster { HasLocalReads = true, StaleReplica = stale });

        Assert.That((verdict.Validity, verdict.Summary), Is.EqualTo((validity, summary)));
    }

    [Test]
    public async Task Without_a_way_to_read_replicas_the_summary_says_that_only_the_client_view_was_checked() => Assert.That(
        (await ExamineAsync(new MemoryCluster { TellsStatus = false })).Summary,
        Does.StartWith("only the state that clients see was checked"));

    /// <summary>Examines the replicas without making any node the leader.</summary>
    private static async Task<Verdict> ExamineAsync(MemoryCluster cluster, StateDigest[]? initial = null, string[]? witnesses = null)
    {
        var workload = WorkloadCatalog.Create(Paced, new ReadableTestData(1));
        await cluster.StartAsync(CancellationToken.None);
        await using IClient client = cluster.OpenClient(new(0), "n1");
        await client.InvokeAsync(new(Functions.Write, "k", Value.Of("v")), CancellationToken.None);
        var exam = ScheduleCatalog.Create(Paced).Start(workload, new(cluster.TellsStatus)).Exam!;
        var check = new ReplicaCheck(cluster, workload, exam, _ => Task.CompletedTask, TimeSpan.FromMilliseconds(200), initial ?? [])
        {
            Witnesses = witnesses ?? [],
        };
        await check.ExamineAsync("at the end", ["k"], CancellationToken.None);
        return check.Verdict!;
    }

    /// <summary>Runs the examination's faults and reads one step at a time, 10 ms apart, so that its waits cost nothing.</summary>
    private static async Task<Verdict> ExamineInVirtualTimeAsync(
        Plan plan, MemoryCluster cluster, Func<string, Value> valueAt, int? voters = null)
    {
        var workload = WorkloadCatalog.Create(plan, new ReadableTestData(1));
        var run = ScheduleCatalog.Create(plan).Start(workload, new(ReportsLeader: true, voters) { CanPause = true });
        var (nowNs, inForce) = (0L, ImmutableArray<Fault>.Empty);
        var check = new ReplicaCheck(cluster, workload, run.Exam!, RunAsync, TimeSpan.Zero, initial: []);
        await check.ExamineAsync("at the end", ["k"], CancellationToken.None);
        return check.Verdict!;

        async Task RunAsync(IGenerator<Fault> faults)
        {
            while (true)
            {
                var leader = cluster.Nodes.Single(node => cluster.StatusOf(node).IsLeader);
                var context = new Context(nowNs += 10_000_000, 0, [0, 1, 2]) { Cluster = new(leader, inForce) { Primaries = [leader] } };
                if (run.Load.Next(context) is Step<Operation>.Emit read)
                    run.Load.Observe(new(read.Worker, read.Item, new Completion.Ok(valueAt(leader))));
                var step = faults.Next(context);
                if (step is Step<Fault>.Done)
                    return;
                faults = (step as Step<Fault>.Emit)?.Then ?? ((Step<Fault>.Pending)step).Then;
                if (step is not Step<Fault>.Emit { Item: var fault })
                    continue;
                await cluster.ApplyAsync(fault, CancellationToken.None);
                inForce = fault.Heal is null ? inForce.RemoveAll(healed => fault.Equals(healed.Heal)) : inForce.Add(fault);
            }
        }
    }

    private static Verdict ReplicasOf(Verdict run) => run.Parts.Single(part => part.Checker == "replicas");
}
