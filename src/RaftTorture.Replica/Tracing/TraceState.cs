namespace RaftTorture.Replica.Tracing;

/// <summary>
/// The node's state as the next trace line shows it. One step of the core can change many things. The tracer replays the changes one by one
/// here, so that each line shows the state right after its event.
/// </summary>
internal sealed class TraceState(TraceView view, LogIndex applied, Configuration configuration)
{
    public Term Term { get; private set; } = view.Term;

    public NodeId? VotedFor { get; set; } = view.VotedFor;

    public Role Role { get; private set; } = view.Role;

    public NodeId? Leader { get; set; } = view.Leader;

    public LogIndex CommitIndex { get; set; } = view.CommitIndex;

    public LogIndex LastIndex { get; set; } = view.LastIndex;

    public LogIndex AppliedIndex { get; set; } = applied;

    public Configuration Configuration { get; set; } = configuration;

    public long ElectionDeadlineMs { get; set; } = view.ElectionDeadlineMs;

    public void Become(Role role, Term term, NodeId? votedFor, NodeId? leader) => (Role, Term, VotedFor, Leader) = (role, term, votedFor, leader);

    /// <summary>Copies the core's actual state. If effects are missing from the trace, a reader can then see the gap.</summary>
    public void Settle(TraceView view)
    {
        Become(view.Role, view.Term, view.VotedFor, view.Leader);
        (CommitIndex, LastIndex) = (view.CommitIndex, view.LastIndex);
    }
}

/// <summary>The state of a core between two steps.</summary>
public readonly record struct TraceView(Term Term, NodeId? VotedFor, Role Role, NodeId? Leader, LogIndex CommitIndex, LogIndex LastIndex)
{
    /// <summary>When it starts an election unless it hears from a leader, in milliseconds on the clock of <see cref="NowMs"/>.</summary>
    public long ElectionDeadlineMs { get; init; }

    public long NowMs { get; init; }

    public static TraceView Of(RaftCore core) => new(core.Term, core.VotedFor, core.Role, core.Leader, core.CommitIndex, core.LastIndex)
    {
        ElectionDeadlineMs = core.ElectionDeadlineMs,
        NowMs = core.NowMs,
    };
}
