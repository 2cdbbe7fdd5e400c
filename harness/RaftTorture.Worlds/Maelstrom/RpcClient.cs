using System.Text.Json.Nodes;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>A client that always uses the same node.</summary>
internal sealed class RpcClient(MessageClient caller, MaelstromNode node, IRpcs rpcs, ProtocolMistakes mistakes) : IClient
{
    public string AnsweredBy => node.Id;

    public Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline) => AskAsync(operation, rpcs.Of(operation), deadline);

    /// <summary>Sends one request of an operation.</summary>
    /// <remarks>Nothing is sent to a node that is down, because a delayed message could reach it after its restart.</remarks>
    public async Task<Completion> AskAsync(Operation operation, Rpc rpc, CancellationToken deadline)
    {
        if (node.Process is not { IsAlive: true })
            return new Completion.Fail($"{node.Id} is down");
        try
        {
            var reply = await caller.AskAsync(node.Id, rpc.Request, deadline);
            return ReplyInterpreter.CompletionOf(operation, rpc, reply) ?? Misunderstood(operation, rpc, reply);
        }
        catch (OperationCanceledException)
        {
            return ReplyInterpreter.Unclear(operation, "no answer in time");
        }
    }

    public ValueTask DisposeAsync()
    {
        caller.Dispose();
        return ValueTask.CompletedTask;
    }

    private Completion Misunderstood(Operation operation, Rpc rpc, JsonObject reply)
    {
        var answer = ProtocolMistakes.Quoted(reply.ToJsonString());
        mistakes.Add(
            node.Id, Mistake.WrongReply, $"replied to {operation.F} with {answer}, which is not a valid {rpc.ReplyType} in this workload");
        return ReplyInterpreter.Unclear(operation, $"not understood: {answer}");
    }
}

/// <summary>Maps a reply to the outcome of its operation.</summary>
internal static class ReplyInterpreter
{
    private const int NoSuchKey = 20;

    /// <summary>The errors of <c>doc/protocol.md</c> that guarantee that nothing happened. Custom errors of a program guarantee nothing.</summary>
    private static readonly ImmutableArray<int> Definite = [1, 10, 11, 12, 14, NoSuchKey, 21, 22, 30];

    /// <returns>Null if the reply does not have the form that the workload demands.</returns>
    public static Completion? CompletionOf(Operation operation, Rpc rpc, JsonObject reply)
    {
        var type = $"{reply["type"]}";
        return type == "error" ? OfError(operation, rpc, reply)
            : type == rpc.ReplyType && rpc.ResultOf(reply) is { } result ? new Completion.Ok(result)
            : null;
    }

    /// <summary>The completion if the outcome is unknown. A read counts as failed, because it has no effect.</summary>
    public static Completion Unclear(Operation operation, string words) =>
        operation.F == Functions.Read ? new Completion.Fail(words) : new Completion.Unknown(words);

    /// <remarks>
    /// As in Maelstrom, an error proves nothing about the value of a key: a node may refuse a request before it knows whether its data are current.
    /// </remarks>
    private static Completion OfError(Operation operation, Rpc rpc, JsonObject reply)
    {
        var code = (JsonValues.Of(reply["code"]) as Value.Number)?.Content;
        var words = $"{reply["code"]}: {reply["text"]}";
        return code == NoSuchKey && rpc.MayBeAbsent ? new Completion.Ok(Value.Absent)
            : Definite.Any(definite => definite == code) ? new Completion.Fail(words)
            : Unclear(operation, words);
    }
}
