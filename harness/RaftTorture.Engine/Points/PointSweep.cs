using System.Collections.Immutable;
using System.Diagnostics;
using RaftTorture.Engine.Jobs;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Engine.Points;

/// <summary>
/// Tests the crash points of a system within a time limit. It stores the results, so an interrupted sweep can be resumed.
/// </summary>
public sealed class PointSweep
{
    private const string PlanFile = "plan.yaml", PointsFile = "points.jsonl", ResultsFile = "strikes.jsonl", JUnitFile = "junit.xml";
    private const string FingerprintFile = "fingerprint";
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";

    private readonly string _directory;
    private readonly PointTrialRunner _trials;
    private readonly Plan _plan;
    private readonly TextWriter _output;

    private PointSweep(string directory, TestRun template, TextWriter output)
    {
        (_directory, _plan, _output) = (directory, template.Plan, output);
        _trials = new PointTrialRunner(template, In("runs"));
    }

    /// <summary>
    /// The plan of each test. It is short, as each point has its own run, and its low threshold makes every run take snapshots.
    /// </summary>
    public static Plan DefaultPlan { get; } = new()
    {
        Seed = 1,
        Nodes = ["n1", "n2", "n3"],
        Concurrency = 3,
        Workload = RegisterWorkload.Name,
        Nemesis = [],
        QuietSeconds = 1,
        TimeLimitSeconds = 0.5,
        SnapshotThreshold = 30,
        RateHz = 60,
        KeyCount = 20,
        Name = "",
    };

    /// <summary>Chooses the world if the user names none. It prefers <c>netns</c>, whose power cuts find the most bugs.</summary>
    /// <exception cref="PlanException">The nodes are containers.</exception>
    public static string DefaultWorld(SystemFactory? system) =>
        system is { NeedsImages: true }
            ? throw new PlanException("points needs nodes that are processes of this machine, not an image: use fuzz")
        : OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess ? WorldCatalog.Netns
        : WorldCatalog.Local;

    /// <summary>Opens the newest sweep with this plan if it is unfinished and its system is unchanged, or else creates a new one.</summary>
    /// <param name="template">
    /// The run from which all tests are derived. Its plan has no faults, and each test gets its own directory below the sweep's.
    /// </param>
    /// <param name="output">Receives the progress and the results.</param>
    public static PointSweep InStore(string store, TestRun template, TextWriter output)
    {
        var plan = template.Plan;
        var folder = Path.GetFullPath(Path.Combine(store, plan.Name));
        var text = $"# {string.Join(' ', template.Programs.Flags)}\n{PlanYaml.Write(plan)}";
        var begun = (Directory.Exists(folder) ? Directory.EnumerateDirectories(folder) : []).OrderDescending(StringComparer.Ordinal)
            .FirstOrDefault(each => File.Exists(Path.Combine(each, PlanFile)) && File.ReadAllText(Path.Combine(each, PlanFile)) == text);
        var fingerprint = template.System?.Fingerprint(plan, []) ?? "";
        if (begun is null || IsFinished(begun, plan) || HasChanged(Path.Combine(begun, FingerprintFile)))
        {
            begun = Path.Combine(folder, DateTimeOffset.UtcNow.ToString(TimeFormat));
            Directory.CreateDirectory(begun);
            AtomicFile.Write(Path.Combine(begun, FingerprintFile), fingerprint);
            AtomicFile.Write(Path.Combine(begun, PlanFile), text);
        }

        return new PointSweep(begun, template, output);

        // A sweep of an earlier release has no fingerprint, and still resumes.
        bool HasChanged(string file) => File.Exists(file) && File.ReadAllText(file) != fingerprint;
    }

