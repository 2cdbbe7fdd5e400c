using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using RaftTorture.Kv.Api;
using RaftTorture.Running.Lockstep;

namespace RaftTorture.Systems.Reference;

/// <summary>Status queries to the reference node, over HTTP.</summary>
internal sealed class NodeApi(HttpClient http, Uri address) : INodeApi
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary>True if <c>GET /healthz</c> returns success in time.</summary>
    public Task<bool> IsHealthyAsync(CancellationToken cancellation) => NoAnswerErrors.AskWithinAsync(
        RequestTimeout,
        async soon =>
        {
            using var answer = await http.GetAsync(new Uri(address, "/healthz"), soon);
            return answer.IsSuccessStatusCode;
        },
        cancellation);

    public Task<NodeStatusDto?> StatusAsync(CancellationToken cancellation) => NoAnswerErrors.AskWithinAsync(
        RequestTimeout, soon => http.GetFromJsonAsync(new Uri(address, "/status"), KvJson.Default.NodeStatusDto, soon), cancellation);
}

/// <summary>Requests to the administrative port of the reference node.</summary>
internal sealed class AdminApi(HttpClient http, Uri address, string token) : IAdminApi
{
    /// <summary>Enough for a leadership transfer or a commit. Other faults wait meanwhile.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    public Task<AdminReply> TransferAsync(string? to, CancellationToken cancellation) =>
        PostAsync("/transfer", JsonSerializer.Serialize(new TransferRequest(to), AdminJson.Default.TransferRequest), cancellation);

    public Task<AdminReply> ChangeMembersAsync(string change, string node, CancellationToken cancellation) =>
        PostAsync("/members", JsonSerializer.Serialize(new MembersRequest(change, node), AdminJson.Default.MembersRequest), cancellation);

    public Task<AdminReply> SnapshotAsync(CancellationToken cancellation) =>
        PostAsync("/snapshot", "{}", cancellation);

    /// <summary>Without a valid answer the outcome of the request is unknown.</summary>
    private async Task<AdminReply> PostAsync(string path, string json, CancellationToken cancellation)
    {
        using var soon = StepClock.WithTimeout(RequestTimeout, cancellation);
        using var body = new StringContent(json, Encoding.UTF8, "application/json");
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(address, path)) { Content = body };
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        try
        {
            using var answer = await http.SendAsync(request, soon.Token);
            return await answer.Content.ReadFromJsonAsync(AdminJson.Default.AdminReply, soon.Token) ?? new AdminReply.Unknown("an empty answer");
        }
        catch (Exception silent) when (NoAnswerErrors.Is(silent))
        {
            cancellation.ThrowIfCancellationRequested();
            return new AdminReply.Unknown(
                silent is OperationCanceledException ? $"no answer within {RequestTimeout.TotalSeconds} s" : silent.Message);
        }
    }
}
