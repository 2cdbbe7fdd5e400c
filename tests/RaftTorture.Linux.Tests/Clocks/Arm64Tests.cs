using System.Diagnostics;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Clocks;

/// <summary>Runs the tracer's fixtures from this assembly on an arm64 kernel under QEMU, with <c>tests/run-arm64</c>.</summary>
[Slow, Platform("Linux", Reason = "the emulated machine is built with Debian's tools")]
public sealed class Arm64Tests
{
    [Test]
    public async Task The_tests_of_clocks_waits_and_disk_calls_pass_on_arm64()
    {
        Require.Root();
        Require.Programs("qemu-system-aarch64", "mmdebstrap", "cpio");
        using var directory = new TemporaryDirectory();
        var (source, probes) = (TimeProbeTests.Source(), TimeProbeTests.Compile(directory.Path, "aarch64-linux-gnu-gcc", "-static"));
        string[] arguments =
        [
            AppContext.BaseDirectory, source, probes, "--",
            "env", "RAFTTORTURE_FULL=1", $"{TimeProbeTests.ProgramVariable}={probes}", "dotnet", typeof(Arm64Tests).Assembly.Location,
            "--no-ansi", "--progress", "off",
            "--filter", $"FullyQualifiedName~{nameof(TimekeeperTests)}|FullyQualifiedName~{nameof(TimeProbeTests)}",
        ];
        var script = Path.GetFullPath("../../run-arm64", Path.GetDirectoryName(source)!);

        var machine = await Process.RunAndCaptureTextAsync(script, arguments);

        var output = machine.StandardOutput + machine.StandardError;
        Assert.That(machine.ExitStatus.ExitCode, Is.Zero, output);
        Assert.That(output, Does.Contain("skipped: 0"));
    }
}
