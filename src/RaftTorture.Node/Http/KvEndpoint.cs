using System.Buffers;
using System.Diagnostics;
using System.IO.Pipelines;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using RaftTorture.Kv;
using RaftTorture.Kv.Api;

namespace RaftTorture.Node.Http;

/// <summary><c>POST /kv</c>: handles one <see cref="KvRequest"/> and returns a <see cref="KvReply"/>.</summary>
/// <remarks>All writes pass through here. For speed, the body is parsed in the pipe's buffer, and the reply is sent in one write.</remarks>
internal sealed class KvEndpoint(
    Inbox inbox, NodeOutbox outbox, IReadOnlyDictionary<NodeId, Uri> clients, long sessionTtlMs)
{
    /// <summary>Larger bodies are received only a few at a time, because they are kept in memory until they are complete.</summary>
    private const int MaxSmallBodyBytes = 64 * 1024;

    private static readonly TimeSpan SlotTimeout = TimeSpan.FromSeconds(10);

    private static readonly SemaphoreSlim LargeBodies = new(8);

    private long _lastRequestId;
    private long _answered;

    public long Answered => Interlocked.Read(ref _answered);

    /// <summary>The time from a complete request to its answer.</summary>
    public Histogram Latency { get; } = new();

    public async Task HandleAsync(HttpContext context)
    {
        var call = await ReadAsync(context.Request.BodyReader, context.RequestAborted);
        var start = Stopwatch.GetTimestamp();
        var reply = call is null
            ? new KvReply.Overloaded("the node is receiving too many large requests")
            : await AskAsync(call, context.RequestAborted);
        Interlocked.Increment(ref _answered);
        Latency.Observe(Stopwatch.GetElapsedTime(start));
        await WriteAsync(context.Response, reply);
    }

    /// <summary>Reads and parses the whole body. The server limits its size.</summary>
    /// <returns>Null if the body is large, and too many other large bodies are being received.</returns>
    private static async ValueTask<KvCall?> ReadAsync(PipeReader body, CancellationToken aborted)
    {
        var hasSlot = false;
        try
        {
            while (true)
            {
                var read = await body.ReadAsync(aborted);
                if (read.IsCompleted)
                {
                    var call = Parse(read.Buffer);
                    body.AdvanceTo(read.Buffer.End);
                    return call;
                }

                var isLarge = read.Buffer.Length > MaxSmallBodyBytes;
                body.AdvanceTo(read.Buffer.Start, read.Buffer.End);
                if (isLarge && !hasSlot && !(hasSlot = await LargeBodies.WaitAsync(SlotTimeout, aborted)))
                    return null;
            }
        }
        finally
        {
            if (hasSlot)
                LargeBodies.Release();
        }
    }

    private static KvCall Parse(ReadOnlySequence<byte> body)
    {
        try
        {
            var request = JsonSerializer.Deserialize(body.IsSingleSegment ? body.FirstSpan : body.ToArray(), KvJson.Default.KvRequest);
            return request is null ? new KvCall.Invalid("the body must be a JSON object; got null") : request.Interpret();
        }
        catch (JsonException e)
        {
            return new KvCall.Invalid($"the body is not a valid request: {e.Message}");
        }
    }

    private async ValueTask<KvReply> AskAsync(KvCall call, CancellationToken aborted)
    {
        if (call is KvCall.Invalid invalid)
            return new KvReply.BadRequest(invalid.Reason);
        var id = Interlocked.Increment(ref _lastRequestId);
        ClientRequest request = call switch
        {
            KvCall.Read read => new ClientRequest.Read(id, read.Key),
            KvCall.Write write => new ClientRequest.Write(id, write.Command),
            KvCall.Open => new ClientRequest.Write(id, new LogCommand.OpenSession(sessionTtlMs)),
            _ => throw new UnreachableException($"unknown call {call}"),
        };
        return (await outbox.AskAsync(inbox, request, aborted)).ToReply(Location);
    }

    private string? Location(NodeId leader) => clients.TryGetValue(leader, out var address) ? new Uri(address, "/kv").ToString() : null;

    private static async ValueTask WriteAsync(HttpResponse response, KvReply reply)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(reply, KvJson.Default.KvReply);
        response.StatusCode = reply.HttpStatus;
        response.ContentType = "application/json";
        response.ContentLength = body.Length; // Avoids a chunked reply.
        if (reply is KvReply.NotLeader { Location: { } location })
            response.Headers.Location = location;
        await response.BodyWriter.WriteAsync(body);
    }
}
