using System.Diagnostics;
using System.Runtime.InteropServices;
using RaftTorture.Linux.Clocks;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Clocks;

/// <summary>The tracer cannot patch the clocks of a 32-bit program.</summary>
[Platform("Linux", Reason = "ptrace and seccomp are Linux's"), FullTier]
public sealed class UnpatchedProgramTests
{
    private const string ExitWith7 = ".globl _start; _start: mov $1, %eax; mov $7, %ebx; int $0x80\n";

    private TemporaryDirectory _directory;
    private string _helper;

    [SetUp]
    public void BuildHelper()
    {
        Require.Programs("gcc");
        Assume.That(RuntimeInformation.ProcessArchitecture, Is.EqualTo(Architecture.X64));
        _directory = new TemporaryDirectory();
        _helper = Path.Combine(_directory.Path, "helper32");
        File.WriteAllText($"{_helper}.s", ExitWith7);
        using var compiler = Process.Start("gcc", ["-m32", "-nostdlib", "-static", "-o", _helper, $"{_helper}.s"]);
        compiler.WaitForExit();
    }

    [TearDown]
    public void TearDown() => _directory?.Dispose();

    [Test]
    public void A_child_runs_and_is_named_while_its_parent_keeps_the_held_clock() =>
        Assert.That(Run("sh", "-c", $"{_helper}; code=$?; sleep 3600; exit $code"), Is.EqualTo((7, "helper32")));

    [Test]
    public void The_node_itself_is_refused() => Assert.That(Run(_helper).ExitCode, Is.EqualTo(126));

    [Test]
    public void No_native_child_is_named() => Assert.That(Run("sh", "-c", "sleep 3600; exit 3"), Is.EqualTo((3, (string?)null)));

    private static (int ExitCode, string? Unpatched) Run(params string[] program)
    {
        using var keeper = new Timekeeper();
        var command = keeper.Command(program, Timekeeper.OffsetOfNow());
        using var process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardError = true })!;
        Assert.That(keeper.TryConnect(Hang.Limit), Is.True);
        keeper.Advance(3601_000_000_000, Hang.Limit);
        Assert.That(process.WaitForExit(Hang.Limit), Is.True);
        return (process.ExitCode, keeper.Unpatched);
    }
}
