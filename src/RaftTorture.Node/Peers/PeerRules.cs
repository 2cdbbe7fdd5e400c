using System.Threading.Channels;

namespace RaftTorture.Node.Peers;

/// <summary>
/// The rules that keep one slow peer from blocking the others. They are small named functions as in <see cref="RaftRules"/>, so that a
/// mutant can break exactly one.
/// </summary>
public class PeerRules
{
    /// <summary>The correct rules.</summary>
    public static readonly PeerRules AsWritten = new();

    /// <summary>A full send queue drops the message, because the event loop must not wait for a peer.</summary>
    public virtual void Enqueue(ChannelWriter<Message> queue, Message message) => queue.TryWrite(message);

    /// <summary>A connection frees its handshake slot when it completes the handshake, and also when it closes before that.</summary>
    public virtual bool FreesPlace(bool hasGreeted) => true;

    /// <summary>The next connection is accepted at once, because this one may never complete its handshake.</summary>
    /// <param name="greeting">Completes when this connection has completed its handshake or is closed.</param>
    public virtual Task BeforeNextCaller(Task greeting) => Task.CompletedTask;
}
