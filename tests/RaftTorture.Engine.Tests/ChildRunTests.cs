using RaftTorture.Engine.Jobs;
using RaftTorture.Running.Tests.Fakes;

namespace RaftTorture.Engine.Tests;

[Platform("Linux", Reason = "the child is a shell")]
public sealed class ChildRunTests
{
    [TestCase(254, ExitCode.BadArguments, "the reason")]
    [TestCase(255, ExitCode.InternalError, "the run ended with exit code 255: the reason")]
    [TestCase(137, ExitCode.InternalError, "the run ended with exit code 137: the reason")]
    [TestCase(130, ExitCode.Unknown, "the run ended with exit code 130: the reason")]
    [TestCase(143, ExitCode.Unknown, "the run ended with exit code 143: the reason")]
    [TestCase(0, ExitCode.Valid, "the run ended with exit code 0: the reason")]
    public async Task A_child_process_that_leaves_no_record_is_reported_with_its_exit_code_and_error(int exit, int code, string problem)
    {
        using var store = new Store();
        string[] command = ["sh", "-c", $"echo a warning >&2; echo the reason >&2; exit {exit}"];

        var child = await ChildRun.RunAsync(command, plan: null, store.NewDirectory(), CancellationToken.None);

        Assert.That((child.ExitCode, child.IsRefused, child.Problem), Is.EqualTo((code, exit == 254, problem)));
    }

    [Test]
    public void The_last_error_of_a_crash_is_the_exception_and_not_its_stack_trace()
    {
        const string errors = """
            raft-torture: a warning
            raft-torture: the exception
            raft-torture:    at Inner()
            raft-torture: --- End of stack trace from previous location ---
               at Outer()

            """;

        Assert.That(new ChildRun(errors, Seconds: 1).LastError, Is.EqualTo("raft-torture: the exception"));
    }
}
