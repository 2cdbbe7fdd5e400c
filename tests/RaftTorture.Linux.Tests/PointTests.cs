using System.Diagnostics;
using System.Runtime.Versioning;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Points;
using RaftTorture.Linux.Programs;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests;

/// <summary>
/// Each test injects a fault at a system call of an unmodified program, by default a shell that writes, fsyncs and renames a file.
/// </summary>
[TestFixture, FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Platform("Linux", Reason = "seccomp")]
public sealed class PointTests : IAsyncDisposable
{
    private const string Program = "echo entry > draft && sync draft && mv draft snapshot-7-42 && echo done";

    private readonly OwnKernel _kernel = new();
    private readonly TemporaryDirectory _directory = new();

    /// <summary>The data directory, if it is not the one in which the program starts.</summary>
    private string? _data;

    private string Data => _data ?? _directory.Path;

    [SetUp]
    public void NeedsX64() => BeyondSdk.NeedMachine(WatchedProgram.WhyMissing is null, "x86-64");

    public async ValueTask DisposeAsync()
    {
        await _kernel.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Points_are_named_by_their_action_and_their_file()
    {
        Assert.That(await RunAsync(), Is.EqualTo((0, "done")));
        Assert.That(await PointsAsync(), Is.EqualTo("create /draft 1, flush /draft 1, rename /snapshot-* 1"));
    }

    [TestCase("link/data", "cd link/data && echo entry > draft && sync draft && mv draft snapshot")]
    [TestCase("link/data", "echo entry > $PWD/link/data/draft && sync link/data/draft && mv link/data/draft real/data/snapshot")]
    [TestCase("real/data", "echo entry > link/data/draft && sync link/data/draft && mv link/data/draft deep/../data/snapshot")]
    [TestCase("deep", "cd real/data && echo entry > draft && sync draft && mv draft snapshot")]
    [TestCase("later", "ln -s real/data later && cd later && echo entry > draft && sync draft && mv draft snapshot")]
    public async Task Symbolic_links_in_the_path_of_the_data_do_not_change_the_points(string data, string program)
    {
        Directory.CreateDirectory(In("real/data"));
        Directory.CreateSymbolicLink(In("link"), "real");
        Directory.CreateSymbolicLink(In("deep"), "real/data");
        _data = In(data);
        await RunAsync(program);
        Assert.That(await PointsAsync(), Is.EqualTo("create /draft 1, flush /draft 1, rename /snapshot 1"));
    }

    [TestCase("dd if=/dev/zero of=log bs=8 count=3 oflag=dsync", "create /log 1, flush /log 3")]
    [TestCase("dd if=/dev/zero of=log bs=8 count=3 oflag=sync", "create /log 1, flush /log 3")]
    [TestCase("dd if=/dev/zero of=log bs=8 count=3", "create /log 1")]
    [TestCase(": > log && ln log hard && ln -s log soft", "create /log 1, create /hard 1, create /soft 1")]
    public async Task Synchronous_writes_count_as_fsyncs_and_links_as_creations(string program, string points)
    {
        await RunAsync(program);
        Assert.That(await PointsAsync(), Is.EqualTo(points));
    }

    [TestCase("syscall(328, fileno(LOG), pack('pQ', 'x', 1) . '', 1, 0, 0, $_) for 0, 2, 4", "flush /log 2", TestName = "{m}(pwritev2)")]
    [TestCase("syscall(285, fileno(LOG), 0, 0, 4096)", "truncate /log 1", TestName = "{m}(fallocate)")]
    [TestCase("syscall(437, -100, $n = 'new', $h = pack('Q3', $_, 0, 0), 24) for 0, 0101", "create /new 1", TestName = "{m}(openat2)")]
    public async Task Newer_system_calls_are_points_too(string calls, string point)
    {
        await RunAsync(Perl($"open(LOG, '>', 'log'); {calls}"));
        Assert.That(await PointsAsync(), Is.EqualTo($"create /log 1, {point}"));
    }

    [TestCase("eio before flush log")]
    [TestCase("eio before write log")]
    [TestCase("lose before flush log")]
    public async Task A_synchronous_write_matches_faults_at_fsyncs_and_faults_at_writes(string strike)
    {
        var (_, output) = await StrikeAsync(strike, "echo entry | LC_ALL=C dd of=log oflag=dsync");
        Assert.That(output, Does.Contain("Input/output error"));
        Assert.That(File.ReadAllText(In("log")), Is.Empty);
    }

    [Test]
    public async Task A_kill_after_a_rename_exchange_leaves_both_files_swapped()
    {
        File.WriteAllText(In("a"), "first");
        File.WriteAllText(In("b"), "second");
        await StrikeAsync("kill after rename /b", Perl("syscall(316, -100, $a = 'a', -100, $b = 'b', 2)"));
        Assert.That((File.ReadAllText(In("a")), File.ReadAllText(In("b"))), Is.EqualTo(("second", "first")));
    }

    [TestCase("umask 077; : > new", UnixFileMode.UserRead | UnixFileMode.UserWrite)]
    [TestCase("umask 077; mkdir new", UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)]
    [SupportedOSPlatform("linux")]
    public async Task After_a_creation_the_file_has_the_mode_that_the_program_asked_for(string program, UnixFileMode mode)
    {
        await StrikeAsync("kill after create /new", program);
        Assert.That(File.GetUnixFileMode(In("new")), Is.EqualTo(mode));
    }

    [Test, FullTier]
    public async Task After_a_creation_the_file_belongs_to_the_user_of_the_program()
    {
        Require.Root();
        await StrikeAsync("kill after create /new", Perl("chown(65534, 0, '.'); $> = 65534; open(NEW, '>', 'new')"));
        Assert.That(await _kernel.DemandAsync("stat", ["-c", "%u", In("new")], null, default), Is.EqualTo("65534\n"));
    }

    /// <summary>The program installs the filter itself, without the flag that kernels before 5.19 lack.</summary>
    [Test]
    public async Task A_fault_after_a_call_is_refused_if_signals_interrupt_held_calls_and_the_program_continues()
    {
        var order = await ArmAsync("kill after create /new");
        var install = $"$f = pack('H*', '{CallFilter.For()}'); syscall(317, 1, 8, $p = pack('Sx6p', length($f) / 8, $f))";
        using var process = Process.Start("sh", ["-c", Perl($"syscall(157, 38, 1, 0, 0, 0); {install}; mkdir('{In("new")}') or die")]);
        await _kernel.AskAsync(new WatchPoints(process.Id, Data, []), default);
        await Assert.ThatAsync(
            () => _kernel.AskAsync(new AwaitPoint(order, 10_000), default),
            Throws.TypeOf<KernelException>().With.Message.Contains("5.19"));
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero);
    }

