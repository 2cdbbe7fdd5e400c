namespace RaftTorture.Lockstep;

/// <summary>Distinguishes a real failure from one that the harness has caused by letting the wall clocks drift apart.</summary>
/// <remarks>
/// Lockstep advances only the clock of the node that acts, and some systems exit or reject messages if their peers' clocks are off. Wall
/// clocks are not synchronized by default, because that would fire the timers of every node that reads the wall clock.
/// </remarks>
internal static class ClockDriftControl
{
    public const string Advice = "If the nodes compare their clocks, set 'wall-clocks: synchronized' in the target file";

    /// <summary>Runs the calibration. If it fails while the clocks are apart, runs it again with synchronized wall clocks.</summary>
    /// <returns>Null if the first calibration passed. Otherwise, why the system cannot be tested with this target file.</returns>
    public static string? Measure(Conductor c)
    {
        var isSuspect = c is { Abilities: { OwnsClocks: true, SynchronizesWallClocks: false }, WasDisturbed: false };
        Exception failure;
        try
        {
            c.Supervisor.SuspectsClockDrift = isSuspect;
            Calibration.Measure(c);
            return null;
        }
        catch (Exception thrown) when (thrown is ExitDuringDriftException
            || (isSuspect && thrown is FindingException { IsUnavailability: true } && IsApart(c)))
        {
            failure = thrown;
        }
        finally
        {
            c.Supervisor.SuspectsClockDrift = false;
        }

        var why = $"the cluster failed while the harness had moved its wall clocks {c.Supervisor.ClockDriftNs / 1e9:0.0} s apart, and "
            + $"worked when they were synchronized. {Advice}. The failure was: {failure.Message}";
        RunControl(c, (failure as ExitDuringDriftException)?.Nodes ?? []);

        // The failure may be an intermittent bug instead, so a later calibration that passes must not make the verdict valid.
        if (failure is ExitDuringDriftException)
            c.Checks.Waive(Waivers.ClockDrift, why);
        return why;
    }

    /// <summary>Whether the clocks differ by more than the one tick that a round of ticks leaves between them.</summary>
    private static bool IsApart(Conductor c) => c.Supervisor.ClockDriftNs > c.Profile.TickAfter(long.MaxValue) + Supervisor.MaxClockSkewNs;

    /// <param name="exited">
    /// The nodes that exited; none if the cluster stalled instead. If the control run fails too, each exit counts as a crash.
    /// </param>
    private static void RunControl(Conductor c, IReadOnlyList<Member> exited)
    {
        var hasPassed = false;
        try
        {
            c.Profiler.Calibrate(new());
            c.Cluster.Nodes.SynchronizeWallClocks();
            foreach (var node in exited)
                c.Processes.Restart(node, tail: null);
            Calibration.Measure(c);
            hasPassed = true;
        }
        finally
        {
            c.Profiler.Calibrate(new());
            foreach (var node in hasPassed ? [] : exited)
                c.Cluster.ExcuseExit(node.Name, isExcused: false);
        }
    }
}
