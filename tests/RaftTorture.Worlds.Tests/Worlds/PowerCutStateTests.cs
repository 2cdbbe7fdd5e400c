using System.Text.RegularExpressions;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Programs;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;
using static RaftTorture.Scenarios.Faults.PowerTail;

namespace RaftTorture.Worlds.Tests.Worlds;

/// <summary>Tests what a power cut leaves on a real loop disk, and which losses it reports.</summary>
/// <remarks>
/// Each test begins with a durable file <c>a</c> of 100 <c>o</c> characters, which is open as <c>f</c>. The result <c>a=100o+50_</c> is
/// that file with 50 zeros at its end.
/// </remarks>
[Platform("Linux"), FullTier]
public sealed partial class PowerCutStateTests
{
    private const string Append = "write(f, b'n' * 50)", AppendPages = "write(f, b'n' * 16000)";

    [TestCase("rename('a', 'b')", Lost, "a=100o", "the rename of 'a' to 'b' was not fsynced")]
    [TestCase("rename('a', 'b')", Torn, "b=100o", null)]
    [TestCase("rename('a', 'b'); fsync(open('.', 0))", Lost, "b=100o", null)]
    [TestCase("unlink('a')", Lost, "a=100o", "the unlink of 'a' was not fsynced")]
    [TestCase("unlink('a')", Torn, "", null)]
    [TestCase("open('b', O_CREAT)", Lost, "a=100o", "the creation of 'b' was not fsynced")]
    [TestCase("open('b', O_CREAT)", Torn, "a=100o b=", null)]
    [TestCase("mkdir('d'); open('d/b', O_CREAT)", Lost, "a=100o", "the creation of 'd' was not fsynced")]
    [TestCase("ftruncate(f, 10)", Lost, "a=100o", "the truncation of 'a' was not fsynced")]
    [TestCase("ftruncate(f, 10)", Torn, "a=10o", null)]
    [TestCase($"{Append}; CDLL(None).sync_file_range(f, 0, 0, 7)", Lost, "a=100o", "the file has 100 of its 150 bytes")]
    [TestCase($"{Append}; CDLL(None).sync_file_range(f, 0, 0, 7)", Torn, "a=100o+50n", null)]
    [TestCase(Append, Lost, "a=100o", "a write to 'a' was not fsynced")]
    [TestCase(Append, Torn, "a=100o+50_", "keeps its length, with zeros")]
    [TestCase("pwrite(f, b'n' * 50, 0)", Lost, "a=100o", "a write to 'a' was not fsynced")]
    [TestCase("pwrite(f, b'n' * 50, 0)", Torn, "a=100o", "a write to 'a' was not fsynced")]
    [TestCase("write(open('b', O_CREAT | O_RDWR), b'n'); rename('b', 'a')", Torn, "a=", "the file is empty")]
    [TestCase("write(open('trace.ndjson', O_CREAT | O_RDWR), b't'); rename('a', 'b')", Lost, "a=100o trace.ndjson=1t", "the rename")]
    [TestCase(Append, Head, "a=100o+50_", "was not fsynced", Description = "one page cannot tear")]
    public async Task Only_fsynced_changes_are_certain_to_survive_a_power_cut(string change, PowerTail tail, string files, string? loss)
    {
        await using var rig = await StartAsync(change);

        var effect = await CutAsync(rig, tail);

        Assert.That(Describe(rig), Is.EqualTo(files));
        Assert.That(effect.Losses, Has.Length.EqualTo(loss is null ? 0 : 1).And.All.Contains(loss ?? ""));
        Assert.That(effect.HasTornWrite, Is.False);
    }

    [TestCase(AppendPages, Head, "a=100o+8092n", "2 of 4 pages are lost, starting at page 3")]
    [TestCase(AppendPages, Rest, "a=100o+3996_+12004n", "page 1 of 4 is lost")]
    [TestCase(AppendPages, Gap, "a=100o+3996n+4096_+7908n", "page 2 of 4 is lost")]
    [TestCase($"{AppendPages}; fsync(f); pwrite(f, b'x' * 8192, 4096)", Head, "a=100o+3996n+4096x+7908n", "page 2 of 2 is lost")]
    [TestCase($"posix_fallocate(f, 0, 20480); fsync(f); {AppendPages}", Head, "a=100o+8092n+12288_", "2 of 4 pages are lost")]
    [Smoke]
    public async Task A_torn_write_keeps_whole_pages(string change, PowerTail tail, string files, string loss)
    {
        await using var rig = await StartAsync(change);

        var effect = await CutAsync(rig, tail);

        Assert.That((Describe(rig), effect.HasTornWrite), Is.EqualTo((files, true)));
        Assert.That(effect.Evidence, Does.Contain($"a write to 'a' is torn: {loss}"));
    }

