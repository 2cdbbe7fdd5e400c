using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;
using RaftTorture.Kv.Api;
using RaftTorture.Node.Options;
using RaftTorture.Node.Security;

namespace RaftTorture.Node.Http;

/// <summary>
/// The operations of the admin port. The bodies are <see cref="TransferRequest"/>, <see cref="MembersRequest"/> and
/// <see cref="AdminReply"/>.
/// </summary>
internal sealed class AdminEndpoints(Inbox inbox, NodeOutbox outbox, EventLoop loop)
{
    /// <summary>Admin request ids count down from 0, so that they never collide with client request ids, which count up.</summary>
    private long _lastRequestId;

    public Task TransferAsync(HttpContext context) =>
        AskAsync(context, AdminJson.Default.TransferRequest, (id, asked) => new ClientRequest.Transfer(id, asked.To is { } to ? NodeId.Parse(to) : null));

    public Task ChangeMembersAsync(HttpContext context) =>
        AskAsync(context, AdminJson.Default.MembersRequest, (id, asked) => new ClientRequest.ChangeMembers(id, ChangeOf(asked)));

    public Task SnapshotAsync(HttpContext context) =>
        AskAsync(context, AdminJson.Default.SnapshotRequest, (id, _) => new ClientRequest.Snapshot(id));

    public Task MembersAsync(HttpContext context)
    {
        var members = outbox.Configuration.Members.Select(member => new MemberDto(member.Id.ToString(), member.IsVoter ? "voter" : "learner", member.Address));
        return WriteAsync(context, StatusCodes.Status200OK, new MembersDto(loop.View.Leader?.ToString(), [.. members]), AdminJson.Default.MembersDto);
    }

    private async Task AskAsync<T>(HttpContext context, JsonTypeInfo<T> shape, Func<long, T, ClientRequest> request)
        where T : class
    {
        var reply = await ReplyAsync(context, shape, request);
        await WriteAsync(context, reply.HttpStatus, reply, AdminJson.Default.AdminReply);
    }

    private async Task<AdminReply> ReplyAsync<T>(HttpContext context, JsonTypeInfo<T> shape, Func<long, T, ClientRequest> request)
        where T : class
    {
        try
        {
            var asked = await JsonSerializer.DeserializeAsync(context.Request.Body, shape, context.RequestAborted);
            if (asked is null)
                return new AdminReply.BadRequest("the body must be a JSON object; got null");
            var id = Interlocked.Decrement(ref _lastRequestId);
            return ToReply(await outbox.AskAsync(inbox, request(id, asked), context.RequestAborted));
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            return new AdminReply.BadRequest($"the body is not a valid request: {e.Message}");
        }
    }

    private static AdminReply ToReply(ClientAnswer answer) => answer switch
    {
        ClientAnswer.Accepted => new AdminReply.Ok(),
        ClientAnswer.NotLeader notLeader => new AdminReply.NotLeader(notLeader.Leader?.ToString()),
        ClientAnswer.Refused refused => new AdminReply.Refused(refused.Reason),
        ClientAnswer.Unknown unknown => new AdminReply.Unknown(unknown.Reason),
        _ => throw new UnreachableException($"{answer} is not an answer to an admin request"),
    };

    private static MembershipChange ChangeOf(MembersRequest asked)
    {
        var node = NodeId.Parse(asked.Node);
        if (asked.Address is not null && asked.Change != MemberChange.AddLearner)
            throw new FormatException($"{asked.Change} takes no address");
        return asked.Change switch
        {
            MemberChange.AddLearner => new MembershipChange.AddLearner(node, Checked(asked.Address ?? "")),
            MemberChange.Promote => new MembershipChange.Promote(node),
            MemberChange.Demote => new MembershipChange.Demote(node),
            MemberChange.Remove => new MembershipChange.Remove(node),
            _ => throw new FormatException($"change must be {MemberChange.AddLearner}, {MemberChange.Promote}, {MemberChange.Demote} or {MemberChange.Remove}"),
        };
    }

    /// <summary>Returns the address, or throws if it is invalid. It is checked first because it will be stored in the log.</summary>
    private static string Checked(string address)
    {
        if (address.Length > 0)
            _ = OptionText.HostAndPort(address);
        return address;
    }

    private static Task WriteAsync<T>(HttpContext context, int status, T body, JsonTypeInfo<T> shape)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "application/json";
        return JsonSerializer.SerializeAsync(context.Response.Body, body, shape, context.RequestAborted);
    }
}

/// <summary>The HTTP port for operators. It is separate so that many clients cannot lock operators out, and it requires a token.</summary>
internal static class AdminHttpServer
{
    private const int MaxOperators = 16;
    private const int MaxUnauthenticated = 16;
    private const long MaxBodyBytes = 16 * 1024;

    public static HttpServer Open(NodePorts ports, ClusterTls? tls, AdminToken token, AdminEndpoints endpoints)
    {
        var unauthenticatedConnections = new UnauthenticatedConnections(MaxUnauthenticated);
        return new HttpServer(new IPEndPoint(ports.AdminBind, ports.AdminPort!.Value), MaxOperators + MaxUnauthenticated, MaxBodyBytes,
            tls, HandleAsync, unauthenticatedConnections);

        Task HandleAsync(HttpContext context)
        {
            if (!token.Admits(context.Request.Headers.Authorization))
                return RefuseAsync(context);
            unauthenticatedConnections.Remove(context.Connection.Id);
            return Handle(context, endpoints);
        }
    }

    private static Task Handle(HttpContext context, AdminEndpoints endpoints) => (context.Request.Method, context.Request.Path.Value) switch
    {
        ("POST", "/transfer") => endpoints.TransferAsync(context),
        ("POST", "/members") => endpoints.ChangeMembersAsync(context),
        ("POST", "/snapshot") => endpoints.SnapshotAsync(context),
        ("GET", "/members") => endpoints.MembersAsync(context),
        _ => PlainTextAnswer.AnswerAsync(context, StatusCodes.Status404NotFound,
            "not found; this port supports POST /transfer, POST /members, POST /snapshot and GET /members"),
    };

    private static Task RefuseAsync(HttpContext context)
    {
        context.Response.Headers.WWWAuthenticate = "Bearer";
        return PlainTextAnswer.AnswerAsync(context, StatusCodes.Status401Unauthorized, "this port requires the header Authorization: Bearer TOKEN");
    }
}