    /// <returns>Valid only if the nodes fsync under load, enough tests have run, and all of those were valid.</returns>
    public async Task<Validity> PlayAsync(PointSweepOptions options, CancellationToken interrupt)
    {
        var watch = Stopwatch.StartNew();
        var steps = await StepsAsync(interrupt);
        foreach (var step in options.OnlyLists ? steps : [])
            _output.WriteLine($"{PointFault.WordOf(step.Step)}\n{string.Concat(step.Points.Select(each => $"{each.Count,7}  {each.Point}\n"))}");
        var trials = TrialsOf(steps, _plan);
        var untested = WhyNoFsync(steps);
        if (trials.IsEmpty)
            return End([], 0, untested, options, isInterrupted: false);
        if (options.OnlyLists)
            return Validity.Valid;

        var results = ResultsOf(trials, _directory);
        var done = results.Select(result => result.Trigger).ToHashSet();
        _output.WriteLine($"{trials.Length} crash tests{(done.Count > 0 ? $", {done.Count} already done" : "")}; files in {_directory}");
        var (jobs, isStopped) = (options.Jobs, false);
        string? fullDisk = null;
        using var journal = JsonLines.Continue<PointResult>(In(ResultsFile));
        await jobs.ForEachAsync(
            trials.Where(trial => !done.Contains(trial.Trigger))
                .TakeWhile(_ => watch.Elapsed < options.Budget && !isStopped && !interrupt.IsCancellationRequested),
            trial => _trials.PlayAsync(trial, jobs.Limit > 1 ? options.Program : null, interrupt),
            (_, result) => Record(result));
        return End(results, trials.Length, fullDisk ?? untested, options, interrupt.IsCancellationRequested || fullDisk is not null);

        void Record(PointResult result)
        {
            fullDisk ??= result.StoreProblem;
            isStopped |= fullDisk is not null;
            if ((interrupt.IsCancellationRequested || fullDisk is not null) && result.Validity != Validity.Invalid)
                return;
            results.Add(result);
            TryWrite(() => journal.Append(result));
            isStopped |= options.StopsAtViolation && result.Validity == Validity.Invalid;
            var left = Left(results, trials.Length, options.Budget - watch.Elapsed, jobs.Limit);
            if (!isStopped)
                _output.WriteLine($"{results.Count,4}/{trials.Length} {Words(result)} {result.Trigger}, {result.Seconds:0.0} s; {left}");
        }
    }

    /// <summary>Explains why the tests would show nothing about acknowledged writes: no recorded point makes a write durable.</summary>
    /// <returns>Null if the nodes fsync under load.</returns>
    private static string? WhyNoFsync(IReadOnlyList<ActivityPoints> steps)
    {
        if (steps.All(step => step.Points.IsEmpty))
            return "no point was seen: the nodes do not fsync, rename, create or delete any file in their data directories";
        var underLoad = steps.Where(step => step.Step == ClusterActivity.Load).SelectMany(step => step.Points);
        return underLoad.Any(each => each.Point.Action == SystemCallKind.Flush)
            ? null
            : "no fsync was seen under load: the nodes do not fsync writes to their data directories, or use calls that are not traced";
    }

    private static bool IsFinished(string directory, Plan plan) =>
        JsonLines.Read<ActivityPoints>(Path.Combine(directory, PointsFile), notice: null) is { Count: > 0 } steps
        && TrialsOf(steps, plan) is var trials && ResultsOf(trials, directory).Count == trials.Length;

    /// <summary>Reads the stored results, without those of tests that this version no longer runs.</summary>
    private static List<PointResult> ResultsOf(ImmutableArray<PointTestCase> trials, string directory)
    {
        var known = trials.Select(trial => trial.Trigger).ToHashSet();
        return [.. JsonLines.Read<PointResult>(Path.Combine(directory, ResultsFile), notice: null).Where(result => known.Contains(result.Trigger))];
    }

    private static ImmutableArray<PointTestCase> TrialsOf(IReadOnlyList<ActivityPoints> steps, Plan plan) =>
        PointTestCases.TrialsOf(steps, WorldCatalog.Has(plan.World, FaultKind.Power));

    private string In(string file) => Path.Combine(_directory, file);

