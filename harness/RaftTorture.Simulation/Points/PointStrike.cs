using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Nodes;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Points;

/// <summary>A fault at a crash point of a recorded run.</summary>
public sealed record PointStrike(PassedPoint Point, Fault.StrikePoint Fault, PointRecording Recording)
{
    /// <summary>The name that selects the recorded run itself, without a fault.</summary>
    public const string None = "none";

    /// <summary>How long crashed nodes stay down, milliseconds. The others can elect a leader and take snapshots meanwhile.</summary>
    private const int DownMs = 400;

    /// <summary>How long all nodes run after the restart before they lose power together, milliseconds.</summary>
    private const int UpMs = 100;

    /// <summary>How long the power is off, milliseconds.</summary>
    private const int OffMs = 10;

    /// <summary>How late a message is, milliseconds: enough for others to overtake it.</summary>
    private const int LateMs = 60;

    /// <summary>
    /// How long a node stays down if it loses its disk and no second node crashes, milliseconds. It is back before the replies to its last
    /// requests arrive.
    /// </summary>
    private const int WipedMs = 1;

    /// <summary>The kinds of faults, in the order in which they alternate.</summary>
    private static readonly ImmutableArray<PointFaultKind> Kinds =
        [PointFaultKind.Lose, PointFaultKind.Repeat, PointFaultKind.Late, PointFaultKind.Wipe, PointFaultKind.Power, PointFaultKind.Kill];

    /// <summary>The name of the fault, such as <c>power n2+n3 before flush /log-* 4 during election</c>.</summary>
    public string Text => Recording.Scene.TextOf((Fault.Strike with { Step = Point.Step }).TextFor($"{Fault.Aim}{(Fault.With is { } other ? $"+{other}" : "")}"));

    /// <summary>
    /// Returns the plan that repeats the recorded run up to the fault. The crashed nodes restart, and later all nodes lose power, because
    /// the recovered state must be durable too. The cluster must then accept requests and converge. After a lost disk or a late message
    /// there is no such power cut.
    /// </summary>
    public RunPlan Plan()
    {
        var againMs = Point.AtMs + Fault.ForMs + UpMs;
        var plan = Recording.Run.Plan.Until(againMs + OffMs);
        var strike = new TimedFault(Recording.Scene.StartOf(Point.Step), Fault);
        var faults = Fault.Strike.Effect switch
        {
            PointFaultKind.Repeat or PointFaultKind.Late => plan.Faults,
            PointFaultKind.Wipe => [.. plan.Faults.Where(fault => !ChangesMembers(fault))],
            _ => plan.Faults.Add(new TimedFault(againMs, new Fault.Blackout(OffMs))),
        };
        // This fault goes first, because the fault that starts the step already passes points.
        return plan with { Faults = [.. faults.Prepend(strike).OrderBy(fault => fault.AtMs)] };
    }

    /// <summary>Finds the plan of a fault by its name.</summary>
    /// <param name="seed">The seed of the recorded run.</param>
    /// <param name="text">The <see cref="Text"/> of the fault, or <see cref="None"/> for the recorded run.</param>
    /// <returns>Null if no node passes such a point.</returns>
    public static RunPlan? Find(ulong seed, ReplicaHooks hooks, string text)
    {
        var recording = PointRecording.Of(PointScene.Named(text), seed, hooks);
        return text == recording.Scene.TextOf(None) ? recording.Run.Plan : Of(recording).FirstOrDefault(strike => strike.Text == text)?.Plan();
    }

    /// <summary>
    /// Lists the faults at all points of the recorded runs, the most promising first. Busy scenes come first, because more happens in them.
    /// The kinds of faults alternate, so that a few tests cover a lot. Within a kind, first passes come before later ones, and rare
    /// operations before frequent ones. Late steps come before early ones, because nodes have more to lose by then. Disks are wiped during
    /// elections first, because they then hold a vote that others rely on.
    /// </summary>
    public static ImmutableArray<PointStrike> Of(params IEnumerable<PointRecording> recordings) =>
    [
        .. recordings.SelectMany(ByKind)
            .OrderBy(each => each.Strike.Recording.Scene == PointScene.StepByStep)
            .ThenBy(each => each.Turn)
            .ThenBy(each => each.Strike.Fault.With is null)
            .ThenBy(each => Kinds.IndexOf(each.Strike.Fault.Strike.Effect))
            .Select(each => each.Strike),
    ];

    private static IEnumerable<(PointStrike Strike, int Turn)> ByKind(PointRecording recording)
    {
        var passes = recording.Points.CountBy(point => point.Point).ToDictionary();
        return Each(recording)
            .OrderBy(strike => strike.Point.Number)
            .ThenByDescending(strike => recording.Scene.StartOf(strike.Point.Step))
            .ThenByDescending(strike => strike.Fault.Strike.Effect == PointFaultKind.Wipe && IsOfElection(strike.Point))
            .ThenBy(strike => passes[strike.Point.Point])
            .ThenByDescending(strike => strike.Point.AtMs)
            .GroupBy(strike => (strike.Fault.Strike.Effect, strike.Fault.With is null))
            .SelectMany(kind => kind.Select((strike, turn) => (strike, turn)));
    }

    private static IEnumerable<PointStrike> Each(PointRecording recording) =>
        from point in recording.Points
        where recording.Scene.IsStruckAt(point.Number)
        from strike in StrikesAt(point)
        from with in point.Other is { } other && !strike.IsOfMessage ? new FaultTarget?[] { new FaultTarget(other), null } : [null]
        select new PointStrike(point, new Fault.StrikePoint(new FaultTarget(point.Node), strike, with, DurationMs(strike, isAlone: with is null)), recording);

    private static IEnumerable<PointFault> StrikesAt(PassedPoint point)
    {
        var strike = new PointFault(PointFaultKind.Power, point.Point) { Number = point.Number };
        yield return strike;
        yield return strike with { IsAfter = true };
        yield return strike with { Effect = PointFaultKind.Kill };
        yield return strike with { Effect = PointFaultKind.Kill, IsAfter = true };
        if (point.Point.Action == SystemCallKind.Flush)
            yield return strike with { Effect = PointFaultKind.Lose };
        if (point.Point.Action != SystemCallKind.Send)
            yield break;
        if (point.Step < ClusterActivity.Membership) // ChangesMembers explains why a wipe needs a stable membership.
            yield return strike with { Effect = PointFaultKind.Wipe, IsAfter = true };
        if (point.Point.File == SimulatedNode.ToClient)
            yield break;
        yield return strike with { Effect = PointFaultKind.Repeat };
        yield return strike with { Effect = PointFaultKind.Late };
    }

    private static bool IsOfElection(PassedPoint point) => point.Point.File is nameof(Message.RequestVote) or nameof(Message.VoteReply);

    /// <summary>
    /// Whether a fault is a membership change. Those are not combined with a lost disk: a new member does not know the old disk id of
    /// another one, so committed data could be lost.
    /// </summary>
    private static bool ChangesMembers(TimedFault fault) => fault.Fault is Fault.ChangeMembers;

    private static int DurationMs(PointFault strike, bool isAlone) => strike.IsOfMessage ? LateMs : isAlone && strike.Effect == PointFaultKind.Wipe ? WipedMs : DownMs;
}
