using RaftTorture.Checking.Checkers;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Shrinking;

/// <summary>The event that made a finding inevitable: the last event whose removal makes the finding disappear.</summary>
/// <param name="Event">The message, election or fault. If no such event is decisive, it is the setting that is.</param>
/// <param name="IsPostponed">
/// Whether removing the event is only known to delay the finding. Nodes that keep running may repeat the mistake later.
/// </param>
public sealed record FindingCause(RunEvent Event, bool IsPostponed)
{
    /// <summary>
    /// How much longer a run without the event must stay free of the finding. A lost message is resent, so removing it may only delay the
    /// finding.
    /// </summary>
    private const int ExtraMs = 1_000;

    /// <summary>
    /// Removing an event also changes the random delays after it. To rule out luck, the run without the event must pass with this many
    /// different sets of delays.
    /// </summary>
    public const int Futures = 40;

    /// <summary>The number of runs with other seeds that show whether a finding depends on luck.</summary>
    private const int Reruns = 20;

    public long AtMs => Event.AtUs / 1000;

    public string Sentence => Event is RunEvent.Setting
        ? $"inevitable from the start, because {Event.Words}: otherwise the same run has no such finding"
        : $"inevitable from {AtMs} ms on, when {Event.Words}: without this, the same run {(IsPostponed ? "does not have the finding by then" : "has no such finding")}";

    /// <summary>Finds the cause by repeating the run without one event at a time, the last one first.</summary>
    /// <param name="failing">A run with a finding. The smaller the run, the more useful the result.</param>
    /// <param name="firstOf">Tests the candidate events. It returns null when the time is up.</param>
    /// <returns>Null if no single event is decisive. If the time is up, the last decisive fault, or null.</returns>
    public static FindingCause? Of(RunResult failing, ReplicaHooks hooks, FirstOf firstOf)
    {
        var finding = failing.Finding ?? throw new ArgumentException("this run has no finding", nameof(failing));
        var (events, requests) = EventsOf(failing.Plan, finding, hooks);

        // The cause of a liveness failure either happened before the faults ended, or keeps recurring.
        bool CanDecide(RunEvent each) => finding.Layer != Layer.Liveness || each.AtUs <= failing.Plan.FaultsForMs * 1_000L;
        return Latest(isPostponed: false)
            ?? (failing.FailsBeforeHeal ? Latest(isPostponed: true) : Last(Repeated(events), isPostponed: false))
            ?? DecidingSetting();

        // There are few faults, so the last decisive one is found quickly. Then only the events after it need to be tested.
        FindingCause? Latest(bool isPostponed)
        {
            var fault = Last(events.FindAll(each => CanDecide(each) && each is RunEvent.FaultStart or RunEvent.UnhealedFault), isPostponed);
            return Last(events.FindAll(each => CanDecide(each) && each.AtUs > (fault?.Event.AtUs ?? -1)), isPostponed)
                ?? fault
                ?? Last(requests.FindAll(each => CanDecide(each) && each.F != "read"), isPostponed)
                ?? Last(requests.FindAll(CanDecide), isPostponed);
        }

        // If the finding was just bad luck, any changed setting would make the run pass. So most other seeds must fail too.
        FindingCause? DecidingSetting() => HaveSameFinding(failing, failing.Plan, hooks, firstOf).Same > Reruns / 2
            ? Last([.. RunEvent.Setting.Of(failing.Plan)], isPostponed: false)
            : null;

        FindingCause? Last(IReadOnlyList<RunEvent> tried, bool isPostponed) =>
            firstOf(tried.Count, i => Enumerable.Range(0, Futures).All(future => new FindingCause(tried[^(i + 1)], isPostponed).Saves(failing, hooks, future))) is { } fromEnd
                ? new FindingCause(tried[^(fromEnd + 1)], isPostponed)
                : null;
    }

    /// <summary>
    /// Repeats a run with other seeds and without its faults, and describes the result. If no event is decisive, the bug may need no fault
    /// at all.
    /// </summary>
    /// <param name="failing">A run with a finding.</param>
    /// <param name="firstOf">Executes the runs. If the time is up, fewer are counted.</param>
    public static string Faultless(RunResult failing, ReplicaHooks hooks, FirstOf firstOf)
    {
        var (played, same) = HaveSameFinding(failing, failing.Plan with { Faults = [], HealsQuorumFirst = false, LeavesLeaderDeaf = false }, hooks, firstOf);
        return $"without any fault, {same} of {played} runs with other delays have the same finding";
    }

