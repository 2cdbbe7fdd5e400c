// A key-value store over HTTP on Kommander's Raft, written as its documentation advises: the RocksDB log, gRPC between nodes, writes
// through ReplicateLogs, reads behind ConfirmLeadershipAsync, and a checkpoint after each snapshot.
using System.Net;
using System.Runtime.InteropServices;
using System.Text.Json;
using Kommander;
using Kommander.Communication.Grpc;
using Kommander.Data;
using Kommander.Discovery;
using Kommander.System;
using Kommander.Time;
using Kommander.WAL;
using KommanderStore;
using Microsoft.AspNetCore.Server.Kestrel.Core;

const int Partition = Store.Partition;
const int TrailingEntries = 10;

var builder = WebApplication.CreateSlimBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning).AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss.fff "));
var options = builder.Configuration;
var address = IPEndPoint.Parse(Option("address"));
var clientPort = int.Parse(Option("client-port"));
var data = Directory.CreateDirectory(Option("data"));
// The library's times suit clusters that rarely elect: they are divided by this.
var haste = int.Parse(options["haste"] ?? "1");
// Otherwise followers send readers to the leader.
var followersRead = options["reads"] == "all";
var snapshotThreshold = int.Parse(options["snapshot-threshold"] ?? "100");
var others = Option("others").Split(',', StringSplitOptions.RemoveEmptyEntries);

// The peers never close their gRPC streams, so the server would wait 30 s for them at each shutdown.
builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(1));
builder.Services.AddKommanderGrpc();
builder.Services.AddSingleton(services =>
    new Store(new SnapshotFile(data.FullName), new RocksDbWAL(data.FullName, "log", services.GetRequiredService<ILogger<IRaft>>())));
builder.Services.AddSingleton<IRaft>(services =>
{
    var store = services.GetRequiredService<Store>();
    var configuration = new RaftConfiguration
    {
        HeartbeatInterval = Sooner(500),
        CheckLeaderInterval = Sooner(250),
        TimerInitialDelay = Sooner(2500),
        VotingTimeout = Sooner(1500),
        StartElectionTimeout = (int)Sooner(2000).TotalMilliseconds,
        EndElectionTimeout = (int)Sooner(4000).TotalMilliseconds,
        PingInterval = Sooner(1000),
        QuiesceAfter = Sooner(1500),
        UpdateNodesInterval = Sooner(5000),
        GossipInterval = Sooner(5000),
        LearnerPromotionStableWindow = Sooner(3000),

        // A join that times out would end the process, although a fault may last longer.
        JoinTimeout = TimeSpan.MaxValue,
        JoinPromotionStallTimeout = TimeSpan.MaxValue,

        // By default, the log is compacted every 10,000 writes, and keeps a million entries for a follower that lags.
        ApplicationDurabilityProvider = store,
        CompactEveryOperations = 1,
        CompactionLiveReplicaLagBudget = TrailingEntries,
        CompactionLiveReplicaLagCap = TrailingEntries,

        // So short a log makes snapshots common. By default, a follower that has needed three in a row gets the next after five minutes.
        SnapshotRescueMaxConsecutiveCycles = 0,

        NodeName = $"{address}",
        Host = $"{address.Address}",
        Port = address.Port,
        GrpcScheme = "http://",
        HttpScheme = "http://",
        TransportSecurity = new RaftTransportSecurityOptions { RequireTls = false },
    };
    return new RaftManager(
        configuration, new StaticDiscovery([.. others.Select(other => new RaftNode(other))]), store.Log,
        new GrpcCommunication(), new HybridLogicalClock(), services.GetRequiredService<ILogger<IRaft>>());
});
builder.WebHost.ConfigureKestrel(kestrel =>
{
    kestrel.Listen(address, listener => listener.Protocols = HttpProtocols.Http2);
    kestrel.Listen(address.Address, clientPort);
});

await using var app = builder.Build();
var raft = app.Services.GetRequiredService<IRaft>();
var store = app.Services.GetRequiredService<Store>();
var lastSnapshotBegun = store.Snapshot;
raft.RegisterPartitionStateTransfer(store);
raft.OnLogRestored += store.ApplyAsync;
raft.OnReplicationReceived += async (partition, entry) =>
{
    await store.ApplyAsync(partition, entry);
    if (entry.Id - Math.Max(lastSnapshotBegun, store.Snapshot) >= snapshotThreshold)
    {
        lastSnapshotBegun = entry.Id;
        _ = Task.Run(TakeSnapshot);
    }

    return true;
};

// The library removes a member only at its own request.
using var leaveSignal = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
{
    signal.Cancel = true;
    _ = Task.Run(LeaveAsync);
});

