using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Sweeps;

namespace RaftTorture.Engine.Methods;

/// <summary>Starts a cluster once, to see whether it starts and which files its nodes use.</summary>
/// <param name="startAsync">Runs the <see cref="MethodRun"/> of a directory, and returns the reason if it failed, or else null.</param>
public sealed class BuildSurvey(Func<Plan, RunDirectory, CancellationToken, Task<string?>> startAsync)
{
    /// <summary>Identifies the tested build and its baseline, and gives each subject its <see cref="ValidationSubject.Build"/>.</summary>
    /// <returns>The plan with their fingerprints, and with the commit.</returns>
    /// <exception cref="PlanException">The baseline does not start, or choosing it has no effect.</exception>
    public async Task<CampaignPlan> IdentifyAsync(ValidationSubject subject, CampaignPlan plan, CancellationToken interrupt)
    {
        var (name, began) = (SystemName.Parse(plan.Systems[0]), DateTime.UtcNow);
        var commit = File.Exists(name.Name) ? SourceCommit.Of(name.Name) : null;
        ValidationSubject[] subjects = subject.Baseline is null ? [subject] : [subject, subject.Baseline];
        var read = await Task.WhenAll(subjects.Select(each => ListFilesAsync(each, plan, isBaseline: each != subject, interrupt)));
        foreach (var (each, files) in subjects.Zip(read))
        {
            // The target file may also name a file that the nodes write, such as their log.
            var named = each.NamedFiles.Where(file => TestedBuild.IsOlder(file, began));
            each.Build = new([.. named, .. files], [.. RealCases.SystemFlags(plan.RunFlags), .. each.Images]);
        }

        plan = plan with
        {
            Build = subject.Build!.Hash,
            Commit = commit?.PublicHash,
            Folder = commit is null ? null : Path.GetRelativePath(commit.Root, Environment.CurrentDirectory),
        };
        if (subject.Baseline is not { } older)
            return plan;
        var version = plan.Baseline!.Version;
        var (own, others) = read[0] is [] ? (subject.Build.Files, older.Build!.Files) : (read[0], read[1]);
        var hasSameFiles = own.ToHashSet().SetEquals(others);
        var shared = read[0].Intersect(read[1]).Except(subject.NamedFiles.Select(Path.GetFullPath));
        var problem = hasSameFiles ? "the same files as the tested build"
            : shared.FirstOrDefault(file => HasOwnCopy(version, file)) is { } borrowed ? $"{borrowed} of the tested build, and not its own"
            : null;
        if (problem is not null && older.Images is [] && !IsNamedAlike(name, version, subject.Build) && !interrupt.IsCancellationRequested)
        {
            throw new PlanException(
                $"the baseline {version} runs {problem}, so it would hide regressions: name a folder with a second checkout, "
                + "and let the target file find its program through {here}, a relative path or {version}");
        }

        // Equal fingerprints do not show that the builds are equal, so the results of a baseline always have an id of their own.
        return plan with { Baseline = new(version, $"baseline {older.Build!.Hash}") };
    }

    /// <summary>Whether a baseline has another version of a file, as <c>old/src/raft.py</c> is of <c>src/raft.py</c>.</summary>
    private static bool HasOwnCopy(string baseline, string file)
    {
        if (!Path.Exists(baseline))
            return false;
        var (own, other) = (Path.GetFullPath(baseline).TrimEnd('/').Split('/'), file.Split('/'));
        var common = own.AsSpan().CommonPrefixLength(other);
        var copies =
            from depth in Enumerable.Range(common + 1, Math.Max(0, own.Length - common))
            from skipped in Enumerable.Range(common, 2)
            select string.Join('/', [.. own[..depth], .. other.Skip(skipped)]);
        return common > 1 && copies.Any(copy => File.Exists(copy) && Installation.HashOf(copy) != Installation.HashOf(file));
    }

    /// <summary>Whether the user has named the tested build as its own baseline.</summary>
    private static bool IsNamedAlike(SystemName tested, string version, TestedBuild build)
    {
        if (tested.Versions.LastOrDefault() == version)
            return true;
        if (!Path.Exists(version))
            return false;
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
            var folder = RunDirectory.CreateTemporary("raft-torture-survey-").Path;
            try
            {
                var each = new CampaignCase(0, plan.Worlds[0], plan.Systems[0], null, null, Seed: 1)
                {
                    Method = method,
                    Rules = [Rule.All.Where(rule => !rule.RestartsNodes).MinBy(rule => rule.NodeCount)!.Name],
                    TimeLimitSeconds = Validation.DefaultMinutes * 60,
                };
                var (run, directory) = (subject.PlanOf(each, plan), RunDirectory.At(Path.Combine(folder, "run")));
                MethodRun.Prepare(directory, run, new(each, Jobs: 1) { IsSurvey = true, LogsFiles = !subject.RunsFromImages });
                var problem = await startAsync(run, directory, interrupt);
                var report = MethodRun.ReadReport(directory);
                files.AddRange(report?.Files ?? []);
                var result = report?.Result;
                return result is { Validity: Validity.Valid } ? null : result?.Sentence ?? problem ?? "it left no result";
            }
            finally
            {
                Directory.Delete(folder, recursive: true);
            }
        }
    }

    /// <summary>Starts the nodes in the process of the survey, and stops them as soon as they run.</summary>
    internal static async Task<CaseResult> StartNodesAsync(TestRun template, Action<string, bool> clusterEnded, CancellationToken interrupt)
    {
        if (!template.Plan.Traits().IsStepped)
        {
            await template.WithClusterAsync(cluster => cluster.StartAsync(interrupt), interrupt);
            return new(0, Validity.Valid);
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        var (sweep, hasStarted) = (Sweep.For(template with { WritesReport = _ => false }), false);
        sweep.Jobs = 1;
        sweep.ClusterEnded = (directory, isOnBaseline) =>
        {
            clusterEnded(directory, isOnBaseline);
            _ = stop.CancelAsync();
        };
        sweep.ClusterStarted = () =>
        {
            hasStarted = true;
            _ = stop.CancelAsync();
        };
        var run = await sweep.RunAsync(stop.Token);
        return new(0, hasStarted ? Validity.Valid : Validity.Unknown) { Sentence = run.Record.Verdict.Summary };
    }
}
