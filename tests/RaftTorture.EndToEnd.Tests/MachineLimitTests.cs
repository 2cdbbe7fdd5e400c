using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>What matters on machines that forbid ptrace, or that run many clusters.</summary>
[Parallelizable, FullTier]
public class MachineLimitTests : SweepFixture
{
    /// <summary>Runs its arguments under a seccomp filter that answers ptrace with EPERM, as some container runtimes do.</summary>
    private const string DenyPtrace = """
        import ctypes, os, struct, sys
        ptrace = {'x86_64': 101, 'aarch64': 117}[os.uname().machine]
        load_number, if_ptrace, deny, allow = (0x20, 0, 0, 0), (0x15, 0, 1, ptrace), (6, 0, 0, 0x50001), (6, 0, 0, 0x7fff0000)
        code = ctypes.create_string_buffer(struct.pack('HBBI' * 4, *load_number, *if_ptrace, *deny, *allow))
        libc, no_new_privs, set_seccomp = ctypes.CDLL(None), 38, 22
        assert libc.prctl(no_new_privs, 1, 0, 0, 0) == libc.prctl(set_seccomp, 2, struct.pack('HP', 4, ctypes.addressof(code))) == 0
        os.execvp(sys.argv[1], sys.argv[1:])
        """;

    [Test]
    public async Task Without_the_tracer_the_first_line_names_the_cause([Values("validate", "rules")] string command)
    {
        var exitsAtOnce = TinyRaft(("import argparse", "raise SystemExit(1)"));
        string[] under = ["python3", "-c", DenyPtrace];
        using var run = command == "validate"
            ? TortureRun.StartValidateUnder(under, exitsAtOnce)
            : TortureRun.StartRules(under, "--system", exitsAtOnce);

        var (_, _, error) = await run.EndAsync();

        Assert.That(error.Split('\n')[0], Does.Contain("ptrace"));
    }

    [Test]
    public async Task A_node_has_a_permanent_ARP_entry_for_each_peer_and_for_the_clients([Values("lockstep", "netns")] string world)
    {
        var system = TinyRaft(("import os\n", "import os\nos.system('ip -4 neigh')\n"));
        using var run = world == "lockstep"
            ? TortureRun.StartRules([], "--system", system, "--rule", "up-to-date", "--trial", "1")
            : TortureRun.Start("--system", system, "--world", world, "--nemesis", "none", "--time-limit", "1");

        await run.EndAsync();

        var nodes = Directory.GetDirectories(Path.Combine(run.RunDirectory, "nodes"));
        var entries = File.ReadLines(Path.Combine(nodes[0], "node.log")).Where(line => line.Contains("lladdr")).Distinct().ToList();
        Assert.That(entries, Has.Count.EqualTo(nodes.Length).And.All.Contains("PERMANENT"));
    }
}
