using System.Collections.Immutable;
using System.Text;
using RaftTorture.Docker.Compose;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Systems.Described;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Docker.Tests;

/// <summary>Engines that accept a connection, and then say nothing more.</summary>
[Platform(Exclude = "Win"), Parallelizable(ParallelScope.All)]
public sealed class EngineWatchdogTests
{
    private const string HalfAnAnswer = "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly CancellationToken None = CancellationToken.None;

    [Test, Slow]
    public async Task An_engine_that_never_answers_is_given_up()
    {
        await using var fake = new FakeEngine(_ => []) { HoldsConnections = true };

        await AssertLostAsync(ContainerEngine.ConnectAsync(fake.Address, null, None, Timeout));
    }

    [TestCase("")]
    [TestCase(HalfAnAnswer)]
    [Slow]
    public async Task A_wait_without_a_limit_ends_with_the_engine_and_the_cleanup_does_not_wait_again(string answer)
    {
        var (fake, engine) = await FakeEngine.ConnectAsync(_ => Encoding.ASCII.GetBytes(answer), Timeout);
        await using var _ = fake;
        using var __ = engine;
        (fake.HoldsConnections, fake.AnswersProbes) = (true, false);

        await AssertLostAsync(engine.Api.Containers.WaitContainerAsync("x", None));
        await AssertLostAsync(engine.RemoveContainerAsync("x", None));

        Assert.That(fake.Requests.Select(each => each.Line), Has.None.StartsWith("DELETE"));
    }

    [Test, Slow]
    public async Task Compose_is_not_waited_for_when_the_engine_has_stopped()
    {
        var (fake, engine) = await FakeEngine.ConnectAsync(_ => [], Timeout);
        await using var _ = fake;
        using var __ = engine;
        (fake.HoldsConnections, fake.AnswersProbes) = (true, false);
        var ports = ImmutableSortedDictionary<string, ImmutableSortedDictionary<int, int>>.Empty;
        var cluster = new ComposeCluster(["/compose.yaml"], ["a"], ports);
        var project = new ComposeProject(new(["sh", "-c", "sleep 600"]), new ComposeModel("services: {a: {}}"), cluster, dataPath: null);

        await AssertLostAsync(project.RunAsync(engine, RunLabels.Create(), ["up"], None));
    }

    [Test, Slow]
    public async Task While_the_engine_answers_a_container_may_run_on_but_a_download_may_not_stall()
    {
        var (fake, engine) = await FakeEngine.ConnectAsync(_ => Encoding.ASCII.GetBytes(HalfAnAnswer), Timeout);
        await using var _ = fake;
        using var __ = engine;
        fake.HoldsConnections = true;
        var waiting = engine.Api.Containers.WaitContainerAsync("x", None);

        await using var files = await engine.Api.Containers.ExportContainerAsync("x", None);

        await Assert.ThatAsync(() => files.CopyToAsync(Stream.Null), Throws.TypeOf<EngineException>().With.Message.EndsWith("within 6 s"));
        Assert.That(waiting.IsCompleted, Is.False);
    }

    private static Task AssertLostAsync(Task waiting) => Assert.ThatAsync(
        () => waiting.WaitAsync(TimeSpan.FromMinutes(1)),
        Throws.TypeOf<EngineException>().With.Message.Contains("has not answered for 2 s"));
}
