using System.Diagnostics;
using RaftTorture.Checking.Histories;
using RaftTorture.Engine.Sweeps;

namespace RaftTorture.Cli.Checks;

/// <summary>Checks a recorded run again according to its plan, and replaces its results and its report.</summary>
internal static class RunCheck
{
    /// <param name="target">A run directory.</param>
    /// <param name="options">Only the limits are used. The run's plan decides the rest.</param>
    /// <param name="notice">Receives notices about missing or incomplete files.</param>
    public static (CheckedFile File, RunRecord Record) Run(CheckTarget target, CheckOptions options, Action<string> notice)
    {
        var watch = Stopwatch.StartNew();
        var gaps = new List<string>();
        var recorded = RunDirectory.Load(target.Path, gaps.Add);
        var reading = watch.Elapsed;
        watch.Restart();
        var plan = recorded.Plan with
        {
            CheckSeconds = options.DeadlineSeconds ?? recorded.Plan.CheckSeconds,
            CheckBytes = options.MemoryBytes ?? recorded.Plan.CheckBytes,
        };

        var record = recorded;
        if (Sweep.IsFor(plan))
            notice($"{target.Path} is a test suite without a history, so its verdict is the recorded one: check its folder trials too");
        else
            record = TestRun.CheckAgain(RunDirectory.Open(target.Path), recorded, plan, notice, gaps);
        CiJobOutput.Summarize(record, notice);
        return (Describe(target, record) with { Reading = reading, Judging = watch.Elapsed }, record);
    }

    private static CheckedFile Describe(CheckTarget target, RunRecord record)
    {
        var invocations = record.History.Where(e => e.Type == EventType.Invoke && !e.Process.IsNemesis);
        return new CheckedFile(target)
        {
            Verdict = record.Verdict,
            Format = "run",
            Operations = invocations.Count(),
            Keys = invocations.Select(e => e.Key).Distinct().Count(),
            Model = ModelChoice.OfWorkload(record.Plan.Workload),
        };
    }
}