    /// <summary>
    /// The program's next call changes a file's time, which the filter does not hold. So that time shows whether the program continued.
    /// </summary>
    [TestCase("rename /new", "rename('log', 'new')")]
    [TestCase("unlink /log", "unlink('log')")]
    [TestCase("truncate /log", "truncate('log', 0)")]
    [TestCase("flush /log", "syscall(277, fileno(LOG), 0, 0, 2)")]
    [TestCase("flush /log", "syscall(26, syscall(9, 0, 4096, 3, 1, fileno(LOG), 0), 4096, 4)")]
    [TestCase("write /log", "syscall(20, fileno(LOG), pack('pQ', 'x', 1) . '', 1)")]
    public async Task A_program_that_is_killed_after_a_call_does_nothing_more(string point, string call)
    {
        File.WriteAllText(In("witness"), "");
        var (reached, _) = await StrikeAsync($"kill after {point}", Perl($"open(LOG, '+>', 'log'); {call}; utime(0, 0, 'witness')"));
        Assert.That(reached.Words, Does.EndWith("was executed and never returned"));
        Assert.That(File.GetLastWriteTimeUtc(In("witness")), Is.Not.EqualTo(DateTime.UnixEpoch));
    }

    [Test]
    public async Task A_fault_after_a_call_skips_a_failed_call_and_the_program_gets_the_error_of_the_kernel()
    {
        File.WriteAllText(In("a"), "first");
        File.WriteAllText(In("b"), "second");
        const string noReplace = "syscall(316, -100, $a = 'a', -100, $b = 'b', 1); syswrite(STDOUT, 0 + $!)";
        var (_, output) = await StrikeAsync("kill after rename /b", Perl($"{noReplace}; rename('a', 'b')"));
        Assert.That(output, Is.EqualTo("17"), "EEXIST");
        Assert.That((FilesOf(_directory.Path), File.ReadAllText(In("b"))), Is.EqualTo(("b", "first")));
    }

