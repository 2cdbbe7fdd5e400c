using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Copies of tiny-raft that use their disks in other ways, in lockstep on real loop disks.</summary>
[Parallelizable, FullTier]
public class DiskMistakeTests : SweepFixture
{
    private const string Flush = "os.fsync(self.file.fileno())", Open = "open(self.path, \"ab\")";

    private const string FlushTwice = "try: os.fsync(self.file)\n            except OSError: os.fsync(self.file)";

    private const string WriteId = "name = os.path.join(directory, 'id')\n"
        + "        if not os.path.exists(name): own = open(name, 'wb', 0); own.write(b'1'); os.fsync(own)\n"
        + "        int(open(name).read())\n        whole = 0";

    [SetUp]
    public void RequireDisks() => Need.LoopDisks();

    [TestCase(Flush, FlushTwice, 2, "calls fsync on 'raft.jsonl', which fails with EIO")]
    [TestCase(
        Flush, "os.rename(self.path, self.path + '.new'); os.fsync(self.file); os.rename(self.path + '.new', self.path)", 0,
        "the rename of 'raft.jsonl.new' to 'raft.jsonl' was not fsynced")]
    public Task A_disk_bug_breaks_durable_entry_and_the_timeline_names_the_call(string right, string wrong, int trial, string story) =>
        AssertAsync(
            TortureRun.StartRules([], "--system", TinyRaft((right, wrong)), "--rule", "durable-entry", "--trial", $"{trial}"), 1, story);

    [TestCase("self.file.truncate(whole)", "pass", "catch-up/behind: torn-head at disk 1", "a write to 'raft.jsonl' is torn")]
    [TestCase(Open, "open(self.path, 'ab', 0)", "catch-up/behind: short-write at disk 1", "writes only its first pages")]
    [TestCase("os._exit(1)", "pass", "catch-up/behind: disk-error at disk 1", "fails with EIO")]
    [TestCase("os.fdatasync(self.file)", "pass", "recovery/killed: power-cut at end", "a write to 'raft.jsonl' was not fsynced")]
    [TestCase("whole = 0", WriteId, "recovery/first-start: disk-full at disk 1", "calls write on 'id', which fails with ENOSPC")]
    public Task A_disk_bug_fails_an_episode_and_the_timeline_names_the_call(string right, string wrong, string episode, string story) =>
        AssertAsync(TortureRun.StartFuzz([], "--system", TinyRaft((right, wrong)), "--episode", episode), 1, story);

    /// <summary>By default, ext4 writes a file back when it replaces another, which hides the missing fsync of that file.</summary>
    [TestCase(false, 1)]
    [TestCase(true, 0)]
    public async Task A_file_that_is_replaced_without_an_fsync_survives_only_with_the_default_options_of_ext4(bool isDefault, int code)
    {
        const string replace = "name = os.path.join(directory, 'id')\n"
            + "        if os.path.exists(name): int(open(name).read())\n"
            + "        else: open(name, 'w').close()\n"
            + "        open(name + '.new', 'wb', 0).write(b'1'); os.rename(name + '.new', name)\n"
            + "        os.fsync(os.open(directory, os.O_RDONLY))\n        whole = 0";
        string[] flags = ["--system", TinyRaft(("whole = 0", replace)), "--episode", "catch-up/behind: power-cut at end"];
        using var run = TortureRun.StartFuzz([], isDefault ? [.. flags, "--ext4-defaults"] : flags);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(code), output + error);
        var findings = Directory.GetFiles(run.RunDirectory, "*.md", SearchOption.AllDirectories).Where(file => file.Contains("/findings/"));
        Assert.That(findings.Select(File.ReadAllText), Has.Exactly(code).Contains("write id.new, 1 B  <== NOT DURABLE, AND LOST"));
    }

    [TestCase(false, 1, "fails to restart")]
    [TestCase(true, 0, "loses power and restarts")]
    public Task A_file_of_the_first_start_survives_without_an_fsync_only_after_a_write_back(bool writesBack, int code, string story)
    {
        var system = TinyRaft(("whole = 0", WriteId.Replace("os.fsync(own)", "self.sync_directory(directory)", StringComparison.Ordinal)));
        string[] flags = ["--system", system, "--episode", "catch-up/behind: power-cut at end"];
        return AssertAsync(TortureRun.StartFuzz([], writesBack ? [.. flags, "--write-back"] : flags), code, story);
    }

    [Test]
    public Task The_unmodified_example_passes_the_same_disk_faults()
    {
        string[] accidents = ["torn-head", "short-write", "disk-error", "disk-full"];
        string[] episodes =
        [
            "recovery/first-start: disk-error at disk 1", .. accidents.Select(each => $"catch-up/behind: {each} at disk 1"),
            "recovery/killed: power-cut at end",
        ];
        string[] flags = ["--system", TinyRaft(), .. episodes.SelectMany(episode => (string[])["--episode", episode])];
        return AssertAsync(TortureRun.StartFuzz([], flags), 0, "acknowledges the write of");
    }

    [Test]
    public Task A_node_may_ignore_a_failed_fsync_if_it_also_checks_an_fsync_on_a_second_open_of_the_file()
    {
        var system = TinyRaft((Flush, $"try: os.fsync(open(self.path))\n            except OSError: pass\n            {Flush}"));
        return AssertAsync(TortureRun.StartRules([], "--system", system, "--rule", "durable-entry", "--trial", "2"), 0, "EIO");
    }

    [Test]
    public Task A_disk_error_can_be_injected_at_a_synchronous_write()
    {
        var system = TinyRaft((Flush, "pass"), (Open, "open(os.open(self.path, os.O_RDWR | os.O_CREAT | os.O_APPEND | os.O_DSYNC), 'ab')"));
        var run = TortureRun.StartFuzz([], "--system", system, "--episode", "catch-up/behind: disk-error at sync-write 1");
        return AssertAsync(run, 0, "calls write on 'raft.jsonl', which fails with EIO");
    }

    private static async Task AssertAsync(TortureRun started, int expectedCode, string sentence)
    {
        using var run = started;

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(expectedCode), output + error);
        Assert.That(string.Join(' ', output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)), Does.Contain(sentence));
    }
}
