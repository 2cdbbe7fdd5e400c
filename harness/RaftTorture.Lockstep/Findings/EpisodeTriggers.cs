using static RaftTorture.Lockstep.TriggerClass;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Finds the trigger classes that an episode contains, and builds the next weaker episode without one of them.</summary>
internal static class EpisodeTriggers
{
    /// <summary>
    /// The simplest activity with messages and disk calls. When shrinking drops an activity, its faults move to this one.
    /// </summary>
    private const string Simplest = "catch-up/behind", SimplestWithConflict = "catch-up/deposed";

    /// <summary>More entries than this count as a large batch.</summary>
    private const int FewEntries = 2 * Chains.Count;

    public static TriggerClass Of(IEnumerable<Episode> episodes) =>
        episodes.Aggregate(None, (all, each) => all | Of(each)).WithoutImplied();

    public static TriggerClass Of(FaultAt fault) =>
        fault is { Kind.IsolatesNode: true, Role: "leader" } ? LeaderChange : fault.Kind.Trigger;

    /// <summary>Returns the same episodes with one class weakened by one step, or removed if it has no weaker form.</summary>
    /// <returns>Null if the episodes cannot be expressed without that class.</returns>
    public static ImmutableArray<Episode>? Without(ImmutableArray<Episode> episodes, TriggerClass single)
    {
        ImmutableArray<Episode> weaker = [.. episodes.Select(each => Of(each).HasFlag(single) ? Without(each, single).Normalize() : each)];
        var keepsClass = weaker.Any(each => Of(each).WithoutImplied().HasFlag(single));
        var isInvalid = weaker.Any(each => Episode.WhyInvalid($"{each}") is not null);
        return keepsClass || isInvalid ? null : weaker;
    }

    /// <summary>Removes the faults and settings that the activity cannot have, and a limit for crashes that it no longer needs.</summary>
    public static Episode Normalize(this Episode episode)
    {
        var normalized = episode with
        {
            Faults = episode.Faults.RemoveAll(each => !each.Kind.Suits(episode.Activity) && each.Role is not null),
            Start = episode.Start.For(episode.Activity),
        };
        var unlimited = normalized with { Start = normalized.Start.Without(StartingState.Crash) };
        return Of(unlimited) == Of(normalized) ? unlimited : normalized;
    }

    private static TriggerClass Of(Episode episode)
    {
        var limit = episode.Start.WorstCrash;
        var parts = episode.Faults.Select(each => Of(each, limit)).Append(Of(episode.Activity, limit))
            .Concat(episode.Start.Settings.Select(each => OfSetting(each.Name, each.Value)));
        var classes = parts.Aggregate(None, (all, each) => all | each);
        var hasLimitedCrashes = limit != CrashLimit.Any && (classes & Triggers.Crashes) != None;
        var allowedCrashes = limit <= CrashLimit.Kill ? Restart : classes.WithImplied() & (PowerCut | Restart);
        return hasLimitedCrashes ? (classes & ~Triggers.Crashes) | allowedCrashes : classes;
    }

    /// <summary>Classifies a fault. Without its crashes, a disk fault still isolates another node, which is usually the leader.</summary>
    private static TriggerClass Of(FaultAt fault, CrashLimit limit) =>
        limit == CrashLimit.None && Of(fault) is TornWrite or DiskError ? LeaderChange : Of(fault);

    /// <summary>Classifies an activity. Without its crashes, a recovery still isolates the leader.</summary>
    private static TriggerClass Of(Activity activity, CrashLimit limit) => limit != CrashLimit.None ? activity.Trigger
        : activity is { IsRecovery: true, IsFirstStart: false } ? LeaderChange
        : activity.Trigger & ~Triggers.Crashes;

    private static TriggerClass OfSetting(string name, string value) => name switch
    {
        "values" or "buffer" or StartingState.TailValues or StartingState.Shared => LargeWrites,
        "lag" or "tail" => int.Parse(value, System.Globalization.CultureInfo.InvariantCulture) > FewEntries ? LargeWrites : None,
        "terms" or "ahead" => LeaderChange,
        _ => EarlierEvent.All.Where(each => value.Split('+').Contains(each.Name)).Aggregate(None, (all, each) => all | each.Trigger),
    };

    private static Episode Without(Episode episode, TriggerClass single) => single switch
    {
        TornWrite or DiskError => episode with { Start = episode.Start.WithWorstCrash(CrashLimit.PowerCut) },
        PowerCut => episode with { Start = episode.Start.WithWorstCrash(CrashLimit.Kill) },
        Restart => WithoutFaults(episode with { Start = episode.Start.WithWorstCrash(CrashLimit.None) }, PowerCut | Restart),
        LogCatchUp => episode.Faults.IsEmpty ? episode with { Activity = Episode.Parse("walk/three").Activity } : episode,
        _ => WithoutActivity(WithoutFaults(episode, single), single),
    };

    private static Episode WithoutFaults(Episode episode, TriggerClass classes)
    {
        var faults = episode.Faults.Select(each => classes == Snapshot && each.Kind.Name == "snapshot-power-cut"
            ? each with { Kind = FuzzFault.Named("power-cut") }
            : each);
        var settings =
            from setting in episode.Start.Settings
            let rest = string.Join('+', setting.Value.Split('+').Where(part => (OfSetting(setting.Name, part) & classes) == None))
            where rest != ""
            select (setting.Name, rest);
        var kept = faults.Where(each => (Of(each, episode.Start.WorstCrash) & classes) == None);
        return episode with { Faults = [.. kept], Start = new([.. settings]) };
    }

    private static Episode WithoutActivity(Episode episode, TriggerClass single)
    {
        var (activity, classes) = (episode.Activity, Of(episode.Activity, episode.Start.WorstCrash));
        if (!classes.HasFlag(single))
            return episode;
        var keepsConflict = activity.HasConflict && single != LogConflict;
        var declared = activity.Simpler.FirstOrDefault(each => each.Without == single).Episode;
        var simpler = Episode.Parse(declared ?? (keepsConflict ? SimplestWithConflict : Simplest));

        // The power cut at the end of the activity must stay.
        var losesPowerCut = classes.HasFlag(PowerCut) && !simpler.Activity.Trigger.HasFlag(PowerCut);
        var isReplacedByFault = !activity.TestsScale && episode.Faults.Any(each => each.Kind.Restarts);
        FaultAt[] powerCut = losesPowerCut && !isReplacedByFault ? [new(FuzzFault.Named("power-cut"), StepId.End)] : [];
        return episode with
        {
            Activity = simpler.Activity,
            Start = simpler.Start.Settings.Aggregate(episode.Start, (start, each) => start.With(each.Name, each.Value)),
            Faults = [.. episode.Faults, .. simpler.Faults, .. powerCut],
        };
    }
}
