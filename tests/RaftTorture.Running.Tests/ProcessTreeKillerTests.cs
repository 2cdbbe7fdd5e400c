using System.Diagnostics;

namespace RaftTorture.Running.Tests;

[Platform("Linux")]
public class ProcessTreeKillerTests
{
    [TestCase("echo; exec sleep 60")]
    [TestCase("sleep 60 & echo; wait")]
    public async Task Nothing_keeps_the_output_of_a_killed_program_open(string script)
    {
        using var program = Process.Start(new ProcessStartInfo("sh", ["-c", script]) { RedirectStandardOutput = true })!;
        await program.StandardOutput.ReadLineAsync();

        program.KillTree();

        Assert.That(await program.StandardOutput.ReadToEndAsync().WaitAsync(TimeSpan.FromSeconds(30)), Is.Empty);
    }
}