app.MapGrpcRaftRoutes();
app.MapGet("/status", async () => new
{
    role = raft.Joined && await raft.AmILeaderQuick(Partition) ? "leader" : "follower",
    term = Math.Max(0, raft.GetPartitionTerm(Partition)), // It is -1 until the node has joined.
    applied = store.Applied,
    snapshot = store.Snapshot,
    members = raft.GetMembership().Members.Select(member => new { member.Endpoint, isLearner = member.Role == ClusterMemberRole.Learner }),
});

app.MapGet("/keys/{key}", async (string key, HttpContext http) =>
{
    if (!followersRead && await ElsewhereIfNotLeaderAsync(http) is { } elsewhere)
        return elsewhere;
    var isCurrent = followersRead
        ? await raft.ConfirmLocalApplicationAsync(Partition, http.RequestAborted)
        : await raft.ConfirmLeadershipAsync(Partition, http.RequestAborted);
    return !isCurrent ? Results.StatusCode(503) : store.Read(key) is { } value ? Results.Text(value) : Results.NotFound();
});

app.MapGet("/local/{key}", (string key) => store.Read(key) is { } value ? Results.Text(value) : Results.NotFound());

app.MapPut("/keys/{key}", async (string key, HttpContext http) =>
{
    using var body = new StreamReader(http.Request.Body);
    return await ReplicateAsync(new Command(Guid.NewGuid(), key, await body.ReadToEndAsync()), http);
});

app.MapDelete("/keys/{key}", (string key, HttpContext http) => ReplicateAsync(new Command(Guid.NewGuid(), key, Value: null), http));

app.MapPost("/keys/{key}/cas", async (string key, CasRequest request, HttpContext http) =>
    await ReplicateAsync(new Command(Guid.NewGuid(), key, request.Value, IsCas: true, request.Expected), http));

app.MapPost("/leader/{member}", async (string member, HttpContext http) =>
    await ElsewhereIfNotLeaderAsync(http) ?? Answer(await raft.TransferLeadershipAsync(Partition, member, http.RequestAborted)));

app.MapPost("/snapshot", TakeSnapshot);

// Nodes must hear each other before they can join. A new member asks the others to add it as a learner, and the library promotes it.
await app.StartAsync();
var joining = options["start"] == "join" ? raft.JoinCluster(others) : raft.JoinCluster();
var shutdown = app.WaitForShutdownAsync();
await await Task.WhenAny(joining, shutdown);
await shutdown;

static IResult Answer(RaftOperationStatus status) =>
    Results.Text($"{status}", statusCode: status is RaftOperationStatus.Success or RaftOperationStatus.Pending ? 200 : 409);

TimeSpan Sooner(int defaultMs) => TimeSpan.FromMilliseconds(defaultMs / haste);

string Option(string name) => options[name] ?? throw new ArgumentException($"--{name} is missing");

IResult TakeSnapshot()
{
    try
    {
        store.SaveSnapshot();
    }
    catch (IOException error)
    {
        app.Logger.LogWarning("Cannot save a snapshot: {Message}", error.Message);
        return Results.Text(error.Message, statusCode: 500);
    }

    // Nodes compact their logs only below a committed checkpoint. On a follower this call has no effect.
    _ = raft.ReplicateCheckpoint(Partition);
    return Results.Ok();
}

async Task LeaveAsync()
{
    LeaveClusterResult result;
    while ((result = await raft.RequestLeaveAsync()) is { Left: false, Terminal: false })
        await Task.Delay(Sooner(1000));
    if (result.Left)
        app.Lifetime.StopApplication();
}

async Task<IResult> ReplicateAsync(Command command, HttpContext http)
{
    if (await ElsewhereIfNotLeaderAsync(http) is { } elsewhere)
        return elsewhere;
    var outcome = store.OutcomeOf(command);
    try
    {
        var result = await raft.ReplicateLogs(Partition, Store.LogType, JsonSerializer.SerializeToUtf8Bytes(command), cancellationToken: http.RequestAborted);
        // The entry may have been appended whatever the status is, so this answer says nothing about the outcome.
        if (!result.Success)
            return Results.Text($"{result.Status}", statusCode: 500);
        var (isSet, found) = await outcome.WaitAsync(http.RequestAborted);
        return isSet ? Results.Ok() : Results.Conflict(new { found });
    }
    finally
    {
        store.Forget(command);
    }
}

async Task<IResult?> ElsewhereIfNotLeaderAsync(HttpContext http)
{
    if (!raft.Joined)
        return Results.Text("no leader", statusCode: 503);
    if (await raft.AmILeaderQuick(Partition))
        return null;
    try
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));
        var leader = IPEndPoint.Parse(await raft.WaitForLeader(Partition, patience.Token));
        return leader.Equals(address) ? null : Results.Redirect($"http://{leader.Address}:{clientPort}{http.Request.Path}", preserveMethod: true);
    }
    catch (Exception none) when (none is RaftException or OperationCanceledException)
    {
        return Results.Text("no leader", statusCode: 503);
    }
}

internal sealed record CasRequest(string? Expected, string Value);
