namespace RaftTorture.Cli.Tests;

/// <summary>Tests replaying and shrinking simulated runs.</summary>
public class ReplayAndShrinkTests
{
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make() => _folder = Directory.CreateTempSubdirectory("raft-torture-cli-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [Test]
    public async Task A_replay_has_the_hash_of_the_run_and_leaves_a_trace()
    {
        var played = await Invocation.OfAsync("sim", "--seed", "5");
        var hash = played.Output.Split("hash ")[1][..16];
        var replayed = await Invocation.OfAsync("replay", $"5@{hash}", "--trace", In("trace.ndjson"));

        Assert.That(replayed.ExitCode, Is.EqualTo(ExitCode.Valid), replayed.Error);
        Assert.That(replayed.Output, Does.StartWith("seed 5, correct nodes").And.Contain(" leads in term 1").And.Contain($"hash {hash}"));
        Assert.That(File.ReadLines(In("trace.ndjson")).Last(), Does.Contain(hash));
    }

    [TestCase("replay")]
    [TestCase("shrink")]
    [TestCase("cause")]
    public async Task A_run_recorded_by_another_version_is_detected(string command)
    {
        var answer = await Invocation.OfAsync(command, "5@0123456789abcdef");

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Unknown));
        Assert.That(answer.Error, Does.StartWith("raft-torture: another version of the simulator recorded this run: "));
    }

    [Test]
    public async Task A_finding_is_shrunk_to_a_plan_that_reproduces_it()
    {
        var shrunk = await Invocation.OfAsync("shrink", "2", "--mutant", "D01", "--out", In("small.yaml"));
        var again = await Invocation.OfAsync("replay", In("small.yaml"));

        Assert.That(shrunk.ExitCode, Is.EqualTo(ExitCode.Invalid), shrunk.Error);
        Assert.That(shrunk.Output, Does.Contain("smallest run: 0 faults, 0 operations, 1 server"));
        Assert.That((again.ExitCode, again.Error), Is.EqualTo((ExitCode.Invalid, "")));
    }

    [Test]
    public async Task The_cause_of_a_finding_is_named_and_shown_in_a_page()
    {
        var seed = await Invocation.OfAsync("cause", "1", "--mutant", "E01", "--out", In("seed.html"));
        await Invocation.OfAsync("shrink", "1", "--mutant", "E01", "--out", In("small.yaml"));
        var plan = await Invocation.OfAsync("cause", In("small.yaml"), "--out", In("plan.html"));

        Assert.That((seed.ExitCode, plan.ExitCode), Is.EqualTo((ExitCode.Invalid, ExitCode.Invalid)), seed.Error + plan.Error);
        Assert.That(seed.Output, Does.Match("inevitable from [0-9]+ ms on, when this fault began: .* lose[s]? power"));
        Assert.That(plan.Output, Does.Match("inevitable from [0-9]+ ms on, when this fault began: .* lose[s]? power"));
        var page = File.ReadAllText(In("plan.html"));
        Assert.That(page, Does.Match("<main data-moment=\"[0-9]+\">").And.Match("<p>[0-9]+ ms: Invariant RestartFidelity: ").And.Match("<p>inevitable from [0-9]+ ms on"));
        Assert.That(page, Does.Match("\n +[0-9]+ ms  all nodes lose power for "), "the whole run, a line each");
    }

    [Test]
    public async Task A_run_without_a_finding_has_no_cause()
    {
        var answer = await Invocation.OfAsync("cause", "5", "--out", In("cause.html"));

        Assert.That((answer.ExitCode, File.Exists(In("cause.html"))), Is.EqualTo((ExitCode.Valid, false)));
        Assert.That(answer.Output, Does.StartWith("this run has no finding"));
    }

    [Test]
    public async Task A_run_without_a_finding_is_not_shrunk()
    {
        var answer = await Invocation.OfAsync("shrink", "5", "--out", In("small.yaml"));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Valid));
        Assert.That(answer.Output, Does.StartWith("this run has no finding, so there is nothing to shrink"));
        Assert.That(File.Exists(In("small.yaml")), Is.False);
    }

    [TestCase(1)]
    [TestCase(2)]
    [TestCase(3)]
    public async Task A_disk_is_not_wiped_if_the_cluster_cannot_tolerate_its_loss(int nodes)
    {
        File.WriteAllText(In("plan.yaml"), $"seed: 1\nnodes: {nodes}\nfaults-for-ms: 500\nfaults: [{{at-ms: 300, fault: wipe, aim: n1, for-ms: 10}}]");
        var answer = await Invocation.OfAsync("replay", In("plan.yaml"));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Valid), answer.Output + answer.Error);
    }

    [Test]
    public async Task A_plan_that_loses_all_disks_ends_with_a_finding_and_not_with_a_crash()
    {
        File.WriteAllText(In("plan.yaml"), "seed: 1\nnodes: 1\nmax-disks-lost: 1\nfaults-for-ms: 100\noperations: []\nfaults: [{at-ms: 20, fault: wipe, aim: n1, for-ms: 10}]");
        var answer = await Invocation.OfAsync("replay", In("plan.yaml"));

        Assert.That(answer.ExitCode, Is.LessThan(ExitCode.Unknown), answer.Output + answer.Error);
    }

    [TestCase("replay", "no-such-plan.yaml", "no-such-plan.yaml is neither a seed nor a readable plan file")]
    [TestCase("replay", "5@yesterday", "5@yesterday is not a seed with a hash")]
    [TestCase("shrink", "-1", "-1")]
    public async Task Bad_arguments_are_reported(string command, string run, string complaint)
    {
        var answer = await Invocation.OfAsync(command, run);

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments));
        Assert.That(answer.Error, Does.Contain(complaint));
    }

    private string In(string name) => Path.Combine(_folder.FullName, name);
}
