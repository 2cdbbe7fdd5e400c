using RaftTorture.TestKit;

namespace RaftTorture.Cli.Tests;

/// <summary>Bad input gets a one-line error that says what to do, and leaves no files behind.</summary>
public class BadInputTests
{
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make() => _folder = Directory.CreateTempSubdirectory("raft-torture-cli-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [TestCase("run --nemesis gremlins", "unknown nemesis 'gremlins': choose from paced, partition, kill, "
        + "pause, packet, clock, power, disk, corruption, cpu, memory, restart, transfer, snapshot, membership, "
        + "point, pause-kill, partition-kill, custom, none, all")]
    [TestCase("run --partition-targets thirds", "unknown partition target 'thirds'")]
    [TestCase("run --db-node-targets some", "unknown node target 'some'")]
    [TestCase("run --nemesis pause --db-node-targets all", "pause cannot target all nodes")]
    [TestCase("run --nemesis membership --db-node-targets all", "membership removes one node at a time")]
    [TestCase("run --node-count 1 --nemesis membership", "one node cannot leave its cluster")]
    [TestCase("run --node-count 1 --nemesis transfer", "one node has nobody to transfer its leadership to")]
    [TestCase("run --nemesis none,kill", "the nemesis 'none' cannot be combined with others")]
    [TestCase("run --test-count 0", "--test-count 0 runs nothing")]
    [TestCase("run --jobs 0", "--jobs 0 runs nothing")]
    [TestCase("run --test-count 2 --out there", "--out is the directory of one run")]
    [TestCase("run --step explode", "the step 'explode' must begin with wait, heal, repeat or a fault, not 'explode'")]
    [TestCase("points --min-coverage 101", "--min-coverage 101 is not a percentage")]
    [TestCase("shrink . --budget -1", "--budget -1 is out of range")]
    [TestCase("shrink . --mutant C01", "--mutant and --strike are for simulated runs")]
    [TestCase("run --node-count 1 --nemesis partition,kill", "1 nodes cannot be partitioned")]
    [TestCase("run --node-count 3 --partition-targets majorities-ring", "3 nodes cannot be partitioned")]
    [TestCase("run --initial-quiet-period 1e8", "must be at most 86400")]
    [TestCase("run --nodes a,b,c", "the reference node cannot be called 'a'")]
    [TestCase("run --workload chess", "unknown workload 'chess': choose one of mixed, "
        + "register, append, set, reads, counter, lock, bank, txn-append, txn-register, queue, log, watch")]
    [TestCase("run --world moon", "unknown world 'moon'")]
    [TestCase("run --world lockstep --bin echo.py", "programs of --bin cannot run in lockstep")]
    [TestCase("run --system chubby", "unknown system 'chubby': choose one of reference, etcd, redis, zookeeper, consul, dotnext, dqlite, "
        + "hashicorp-raft, kommander, mongodb, nats, ovsdb, pysyncobj, rabbitmq, rqlite, tiny-raft, vault, or name a target file (.yaml)")]
    [TestCase("run --system etcd --system-option reads=fast", "etcd does not support 'reads=fast': write reads=linearizable|serializable")]
    [TestCase("run --system etcd --system-option speed=high",
        "etcd has no option 'speed=high': choose from reads=linearizable|serializable")]
    [TestCase("run --system etcd --nemesis defrag", "unknown nemesis 'defrag': choose from defragment, paced, ")]
    [TestCase("run --nemesis custom", "reference has no custom faults")]
    [TestCase("run --queue-guarantees order", "queue guarantees are for the workload queue, not for mixed")]
    [TestCase("run --system etcd --world local --node-binary x", "--node-binary is for the reference system, not for etcd")]
    [TestCase("run --system no-such-target.yaml", "the target file no-such-target.yaml cannot be read")]
    [TestCase("target check no-such-target.yaml", "the target file no-such-target.yaml cannot be read")]
    [TestCase("run --world maelstrom", "name one with --bin")]
    [TestCase("run --latency 5", "the local world cannot add latency: use --world netns or docker")]
    [TestCase("run --bin sh --latency-dist gauss", "unknown latency distribution 'gauss'")]
    [TestCase("run --bin sh --tme-limit 5", "'--tme-limit' is not a flag of run")]
    [TestCase("run -- --verbose", "arguments after -- are for the program of --bin")]
    [TestCase("run --time-limit soon", "--time-limit")]
    [TestCase("run --time-limit 1,5", "--time-limit 1,5 is not a number: write it without commas, such as 1.5")]
    [TestCase("check x --deadline 2,5", "--deadline 2,5 is not a number")]
    [TestCase("run --nodes ../n1,n2,n3", "the node name '../n1' cannot be used as a folder name")]
    [TestCase("run --rate 0", "must be more than 0")]
    [TestCase("run --concurrency many", "neither a number (10) nor a multiple of the nodes (2n)")]
    [TestCase("run --node-count 3 --nodes a,b", "exclude each other")]
    [TestCase("run --nodes a,a", "node 'a' is listed 2 times")]
    [TestCase("run --plan no-such-plan.yaml", "no-such-plan.yaml cannot be read")]
    [TestCase("run --frobnicate", "--frobnicate")]
    [TestCase("torture", "torture")]
    [TestCase("runn", "did you mean run?")]
    [TestCase("run --time-limt 5", "did you mean --time-limit?")]
    [TestCase("serve --port 99999", "--port 99999 is not a port: give 0 to 65535")]
    [TestCase("serve --port 3.5", "--port 3.5 is not a whole number")]
    [TestCase("serve --port eighty", "--port eighty is not a number")]
    [TestCase("sim --test-count many", "--test-count many is not a number")]
    [TestCase("explore --nodes few", "--nodes few is not a number")]
    [TestCase("cause .", ". is a folder: only simulated runs can be replayed exactly")]
    [TestCase("serve --port 0 --store no-such-store", "there is no store no-such-store")]
    [TestCase("list --store no-such-store", "there is no store no-such-store")]
    [TestCase("check no-such-history", "neither a run directory nor a history")]
    public async Task Bad_arguments_are_reported_and_exit_with_254(string line, string complaint)
    {
        var answer = await Invocation.OfAsync(line.Split(' '));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments));
        Assert.That(answer.Error, Does.Contain(complaint).And.Not.Contain("   at "));
        Assert.That(answer.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries), Has.All.StartsWith("raft-torture: "));
    }

    [TestCase("run --system etcd --world local --workload queue", "the queue workload needs publish, consume, which etcd does not support")]
    [TestCase("run --system etcd --world local --nemesis partition",
        "the local world cannot inject partition faults here: "
        + "processes on loopback have no network or disk of their own: use --world netns")]
    [FullTier]
    [TestCase("run --system redis --world local --nemesis transfer", "redis has no administrative command for it")]
    public Task Bad_arguments_for_an_installed_system_are_reported_and_exit_with_254(string line, string complaint)
    {
        EndToEnd.Tests.Need.Program("etcd");
        EndToEnd.Tests.Need.Program("redis-server");
        return Bad_arguments_are_reported_and_exit_with_254(line, complaint);
    }

    [TestCase("--nemesis")]
    [TestCase("--partition-targets")]
    [TestCase("--db-node-targets")]
    public async Task An_empty_list_of_names_is_rejected(string flag)
    {
        var answer = await Invocation.OfAsync("run", flag, "");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments));
        Assert.That(answer.Error, Does.Contain($"{flag} is empty"));
    }

    [Test]
    public async Task A_missing_node_binary_exits_with_255_before_anything_is_written()
    {
        var answer = await Invocation.OfAsync("run", "--node-binary", In("no-such-node"), "--store", In("store"));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.InternalError));
        Assert.That(answer.Error, Is.EqualTo($"raft-torture: node binary {In("no-such-node")} is missing: build it, or correct --node-binary{Environment.NewLine}"));
        Assert.That(Directory.Exists(In("store")), Is.False);
    }

    [Test]
    [Platform("Linux", Reason = "runs a program that every Linux has")]
    [Slow]
    public async Task A_run_that_fails_does_not_end_the_batch()
    {
        var answer = await Invocation.OfAsync(
            "run", "--node-binary", "/bin/true", "--test-count", "2", "--nemesis", "kill", "--store", In("store"));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.InternalError));
        Assert.That(answer.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries), Has.Length.EqualTo(2));
    }

    [Test]
    [Platform("Linux", Reason = "runs a program that every Linux has")]
    public async Task A_fault_that_the_node_does_not_support_is_rejected_before_anything_is_written()
    {
        var answer = await Invocation.OfAsync("run", "--node-binary", "/bin/true", "--nemesis", "kill,membership", "--store", In("store"));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments));
        Assert.That(
            answer.Error,
            Does.StartWith(
                "raft-torture: the local world cannot inject membership faults here: the node's --help does not list --admin-port"));
        Assert.That(Directory.Exists(In("store")), Is.False);
    }

    [Test]
    public async Task An_unwritable_store_is_reported_with_its_path()
    {
        File.WriteAllText(In("store"), "not a directory");

        var answer = await Invocation.OfAsync("run", "--store", In("store"));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.InternalError));
        Assert.That(answer.Error, Does.Contain(In("store")).And.Contain("choose another with --store"));
    }

    [Test]
    public async Task A_directory_without_a_run_cannot_be_reported()
    {
        var answer = await Invocation.OfAsync("report", _folder.FullName);

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.InternalError));
        Assert.That(answer.Error, Does.Contain("it has no plan.yaml"));
    }

    [Test]
    public async Task A_file_that_is_not_a_history_is_rejected_with_its_line_number()
    {
        File.WriteAllText(In("history.jsonl"), "not json\n");

        var answer = await Invocation.OfAsync("check", In("history.jsonl"), "--workload", "register");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments));
        Assert.That(answer.Error, Does.StartWith($"raft-torture: {In("history.jsonl")}: line 1: "));
    }

    private string In(string name) => Path.Combine(_folder.FullName, name);
}
