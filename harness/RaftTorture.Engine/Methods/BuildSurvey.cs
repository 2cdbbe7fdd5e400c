using System.Text.RegularExpressions;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Sweeps;
using RaftTorture.Lockstep;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Worlds.Lockstep;

namespace RaftTorture.Engine.Methods;

/// <summary>Starts a cluster once, to see whether it starts and which files its nodes use.</summary>
/// <param name="startAsync">Runs the <see cref="MethodRun"/> of a directory, and returns the reason if it failed, or else null.</param>
public sealed partial class BuildSurvey(Func<Plan, RunDirectory, CancellationToken, Task<string?>> startAsync)
{
    private const string LogName = "files.log";

    /// <summary>Identifies the tested build and its baseline, and gives each subject its <see cref="ValidationSubject.Build"/>.</summary>
    /// <param name="notice">Receives a line if both builds are equal.</param>
    /// <returns>The plan with their ids, and with the commit.</returns>
    /// <exception cref="PlanException">The baseline does not start, or choosing it has no effect.</exception>
    public async Task<CampaignPlan> IdentifyAsync(
        ValidationSubject subject, CampaignPlan plan, Action<string> notice, CancellationToken interrupt)
    {
        var (name, flags) = (SystemName.Parse(plan.Systems[0]), RealCases.SystemFlags(plan.RunFlags).ToList());
        var commit = File.Exists(name.Name) ? SourceCommit.Of(name.Name) : null;
        ValidationSubject[] subjects = subject.Baseline is null ? [subject] : [subject, subject.Baseline];
        var used = await Task.WhenAll(subjects.Select(each => ListFilesAsync(each, plan, isBaseline: each != subject, interrupt)));
        subject.Build = new([.. subject.NamedFiles, .. used[0]], [.. flags, .. subject.Images], commit);
        plan = plan with
        {
            Build = subject.Build.Id,
            Commit = commit?.PublicHash,
            Folder = commit is null ? null : Path.GetRelativePath(commit.Root, Environment.CurrentDirectory),
        };
        if (subject.Baseline is not { } older)
            return plan;

        // Only a baseline in a checkout of its own has a commit.
        var version = plan.Baseline!.Version;
        var source = SystemName.IsPath(version) ? SourceCommit.Of(version) : null;
        older.Build = new([.. older.NamedFiles, .. used[1]], [.. flags, .. older.Images], source?.Root == commit?.Root ? null : source);
        var hasSameFiles = used[0] is []
            ? subject.Build.Files.ToHashSet().SetEquals(older.Build.Files)
            : used[0].ToHashSet().SetEquals(used[1]);
        if (hasSameFiles && older.Images is [] && !IsNamedAlike(name, version, subject.Build) && !interrupt.IsCancellationRequested)
        {
            throw new PlanException(
                $"the baseline {version} runs the same files as the tested build, so it would hide every regression: "
                + "let {version} choose the program in the target file, or give the path of the older program");
        }

        var isEqual = older.Build.Hash == subject.Build.Hash;
        if (isEqual)
            notice($"the baseline {version} is equal to the tested build, so every failure is an open bug");
        return plan with { Baseline = new(version, isEqual ? subject.Build.Id : older.Build.Id) };
    }

    /// <summary>Whether the user has named the tested build as its own baseline.</summary>
    private static bool IsNamedAlike(SystemName tested, string version, TestedBuild build)
    {
        if (!SystemName.IsPath(version))
            return tested.Versions.LastOrDefault() == version;
        var path = Path.TrimEndingDirectorySeparator(
            File.ResolveLinkTarget(version, returnFinalTarget: true)?.FullName ?? Path.GetFullPath(version));
        return build.Files.Any(file => $"{file}/".StartsWith($"{path}/", StringComparison.Ordinal));
    }

