using System.Text.Json.Nodes;
using RaftTorture.Kv.Api;

namespace RaftTorture.Systems.Etcd;

/// <summary>Administrative requests to an etcd node, through its JSON gateway.</summary>
/// <param name="questions">For preliminary queries.</param>
/// <param name="requests">For the requests themselves. They have a longer timeout, because they must be committed.</param>
internal sealed class EtcdAdminApi(NodeQuestions questions, NodeQuestions requests, NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) : IAdminApi
{
    private readonly EtcdNodeApi _node = new(questions, endpoint, all);

    /// <remarks>etcd requires a target. If none is given, this chooses the voter with the highest applied index.</remarks>
    public async Task<AdminReply> TransferAsync(string? to, CancellationToken cancellation) =>
        await IdOfAsync(to ?? await FurthestAsync(cancellation), cancellation) is { } id
            ? await AskAsync("/v3/maintenance/transfer-leadership", new JsonObject { ["targetID"] = id }, cancellation)
            : new AdminReply.Refused($"there is no member {to}");

    public async Task<AdminReply> ChangeMembersAsync(string change, string node, CancellationToken cancellation)
    {
        if (change == MemberChange.AddLearner)
        {
            var url = EtcdSystem.PeerUrl(all.Single(each => each.Node == node));
            return await AskAsync("/v3/cluster/member/add", new JsonObject { ["peerURLs"] = new JsonArray(url), ["isLearner"] = true }, cancellation);
        }

        return await IdOfAsync(node, cancellation) is { } id
            ? await AskAsync($"/v3/cluster/member/{change}", new JsonObject { ["ID"] = id }, cancellation)
            : new AdminReply.Refused($"there is no member {node}");
    }

    /// <summary>etcd snapshots its log by itself. What a client can request is compaction, which discards all revisions before the latest.</summary>
    public async Task<AdminReply> SnapshotAsync(CancellationToken cancellation) =>
        await _node.LatestRevisionAsync(cancellation) is { } latest
            ? await AskAsync("/v3/kv/compaction", new JsonObject { ["revision"] = $"{latest}" }, cancellation)
            : new AdminReply.Unknown("the node did not report its revision");

    private async Task<string?> IdOfAsync(string? node, CancellationToken cancellation) =>
        (await _node.MembersAsync(cancellation)).FirstOrDefault(member => member.Node == node)?.Id;

    private async Task<string?> FurthestAsync(CancellationToken cancellation)
    {
        var voters = (await _node.MembersAsync(cancellation)).Where(member => !member.IsLearner && member.Node != endpoint.Node).ToArray();
        var seen = await Task.WhenAll(voters.Select(voter => EtcdStatus.AskAsync(questions, all.Single(each => each.Node == voter.Node), cancellation)));
        return voters.Zip(seen).OrderByDescending(each => each.Second?.Applied ?? -1).Select(each => each.First.Node).FirstOrDefault();
    }

    private async Task<AdminReply> AskAsync(string path, JsonObject request, CancellationToken cancellation) =>
        await requests.PostAsync(endpoint, EtcdSystem.ClientPort, path, request.ToJsonString(), cancellation) switch
        {
            { Status: 200 } => new AdminReply.Ok(),
            { } answer => new AdminReply.Unknown($"{EtcdAnswer.Parse(answer.Body)?["error"] ?? answer.Body}"),
            null => new AdminReply.Unknown("no answer in time"),
        };
}
