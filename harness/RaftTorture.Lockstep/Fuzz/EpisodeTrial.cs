using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Runs the episodes of a plan on one cluster, with an audit after each, until one of them fails.</summary>
/// <remarks>Unlike rules, it goes on cutting the power after a node did not start: that must be repeated and shrunk.</remarks>
internal sealed class EpisodeTrial(Plan plan, ILockstepCluster cluster, Habits known)
    : SteppedTrial(plan, cluster, known with { FailsAfterPowerCut = false })
{
    /// <summary>A trial with more episodes is one of the search, and a finding of it is run again by itself.</summary>
    private const int MaxEpisodesWithLogLines = 4;

    private readonly Episode[] _episodes = [.. (plan.Episodes ?? []).Select(Episode.Parse)];

    /// <summary>Of the episodes that have ended without a finding, in their order.</summary>
    public List<EpisodeOutcome> Outcomes { get; } = [];

    /// <summary>How many episodes have begun. If it is one more than the outcomes, the trial has ended in the last.</summary>
    public int Begun { get; private set; }

    public override bool KeepsLogLines => _episodes.Length <= MaxEpisodesWithLogLines;

    public override string? WhyUntestable() => Activity.WhyAllUntestable(Conductor.Abilities);

    protected override void Play()
    {
        var isUsable = true;
        foreach (var episode in _episodes.TakeWhile(_ => isUsable))
        {
            (Begun, HasBegun) = (Begun + 1, true);
            (var outcome, isUsable) = Play(episode);
            if (Audit.HasViolation(Conductor))
            {
                Situation = new Verdict(RuleOutcome.Situation, Validity.Valid, "built");
                return;
            }

            Outcomes.Add(outcome);
        }

        Situation = Outcomes.Find(outcome => outcome.WhyNot is not null) is not { WhyNot: { } why } first
            ? new Verdict(RuleOutcome.Situation, Validity.Valid, "every accident hit, and no audit found anything")
            : first.IsNeed ? Untestable(why) : NotBuilt(why);
    }

    /// <returns>Also whether another episode can follow on this cluster.</returns>
    private (EpisodeOutcome Outcome, bool IsUsable) Play(Episode episode)
    {
        var c = Conductor;
        var impossible = episode.Accidents.Select(each => each.Accident).FirstOrDefault(accident => !accident.IsPossible(c.Abilities));
        var missing = impossible is null ? null : $"{impossible} needs restarts or a command under 'operator' that this system lacks";
        if ((episode.Activity.WhyUntestable(c) ?? missing) is { } need)
            return (new EpisodeOutcome(episode, need) { IsNeed = true }, true);

        var leader = Outcomes is [.., { WhyNot: null }] && Service.LeaderAmong(c.All) is { } audited ? audited : c.Stabilize();
        c.EqualizeLogs(leader);
        c.Clients.Keys.Clear();
        c.BeginScenario();
        c.Say($"{leader} leads{(c.Habits.HasTerms ? $" term {leader.Term}" : "")}, and {Member.Names(c.Others(leader))} follow it.");
        var run = new EpisodeRun(c, episode, [leader, .. c.Others(leader)]);
        var failed = Build(run);
        if (!run.AllVote)
            return (new EpisodeOutcome(episode, failed?.Message), false);

        var gap = AuditAfter(run);
        var whyNot = failed?.Message ?? run.WhyMissed() ?? (gap is null ? null : WithConnections($"in the audit, {gap}"));
        return (new EpisodeOutcome(episode, whyNot)
        {
            IsNeed = failed is { IsNeed: true },
            Steps = [.. run.Steps],
            Accidents = [.. Accident.All.Where(each => each.IsPossible(c.Abilities) && !(each.NeedsLeader && episode.Activity.IsElection))],
        }, true);
    }

    private static NotBuiltException? Build(EpisodeRun run)
    {
        try
        {
            run.Activity.Script(run);
            return null;
        }
        catch (NotBuiltException failed)
        {
            run.Conductor.Say(failed.IsNeed ? $"The activity {failed.Message}." : $"{failed.Message}.");
            return failed;
        }
    }

    /// <summary>The first entries after an accident are links of the chains, so that it shows if a node skips them.</summary>
    private static string? AuditAfter(EpisodeRun run)
    {
        var c = run.Conductor;
        if (run.CurrentLeader is { } leader)
            c.Chains.TryExtend(leader, [.. run.Reachable.Except([leader])], Chains.Count, elections: 0.5);

        // A digest may be one of the log, and miss a wrong state. So each activity is once followed by reads of all nodes.
        var gap = Audit.Run(c, isShort: true, trustsDigests: run.IsDisturbed);
        foreach (var key in run.LargeKeys)
            c.Clients.Write(Service.LeaderAmong(c.All) ?? c.Stabilize(), key);
        return gap;
    }
}

/// <summary>What an episode without a finding has shown.</summary>
/// <param name="WhyNot">Null if the activity was built, each accident was seen to hit, and the audit was complete.</param>
internal sealed record EpisodeOutcome(Episode Episode, string? WhyNot)
{
    /// <summary>Whether the system, its description or the machine lacks something, so that another attempt is useless.</summary>
    public bool IsNeed { get; init; }

    /// <inheritdoc cref="EpisodeRun.Steps"/>
    public ImmutableArray<(StepId Step, int Bytes)> Steps { get; init; } = [];

    /// <summary>Those that are possible in its activity on this system.</summary>
    public ImmutableArray<Accident> Accidents { get; init; } = [];
}
