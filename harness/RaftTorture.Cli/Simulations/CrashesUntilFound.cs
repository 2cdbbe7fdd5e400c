using RaftTorture.Replica;
using RaftTorture.Simulation.Points;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Shrinking;

namespace RaftTorture.Cli.Simulations;

/// <summary>How many crashes it takes to find a bug: the crashes of all runs, divided by the number of findings.</summary>
/// <param name="Findings">How often it was found. The search begins anew after each finding.</param>
/// <param name="Runs">The number of runs in all searches, excluding the runs that only record the points.</param>
/// <param name="Crashes">How many times nodes were killed or lost power in all of them.</param>
internal sealed record CrashesUntilFound(int Findings, int Runs, long Crashes)
{
    private const int StrikesPerSeed = 500;

    private static readonly CrashesUntilFound Nothing = new(0, 0, 0);

    /// <summary>
    /// Injects the faults that <c>sim --points</c> tries first, at the points of runs without crashes, until the first finding. After the
    /// most promising faults it moves on to the next seed.
    /// </summary>
    /// <param name="enough">The number of findings after which it ends.</param>
    public static CrashesUntilFound ByPoints(ReplicaHooks hooks, ulong seed, int enough, int most, FirstOf firstOf)
    {
        var all = Nothing;
        for (; all.Findings < enough && all.Runs < most; seed++)
        {
            PointRecording[] recordings = [.. PointScene.Busy.Select(scene => PointRecording.Of(scene, seed, hooks))];
            var strikes = PointStrike.Of(recordings);
            all += recordings.Any(recording => recording.Run.Finding is not null)
                ? new CrashesUntilFound(1, 0, 0)
                : Search(Math.Min(StrikesPerSeed, most - all.Runs), i => SimulatedRun.Of(strikes[i].Plan(), hooks), firstOf);
        }

        return all;
    }

    /// <summary>Searches with random runs.</summary>
    /// <inheritdoc cref="ByPoints"/>
    public static CrashesUntilFound AtRandom(ReplicaHooks hooks, ulong seed, int enough, int most, FirstOf firstOf)
    {
        var all = Nothing;
        while (all.Findings < enough && all.Runs < most)
        {
            var first = seed + (ulong)all.Runs;
            all += Search(most - all.Runs, i => SimulatedRun.Of(SwarmPlanGenerator.Of(first + (ulong)i), hooks), firstOf);
        }

        return all;
    }

    public static CrashesUntilFound operator +(CrashesUntilFound one, CrashesUntilFound other) =>
        new(one.Findings + other.Findings, one.Runs + other.Runs, one.Crashes + other.Crashes);

    private static CrashesUntilFound Search(int count, Func<int, RunResult> play, FirstOf firstOf)
    {
        var crashes = new int[count];
        var first = firstOf(count, i =>
        {
            var run = play(i);
            crashes[i] = run.Crashes;
            return run.Finding is not null;
        });
        var runs = first + 1 ?? count;
        return new CrashesUntilFound(first is null ? 0 : 1, runs, crashes.Take(runs).Sum(each => (long)each));
    }
}