    /// <summary>Whether the run passes if this event is removed.</summary>
    /// <param name="future">The seed of the delays after the event; 0 keeps the run's own random numbers.</param>
    public bool Saves(RunResult failing, ReplicaHooks hooks, int future)
    {
        var isBeforeHeal = failing.FailsBeforeHeal;
        var plan = isBeforeHeal && !IsPostponed ? failing.Plan with { FaultsForMs = failing.Plan.FaultsForMs + ExtraMs } : failing.Plan;
        // A finding from the fault phase skips the recovery, in which random client operations may hit the same bug again.
        return PrepareWithoutEvent(plan, hooks, future).Play(recovers: !isBeforeHeal).Validity == Validity.Valid;
    }

    /// <summary>Prepares a run that is identical up to the event, and continues without it.</summary>
    private SimulatedRun PrepareWithoutEvent(RunPlan plan, ReplicaHooks hooks, int future)
    {
        var changed = Event switch
        {
            RunEvent.UnhealedFault fault => fault.Changed with { FaultsForMs = plan.FaultsForMs },
            RunEvent.Setting setting => setting.Changed with { FaultsForMs = plan.FaultsForMs, Seed = plan.Seed + (ulong)future },
            RunEvent.FaultStart fault => plan with { Faults = plan.Faults.RemoveAt(fault.Index) },
            _ => plan,
        };
        var run = new SimulatedRun(changed, hooks);
        var (cluster, number) = (run.Cluster, 0);
        cluster.Lets = (sentUs, message) => Event switch
        {
            RunEvent.Candidacy vote => !(message is Message.RequestVote && message.From == vote.Request.From && sentUs == vote.SentUs),
            RunEvent.Messages messages => !messages.Has(message),
            RunEvent.Arrival arrival => number++ != arrival.Number,
            _ => true,
        };
        if (Event is RunEvent.ClientRequest request)
            cluster.LetsRequest = (_, _, _, _) => number++ != request.Number;
        if (future > 0)
            cluster.Timeline.At(Event.AtUs, () => cluster.Network.ChangeDelays((ulong)future));
        return run;
    }

    private static (int Played, int Same) HaveSameFinding(RunResult failing, RunPlan plan, ReplicaHooks hooks, FirstOf firstOf)
    {
        var (played, same) = (0, 0);
        firstOf(Reruns, i =>
        {
            var run = SimulatedRun.Of(plan with { Seed = failing.Plan.Seed + 1 + (ulong)i }, hooks);
            Interlocked.Increment(ref played);
            if (run.Finding?.Signature == failing.Finding!.Signature)
                Interlocked.Increment(ref same);
            return false; // Never a match, so that all runs are executed.
        });
        return (played, same);
    }

    private static RunEvent[] Repeated(IEnumerable<RunEvent> events) =>
    [
        .. events.OfType<RunEvent.Arrival>().DistinctBy(arrival => (arrival.Message.From, arrival.Message.To, RunEvent.Messages.KindOf(arrival.Message)))
            .Select(arrival => new RunEvent.Messages(arrival.AtUs, arrival.Message)),
    ];

    /// <summary>
    /// All events that can be removed, in order of time. Client requests are listed separately and tried last, because it explains nothing
    /// that a stale read needs the read.
    /// </summary>
    private static (List<RunEvent> Events, List<RunEvent.ClientRequest> Requests) EventsOf(RunPlan plan, Finding finding, ReplicaHooks hooks)
    {
        var (events, requests) = (new List<RunEvent>(), new List<RunEvent.ClientRequest>());
        var (number, elections) = (0, new HashSet<(NodeId, long)>());
        var run = new SimulatedRun(plan, hooks);
        (run.Cluster.Lets, run.Cluster.LetsRequest) = (Arrived, Requested);
        run.Play();
        events.AddRange(plan.Faults.Select((fault, i) => new RunEvent.FaultStart(fault, i)).Where(fault => fault.Timed.AtMs <= finding.AtMs));
        if (finding.AtMs >= plan.FaultsForMs)
            events.AddRange(RunEvent.UnhealedFault.Of(plan));
        return ([.. events.OrderBy(each => each.AtUs)], requests);

        bool Requested(NodeId node, int client, string f, string key)
        {
            requests.Add(new RunEvent.ClientRequest(run.Cluster.Timeline.NowUs, requests.Count, node, client, f, key));
            return true;
        }

        bool Arrived(long sentUs, Message message)
        {
            var nowUs = run.Cluster.Timeline.NowUs;
            if (message is Message.RequestVote request && elections.Add((request.From, sentUs)))
                events.Add(new RunEvent.Candidacy(nowUs, sentUs, request));
            events.Add(new RunEvent.Arrival(nowUs, number++, message));
            return true;
        }
    }
}
