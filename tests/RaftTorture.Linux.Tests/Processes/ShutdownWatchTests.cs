using System.Diagnostics;
using RaftTorture.Linux.Processes;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Processes;

/// <summary>A server behind a start script that lacks <c>exec</c>.</summary>
[Platform("Linux"), FullTier]
public sealed class ShutdownWatchTests
{
    private const int Unknown = -1;
    private const string Dies = "\"$@\"; exit", DropsCode = "trap : TERM; \"$@\"; exit 0";

    [TestCase(Dies, "ctypes.string_at(0)", 128 + 11)]
    [TestCase(DropsCode, "os.abort()", 128 + 6)]
    [TestCase(Dies, "os._exit(3)", 128 + 15)]
    [TestCase(DropsCode, "os._exit(3)", 0)]
    [TestCase(Dies, "os.kill(os.getpid(), 9)", Unknown)]
    public async Task A_crash_of_the_server_replaces_the_exit_code_of_its_script(string script, string handler, int expected)
    {
        Require.Programs("python3");
        var server = "import ctypes, os, signal, socket, time; s = socket.socket(); "
            + $"signal.signal(15, lambda *_: {handler}); print(flush=True); time.sleep(600)";
        string[] arguments = ["-c", $"ulimit -c 0; {script}", "sh", "python3", "-c", server];
        using var node = Process.Start(new ProcessStartInfo("sh", arguments) { StartDetached = true, RedirectStandardOutput = true })!;
        await node.StandardOutput.ReadLineAsync();
        await using var watch = new ShutdownWatch();

        watch.Begin(node.Id, Hang.Limit, default);
        Signal.Terminate.SendTo(-node.Id);
        await node.WaitForExitAsync();

        // An older kernel forgets the status as soon as the parent has taken it.
        var orElse = Environment.OSVersion.Version < new Version(6, 15) ? Unknown : expected;
        Assert.That(await watch.EndAsync(node.Id, node.ExitCode), Is.AnyOf(expected, orElse));
    }
}