    [TestCase("kill before rename snapshot", "draft")]
    [TestCase("kill after rename snapshot", "snapshot-7-42")]
    [TestCase("kill before create draft", "")]
    [TestCase("kill after create draft", "draft")]
    public async Task A_program_that_is_stopped_before_or_after_a_call_leaves_the_files_of_exactly_that_moment(string strike, string files)
    {
        var (reached, _) = await StrikeAsync(strike);
        Assert.That(reached.IsSeen, reached.Words);
        Assert.That(FilesOf(_directory.Path), Is.EqualTo(files));
    }

    [TestCase("eio before flush draft", "Input/output error")]
    [TestCase("enospc before create draft", "No space left on device")]
    public async Task A_program_gets_the_injected_error_of_a_call(string strike, string message)
    {
        var (reached, end) = await StrikeAsync(strike);
        Assert.That(reached.IsSeen, reached.Words);
        Assert.That(end, Does.Contain(message).And.Not.Contains("done"));
    }

    [Test]
    public async Task A_short_write_stores_half_of_the_data_and_the_program_writes_the_rest()
    {
        var (reached, _) = await StrikeAsync("shorten before write draft", "head -c 1000 /dev/zero > draft; stat -c %s draft");
        Assert.That(reached.Words, Does.Contain("wrote only 500 bytes"));
        Assert.That(new FileInfo(Path.Combine(_directory.Path, "draft")).Length, Is.EqualTo(1000));
    }

    [Test]
    public async Task A_point_that_is_not_reached_is_reported()
    {
        var order = await ArmAsync("kill before flush snapshot");
        await RunAsync();
        var reached = await _kernel.AskAsync(new AwaitPoint(order, 1), default);
        Assert.That(reached, Is.EqualTo(new PointReached(null, "no node reached flush snapshot in 0 s", IsSeen: false)));
    }

    private async Task<(PointReached Reached, string Output)> StrikeAsync(string text, string program = Program)
    {
        var order = await ArmAsync(text);
        using var process = await StartAsync(program, text.Contains(" write "));
        var reached = await _kernel.AskAsync(new AwaitPoint(order, 10_000), default);
        if (text.StartsWith("kill"))
            process.Kill();
        await process.WaitForExitAsync();
        return (reached, await process.StandardError.ReadToEndAsync() + await process.StandardOutput.ReadToEndAsync());
    }

    private Task<int> ArmAsync(string text)
    {
        Assert.That(PointFault.Parse(text.Split(' '), out var strike, out _), Is.Null);
        return _kernel.AskAsync(new ArmPoint([Data], strike!, []), default);
    }

    private async Task<(int Code, string Output)> RunAsync(string program = Program)
    {
        using var process = await StartAsync(program);
        await process.WaitForExitAsync();
        return (process.ExitCode, (await process.StandardOutput.ReadToEndAsync()).Trim());
    }

    private async Task<Process> StartAsync(string program, bool watchesWrites = false)
    {
        var command = WatchedProgram.Command(["sh", "-c", program], watchesWrites);
        var process = Process.Start(new ProcessStartInfo(command[0], command.Skip(1))
        {
            WorkingDirectory = _directory.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        await _kernel.AskAsync(new WatchPoints(process.Id, Data, [], watchesWrites), default);
        return process;
    }

    private async Task<string> PointsAsync() =>
        string.Join(", ", (await _kernel.AskAsync(new CountPoints(Data), default)).Select(each => $"{each.Point} {each.Count}"));

    /// <summary>A shell command that runs Perl, which can make any system call by its number.</summary>
    private static string Perl(string program)
    {
        Require.That(File.Exists("/usr/bin/perl"), "perl");
        return $"exec /usr/bin/perl <<'END'\n{program}\nEND";
    }

    private string In(string name) => Path.Combine(_directory.Path, name);

    private static string FilesOf(string directory) => string.Join(' ', Directory.EnumerateFiles(directory).Select(Path.GetFileName).Order());
}
