using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Delays messages of a leadership transfer, an election or a membership change, and delivers them during the next one.</summary>
/// <remarks>
/// A message arrives when its receiver has just sent something to its sender. An old reply then comes before the reply to a new request,
/// and an old request comes after a new one. In both cases the receiver is in the middle of the next transfer, election or change.
/// </remarks>
internal sealed class LateMessages(EpisodeRun run) : IStepWatcher
{
    /// <summary>Each delay costs the activity a retry, so more would keep it from reaching its later messages.</summary>
    private const int MaxDelays = 4;

    private readonly Conductor _c = run.Conductor;
    private Func<bool> _hasNextBegun = () => false;
    private int _delays;
    private bool _hasArrived;

    public static bool HasNext(Activity activity) =>
        activity is { IsElection: true } or { Command: Commands.Transfer or Commands.Remove, HasOneVoter: false, TestsScale: false };

    /// <summary>Delays the message of this step and of the next few. A message that is sent again is no step, and gets through.</summary>
    public FaultConfirmation Inject()
    {
        Delay();
        run.BeforeEachMessage += Delay;
        run.Afterwards.Add(RunNext);
        return () => _hasArrived;
    }

    public void BeforeDelivery(Burst burst)
    {
        if (!burst.HasMessage || !_hasNextBegun() || _c.Network.Unpark((burst.To, burst.From)) is [])
            return;
        (_hasArrived, _c.IsAtDecisiveStep) = (true, true);
        _c.AddToTimeline($"The delayed bytes from {burst.To} reach {burst.From}.");
        QuorumCheck.RequireVoter(_c, _c.Named(burst.From));
    }

    public void AfterStep()
    {
    }

    private void Delay()
    {
        if (_delays++ >= MaxDelays || run.Burst is not { } burst)
            return;
        var bytes = _c.Network.ParkAndCut(_c.Named(burst.From), _c.Named(burst.To), trickles: true).Sum(each => each.Bytes);
        _c.AddToTimeline($"{bytes:N0} bytes from {burst.From} to {burst.To} are delayed, and {burst.From} sees the connection close.");
    }

    private void RunNext()
    {
        _c.Watcher = this;
        try
        {
            if (!HasNext(run.Activity))
                Write(); // Shrinking moves the fault to such an activity, to see whether the failure needs the first one.
            else if (run.Activity.IsElection)
                Elect();
            else if (run.Activity.Command == Commands.Transfer)
                Transfer();
            else
                ChangeMembers();
        }
        finally
        {
            _c.Watcher = null;
        }

        _c.Network.Unpark();
        _c.Network.CloseHalfOpen();
    }

    private void Write()
    {
        Begin("Clients go on writing");
        if (run.CurrentLeader is { } leader)
            _c.WriteUntilOk(leader, [.. run.Reachable.Except([leader])], LongestTimeout);
    }

    /// <summary>Lets the winner of the first election campaign again. Another node has to depose it first.</summary>
    private void Elect()
    {
        _c.Deliver(run.Reachable);
        var candidate = run.CurrentLeader ?? run.Subject;
        Member[] voters = [.. run.Reachable.Except([candidate])];
        if (candidate.Leads && voters is [var rival, .. var rest] && _c.TryElect(rival, [candidate, .. rest]))
            _c.AddToTimeline($"{rival} is elected{_c.ForTerm(rival)}.");
        _c.Deliver(run.Reachable);
        if (candidate.Leads)
            return;
        _c.AddToTimeline($"{candidate} times out, and starts the next election.");

        // The messages wait for the real vote, because a mistake in a pre-vote does no harm.
        var term = run.Reachable.Max(node => node.Term);
        _hasNextBegun = () => !_c.HasTerms || candidate.Term > term;
        _c.TryElect(candidate, voters);
    }

    /// <summary>Repeats the transfer. If the first one has failed, the next goes to the other follower.</summary>
    private void Transfer()
    {
        var (leader, hasFailed) = (run.Leader, run.CurrentLeader == run.Leader);
        var successor = hasFailed ? run.Third : run.Second;
        if (!hasFailed && !_c.TryMakeLeader(leader))
            return;
        _c.Deliver(run.Reachable);
        Begin($"{leader} {(hasFailed ? "still leads" : "is made the leader again")}, and is asked to transfer leadership to {successor}");
        if (hasFailed)
            _c.Clients.Write(leader, Clients.UnreadKey); // The first successor takes no part in this transfer, but gets this entry.
        _c.Clients.Operate(leader, Commands.Transfer, successor);
        _c.Elapse(run.Reachable, _c.Profile.ElectionsFor(Commands.Transfer), () => CommandActions.HasTransferred(_c, leader, successor));
        _c.Deliver(run.Reachable);
    }

    /// <summary>Completes the change. The next is the following stage of its replacement, or else the removal of another member.</summary>
    private void ChangeMembers()
    {
        var changes = run.Members;
        if (changes.Open.ToList() is not [var first])
            return;
        changes.Reach(first, first.Stage + 1);
        var next = first.Stage == Stage.Done ? changes.Begin(run.Second) : first;
        if (next is null)
            return;
        _hasNextBegun = () => next is { Attempts: > 0, WasRefused: false } or { IsShown: true };
        changes.Reach(next, next.Stage == Stage.Empty ? Stage.Promoting : next.Stage + 1);
    }

    private void Begin(string sentence)
    {
        _c.AddToTimeline($"{sentence}.");
        _hasNextBegun = () => true;
    }
}
