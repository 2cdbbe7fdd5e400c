using RaftTorture.TestKit;
using Tool = RaftTorture.EndToEnd.Tests.Machine.Program;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>The forecast at the end of <c>target check</c>, on real clusters.</summary>
[Parallelizable]
public sealed class ForecastTests : SweepFixture
{
    [Test, Slow]
    public async Task Target_check_counts_the_rules_that_can_run()
    {
        var (exitCode, output) = await CheckAsync(TinyRaft());

        Assert.That(exitCode, Is.Zero, output);
        Assert.That(output, Does.Match(@"[1-9]\d of \d+ rules and [1-9]\d of \d+ activities can run, but not .*retried-write"));
    }

    [Test, Slow]
    public async Task Target_check_is_unknown_and_gives_the_cause_if_the_nodes_do_not_start_in_lockstep()
    {
        const string refusal = "def main():\n    if '/forecast/' in str(__import__('sys').argv): raise SystemExit('no tracer, please')";

        var (exitCode, output) = await CheckAsync(TinyRaft(("def main():", refusal)));

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output);
        Assert.That(output, Does.Contain("no tracer, please"));
    }

    private Task<(int Code, string Output)> CheckAsync(string system) =>
        Tool.RunAsync("dotnet", Path.Combine(AppContext.BaseDirectory, "raft-torture.dll"), "target", "check", system, "--logs", Folder);
}
