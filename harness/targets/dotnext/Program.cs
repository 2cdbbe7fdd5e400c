// A key-value store over HTTP on DotNext's Raft, written as its documentation advises: its own write-ahead log and persistent configuration, writes through
// ReplicateAsync, reads behind ApplyReadBarrierAsync.
using System.Net;
using System.Text.Json;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using DotNextStore;

var builder = WebApplication.CreateSlimBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning).AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss.fff "));
var options = builder.Configuration;
var address = IPEndPoint.Parse(Option("address"));
var clientPort = int.Parse(Option("client-port"));
var data = Directory.CreateDirectory(Option("data"));
var electionTimeoutMs = int.Parse(options["election-timeout-ms"] ?? "500");
// Otherwise followers send readers to the leader.
var followersRead = options["reads"] == "all";

await using var store = new Store(data.CreateSubdirectory("db"), int.Parse(options["snapshot-threshold"] ?? "100"));
await store.RestoreAsync();
await using var log = new WriteAheadLog(new WriteAheadLog.Options { Location = Path.Combine(data.FullName, "wal") }, store);
await using var app = builder.Build();
IPEndPoint[] initial = [.. Option("members").Split(',').Select(IPEndPoint.Parse)];
// With `join`, the first node starts alone and adds the others; with `alone`, a node waits until it is added. Otherwise all nodes know all members from the start.
var start = options["start"];
var isJoined = start is "join" or "alone";
using var members = await Members.OpenAsync(Path.Combine(data.FullName, "members"), isJoined ? [] : initial);
await using var cluster = new RaftCluster(new RaftCluster.TcpConfiguration(address)
{
    ColdStart = start == "join" && address.Equals(initial[0]),
    Announcer = start == "join" ? JoinAsync : null,
    ConfigurationStorage = members,
    LowerElectionTimeout = electionTimeoutMs,
    UpperElectionTimeout = 2 * electionTimeoutMs,
    LoggerFactory = app.Services.GetRequiredService<ILoggerFactory>(),
})
{ AuditTrail = log };

app.MapGet("/status", () => new
{
    role = cluster.LeadershipToken.IsCancellationRequested ? "follower" : "leader",
    term = ((IPersistentState)log).Term,
    applied = log.LastAppliedIndex,
    snapshot = ((ISnapshotManager)store).Snapshot?.Index ?? 0,
    members = cluster.Members.Select(member => $"{member.EndPoint}"),
});

app.MapGet("/keys/{key}", async (string key, HttpContext http) =>
{
    if (!followersRead && ElsewhereIfNotLeader(http) is { } elsewhere)
        return elsewhere;
    try
    {
        await ((IRaftCluster)cluster).ApplyReadBarrierAsync(http.RequestAborted);
    }
    catch (Exception unreachable) when (unreachable is QuorumUnreachableException or MemberUnavailableException)
    {
        return Results.Text(unreachable.Message, statusCode: 503);
    }

    return store.Read(key) is { } value ? Results.Text(value) : Results.NotFound();
});

app.MapGet("/local/{key}", (string key) => store.Read(key) is { } value ? Results.Text(value) : Results.NotFound());

app.MapPut("/keys/{key}", async (string key, HttpContext http) =>
{
    using var body = new StreamReader(http.Request.Body);
    return await ReplicateAsync(new Command(key, await body.ReadToEndAsync()), http);
});

app.MapDelete("/keys/{key}", (string key, HttpContext http) => ReplicateAsync(new Command(key, Value: null), http));

app.MapPost("/keys/{key}/cas", async (string key, CasRequest request, HttpContext http) =>
    await ReplicateAsync(new Command(key, request.Value, IsCas: true, request.Expected), http));

// Run on the leader, as the library demands.
app.MapPut("/members/{member}", async (string member, HttpContext http) =>
    ElsewhereIfNotLeader(http)
    ?? Answer(cluster.Members.Any(known => $"{known.EndPoint}" == member) || await cluster.AddMemberAsync(IPEndPoint.Parse(member), http.RequestAborted)));
app.MapDelete("/members/{member}", async (string member, HttpContext http) =>
    ElsewhereIfNotLeader(http) ?? Answer(await cluster.RemoveMemberAsync(IPEndPoint.Parse(member), http.RequestAborted)));

app.Urls.Add($"http://{address.Address}:{clientPort}");
await cluster.StartAsync();
await app.RunAsync();
await cluster.StopAsync();

string Option(string name) => options[name] ?? throw new ArgumentException($"--{name} is missing");

// Until a member says that this node is one too. Only one node can be added at a time.
async Task JoinAsync(EndPoint self, IReadOnlyDictionary<string, string> metadata, CancellationToken token)
{
    using var client = new HttpClient { Timeout = TimeSpan.FromSeconds(2) };
    for (var n = 1; !await IsAddedAsync(initial[n % initial.Length]); n++)
        await Task.Delay(200, token);

    async Task<bool> IsAddedAsync(IPEndPoint member)
    {
        try
        {
            using var answer = await client.PutAsync($"http://{member.Address}:{clientPort}/members/{self}", content: null, token);
            return answer.IsSuccessStatusCode && await answer.Content.ReadAsStringAsync(token) == "true";
        }
        catch (Exception none) when (none is HttpRequestException or TaskCanceledException && !token.IsCancellationRequested)
        {
            return false;
        }
    }
}

async Task<IResult> ReplicateAsync(Command command, HttpContext http)
{
    if (ElsewhereIfNotLeader(http) is { } elsewhere)
        return elsewhere;
    var outcome = new Outcome();
    // An exception may come after the entry was appended, so its answer, 500, says nothing about the outcome.
    await ((IRaftCluster)cluster).ReplicateAsync(JsonSerializer.SerializeToUtf8Bytes(command), outcome, http.RequestAborted);
    return !outcome.IsApplied ? Results.StatusCode(500) : outcome.IsSet ? Results.Ok() : Results.Conflict(new { found = outcome.Found });
}

static IResult Answer(bool isDone) => Results.Json(isDone, statusCode: isDone ? 200 : 409);

IResult? ElsewhereIfNotLeader(HttpContext http) => cluster.Leader switch
{
    null => Results.Text("no leader", statusCode: 503),
    { IsRemote: true, EndPoint: IPEndPoint leader } => Results.Redirect($"http://{leader.Address}:{clientPort}{http.Request.Path}", preserveMethod: true),
    _ => null,
};

internal sealed record CasRequest(string? Expected, string Value);
