using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Guided;

/// <summary>Varies a plan slightly: it removes, moves or repeats some faults, or takes faults or settings from another plan.</summary>
internal sealed class PlanVariation(Prng prng)
{
    private readonly TellingSituations _situations = new(prng);

    /// <param name="other">Another plan, whose faults or settings may be taken over.</param>
    /// <returns>A valid plan with another seed.</returns>
    public RunPlan Of(RunPlan plan, RunPlan other)
    {
        for (var left = prng.Between(1, 3); left > 0; left--)
            plan = Step(plan, other);
        if (prng.OneIn(2)) // Plans that reach rare states have similar settings, but other bugs need different ones.
            plan = WithSettingsOf(SwarmPlanGenerator.Of((ulong)prng.Between(1, 999_999_999)), plan);
        return PlanLimits.Fit(plan with { Seed = (ulong)prng.Between(1, 999_999_999) });
    }

    private RunPlan Step(RunPlan plan, RunPlan other) => prng.Between(1, 8) switch
    {
        1 => plan with { Faults = [.. plan.Faults, .. other.Faults] },
        2 => plan with { Faults = [.. plan.Faults.Where(_ => prng.OneIn(2))] },
        3 => plan with { Faults = [.. plan.Faults, .. Part(plan.Faults).Select(timed => Moved(timed, Between(20, 1_000)))] },
        4 => plan with { Faults = PartMoved(plan.Faults, Between(-300, 300)) },
        5 => plan with
        {
            Faults = [.. plan.Faults.Select(timed => prng.OneIn(4) ? timed with { Fault = WithOtherDuration(timed.Fault) } : timed)],
        },
        6 => WithSettingsOf(other, plan),
        7 => _situations.Into(plan),
        _ => plan, // Only the seed changes.
    };

    /// <summary>Picks a few consecutive faults.</summary>
    private ImmutableArray<TimedFault> Part(ImmutableArray<TimedFault> faults)
    {
        if (faults.IsEmpty)
            return faults;
        var first = Between(0, faults.Length - 1);
        return [.. faults.Skip(first).Take(Between(1, 5))];
    }

    /// <summary>Returns all faults, with a few consecutive ones shifted in time.</summary>
    internal ImmutableArray<TimedFault> PartMoved(ImmutableArray<TimedFault> faults, int byMs)
    {
        var part = Part(faults);
        return faults.RemoveRange(part).AddRange(part.Select(timed => Moved(timed, byMs)));
    }

    private static TimedFault Moved(TimedFault timed, int byMs) => timed with { AtMs = timed.AtMs + byMs };

    private Fault WithOtherDuration(Fault fault) =>
        fault.ForMs == 0 ? fault : fault with { ForMs = Math.Max(1, fault.ForMs * Between(5, 20) / 10) };

    private RunPlan WithSettingsOf(RunPlan other, RunPlan plan) => prng.Between(1, 6) switch
    {
        1 => plan with { Climate = other.Climate },
        2 => plan with { Clients = other.Clients },
        3 => plan with { Nodes = other.Nodes, Spares = other.Spares, HealsQuorumFirst = other.HealsQuorumFirst, LeavesLeaderDeaf = other.LeavesLeaderDeaf },
        4 => plan with { SnapshotThreshold = other.SnapshotThreshold, EntriesKept = other.EntriesKept, SnapshotChunkBytes = other.SnapshotChunkBytes },
        5 => plan with
        {
            ReadMode = other.ReadMode,
            FollowerReads = other.FollowerReads,
            PreVoteAndCheckQuorum = other.PreVoteAndCheckQuorum,
            NoOpOnElection = other.NoOpOnElection,
        },
        _ => plan with
        {
            MaxFlushUs = other.MaxFlushUs,
            StartUs = other.StartUs,
            MaxEntriesPerAppend = other.MaxEntriesPerAppend,
            MaxEntriesInFlight = other.MaxEntriesInFlight,
        },
    };

    private int Between(int low, int high) => (int)prng.Between(low, high);
}