    [TestCase("12:00:01.123 [main] [n1] INFO  RaftNode - started", Lost, new[] { "a" })]
    [TestCase("12:00:01.123 [main] [n1] INFO  RaftNode - started", Torn, new[] { "a" })]
    [TestCase("I0102 12:00:01.123 77 node.cc:10] started", Head, new[] { "a" })]
    [TestCase("term=1 index=1 time=12:00:01 put x", Lost, new[] { "logs", "a" })]
    [TestCase("term=1 index=1 time=12:00:01 put x", Torn, new[] { "a", "logs/raft.log" })]
    public async Task An_unsynced_debug_log_is_not_reported_but_a_Raft_log_of_the_same_name_is(string line, PowerTail tail, string[] files)
    {
        await using var rig = await StartAsync($"{Append}; mkdir('logs'); write(open('logs/raft.log', O_CREAT | O_RDWR), b'{line}' * 400)");

        var effect = await CutAsync(rig, tail);

        Assert.That(effect.LostChanges.Select(lost => lost.File), Is.EqualTo(files));
        Assert.That(effect.HasTornWrite, Is.False);
    }

    [Test]
    public async Task Every_lost_change_is_recorded_although_only_a_few_are_described()
    {
        await using var rig = await StartAsync("rename('a', 'b'); [open(f'c{n}', O_CREAT) for n in range(7)]");

        var effect = await CutAsync(rig, Lost);

        var creations = Enumerable.Range(0, 7).Select(n => new LostChange(FileChange.Creation, $"c{n}"));
        var lost = creations.Prepend(new(FileChange.Rename, "a", "b")).Select(change => change with { Node = "n1" });
        Assert.That(effect.LostChanges, Is.EqualTo(lost));
        Assert.That(effect.Losses, Has.Length.EqualTo(5));
    }

    [TestCase("fsync(f)", "a=100o+16000_")]
    [TestCase("pwrite(f, b'n' * 16000, 100); fsync(f)", "a=100o+16000n")]
    [Smoke]
    public async Task After_a_failed_fsync_a_second_one_stores_only_what_was_written_again(string retry, string files)
    {
        await using var rig = await StartAsync(AppendPages);

        await rig.Kernel.AskAsync(new DropUnflushedPages(rig.PathOf("a")), default);
        await RunAsync(rig, retry);
        await CutAsync(rig, Lost);

        Assert.That(Describe(rig), Is.EqualTo(files));
    }

    private static async Task<DiskRig> StartAsync(string change)
    {
        Require.Programs("python3");
        Assume.That(Environment.SystemPageSize, Is.EqualTo(4096));
        var rig = await DiskRig.StartAsync();
        await RunAsync(rig, $"write(f, b'o' * 100); fsync(f); {change}");
        return rig;
    }

    private static async Task RunAsync(DiskRig rig, string calls)
    {
        const string start = "from os import *; from ctypes import CDLL; import sys; chdir(sys.argv[1]); f = open('a', O_CREAT | O_RDWR)";
        await rig.Kernel.DemandAsync("python3", ["-c", $"{start}; {calls}", rig.Disk.DataDirectory], null, default);
    }

    private static async Task<FaultEffect> CutAsync(DiskRig rig, PowerTail tail)
    {
        var injector = new PowerInjector(rig.Kernel, rig.Node.Alone, rig.DiskOf, rig);
        var effect = await injector.ApplyAsync(new Fault.CutPower(["n1"], tail), default);
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        return effect;
    }

    private static string Describe(DiskRig rig) => string.Join(' ',
        from path in Directory.GetFiles(rig.Disk.DataDirectory).Order(StringComparer.Ordinal)
        let runs = SameCharacters().Matches(File.ReadAllText(path).Replace('\0', '_'))
        select $"{Path.GetFileName(path)}={string.Join('+', runs.Select(run => $"{run.Length}{run.Value[0]}"))}");

    [GeneratedRegex(@"(.)\1*")]
    private static partial Regex SameCharacters();
}
