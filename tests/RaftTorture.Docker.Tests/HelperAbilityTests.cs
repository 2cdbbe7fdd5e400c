using System.Diagnostics;
using RaftTorture.Docker.Helper;
using RaftTorture.Linux;
using RaftTorture.Linux.Agent;
using RaftTorture.Linux.Cleanup;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Docker.Tests;

/// <summary>Checks that the helper container supports every fault that this process supports as root.</summary>
[FullTier]
public sealed class HelperAbilityTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    private readonly OwnKernel _own = new OwnKernel();
    private ContainerEngine _engine = null!;
    private HelperContainer _helper = null!;

    /// <summary>The ability probe of every fault family. They are found by reflection, so that a new one is tested automatically.</summary>
    private static IEnumerable<TestCaseData> Probes => RequestKinds.All.Values
        .Where(type => type.IsSubclassOf(typeof(KernelRequest<Ability>)))
        .OrderBy(type => type.Name, StringComparer.Ordinal)
        .Select(type => new TestCaseData(Activator.CreateInstance(type)).SetArgDisplayNames(type.Name));

    [OneTimeSetUp]
    public async Task Start()
    {
        await RequireDocker.AsyncOnLinux();
        Require.Root();
        _engine = await ContainerEngine.ConnectAsync(None);
        var start = Stopwatch.GetTimestamp();
        _helper = await HelperContainer.StartAsync(_engine, AgentProcess.InContainer(), None);
        TestContext.Progress.WriteLine($"helper: {Stopwatch.GetElapsedTime(start).TotalMilliseconds:0} ms to find its image and to start it");
    }

    [OneTimeTearDown]
    public async Task End()
    {
        if (_helper is not null)
            await _helper.DisposeAsync();
        _engine?.Dispose();
        await _own.DisposeAsync();
    }

    [TestCaseSource(nameof(Probes))]
    public async Task The_agent_supports_every_fault_that_this_process_supports_as_root(object probe)
    {
        var own = await _own.AskAsync((KernelRequest<Ability>)probe, None);
        var helpers = await _helper.AskAsync((KernelRequest<Ability>)probe, None);
        Assert.That(helpers.Works || !own.Works, Is.True, $"by itself: {own.Words}; through the helper: {helpers.Words}");
    }
}
