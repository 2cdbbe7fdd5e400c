using RaftTorture.Linux.Agent;
using RaftTorture.Linux.Programs;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests;

[Platform("Linux", Reason = "the agent and the programs of these tests need Linux")]
public sealed class AgentTests
{
    private static readonly RunProgram Sleep = new("sleep", ["600"]);

    [Test]
    public async Task The_agent_runs_a_program_and_returns_its_exit_code_and_output()
    {
        await using var pair = await AgentPair.StartAsync();
        var end = await pair.Kernel.AskAsync(new RunProgram("cat", [], "Grüße\n"), CancellationToken.None);
        Assert.That(end, Is.EqualTo(new ProgramEnd(0, "Grüße\n", "")));
    }

    [Test]
    public async Task A_failed_request_returns_the_error_message_of_the_agent()
    {
        await using var pair = await AgentPair.StartAsync();
        Assert.That(async () => await pair.Kernel.AskAsync(new RunProgram("no-such-program", []), CancellationToken.None),
            Throws.TypeOf<KernelException>().With.Message.StartsWith("no-such-program cannot be run:"));
    }

    [Test]
    public async Task A_slow_request_does_not_block_others()
    {
        await using var pair = await AgentPair.StartAsync();
        using var cancel = new CancellationTokenSource();
        var slow = pair.Kernel.AskAsync(Sleep, cancel.Token);
        var quick = await Task.WhenAll(Enumerable.Range(0, 20).Select(i => pair.Kernel.AskAsync(new RunProgram("echo", [$"{i}"]), CancellationToken.None)));
        Assert.That(quick.Select(end => end.Output.Trim()), Is.EqualTo(Enumerable.Range(0, 20).Select(i => $"{i}")));
        Assert.That(slow.IsCompleted, Is.False);
        await cancel.CancelAsync();
        Assert.That(async () => await slow, Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public async Task Cancelling_a_request_kills_its_program_on_the_machine_of_the_agent()
    {
        using var directory = new TemporaryDirectory();
        await using var pair = await AgentPair.StartAsync();
        using var cancel = new CancellationTokenSource();
        var pidFile = Path.Combine(directory.Path, "pid");
        var running = pair.Kernel.AskAsync(new RunProgram("sh", ["-c", $"echo $$ > {pidFile}.new; mv {pidFile}.new {pidFile}; exec sleep 600"]), cancel.Token);
        await Eventually.IsTrue(() => File.Exists(pidFile), "the program runs");
        await cancel.CancelAsync();
        Assert.That(async () => await running, Throws.InstanceOf<OperationCanceledException>());
        var process = $"/proc/{File.ReadAllText(pidFile).Trim()}";
        await Eventually.IsTrue(() => !Directory.Exists(process), "the program is gone");
    }

    [Test]
    public async Task Disposal_returns_when_everything_is_undone()
    {
        await using var pair = await AgentPair.StartAsync();
        var witness = pair.Services.Get<Witness>();
        Assert.That(witness.IsUndone, Is.False);
        await pair.Kernel.DisposeAsync();
        Assert.That(witness.IsUndone, Is.True);
        Assert.That(await pair.Serving, Is.True);
    }

    [Test]
    public async Task Services_are_undone_in_reverse_order_of_creation()
    {
        await using var pair = await AgentPair.StartAsync();
        var (first, second) = (pair.Services.Get<Witness>(), pair.Services.Get<LaterWitness>());
        second.Earlier = first;
        await pair.Kernel.DisposeAsync();
        Assert.That((first.IsUndone, second.CameFirst), Is.EqualTo((true, true)));
    }

    [Test]
    public async Task A_failed_undo_is_reported_and_does_not_prevent_the_others()
    {
        await using var pair = await AgentPair.StartAsync();
        var witness = pair.Services.Get<Witness>();
        pair.Services.Get<StuckService>();
        Assert.That(async () => await pair.Kernel.DisposeAsync(), Throws.TypeOf<KernelException>().With.Message.Contains("it is stuck"));
        Assert.That(witness.IsUndone, Is.True);
        Assert.That(await pair.Serving, Is.False);
    }

    [Test]
    public async Task The_agent_undoes_everything_when_the_harness_is_killed()
    {
        await using var pair = await AgentPair.StartAsync();
        var witness = pair.Services.Get<Witness>();
        var open = pair.Kernel.AskAsync(Sleep, CancellationToken.None);
        pair.KillHarness();
        Assert.That(await pair.Serving, Is.True);
        Assert.That(witness.IsUndone, Is.True);
        Assert.That(async () => await open, Throws.TypeOf<KernelException>().With.Message.StartsWith("the agent is gone"));
    }

    [TestCase("null")]
    [TestCase("{\"say\":\"ask\",\"id\":")]
    [TestCase("{\"say\":\"sing\"}")]
    [TestCase("{}")]
    [TestCase("")]
    public async Task The_agent_undoes_everything_after_an_invalid_message(string nonsense)
    {
        await using var pair = await AgentPair.StartAsync();
        var witness = pair.Services.Get<Witness>();
        await pair.SayAsync(nonsense);
        Assert.That(await pair.Serving, Is.True);
        Assert.That(witness.IsUndone, Is.True);
    }

    [TestCase("null")]
    [TestCase("{\"say\":\"reply\",\"id\":")]
    [TestCase("{\"say\":\"sing\"}")]
    [TestCase("{}")]
    [TestCase("")]
    public async Task An_invalid_reply_fails_open_requests_and_the_agent_undoes_everything(string nonsense)
    {
        await using var pair = await AgentPair.StartAsync();
        var witness = pair.Services.Get<Witness>();
        var open = pair.Kernel.AskAsync(Sleep, CancellationToken.None);
        await pair.AnswerAsync(nonsense);
        Assert.That(async () => await open, Gone);
        Assert.That(async () => await pair.Kernel.DisposeAsync(), Throws.TypeOf<KernelException>());
        Assert.That(await pair.Serving, Is.True);
        Assert.That(witness.IsUndone, Is.True);
    }

    [Test]
    public async Task The_agent_undoes_everything_when_it_is_terminated()
    {
        using var terminate = new CancellationTokenSource();
        await using var pair = await AgentPair.StartAsync(terminate.Token);
        var witness = pair.Services.Get<Witness>();
        await terminate.CancelAsync();
        Assert.That(await pair.Serving, Is.True);
        Assert.That(witness.IsUndone, Is.True);
    }

    [Test]
    public async Task Open_requests_later_requests_and_the_disposal_fail_after_the_agent_has_died()
    {
        await using var pair = await AgentPair.StartAsync();
        var open = pair.Kernel.AskAsync(Sleep, CancellationToken.None);
        pair.KillAgent();
        Assert.That(async () => await open, Gone);
        Assert.That(async () => await pair.Kernel.AskAsync(Sleep, CancellationToken.None), Gone);
        Assert.That(async () => await pair.Kernel.DisposeAsync(), Throws.TypeOf<KernelException>());
    }

    [Test]
    public async Task Connecting_fails_if_no_agent_answers()
    {
        var (near, far) = await AgentPair.ConnectAsync();
        far.Dispose();
        var stream = new System.Net.Sockets.NetworkStream(near, ownsSocket: true);
        Assert.That(async () => await AgentKernel.OpenAsync(stream, stream, CancellationToken.None), Gone);
    }

    private static NUnit.Framework.Constraints.IResolveConstraint Gone => Throws.TypeOf<KernelException>().With.Message.StartsWith("the agent is gone");

    private sealed class Witness : IAsyncDisposable
    {
        public bool IsUndone { get; private set; }

        public ValueTask DisposeAsync()
        {
            IsUndone = true;
            return ValueTask.CompletedTask;
        }
    }

    private sealed class LaterWitness : IAsyncDisposable
    {
        public Witness? Earlier { get; set; }

        public bool CameFirst { get; private set; }

        public ValueTask DisposeAsync()
        {
            CameFirst = Earlier is { IsUndone: false };
            return ValueTask.CompletedTask;
        }
    }

    private sealed class StuckService : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => ValueTask.FromException(new KernelException("it is stuck"));
    }
}
