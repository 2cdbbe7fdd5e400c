using RaftTorture.Checking.Checkers.Logs;
using RaftTorture.Checking.Histories;
using RaftTorture.Running;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Tests.Fakes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.TestKit;

namespace RaftTorture.Running.Tests;

/// <summary>Tests <see cref="SmokeTest"/>, which tries a target file on a healthy cluster and reports each unexpected result.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class RehearsalTests
{
    private static readonly string[] Three = ["n1", "n2", "n3"];

    [Test]
    public async Task A_correct_cluster_passes_every_step()
    {
        var cluster = new MemoryCluster { Nodes = Three };

        var findings = await PlayAsync(cluster);

        Assert.That(findings.Where(smokeTestStep => !smokeTestStep.IsRight), Is.Empty);
        Assert.That(findings.Select(smokeTestStep => smokeTestStep.What), Has.Some.Contain("cas").And.Some.Contain("through n3").And.Some.Contain("kill of all nodes"));
        Assert.That(cluster.Applied.Select(fault => fault.Kind).Distinct(), Is.EqualTo(new[]
        {
            FaultKind.Kill, FaultKind.Snapshot, FaultKind.Transfer, FaultKind.Membership,
        }));
    }

    [Test]
    public async Task Followers_that_refuse_requests_fail_no_step()
    {
        var findings = await PlayAsync(new MemoryCluster { Nodes = Three, Refuses = (node, _) => node != "n2" });

        Assert.That(findings.Where(step => !step.IsRight), Is.Empty);
        var write = findings.First(step => step.What == "write, through n2, because n1 refuses");
        Assert.That(write.Answers, Has.One.StartsWith("n1: failed: "));
    }

    [Test, Slow]
    public async Task An_operation_that_every_node_refuses_fails_its_step()
    {
        var findings = await PlayAsync(new MemoryCluster { Nodes = Three, Refuses = (_, operation) => operation.F == Functions.Cas });

        Assert.That(findings.First(step => !step.IsRight).Words, Does.StartWith("failed: not the leader; it must be ok"));
    }

    [Test]
    public async Task A_stale_node_is_reported_with_the_expected_value_and_the_response_of_each_node()
    {
        var findings = await PlayAsync(new MemoryCluster { Nodes = Three, StaleNode = "n3" });

        var wrong = findings.Single(step => !step.IsRight);
        Assert.That((wrong.What, wrong.Words), Is.EqualTo(("read of what was written, through n3", "absent; it must be ok, 1-amber")));
        Assert.That(wrong.Meaning, Is.EqualTo(StepMeaning.StaleNode));
        Assert.That(wrong.Answers, Is.EqualTo(["n2, the leader: ok, 1-amber", "n1: ok, 1-amber", "n3: absent"]));
    }

    [TestCase(false, StepMeaning.Unusable)]
    [TestCase(true, StepMeaning.ValueCameBack)]
    [Slow]
    public async Task A_wrong_cas_is_blamed_on_the_target_file_unless_overwritten_values_reappear_too(bool comeBack, StepMeaning first)
    {
        var reads = 0;
        var cluster = new MemoryCluster
        {
            Nodes = Three,
            Intercept = (_, operation) => operation.F == Functions.Cas ? new Completion.Ok(operation.Value)
                : comeBack && operation is { F: Functions.Read, Key: "rehearsal-twice" } && ++reads > 2
                    ? new Completion.Ok(Value.Of("7-ivory"))
                    : null,
        };

        var meanings = (await PlayAsync(cluster)).Where(step => !step.IsRight).Select(step => step.Meaning).ToList();

        Assert.That((meanings[0], meanings.Contains(StepMeaning.Unusable)), Is.EqualTo((first, !comeBack)));
    }

    [TestCase(true, false)]
    [TestCase(false, true)]
    [Slow]
    public async Task An_outage_after_the_restart_is_not_blamed_on_the_target_file_if_reads_worked_before(
        bool readsWorked, bool mayBeMisread)
    {
        MemoryCluster cluster = null!;
        cluster = new MemoryCluster
        {
            Nodes = Three,
            Refuses = (_, operation) => cluster.Applied.OfType<Fault.Start>().Any() || (!readsWorked && operation.F == Functions.Read),
        };

        var read = (await PlayAsync(cluster)).Single(step => step.What.StartsWith("read of the last write", StringComparison.Ordinal));

        Assert.That((read.IsRight, read.MayBeMisread, read.Remedy is null), Is.EqualTo((false, mayBeMisread, mayBeMisread)));
    }

    [Test]
    public async Task The_committed_log_must_contain_the_written_value()
    {
        var right = await PlayAsync(new MemoryCluster { Nodes = Three, ReportLog = (node, log) => new CommittedLog(node, log) });
        var wrong = await PlayAsync(new MemoryCluster
        {
            Nodes = Three,
            ReportLog = (node, log) => new CommittedLog(node, [.. log.Select(entry => new CommittedEntry(entry.Index))]),
        });

        var step = right.Single(each => each.What == "committed log");
        Assert.That((step.IsRight, step.Words), Is.EqualTo((true, "1 entries on each node; 1 is the write")));
        Assert.That(
            wrong.Single(smokeTestStep => !smokeTestStep.IsRight).Words,
            Does.StartWith("none of its 1 entries is rehearsal = 1-amber; the last is not a client write"));
    }

    [TestCase(3, 60_000, "n1 leads")]
    [TestCase(int.MaxValue, 300, "n1 and n2 and n3 lead the same term")]
    public async Task Nodes_get_a_moment_to_agree_on_the_leader(int confused, int limitMs, string words)
    {
        var answers = 0;
        var cluster = new MemoryCluster { Nodes = Three, StatusOf = node => new(node, 0, answers++ < confused || node == "n1", 1, 1) };

        Assert.That((await PlayAsync(cluster, limitMs)).Single(step => step.What == "leader").Words, Is.EqualTo(words));
    }

    [Test, Slow]
    public async Task A_kill_without_effect_fails_its_step()
    {
        var findings = await PlayAsync(new MemoryCluster { Nodes = Three, IgnoresFaults = true });

        Assert.That(findings.Where(smokeTestStep => !smokeTestStep.IsRight).Select(smokeTestStep => smokeTestStep.What), Does.Contain("kill of all nodes"));
    }

    /// <remarks>A read is repeated until the time is up, and the last attempt may end without an answer.</remarks>
    [Test]
    public async Task A_wrong_response_is_reported_even_if_a_later_attempt_times_out()
    {
        var reads = 0;
        var cluster = new MemoryCluster
        {
            Nodes = Three,
            StaleNode = "n3",
            Before = async (node, operation, late) =>
            {
                if (node == "n3" && operation.F == Functions.Read && ++reads > 2) // The first is sent to all nodes at once.
                    await Task.Delay(Timeout.Infinite, late);
            },
        };

        Assert.That((await PlayAsync(cluster)).First(smokeTestStep => !smokeTestStep.IsRight).Words, Is.EqualTo("absent; it must be ok, 1-amber"));
    }

    [Test, Slow]
    public async Task A_write_without_a_response_is_not_repeated()
    {
        var writes = 0;
        var cluster = new MemoryCluster
        {
            Nodes = Three,
            Unsupported = FaultKind.Kill,
            Before = async (_, operation, late) =>
            {
                if (operation is { F: Functions.Write, Key: "rehearsal" } && ++writes > 0)
                    await Task.Delay(Timeout.Infinite, late);
            },
        };

        Assert.That((await PlayAsync(cluster)).Single(smokeTestStep => smokeTestStep.What.StartsWith("write", StringComparison.Ordinal)).Words, Does.StartWith("unknown: no answer in time"));
        Assert.That(writes, Is.EqualTo(1));
    }

    [TestCase(null, "add 'max-value-bytes: 200'")]
    [TestCase(500, null)]
    public async Task A_large_value_is_tried_unless_the_file_limits_the_size(int? limit, string? remedy)
    {
        var cluster = new MemoryCluster { Nodes = Three, MaxValueBytes = limit, Refuses = (_, write) => $"{write.Value}".Length > 500 };

        var wrong = (await PlayAsync(cluster, limitMs: 1000)).SingleOrDefault(step => !step.IsRight);

        Assert.That(wrong?.Remedy?.Split(", ")[^1], Is.EqualTo(remedy));
    }

    [Test]
    public async Task Data_lost_in_a_restart_gives_advice_on_the_durable_setting() => Assert.That(
        (await PlayAsync(new MemoryCluster { Nodes = Three, ForgetsAtKill = true })).Single(step => !step.IsRight).Remedy,
        Does.Contain("add 'durable: false'"));

    [Test]
    public async Task A_rule_that_reads_an_error_as_an_absent_key_is_reported()
    {
        MemoryCluster cluster = null!;
        cluster = new MemoryCluster
        {
            Nodes = Three,
            ForgetsAtKill = true,
            AnswerOf = _ => new RawAnswer(404, cluster.Applied.Count == 0 ? "no such key" : "no leader", RuleLine: 7),
        };

        Assert.That((await PlayAsync(cluster)).Where(step => !step.IsRight).Select(step => step.Remedy), Has.Exactly(2).Items.And.All
            .StartsWith("the rule in line 7 reads '404 no leader' as absent, but the answer for an absent key is '404 no such key'"));
    }

    [Test, Slow]
    public async Task A_response_that_no_rule_matches_gets_a_suggested_rule()
    {
        var cluster = new MemoryCluster { Nodes = Three, Refuses = (_, _) => true, AnswerOf = _ => new RawAnswer(404, "", RuleLine: null) };

        Assert.That((await PlayAsync(cluster))[0].Remedy, Does.EndWith("add {status: 404, then: absent} to the answers of 'read'"));
    }

    [TestCase(500, null, true)]
    [TestCase(409, 7, true)]
    [TestCase(307, null, false)]
    public async Task An_indeterminate_response_needs_no_rule(int status, int? ruleLine, bool isRight)
    {
        var cluster = new MemoryCluster
        {
            Nodes = Three,
            Intercept = (node, operation) => node != "n2" && operation.F != Functions.Read ? new Completion.Unknown($"{status}") : null,
            AnswerOf = completion => completion is Completion.Unknown ? new RawAnswer(status, "", ruleLine) : null,
        };
        await cluster.StartAsync(CancellationToken.None);

        var steps = new SmokeTest(cluster, TimeSpan.FromMinutes(1)).PlayAsync(CancellationToken.None);

        Assert.That(await steps.AllAsync(step => step.IsRight), Is.EqualTo(isRight));
    }

    [Test]
    public async Task Data_that_is_applied_after_the_next_write_is_not_reported_as_lost()
    {
        MemoryCluster cluster = null!;
        var isApplied = false;
        cluster = new MemoryCluster
        {
            Nodes = Three,
            Intercept = (_, operation) => cluster.Applied.Count == 0 || (isApplied |= operation.F == Functions.Write)
                ? null
                : new Completion.Ok(Value.Absent),
        };

        Assert.That((await PlayAsync(cluster)).Single(step => !step.IsRight).Remedy, Does.StartWith("the data survived the restart"));
    }

    [Test]
    public async Task A_described_field_that_cannot_be_read_fails_its_step() => Assert.That(
        (await PlayAsync(new MemoryCluster { Nodes = Three, UnreadableFields = ["no 'term'"] })).Single(step => !step.IsRight).Words,
        Is.EqualTo("no 'term'"));

    [TestCase(true, true, false, true)]
    [TestCase(true, false, false, false)]
    [TestCase(false, true, true, false)]
    public async Task A_transfer_that_works_only_without_a_named_successor_suggests_that_setting(
        bool namesSuccessor, bool canTransfer, bool isRight, bool isSuggested)
    {
        var cluster = new MemoryCluster
        {
            Nodes = Three,
            Applying = (fault, _) => fault is Fault.Transfer { To: var to } && (to is not null || !canTransfer)
                ? throw new ClusterException("it did not become leader")
                : Task.CompletedTask,
        };
        await cluster.StartAsync(CancellationToken.None);

        var step = await new SmokeTest(cluster, TimeSpan.FromMinutes(1)) { NamesSuccessor = namesSuccessor }
            .PlayAsync(CancellationToken.None).FirstAsync(each => each.What == "'transfer' of 'operator'");

        Assert.That((step.IsRight, $"{step.Remedy}".Contains("'named-successor: false'")), Is.EqualTo((isRight, isSuggested)));
    }

    private static async Task<List<SmokeTestStep>> PlayAsync(MemoryCluster cluster, int limitMs = 300)
    {
        await cluster.StartAsync(CancellationToken.None);
        var findings = new List<SmokeTestStep>();
        await foreach (var finding in new SmokeTest(cluster, TimeSpan.FromMilliseconds(limitMs)).PlayAsync(CancellationToken.None))
            findings.Add(finding);
        return findings;
    }
}