    /// <summary>
    /// Lists the files that the nodes use. It is empty for nodes from images, and without lockstep, which has the tracer.
    /// </summary>
    /// <param name="isBaseline">
    /// Whether it must start, in real time if not in lockstep. For the tested build, <c>target check</c> tells that.
    /// </param>
    /// <exception cref="PlanException">The baseline does not start.</exception>
    public async Task<IReadOnlyList<string>> ListFilesAsync(
        ValidationSubject subject, CampaignPlan plan, bool isBaseline, CancellationToken interrupt)
    {
        var (files, why) = (new List<string>(), subject.WhyNoLockstep);
        if (why is null && (isBaseline || !subject.RunsFromImages))
            why = await StartAsync(Method.Rules);
        if (why is not null && isBaseline && await StartAsync(Method.Check) is { } failure && !interrupt.IsCancellationRequested)
            throw new PlanException($"the baseline {plan.Baseline!.Version} does not start: {failure}");
        return files;

        async Task<string?> StartAsync(Method method)
        {
            var (folder, began) = (RunDirectory.CreateTemporary("raft-torture-survey-").Path, DateTime.UtcNow);
            try
            {
                var each = new CampaignCase(0, plan.Worlds[0], plan.Systems[0], null, null, Seed: 1)
                {
                    Method = method,
                    Rules = [Rule.All.Where(rule => !rule.RestartsNodes).MinBy(rule => rule.NodeCount)!.Name],
                    TimeLimitSeconds = Validation.DefaultMinutes * 60,
                };
                var (run, directory) = (subject.PlanOf(each, plan), RunDirectory.At(Path.Combine(folder, "run")));
                MethodRun.Prepare(directory, run, new(each, Jobs: 1) { IsSurvey = true });
                var problem = await startAsync(run, directory, interrupt);
                var log = Path.Combine(directory.Path, LogName);
                if (File.Exists(log) && !subject.RunsFromImages)
                    files.AddRange(OfBuild(BoundedLineReader.ReadCut(log), folder, began));
                var result = MethodRun.ReadReport(directory)?.Result;
                return result is { Validity: Validity.Valid } ? null : result?.Sentence ?? problem ?? "it left no result";
            }
            finally
            {
                Directory.Delete(folder, recursive: true);
            }
        }
    }

    /// <summary>Starts the nodes in the process of the survey, and stops them as soon as they run.</summary>
    internal static async Task<CaseResult> StartNodesAsync(TestRun template, RunDirectory files, CancellationToken interrupt)
    {
        if (!template.Plan.Traits().IsStepped)
        {
            await template.WithClusterAsync(cluster => cluster.StartAsync(interrupt), interrupt);
            return new(0, Validity.Valid);
        }

        Environment.SetEnvironmentVariable(SteppedNode.FileLogVariable, Path.Combine(files.Path, LogName));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        var (sweep, hasStarted) = (Sweep.For(template with { WritesReport = _ => false }), false);
        (sweep.Jobs, sweep.ClusterEnded) = (1, () => _ = stop.CancelAsync());
        sweep.ClusterStarted = () =>
        {
            hasStarted = true;
            _ = stop.CancelAsync();
        };
        var run = await sweep.RunAsync(stop.Token);
        return new(0, hasStarted ? Validity.Valid : Validity.Unknown) { Sentence = run.Record.Verdict.Summary };
    }

    /// <summary>Keeps the files that belong to a build, and not to the machine, to the cluster, or to what the nodes write.</summary>
    /// <param name="folder">It has the nodes' data and configuration.</param>
    internal static IEnumerable<string> OfBuild(IEnumerable<string> opened, string folder, DateTime began) =>
        from path in opened.Distinct()
        where !OfMachine().IsMatch(path) && !path.StartsWith(folder, StringComparison.Ordinal)
        let source = PythonCache().Replace(path, "/${module}.py")
        where File.Exists(source) && File.GetLastWriteTimeUtc(source) is var written && (written < began || written > DateTime.UtcNow)
        select source;

    [GeneratedRegex(@"^/(proc|sys|dev|run)/|^/etc/(hosts|hostname|resolv\.conf|machine-id|passwd|group|ld\.so\.cache)$")]
    private static partial Regex OfMachine();

    /// <summary>Python reads a module from its cache if it has one, and from its source otherwise.</summary>
    [GeneratedRegex(@"/__pycache__/(?<module>[^/.]+)\.[^/]*\.pyc$")]
    private static partial Regex PythonCache();
}
