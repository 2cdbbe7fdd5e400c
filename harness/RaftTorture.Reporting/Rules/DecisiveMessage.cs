using RaftTorture.Lockstep;

namespace RaftTorture.Reporting.Rules;

/// <summary>Adds to the timeline of a failed test the message at which the crash, the fault or the rule took effect.</summary>
/// <remarks>The harness cannot tell a vote from a keepalive, so it quotes nothing if messages of several kinds qualify.</remarks>
internal static class DecisiveMessage
{
    /// <returns>The same steps, so that their numbers do not depend on what could be decoded.</returns>
    public static List<StoryStep> Quote(List<StoryStep> steps, RunRecord record)
    {
        var all = MessagesIn(steps.SelectMany(step => step.Moves));
        if (all is [] || steps.Count < 2 || record.Verdict.Validity != Validity.Invalid)
            return steps;
        var crash = TrialFailure.AllIn(record.Verdict, episode: null).Select(failure => failure.Crash).FirstOrDefault();
        if (crash is { IsAtStart: true })
            return steps; // A crash at startup is caused by the node's files, not by a message.
        var quote = crash is null ? null : LastBeforeCrash(crash.Node, record);
        quote ??= record.Plan.Episodes is null ? AtRule(steps, all) : AtFault(steps);
        if (quote is not var (role, chosen) || !all.Contains(chosen))
            return steps;

        // The last step is the finding, which other reports quote by itself or replace.
        var at = Math.Min(steps.FindIndex(step => step.Moves.Contains(chosen.Move)), steps.Count - 2);
        var sentence = $"{steps[at].Sentence} {role} is {Describe(chosen, all)}.";
        return [.. steps[..at], steps[at] with { Sentence = sentence, Quoted = chosen }, .. steps[(at + 1)..]];
    }

    /// <summary>
    /// Returns the message that a node received in its last step before it crashed; null if that step was not a delivery.
    /// </summary>
    private static Quotation? LastBeforeCrash(string node, RunRecord record)
    {
        var made = record.Moves.SkipLast(1); // A crash ends the test when the next action is recorded, so that action never runs.
        var inputs = made.Where(move => move.Kind is MoveKind.Release or MoveKind.Restart or MoveKind.Tick or MoveKind.Request);
        var received = MessagesIn(inputs.Where(move => (move.To ?? move.Node) == node).TakeLast(1));
        return LastOfOneKind($"The last message that {node} receives", received);
    }

    /// <summary>Returns what a node sent before the rule restarted it, or else what the decisive step delivered.</summary>
    private static Quotation? AtRule(List<StoryStep> steps, List<SentMessage> all)
    {
        var decisive = steps.Find(step => step.IsDecisive)?.Moves ?? [];
        if (Array.Find(decisive, move => move.Kind == MoveKind.Restart) is { } restart)
        {
            var before = steps.TakeWhile(step => !step.IsDecisive).TakeLast(1).SelectMany(step => step.Moves)
                .Concat(decisive.TakeWhile(move => move != restart));
            var own = MessagesIn(before).FindAll(sent => IsDelivered(sent) && sent.Move.Node == restart.Node);
            return LastOfOneKind($"The last message before {restart.Node} restarts", own);
        }

        var delivered = MessagesIn(decisive).FindAll(IsDelivered);
        var delayed = all.Where(sent => sent.Move.Kind == MoveKind.Park).Select(sent => sent.Id).ToHashSet();
        return LastOfOneKind("The delayed message", delivered.FindAll(sent => delayed.Contains(sent.Id)))
            ?? LastOfOneKind("The last request in this step", delivered.FindAll(sent => sent.Message.Kind != PeerMessageKind.Reply));
    }

    /// <summary>Returns the message that the fault has lost or delayed. A restart loses messages only as a side effect.</summary>
    private static Quotation? AtFault(List<StoryStep> steps)
    {
        var moves = steps.FindLast(step => step.IsDecisive)?.Moves ?? [];
        return moves.Any(move => move.Kind == MoveKind.Restart) ? null
            : LastOfOneKind("The delayed message", MessagesIn(moves.Where(move => move.Kind == MoveKind.Park)))
            ?? LastOfOneKind("The lost message", MessagesIn(moves.Where(move => move.Kind == MoveKind.Lose)));
    }

    private static Quotation? LastOfOneKind(string role, List<SentMessage> candidates) =>
        candidates.DistinctBy(sent => sent.Shape).Count() == 1 ? new(role, candidates[^1]) : null;

    private static string Describe(SentMessage chosen, List<SentMessage> all)
    {
        var (move, message) = chosen;
        var replies = all.Where(sent => sent.Move.Connection == move.Connection && sent.Move.Node == move.To
            && sent.Message is { Kind: PeerMessageKind.Reply, Call: not null } && sent.Message.Call == message.Call);

        // A streaming call has many replies, and nothing says which one belongs to this request.
        var isStream = all.Exists(sent => sent.Id != chosen.Id && sent.Message.Call == message.Call
            && (sent.Move.Connection, sent.Move.Node) == (move.Connection, move.Node));
        var reply = !isStream && replies.FirstOrDefault()?.Message.Fields is { Length: > 0 } fields ? $", which replies {fields}" : "";
        return $"{message.Summary} from {move.Node} to {move.To}{reply}";
    }

    private static bool IsDelivered(SentMessage sent) => sent.Move.Kind == MoveKind.Release;

    private static List<SentMessage> MessagesIn(IEnumerable<LockstepMove> moves) =>
        [.. SentMessage.AllIn(moves).Where(sent => sent.IsDecoded && !sent.Message.IsPartial)];

    /// <param name="Role">Says why the message is quoted, such as "The lost message".</param>
    private sealed record Quotation(string Role, SentMessage Message);
}
