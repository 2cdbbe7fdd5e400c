using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Described;
using RaftTorture.TestKit;

namespace RaftTorture.Systems.Tests.Described;

public sealed class ResponseSecretsTests
{
    [Test]
    public void A_read_value_loses_its_secret_unless_the_workload_writes_such_values()
    {
        var (secrets, value) = (new ResponseSecrets(), Value.Of("token=hunter2"));
        var read = new Operation(Functions.Read, "x", Value.Absent);

        secrets.NoteSent(new Operation(Functions.Cas, "x", new Value.Items([Value.Absent, Value.Of("amber-otter-17")])));
        Assert.That(secrets.OmitFrom(read, new Completion.Ok(value)), Is.EqualTo(new Completion.Ok(Value.Of("token=(omitted)"))));

        secrets.NoteSent(new Operation(Functions.Write, "x", value));
        Assert.That(secrets.OmitFrom(read, new Completion.Ok(value)), Is.EqualTo(new Completion.Ok(value)));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "it needs sh")]
    public async Task A_client_program_shows_its_password_neither_in_its_command_nor_in_its_error()
    {
        string[] command = ["sh", "-c", "read line; echo FAIL $2 was refused", "sh", "--password", "hunter2"];
        await using var client = new ClientProgram([.. command], new ClientErrorOutput());

        var completion = await client.InvokeAsync(new Operation(Functions.Read, "x", Value.Absent), CancellationToken.None);

        Assert.That(completion, Is.EqualTo(new Completion.Fail("(omitted) was refused")));
        Assert.That(client.Command, Does.EndWith("--password (omitted)"));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "it needs sh")]
    public async Task A_command_that_fails_does_not_show_a_saved_token()
    {
        Secrets.Known.Learn("token", "hunter2-saved");

        var result = await RunWords.TryRunAsync(["sh", "-c", "echo $0 was refused; exit 1", "hunter2-saved"], Hang.Limit, default);

        Assert.That(result.WhyFailed, Does.EndWith(": (omitted) was refused"));
    }
}
