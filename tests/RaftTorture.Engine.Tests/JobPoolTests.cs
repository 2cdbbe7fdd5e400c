using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Jobs;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Tests;

public sealed class JobPoolTests
{
    private readonly List<string> _lines = [], _completed = [];

    /// <summary>Each job that started, with the number of jobs that were running then, itself included.</summary>
    private readonly List<(string Job, int Running)> _started = [];

    [TestCase(0.4, 64, 4)]
    [TestCase(1.5, 64, 1)]
    [TestCase(0.01, 64, 8)]
    [TestCase(0.01, 3, 3)]
    public async Task The_first_run_executes_alone_and_its_CPU_use_sets_the_number_of_parallel_runs(
        double usedCores, long gibibytes, int atOnce)
    {
        await RunAsync(new(null, _lines.Add) { Cores = 2, MemoryBytes = gibibytes << 30, MeasureCores = () => () => usedCores }, 20);

        Assert.That((_started[1].Running, _started.Max(each => each.Running), _completed.Count), Is.EqualTo((1, atOnce, 20)));
        Assert.That(_lines.Single(), Does.StartWith($"the first run used {usedCores:0.00} of 2 cores"));
    }

    [Test]
    public async Task An_overload_temporarily_reduces_the_parallel_runs_and_is_reported()
    {
        await RunAsync(new(3, _lines.Add), 20, job => job is "0" or "1" or "2" ? Overload.Harmless : Overload.None);

        Assert.That(_lines, Is.EqualTo(new[]
        {
            "the machine is overloaded, and the harness was late: 2 runs at once from now on",
            "the harness is on time again: 3 runs at once",
        }));
        Assert.That((_started[3].Running, _started.Count), Is.EqualTo((2, 20)));
    }

    [Test]
    public async Task A_run_whose_result_may_be_due_to_overload_is_repeated_once_alone()
    {
        await RunAsync(new(3, _lines.Add), 6, job => job == "1" ? Overload.MayHaveDecided : Overload.None);

        var again = _started.FindLastIndex(each => each.Job == "1");
        Assert.That(_started.Count(each => each.Job == "1"), Is.EqualTo(2));
        Assert.That((_started[again].Running, _started[again + 1].Running), Is.EqualTo((1, 1)));
        Assert.That(_completed, Is.EquivalentTo(new[] { "0", "1", "2", "3", "4", "5" }));
        Assert.That(_lines, Has.One.EqualTo("1 did not pass while the machine was overloaded: running it again, alone"));
    }

    [TestCase("availability", Validity.Invalid, 9, Overload.None)]
    [TestCase("availability", Validity.Invalid, 10, Overload.MayHaveDecided)]
    [TestCase("liveness", Validity.Invalid, 50, Overload.Harmless)]
    [TestCase("liveness", Validity.Unknown, 10, Overload.MayHaveDecided)]
    [TestCase("faults", Validity.Unknown, 10, Overload.MayHaveDecided)]
    [TestCase("processes", Validity.Invalid, 50, Overload.Harmless)]
    [TestCase("liveness", Validity.Valid, 50, Overload.Harmless)]
    public void Overload_casts_doubt_only_on_verdicts_that_depend_on_timing(
        string checker, Validity validity, int latePercent, Overload overload)
    {
        var verdict = Verdict.Compose("run", [new(checker, validity, "")]);
        var record = new RunRecord(new() { Seed = 1 }, [], [], [], [], verdict, [new(RunRecord.Lateness, $"{latePercent}")]);

        Assert.That(record.ToOverload(), Is.EqualTo(overload));
    }

    private async Task RunAsync(JobPool pool, int count, Func<string, Overload>? overloadOf = null)
    {
        var open = new Queue<(string Job, TaskCompletionSource<(string, Overload)> End)>();
        await Task.Run(async () =>
        {
            var running = pool.ForEachAsync(Enumerable.Range(0, count).Select(n => $"{n}"), Start, (_, result) => _completed.Add(result));
            while (open.TryDequeue(out var oldest)) // Without a synchronization context, the pool goes on within SetResult.
                oldest.End.SetResult((oldest.Job, overloadOf?.Invoke(oldest.Job) ?? Overload.None));
            await running.WaitAsync(TestKit.Hang.Limit);
        });

        Task<(string, Overload)> Start(string job)
        {
            var end = new TaskCompletionSource<(string, Overload)>();
            open.Enqueue((job, end));
            _started.Add((job, open.Count));
            return end.Task;
        }
    }
}
