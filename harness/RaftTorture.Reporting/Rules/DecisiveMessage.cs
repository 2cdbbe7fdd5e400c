using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Rules;

/// <summary>Guesses which message of a failed test matters most, and quotes it in the sentence of its step.</summary>
/// <remarks>Scenarios do not know what a message means, so the guess rests on where it lies and how unusual it is.</remarks>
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
            return steps; // Its files have caused that.
        var chosen = crash is null ? null : LastBeforeCrash(crash.Node, record);
        chosen ??= record.Plan.Episodes is null ? LastBeforeRestart(steps) ?? InTest(steps, all) : AtFault(steps, all);
        if (chosen is null || !all.Contains(chosen))
            return steps;

        // The last step is the finding, which other reports quote by itself or replace.
        var at = Math.Min(steps.FindIndex(step => step.Moves.Contains(chosen.Move)), steps.Count - 2);
        var sentence = $"{steps[at].Sentence} {Describe(chosen, all)}";
        return [.. steps[..at], steps[at] with { Sentence = sentence, Quoted = chosen }, .. steps[(at + 1)..]];
    }

    /// <summary>Returns the message that a node got in its last step before it crashed; null if that step was no delivery.</summary>
    private static SentMessage? LastBeforeCrash(string node, RunRecord record)
    {
        var made = record.Moves.SkipLast(1); // A crash ends the test when the next move is recorded, which is then not made.
        var inputs = made.Where(move => move.Kind is MoveKind.Release or MoveKind.Restart or MoveKind.Tick or MoveKind.Request);
        return MessagesIn(inputs.Where(move => (move.To ?? move.Node) == node).TakeLast(1)).LastOrDefault();
    }

    /// <summary>If a rule is tested by a restart, returns the last message of that node before it: the promise that must survive.</summary>
    private static SentMessage? LastBeforeRestart(List<StoryStep> steps)
    {
        if (steps.Find(step => step.IsDecisive)?.Moves.FirstOrDefault(move => move.Kind == MoveKind.Restart) is not { } restart)
            return null;
        var earlier = steps.SelectMany(step => step.Moves).TakeWhile(move => move != restart);
        return MessagesIn(earlier).FindLast(sent => IsDelivered(sent) && sent.Move.Node == restart.Node);
    }

    /// <summary>Chooses among the deliveries of the step that tests a rule, and those that lead straight to the finding.</summary>
    private static SentMessage? InTest(List<StoryStep> steps, List<SentMessage> all)
    {
        var rest = steps.SkipWhile(step => !step.IsDecisive).ToList();
        var tested = rest is [_, _] ? rest : rest.Take(1);
        return MostUnusual(MessagesIn(tested.SelectMany(step => step.Moves)).FindAll(IsDelivered), all);
    }

    /// <summary>Chooses among the messages of the step with the fault and of the one before; without a fault, among all.</summary>
    private static SentMessage? AtFault(List<StoryStep> steps, List<SentMessage> all)
    {
        var around = steps.FindLastIndex(step => step.IsDecisive) is >= 0 and var fault ? steps[..(fault + 1)].TakeLast(2) : steps;
        return MostUnusual(MessagesIn(around.SelectMany(step => step.Moves)), all);
    }

    /// <summary>Prefers a message that was delayed, then a request, then the rarest name and shape, then the latest.</summary>
    private static SentMessage? MostUnusual(List<SentMessage> candidates, List<SentMessage> all)
    {
        var delayed = all.Where(sent => sent.Move.Kind == MoveKind.Park).Select(sent => sent.Id).ToHashSet();
        var (names, shapes) = (all.CountBy(sent => sent.Message.Name).ToDictionary(), all.CountBy(sent => sent.Shape).ToDictionary());
        return Enumerable.Reverse(candidates).MinBy(sent =>
            (!delayed.Contains(sent.Id), sent.Message.Kind == PeerMessageKind.Reply, names[sent.Message.Name], shapes[sent.Shape]));
    }

    private static string Describe(SentMessage chosen, List<SentMessage> all)
    {
        var (move, message) = chosen;
        var replies = all.Where(sent => sent.Move.Connection == move.Connection && sent.Move.Node == move.To
            && sent.Message is { Kind: PeerMessageKind.Reply, Call: not null } && sent.Message.Call == message.Call);

        // A streaming call has many replies, and nothing says which one belongs to this request.
        var isStream = all.Exists(sent => sent.Id != chosen.Id && sent.Message.Call == message.Call
            && (sent.Move.Connection, sent.Move.Node) == (move.Connection, move.Node));
        var reply = !isStream && replies.FirstOrDefault()?.Message.Fields is { Length: > 0 } fields ? $", which replies {fields}" : "";
        return $"The decisive message is probably {message.Summary} from {move.Node} to {move.To}{reply}.";
    }

    private static bool IsDelivered(SentMessage sent) => sent.Move.Kind == MoveKind.Release;

    private static List<SentMessage> MessagesIn(IEnumerable<LockstepMove> moves) =>
        [.. SentMessage.AllIn(moves).Where(sent => sent.IsDecoded && !sent.Message.IsPartial)];
}
