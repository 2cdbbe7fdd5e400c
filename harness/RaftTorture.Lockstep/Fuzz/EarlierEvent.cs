using static RaftTorture.Lockstep.SetupFailedException;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Something that happens to a node before an episode, and may leave stale state behind.</summary>
/// <param name="Run">Applies the event to a follower of a healthy cluster.</param>
/// <param name="Command">The operator command that it needs; null for none.</param>
internal sealed record EarlierEvent(string Name, TriggerClass Trigger, Action<EpisodeRun, Member> Run, string? Command = null)
{
    public static ImmutableArray<EarlierEvent> All { get; } =
    [
        new("led", TriggerClass.LeaderChange, (run, node) => MakeLeader(run.Conductor, node)),
        new("restart", TriggerClass.PowerCut, Restart),
        new("snapshot", TriggerClass.Snapshot, TakeSnapshot, Commands.Snapshot),
        new("install", TriggerClass.SnapshotInstall, LogActivities.InstallBefore),
        new("rejoin", TriggerClass.MembershipChange, Rejoin, Commands.Remove),
    ];

    public bool Restarts => Trigger is TriggerClass.PowerCut or TriggerClass.MembershipChange;

    public bool NeedsSnapshots => Trigger == TriggerClass.SnapshotInstall;

    /// <summary>Runs the earlier events of an episode, and then restores the original leader.</summary>
    public static void Build(EpisodeRun run)
    {
        var (c, leader, second, third) = run;
        if (!run.Start.EarlierEvents.Any())
            return;
        foreach (var (role, past) in run.Start.EarlierEvents)
        {
            var node = new[] { leader, second, third }[role];
            if (c.Stabilize() == node)
                MakeLeader(c, node == leader ? second : leader);
            c.WasDisturbed |= past.Restarts;
            past.Run(run, node);
        }

        if (c.Stabilize() != leader)
            MakeLeader(c, leader);
        c.EqualizeLogs(leader);
    }

    public bool IsPossible(LockstepAbilities abilities) => abilities.Has(Command) && !(Restarts && abilities.WhyNoRestart is not null);

    public override string ToString() => Name;

    private static void MakeLeader(Conductor c, Member node)
    {
        Require(c.TryMakeLeader(node), $"{node} did not become the leader");
        c.AddToTimeline($"{node} is made the leader{c.ForTerm(node)}.");
    }

    private static void Restart(EpisodeRun run, Member node)
    {
        run.States.Compare(node);
        run.Conductor.Processes.Restart(node, PowerTail.Metadata);
    }

    private static void Rejoin(EpisodeRun run, Member node) => run.Members.Reach(run.Members.Require(node), Stage.Done);

    private static void TakeSnapshot(EpisodeRun run, Member node) =>
        Require(LogActivities.TryCompact(run.Conductor, node, run.Conductor.Others(node)), $"{node} took no snapshot");
}
