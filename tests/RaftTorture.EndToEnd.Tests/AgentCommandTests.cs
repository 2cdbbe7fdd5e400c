using System.Diagnostics;
using System.Text.RegularExpressions;

namespace RaftTorture.EndToEnd.Tests;

[Platform("Linux", Reason = "the agent runs in a container")]
[Parallelizable]
public sealed class AgentCommandTests
{
    private const int SigTerm = 15;

    [Test]
    public async Task On_SIGTERM_the_agent_undoes_everything_and_reports_it()
    {
        using var agent = StartAgent();
        Assert.That(await agent.StandardOutput.ReadLineAsync(), Does.Contain("\"ready\""));
        const string node = """{"command":["sleep","600"],"variables":{},"directory":"/"}""";
        await agent.StandardInput.WriteLineAsync($$"""{"say":"ask","id":1,"name":"StartNode","request":{{node}}}""");
        var pid = Regex.Match((await agent.StandardOutput.ReadLineAsync())!, @"""value"":(\d+)").Groups[1].Value;
        Assert.That(File.Exists($"/proc/{pid}/status"), Is.True);
        Signals.Send(agent.Id, SigTerm);
        Assert.That(await agent.StandardOutput.ReadLineAsync(), Is.EqualTo("""{"say":"undone","problem":null}"""));
        await agent.WaitForExitAsync();
        Assert.That(agent.ExitCode, Is.Zero);
        Assert.That(File.Exists($"/proc/{pid}/status"), Is.False);
    }

    [Test]
    public async Task Help_does_not_offer_the_agent()
    {
        var help = await Invocation.OfAsync("--help");
        Assert.That(help.Output, Does.Contain("run").And.Not.Contains("agent"));
    }

    private static Process StartAgent() =>
        Process.Start(new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "raft-torture.dll"), "agent"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
}
