using RaftTorture.Reporting.Messages;

namespace RaftTorture.Reporting.Rules;

/// <summary>A message, with the action that delivered, delayed or lost it.</summary>
internal sealed record SentMessage(LockstepMove Move, PeerMessage Message)
{
    /// <summary>Identifies the message across all actions that carry a part of it.</summary>
    public (int? Connection, string? Sender, long End, long? Call, string Fields) Id =>
        (Move.Connection, Move.Node, Message.End, Message.Call, Message.Fields);

    /// <inheritdoc cref="MessageLabel.ShapeOf"/>
    public string Shape => MessageLabel.ShapeOf(Message);

    public bool IsDecoded => Message.Kind is PeerMessageKind.Message or PeerMessageKind.Reply;

    public static IEnumerable<SentMessage> AllIn(IEnumerable<LockstepMove> moves) =>
        moves.SelectMany(move => move.Messages ?? [], (move, message) => new SentMessage(move, message));
}
