using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.ModelChecking;

/// <summary>
/// Traces a violation back to the initial state and describes each step and the state changes that it caused, in the terms of the paper.
/// </summary>
internal sealed class CounterexampleFormatter(ModelBounds bounds, NodeStateCache nodes, ModelState model, PossibleSteps possibleSteps, StateTable states)
{
    /// <param name="last">The index of the state before the last step.</param>
    /// <param name="broken">The violation that the last step caused.</param>
    public Counterexample Tell(int last, InvariantBrokenException broken)
    {
        var told = new List<string> { Tell(states[last].ToArray(), () => model.Broken is not null) };
        for (var state = last; states.ParentOf(state) >= 0; state = states.ParentOf(state))
        {
            var after = states[state].ToArray();
            told.Add(Tell(states[states.ParentOf(state)].ToArray(), () => model.Broken is null && model.Row.SequenceEqual(after)));
        }

        told.Reverse();
        return new Counterexample(broken.Invariant, broken.What, told);
    }

    /// <summary>
    /// Describes the step from a parent state to its child. The table stores only the parent, so its steps are replayed until one leads to
    /// the child.
    /// </summary>
    private string Tell(int[] before, Func<bool> isIt) => Tell(possibleSteps.Play(before).First(_ => isIt()), before);

    private string Tell(Move move, int[] before)
    {
        var changes = bounds.Ids.SelectMany(id => ChangesOf(nodes.States[before[id.Value - 1]].View, nodes.States[model.Row[id.Value - 1]].View)).ToArray();
        return $"{Of(nodes.Inputs[move.Input], move)}{NetworkOf(move)}{(changes.Length == 0 ? "" : ": ")}{string.Join(", ", changes)}";
    }

    private static string Of(NodeInput input, Move move) => input switch
    {
        NodeInput.ElectionTimeout => $"n{move.Node + 1} starts an election",
        NodeInput.Heartbeat => $"n{move.Node + 1} sends heartbeats",
        NodeInput.Restart => $"n{move.Node + 1} crashes and restarts",
        NodeInput.Propose => $"n{move.Node + 1} is asked to append a command",
        NodeInput.Read => $"n{move.Node + 1} is asked to read",
        NodeInput.Remove remove => $"n{move.Node + 1} is asked to remove {remove.Member}",
        NodeInput.Hear hear => $"{(move.IsLoss ? "lost" : "delivered late")}: {Of(hear.Message)}",
    };

    /// <summary>Describes which nodes can communicate and which message is late, as in <c> [with n2 n3; late: ...]</c>.</summary>
    private string NetworkOf(Move move)
    {
        if (move.Group == 0)
            return "";
        var others = bounds.Ids.Where(id => id.Value - 1 != move.Node && (move.Group & (1 << (id.Value - 1))) != 0).ToArray();
        var text = others.Length == 0 ? "alone" : $"with {string.Join(' ', others)}";
        if (model.Delayed != Move.None)
            text += $"; {(move.IsDoubled ? "duplicated, one late" : "late")}: {Of(((NodeInput.Hear)nodes.Inputs[model.Delayed]).Message)}";
        return $" [{text}]";
    }

    private static string Of(Message message)
    {
        var said = message switch
        {
            Message.RequestVote asked => $"vote for me, my log ends at {asked.LastLogIndex}@{asked.LastLogTerm}",
            Message.VoteReply reply => reply.IsGranted ? "granted" : "refused",
            Message.AppendEntries { Entries.IsEmpty: true } append => $"a heartbeat after {append.PreviousIndex}@{append.PreviousTerm}",
            Message.AppendEntries append => $"append {string.Join(' ', append.Entries)} after {append.PreviousIndex}@{append.PreviousTerm}",
            Message.AppendReply { IsSuccess: true } reply => $"accepted up to {reply.MatchIndex}",
            Message.AppendReply reply => $"no match at {reply.RejectedIndex}",
            _ => message.GetType().Name,
        };
        return $"{message.From} to {message.To} in term {message.Term} \"{said}\"";
    }

    private static IEnumerable<string> ChangesOf(NodeView before, NodeView after)
    {
        if ((before.Role, before.Term) != (after.Role, after.Term))
            yield return $"{after.Id} {(after.Role == Role.Leader ? "leads" : after.Role == Role.Follower ? "follows in" : "campaigns in")} term {after.Term}";
        if (!before.Log.SequenceEqual(after.Log))
            yield return $"{after.Id} holds {string.Join(' ', after.Log)}";
        if (after.CommitIndex > before.CommitIndex)
            yield return $"{after.Id} has committed {after[after.CommitIndex]}";
    }
}
