using System.Collections.Immutable;
using RaftTorture.Linux;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;
using RaftTorture.TestKit;
using RaftTorture.Worlds;

namespace RaftTorture.WorldKit;

/// <summary>A cluster of fake nodes in a <see cref="LoopbackWorld"/>, in a temporary directory.</summary>
internal sealed class WorldStory : IAsyncDisposable
{
    private static readonly FaultKind[] Kinds = [FaultKind.Kill, FaultKind.Pause, FaultKind.Transfer, FaultKind.Snapshot, FaultKind.Membership];

    private readonly TemporaryDirectory _directory = new();

    /// <param name="otherVersion">An argument that only nodes of the other version have; null for one version.</param>
    /// <param name="arguments">Additional arguments for every node.</param>
    public WorldStory(int nodes = 3, IKernel? kernel = null, TimeSpan? patience = null, string? otherVersion = null, params ImmutableArray<string> arguments)
    {
        World = new LoopbackWorld(_directory.Path, nodes, kernel);
        System = SystemWith(arguments);
        var plan = new Plan { Seed = 0, Nodes = [.. World.Endpoints.Select(endpoint => endpoint.Node)] };
        var abilities = new WorldAbilities(Kinds.ToDictionary(kind => kind, _ => new Ability(true, "a story")));
        var setup = new ClusterSetup(plan, SystemFactory.Of(System), System, abilities, _directory.Path, "story")
        {
            ReadyTimeout = patience ?? Hang.Limit,
            OtherVersion = otherVersion is null ? null : SystemWith([.. arguments, otherVersion]),
        };
        Cluster = new WorldCluster(setup, World);
    }

    public LoopbackWorld World { get; }

    public bool HasToken => File.Exists(Path.Combine(_directory.Path, "admin-token"));

    public ReferenceSystem System { get; }

    public WorldCluster Cluster { get; }

    public static async Task<WorldStory> StartAsync(int nodes = 3, IKernel? kernel = null)
    {
        var story = new WorldStory(nodes, kernel);
        try
        {
            await story.Cluster.StartAsync(CancellationToken.None);
            return story;
        }
        catch (ClusterException)
        {
            await story.DisposeAsync();
            throw;
        }
    }

    private ReferenceSystem SystemWith(ImmutableArray<string> arguments) => new(new ReferenceSystemOptions
    {
        Abilities = NodeAbilities.All,
        ClusterId = "story",
        Token = new AdminToken(Path.Combine(_directory.Path, "admin-token")),
        ExtraArguments = arguments,
    });

    /// <summary>Makes the node exit at once whenever it is started from now on.</summary>
    public void BreakNode(string id) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(_directory.Path, "nodes", id, "data")).FullName, FakeNode.Cheese), "");

    public string LogOf(string id) => File.ReadAllText(Path.Combine(_directory.Path, "nodes", id, "node.log"));

    /// <summary>Applies a fault that must be confirmed.</summary>
    public async Task<string> ApplyAsync(Fault fault)
    {
        var effect = await Cluster.ApplyAsync(fault, CancellationToken.None);
        Assert.That(effect.Confirmed, $"{fault.F}: {effect.Evidence}");
        return effect.Evidence;
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        _directory.Dispose();
    }
}
