using System.Globalization;
using RaftTorture.Raft;
using RaftTorture.Replica;
using RaftTorture.Replica.Storage;
using RaftTorture.Simulation.Nodes;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.Performance;

/// <summary>Detects changes that make the reference node slower or send more messages, however noisy the machine is.</summary>
[FullTier]
public sealed class PerformanceTests
{
    private static readonly Dictionary<string, double> Recorded = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Performance", "figures.txt"))
        .Select(line => line.Split(": "))
        .ToDictionary(parts => parts[0], parts => double.Parse(parts[1], CultureInfo.InvariantCulture));

    private static readonly (string Figure, Func<NodeSetup, NodeSetup> Change)[] Regressions =
    [
        ("messages a second without load", setup => setup with { Configure = config => setup.Configure(config) with { HeartbeatMs = 60 } }),
        ("flushes a write", setup => setup with { Hooks = new ReplicaHooks { WrapDisk = disk => new FlushOverrideDisk(disk, FlushTwice) } }),
        ("ms without writes when the leader is killed", setup => setup with { Configure = config => SlowElections(setup.Configure(config)) }),
        ("ms without writes when the leader is killed while a node lacks entries",
            setup => setup with { Hooks = Mutant.Of<IsPutOffByAnybody>().Hooks }),
        ("ms without writes when the leader is killed right after a promotion",
            setup => setup with { Hooks = Mutant.Of<RefusesVotesAfterPromotion>().Hooks }),
        ("writes in the second after a follower is killed, when a learner that lags was to be promoted",
            setup => setup with { Hooks = Mutant.Of<PromotesAnybody>().Hooks }),
        ("ms without writes when the leader is killed", setup => setup with { Hooks = Mutant.Of<NeverVariesTimeouts>().Hooks }),
    ];

    [Test]
    public void The_reference_node_is_as_fast_as_recorded()
    {
        BeyondSdk.SkipUnlessOn("time for thousands of runs");
        var measured = PerformanceFigure.All.Select(figure => (Figure: figure, Values: figure.Values(figure.Runs, static setup => setup))).ToArray();
        Assert.That(measured.Where(now => !PerformanceFigure.IsSteady(now.Values)).Select(now => now.Figure.Name), Is.Empty, "These need more runs.");
        Assert.That(
            measured.Select(now => now.Figure.ChangeFrom(Recorded.GetValueOrDefault(now.Figure.Name), now.Values.Average())).OfType<string>(),
            Is.Empty,
            "If this is intended, tests/RaftTorture.Simulation.Tests/Performance/figures.txt must be:\n"
                + string.Join('\n', measured.Select(now => string.Create(CultureInfo.InvariantCulture, $"{now.Figure.Name}: {now.Values.Average():0.###}"))));
    }

    [Test, Slow]
    public void A_slower_node_is_noticed([Range(0, 6)] int regression)
    {
        var (name, change) = Regressions[regression];
        var figure = PerformanceFigure.All.Single(figure => figure.Name == name);
        Assert.That(figure.ChangeFrom(Recorded[name], figure.Values(50, change).Average()), Does.StartWith(name));
    }

    private static void FlushTwice(IDiskFile file)
    {
        file.Flush();
        file.Flush();
    }

    private static RaftConfig SlowElections(RaftConfig config) =>
        config with { ElectionTimeoutMinMs = 2 * config.ElectionTimeoutMinMs, ElectionTimeoutMaxMs = 2 * config.ElectionTimeoutMaxMs };
}