    /// <summary>Returns the crash points. They are recorded only once, so that a resumed sweep has the same list.</summary>
    private async Task<IReadOnlyList<ActivityPoints>> StepsAsync(CancellationToken interrupt)
    {
        if (JsonLines.Read<ActivityPoints>(In(PointsFile), notice: null) is { Count: > 0 } known)
            return known;
        var steps = await _trials.RecordAsync(_output.WriteLine, interrupt);
        File.Delete(In(PointsFile));
        using var file = JsonLines.Continue<ActivityPoints>(In(PointsFile));
        foreach (var step in steps)
            file.Append(step);
        return steps;
    }

    private Validity End(List<PointResult> results, int total, string? untested, PointSweepOptions options, bool isInterrupted)
    {
        _output.WriteLine();
        foreach (var result in results.OrderBy(result => result.Trigger, StringComparer.Ordinal))
            _output.WriteLine($"{Words(result)} {result.Trigger}{(result.Validity == Validity.Valid ? "" : $"\n    {result.Sentence}\n    {result.Repeat}")}");
        var (invalid, unknown) = (results.Count(result => result.Validity == Validity.Invalid), results.Count(result => result.Validity == Validity.Unknown));
        var covered = total == 0 ? 100 : 100 * results.Count / total;
        var isEnough = results.Count == total || (!isInterrupted && results.Count > 0 && covered >= options.MinCoveragePercent);
        const string again = "; run the same command again for the rest";
        var rest = "";
        if (isInterrupted)
            rest = "; interrupted, run the same command again to resume";
        else if (results.Count < total)
            rest = $"; not all were run: {covered} % covered, {options.MinCoveragePercent} % required by --min-coverage{again}";
        if (total > 0)
            _output.WriteLine($"\n{results.Count} of {total} crash tests: {invalid} invalid, {unknown} unknown{rest}");
        List<Trial> trials = [.. results.Select(result => result.ToTrial())];
        if (untested is not null)
        {
            _output.WriteLine($"{VerdictWords.Label(Validity.Unknown)}: {untested}");
            trials.Add(new Trial("points", "recording", Validity.Unknown, "point", untested));
        }

        TryWrite(() => AtomicFile.Write(In(JUnitFile), JUnitXml.Render(_plan.Name, [.. trials], [])));
        return trials.Select(trial => trial.Validity).Append(isEnough ? Validity.Valid : Validity.Unknown).Max();
    }

    /// <summary>A full disk must not hide the results so far.</summary>
    private void TryWrite(Action write)
    {
        try
        {
            write();
        }
        catch (IOException full) when (FullDisk.IsCause(full))
        {
            _output.WriteLine(full.Message);
        }
    }

    private static string Words(PointResult result) => $"{VerdictWords.Symbol(result.Validity)} {(result.IsReached ? VerdictWords.Word(result.Validity) : "not reached"),-11}";

    /// <summary>
    /// Estimates the remaining time. It uses the median, because a test that breaks the cluster takes much longer than others.
    /// </summary>
    private static string Left(List<PointResult> results, int total, TimeSpan budget, int atOnce)
    {
        var median = results.Select(result => result.Seconds).Order().ElementAt(results.Count / 2) / atOnce;
        var left = TimeSpan.FromSeconds(median * (total - results.Count));
        return left < budget ? $"about {left.TotalMinutes:0} min left" : $"{Math.Max(0, budget.TotalMinutes):0} min left, enough for about {Math.Max(0, (int)(budget.TotalSeconds / median))} more";
    }
}

/// <summary>How a sweep is run.</summary>
/// <param name="Budget">No test starts after this time.</param>
/// <param name="Jobs">Decides how many tests run in parallel.</param>
/// <param name="Program">The command that starts <c>raft-torture</c> for parallel tests.</param>
public sealed record PointSweepOptions(TimeSpan Budget, JobPool Jobs, string[] Program)
{
    public bool OnlyLists { get; init; }

    public bool StopsAtViolation { get; init; }

    /// <summary>The share of the tests that must have run when the budget is used up, or the verdict is unknown.</summary>
    public int MinCoveragePercent { get; init; } = 100;
}
