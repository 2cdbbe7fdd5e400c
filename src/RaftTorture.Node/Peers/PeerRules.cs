using System.Threading.Channels;
using RaftTorture.Raft;

namespace RaftTorture.Node.Peers;

/// <summary>
/// How a node keeps one peer from holding up the others. Small named functions as in <see cref="RaftRules"/>, so that a mutant can break
/// exactly one.
/// </summary>
public class PeerRules
{
    /// <summary>The correct rules.</summary>
    public static readonly PeerRules AsWritten = new();

    /// <summary>A full send queue drops the message, because the event loop must not wait for a peer.</summary>
    public virtual void Enqueue(ChannelWriter<Message> queue, Message message) => queue.TryWrite(message);

    /// <summary>A caller leaves its place among the unidentified ones when it has greeted, and also when it is gone before that.</summary>
    public virtual bool FreesPlace(bool hasGreeted) => true;

    /// <summary>The next caller is accepted at once, because this one may never finish its greeting.</summary>
    /// <param name="greeting">Completes when this caller has greeted or is gone.</param>
    public virtual Task BeforeNextCaller(Task greeting) => Task.CompletedTask;
}
