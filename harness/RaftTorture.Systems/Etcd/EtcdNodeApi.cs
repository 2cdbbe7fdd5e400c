using System.Text.Json;
using System.Text.Json.Nodes;
using RaftTorture.Kv.Api;

namespace RaftTorture.Systems.Etcd;

/// <summary>Queries to an etcd node, through its JSON gateway. Each returns null or nothing if there is no valid answer in time.</summary>
internal sealed class EtcdNodeApi(NodeQuestions questions, NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) : INodeApi
{
    private const long Compacted = 0;

    public async Task<bool> IsHealthyAsync(CancellationToken cancellation) =>
        await EtcdStatus.AskAsync(questions, endpoint, cancellation) is not null;

    public async Task<NodeStatusDto?> StatusAsync(CancellationToken cancellation)
    {
        if (await EtcdStatus.AskAsync(questions, endpoint, cancellation) is not { } status)
            return null;
        var members = await MembersAsync(cancellation);
        var role = status.IsLeader ? "leader" : "follower";
        return new NodeStatusDto(endpoint.Node, status.Term, role, status.Committed, status.Applied, null, 0)
        {
            Voters = [.. from member in members where !member.IsLearner select member.Node],
            Learners = [.. from member in members where member.IsLearner select member.Node],
        };
    }

    /// <remarks>Counted in revisions of the key space. A binary search finds the oldest one that the node can still read.</remarks>
    public async Task<SnapshotStatus?> ReachAsync(CancellationToken cancellation)
    {
        if (await LatestRevisionAsync(cancellation) is not { } latest)
            return null;
        var (first, last) = (1L, latest);
        while (first < last)
        {
            var middle = first + ((last - first) / 2);
            if (await ReadAsync(middle, cancellation) is not { } answer)
                return null;
            (first, last) = answer == Compacted ? (middle + 1, last) : (first, middle);
        }

        return new SnapshotStatus(latest, first > 1 ? first : 0, first);
    }

    /// <summary>The members that the node knows. A learner refuses to list them.</summary>
    public async Task<ImmutableArray<EtcdMember>> MembersAsync(CancellationToken cancellation) =>
        await questions.PostAsync(endpoint, EtcdSystem.ClientPort, "/v3/cluster/member/list", "{}", cancellation) is { Status: 200 } answer
            ? EtcdMember.Of(EtcdAnswer.Parse(answer.Body), all)
            : [];

    public Task<long?> LatestRevisionAsync(CancellationToken cancellation) => ReadAsync(revision: 0, cancellation);

    /// <summary>Reads an unused key as of a revision; 0 means the latest.</summary>
    /// <returns>The latest revision, or <see cref="Compacted"/>.</returns>
    private async Task<long?> ReadAsync(long revision, CancellationToken cancellation)
    {
        var request = new JsonObject { ["key"] = "AA==", ["revision"] = $"{revision}", ["serializable"] = true };
        return await questions.PostAsync(endpoint, EtcdSystem.ClientPort, "/v3/kv/range", request.ToJsonString(), cancellation) switch
        {
            { Status: 200 } answer => EtcdStatus.NumberOf(EtcdAnswer.Parse(answer.Body)?["header"]?["revision"]),
            { } refusal when refusal.Body.Contains("has been compacted", StringComparison.Ordinal) => Compacted,
            _ => null,
        };
    }
}

/// <summary>The status that an etcd node reports. Available without a quorum, and from learners.</summary>
/// <param name="Revision">The revision of its key space.</param>
internal sealed record EtcdStatus(long Term, bool IsLeader, long Committed, long Applied, long Revision)
{
    /// <returns>Null if the node does not answer in time.</returns>
    public static async Task<EtcdStatus?> AskAsync(NodeQuestions questions, NodeEndpoint endpoint, CancellationToken cancellation) =>
        await questions.PostAsync(endpoint, EtcdSystem.ClientPort, "/v3/maintenance/status", "{}", cancellation) is { Status: 200 } answer
        && EtcdAnswer.Parse(answer.Body) is { } status
            ? new EtcdStatus(
                NumberOf(status["raftTerm"]),
                $"{status["leader"]}" == $"{status["header"]?["member_id"]}",
                NumberOf(status["raftIndex"]),
                NumberOf(status["raftAppliedIndex"]),
                NumberOf(status["header"]?["revision"]))
            : null;

    /// <summary>The gateway writes 64-bit numbers as strings and omits zeros.</summary>
    internal static long NumberOf(JsonNode? number) => long.Parse($"{number ?? "0"}", CultureInfo.InvariantCulture);
}

/// <summary>A member as an etcd node knows it. A member that is removed and added again gets a new id.</summary>
/// <param name="Node">The node's name in the harness.</param>
/// <param name="Id">Its id in etcd, 64 bits.</param>
/// <param name="IsLearner">Whether it is a learner, which receives the log but does not vote.</param>
internal sealed record EtcdMember(string Node, string Id, bool IsLearner)
{
    /// <remarks>Matches members by address, because a member has no name before its first start.</remarks>
    /// <returns>Empty if a member matches no node, because a shorter list would look like a removal.</returns>
    internal static ImmutableArray<EtcdMember> Of(JsonObject? answer, IReadOnlyList<NodeEndpoint> all)
    {
        var listed = answer?["members"] as JsonArray ?? [];
        ImmutableArray<EtcdMember> members =
        [
            .. from member in listed
               let site = all.FirstOrDefault(endpoint => $"{member["peerURLs"]?[0]}" == EtcdSystem.PeerUrl(endpoint))
               where site is not null
               select new EtcdMember(site.Node, $"{member["ID"]}", $"{member["isLearner"]}" == "true"),
        ];
        return members.Length == listed.Count ? members : [];
    }
}

/// <summary>Parses the answers of etcd's JSON gateway, whose keys and values are in Base64.</summary>
internal static class EtcdAnswer
{
    /// <returns>Null if it is not a JSON object, for example because the node died while answering.</returns>
    public static JsonObject? Parse(string body)
    {
        try
        {
            return JsonNode.Parse(body) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
