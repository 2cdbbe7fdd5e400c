using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Sweeps;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Engine.Methods;

/// <summary>
/// One case of a validation, in the process that runs it. It takes a plan and a request, and leaves one file with its result.
/// </summary>
public sealed class MethodRun
{
    private const string OlderSchedule = "it passed, but its plan has no 'revision: 3', so its seed now gives another test";

    private const string RequestFile = "method.json", ReportFile = "method-result.json";

    private readonly RunDirectory _files;
    private readonly MethodRequest _request;
    private readonly DateTime _began = DateTime.UtcNow;
    private ImmutableHashSet<string> _readFiles = [];
    private MethodRun(RunDirectory files, MethodRequest request) => (_files, _request) = (files, request);

    private CampaignCase Case => _request.Case;

    private bool IsRealTime => Case.Method is Method.Run or Method.Operations;

    /// <returns>Null if the directory is that of a plain run.</returns>
    public static MethodRun? Open(RunDirectory files) =>
        Read<MethodRequest>(Path.Combine(files.Path, RequestFile)) is { } request ? new(files, request) : null;

    /// <summary>Prepares a directory for <see cref="Open"/>.</summary>
    internal static void Prepare(RunDirectory files, Plan plan, MethodRequest request)
    {
        files.WritePlan(plan);
        AtomicFile.Write(Path.Combine(files.Path, RequestFile), JsonSerializer.Serialize(request, RunJson.Document));
    }

    /// <summary>The result so far; null if there is none yet. Its paths are relative to the directory.</summary>
    internal static MethodReport? ReadReport(RunDirectory files) => Read<MethodReport>(ReportPath(files));

    internal static bool IsCase(string directory) => File.Exists(Path.Combine(directory, RequestFile));

    internal static bool HasReport(string directory) => File.Exists(Path.Combine(directory, ReportFile));

    private static string ReportPath(RunDirectory files) => Path.Combine(files.Path, ReportFile);

    /// <summary>Runs the method. A plan that is refused and a cluster that does not start are results too.</summary>
    /// <param name="template">Has the plan of the directory, and the system.</param>
    public async Task RunAsync(TestRun template, CancellationToken interrupt)
    {
        template = template with { CreateDirectory = () => _files };
        if (_request.LogsFiles)
            TestedBuild.LogFiles();
        try
        {
            Write(Case.Method switch
            {
                _ when _request.IsSurvey => new(await BuildSurvey.StartNodesAsync(template, NoteFiles, interrupt)),
                _ when _request.IsForecast => await ForecastRun.RunAsync(template, _request.Jobs, interrupt),
                Method.Check => new(await CheckAsync(template, interrupt)),
                Method.Rules or Method.Fuzz => await SweepAsync(template, interrupt),
                _ => await RunOnceAsync(template, interrupt),
            });
        }
        catch (Exception refused) when (refused is PlanException || (refused is ClusterException && !IsRealTime))
        {
            Write(new(Refused(Case, refused)));
        }
    }

    /// <summary>The result of a case whose method cannot run with this system. Without its rules, a validation is not valid.</summary>
    internal static CaseResult Refused(CampaignCase each, Exception reason) => each.Method == Method.Operations
        ? OperationResults.Skipped(each, WorldCatalog.WithoutAdviceToOmit(reason.Message.ReplaceLineEndings(" ")))
        : LeftOut(
            each, reason.Message.ReplaceLineEndings(" "),
            isUnusable: each.Method is Method.Check or Method.Rules || (each.Method == Method.Fuzz && reason is ClusterException));

    /// <summary>The result of a case whose method cannot run here.</summary>
    internal static CaseResult LeftOut(CampaignCase each, string why, bool isUnusable = false) => new(each.Number, Validity.Unknown)
    {
        Sentence = why,
        IsLeftOut = true,
        IsUnusable = isUnusable,
        Tests = isUnusable || each.Known is not null ? [] : [new(Ledger.WholeMethod, new TrialOutcome.MissingPrerequisite(why))],
    };

    /// <summary>Names the build in each result, and adds the replays that a case lacks. Of the baseline, only replays are kept.</summary>
    internal static CaseResult ForBuild(CampaignCase each, CaseResult result, string? build) => result with
    {
        Tests =
        [
            .. result.Tests.Concat(result.AsReplays(each)).Where(test => test.IsReplay || !each.IsOnBaseline)
                .Select(test => test with { Build = test.Build ?? build }),
        ],
    };

    /// <summary>The result of a real-time run. A failure that overload may explain is unresolved until it is repeated alone.</summary>
    internal static CaseResult ResultOf(CampaignCase each, RunRecord record, Occurrence[] occurrences, bool isCutShort)
    {
        var (verdict, result) = (record.Verdict, RealCases.ResultOf(each, record, "."));
        if (result.Validity == Validity.Valid && each.Known?.Plan is { } yaml && PlanYaml.Parse(yaml).HasOlderSchedule)
            result = result with { Validity = Validity.Unknown, Sentence = OlderSchedule };
        var name = each.Operation ?? $"seed {each.Seed}";
        var isLate = record.ToOverload() != Overload.None;
        var failures = TrialFailure.AllInRun(verdict, record.Plan.Operation);
        TrialFailure[] certain = [.. failures.Where(failure => IsCertain(failure.Harm))];
        var doubt = certain.Length < failures.Length ? LivenessVerdict.Overloaded(verdict.Parts.First(IsStall).Summary)
            : RuleOutcome.WhyInconclusive(verdict, result: null, isCutShort) ?? (isLate && !isCutShort ? WhyNoProgress(verdict) : null);
        var untested = verdict.Parts.Where(part => part.Validity == Validity.Unknown).ToList();
        var lacksOnlyPowerCuts = untested is [{ Checker: PowerCutVerdict.Name }] && !isCutShort && each.Known is null;
        var isComplete = each.Known is null && !isCutShort && (untested is [] || lacksOnlyPowerCuts);
        var validity = doubt is not null && certain is [] ? Validity.Unknown
            : lacksOnlyPowerCuts && result.Validity == Validity.Unknown ? Validity.Valid
            : result.Validity;
        List<TrialOutcome> outcomes =
            [.. certain.Select(failure => new TrialOutcome.Failed(failure.Id, failure.Harm) { DecidesSubject = isComplete })];
        if (lacksOnlyPowerCuts)
        {
            var why = untested[0].Summary.Split("because ", 2)[^1];
            outcomes.Add(new TrialOutcome.Skipped(PowerCutVerdict.Question, why) { AbandonedCheck = PowerCutVerdict.Name });
        }

        if (doubt is not null)
            outcomes.Add(new TrialOutcome.Inconclusive($"{(each.Known is null ? name : "a known finding")}: {doubt}"));
        else if (validity == Validity.Valid)
            outcomes.Add(new TrialOutcome.Passed(isComplete));
        else if (validity == Validity.Unknown)
            outcomes.Add(new TrialOutcome.NotTriggered(result.Sentence));

        // The seed alone would give a replay another order of situations, and no operation.
        var needsPlan = each.Known is null && record.Plan is not { DeferredSituations: null, Operation: null, WriteBack: false };
        var test = each.ToReproducer("");
        test = test with { Plan = needsPlan ? PlanYaml.Write(record.Plan) : test.Plan, Needs = test.Needs ?? result.Conditions?.Had };
        var tests = outcomes.Select(outcome => new TestResult(Ledger.WholeMethod, outcome) { Trial = each.Known?.Test ?? name });
        return result with
        {
            Validity = validity,
            Tests = TestResult.WithEvidence(tests, [.. occurrences.Where(seen => IsCertain(seen.Harm)).Select(seen => seen.With(test))]),
            Nodes = record.Plan.Nodes.Length,
        };

        bool IsCertain(Harm harm) => harm != Harm.Stall || record.ToOverload() != Overload.MayHaveDecided || each.IsRepeat;

        static bool IsStall(Verdict part) => part.Validity == Validity.Invalid && Symptoms.HarmOf(part) == Harm.Stall;

        static string? WhyNoProgress(Verdict run) =>
            run.Parts.FirstOrDefault(part => part is { Checker: LivenessVerdict.ProgressName, Validity: Validity.Unknown })?.Summary;
    }

    private static T? Read<T>(string path) where T : class =>
        File.Exists(path) ? JsonSerializer.Deserialize<T>(File.ReadAllBytes(path), RunJson.Line) : null;

    private void Write(MethodReport report)
    {
        var result = report.Result.WithEvidence(seen => seen with { NeedsRoot = NeedsRoot(seen) });
        var hasFiles = Case.IsSweep || result.Occurrences.Any();
        result = ForBuild(Case, result with { Directory = hasFiles ? "." : result.Directory }, _request.Build);
        report = report with { Result = result, Files = [.. _readFiles] };
        AtomicFile.Write(ReportPath(_files), JsonSerializer.Serialize(report, RunJson.Line));
    }

    private void NoteFiles(string cluster, bool isOnBaseline)
    {
        var read = TestedBuild.TakeLog(cluster, _began);
        if (!isOnBaseline)
            ImmutableInterlocked.Update(ref _readFiles, files => files.Union(read));
    }

    /// <summary>A real-time test chooses its faults from those that it can inject, so its seed means another test without root.</summary>
    private bool NeedsRoot(Occurrence seen)
    {
        var crashes = seen.Trigger is { IsTested: true } ? TriggerClass.PowerCut : TriggerClass.Restart;
        var isRoot = OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess && !NetnsReexec.IsWithoutRoot;
        return isRoot && (IsRealTime || seen.Trigger?.Classes.WithImplied().HasFlag(crashes) is true);
    }

    private CaseResult NoStart(Verdict verdict) =>
        LeftOut(Case, $"the cluster does not start in lockstep: {verdict.Summary}", isUnusable: true);

    private async Task<MethodReport> SweepAsync(TestRun template, CancellationToken interrupt)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        var (sweep, watch) = (Sweep.For(template), Stopwatch.StartNew());
        double? firstFailure = null;
        (sweep.Jobs, sweep.Case, sweep.Profile) = (_request.Jobs, Case, _request.Habits ?? new());
        (sweep.Changed, sweep.ClusterEnded, sweep.TestedProfile) = (Report, NoteFiles, _request.TestedProfile);
        sweep.IsBesideRuns = () => File.Exists(_request.RealTimeMark);
        if (_request.Baseline is { } older)
        {
            sweep.Baseline = ResolvedPlan.Resolve(template.Plan with { System = older.Version }, PlanOrigin.File);
            sweep.Compared = new([], Case.Compared, _request.Build, older.Fingerprint);
        }

        var run = await sweep.RunAsync(stop.Token);
        var warnings = run.Record.Environment.Where(entry => entry.Key == TestRun.WarningsName)
            .SelectMany(entry => entry.Value.Split('\n'));
        var (ended, result) = (RealCases.ResultOf(Case, run.Record, "."), sweep.Result);
        result = run.StartFailure is not null ? NoStart(run.Record.Verdict)
            : result with { Validity = ended.Validity, Signature = ended.Signature, Sentence = ended.Sentence, Warnings = [.. warnings] };
        result = result with { Seconds = watch.Elapsed.TotalSeconds, Trouble = run.StoreProblem, SystemVersion = ended.SystemVersion };
        return new(result with { FirstFailureSeconds = firstFailure }) { Habits = sweep.Profile.ForNextSweep() };

        void Report(SweepCounts counts, CaseResult soFar)
        {
            string[] settled = [.. sweep.SettledIds];
            firstFailure ??= soFar.Tests.Any(test => test.Failure is not null) ? watch.Elapsed.TotalSeconds : null;
            Write(new(soFar with { Seconds = watch.Elapsed.TotalSeconds, FirstFailureSeconds = firstFailure })
            {
                Progress = counts.Brief ?? counts.Full,
                SettledIds = settled,
                Habits = sweep.Profile.IsMeasured ? sweep.Profile.ForNextSweep() : null,
            });
            if (_request.StopsUnlessExpected is not { } listed)
                return;
            var expected = new ExpectedFindings(listed, [.. soFar.Occurrences.Select(seen => (Case, seen))]);
            if (settled.Any(id => expected.Why(id) is null))
                _ = stop.CancelAsync();
        }
    }

    private async Task<MethodReport> RunOnceAsync(TestRun template, CancellationToken interrupt)
    {
        var run = await template.RunAsync(interrupt);
        var (record, _, startFailure) = run;
        if (run.StoreProblem is { } full && record.Verdict.Validity != Validity.Invalid)
            return new(new(Case.Number, Validity.Unknown) { Trouble = full });
        if (startFailure is not null && Case.Method == Method.Operations)
            return new(OperationResults.NotStarted(Case, record));
        if (startFailure is not null)
            return new(RealCases.ResultOf(Case, record, ".") with { IsHarnessFailure = true });
        var where = record.Plan.Operation ?? $"seed {Case.Seed}";
        var occurrences = record.Verdict.Validity == Validity.Invalid ? Occurrences.FromRun(record, where, ".") : [];

        var result = ResultOf(Case, record, [.. occurrences], isCutShort: interrupt.IsCancellationRequested);
        if (Case.Method == Method.Operations)
            return new(OperationResults.From(Case, record, result));
        var situations = Coverage.ForValidation(record, template.Plan, SystemCatalog.AudienceOf(template.System));
        return new(result with { Coverage = result.Coverage is null ? null : [.. situations] });
    }

    private async Task<CaseResult> CheckAsync(TestRun template, CancellationToken interrupt)
    {
        var lines = new List<string>();
        var plan = DescriptionCheck.PlanFor(template.Plan, template.System ?? SystemCatalog.Find(template.Plan));

        // A shipped description is right, and a unit test has none. So what goes wrong there is for the other methods to explain.
        var isTrusted = SystemCatalog.Names.Contains(plan.System) || template.Program is null;
        var check = new DescriptionCheck(template with { Plan = plan }, lines.Add) { StopsIfUnusable = !isTrusted };
        string? whyUnusable = null;
        try
        {
            await check.RunAsync(interrupt);
        }
        catch (ClusterException failure)
        {
            (whyUnusable, lines) = ("the cluster did not start, or accepted no requests", [.. lines, $"WRONG  {failure.Message}"]);
        }
        catch (OperationCanceledException) when (interrupt.IsCancellationRequested)
        {
            whyUnusable = "the time was up before its last step";
        }

        var doubt = check.WrongSteps.Where(step => step.Meaning <= StepMeaning.Doubt).MinBy(step => step.Meaning);
        whyUnusable ??= doubt is { Meaning: StepMeaning.Unusable } && !isTrusted ? $"{doubt.What}: {doubt.Words}" : null;
        await File.AppendAllLinesAsync(_files.Log, lines, CancellationToken.None);
        string[] shown = whyUnusable is null && doubt is null ? [] : [.. lines, $"The node logs are in {_files.Path}/nodes."];
        var test = new Reproducer("", Case.Seed) { Method = Method.Check };
        var isComplete = whyUnusable is null && check.Failures.Count == 0;
        TrialOutcome[] outcomes = doubt is not null ? [new TrialOutcome.Inconclusive($"target check reported {doubt.What}: {doubt.Words}")]
            : isComplete ? [new TrialOutcome.Passed()]
            : [];
        var tests = outcomes.Select(outcome => new TestResult(Ledger.WholeMethod, outcome) { Trial = $"case {Case.Number}" });
        var validity = check.Failures.Count > 0 ? Validity.Invalid
            : isComplete ? Validity.Valid
            : Validity.Unknown;
        return new(Case.Number, validity)
        {
            Sentence = whyUnusable ?? "",
            IsUnusable = whyUnusable is not null,
            Output = shown,
            Tests = TestResult.WithEvidence(tests, [.. check.Failures.Select(seen => seen.With(test))]),
        };
    }
}

/// <summary>What a method needs to know besides its plan.</summary>
/// <param name="Jobs">How many clusters run at once; null for the default.</param>
internal sealed record MethodRequest(CampaignCase Case, int? Jobs)
{
    /// <summary>What an earlier sweep has learned of the system; null for nothing.</summary>
    public SystemProfile? Habits { get; init; }

    /// <inheritdoc cref="Sweep.TestedProfile"/>
    public SystemProfile? TestedProfile { get; init; }

    /// <summary>Whether it reports the files that its nodes read. Only the tracer of lockstep sees them.</summary>
    public bool LogsFiles { get; init; }

    /// <summary>A file that exists while a real-time test runs, for which a sweep must leave room; null if none will.</summary>
    public string? RealTimeMark { get; init; }

    /// <summary>Whether it only starts the nodes, for a <see cref="BuildSurvey"/>.</summary>
    public bool IsSurvey { get; init; }

    /// <summary>Whether it only makes the <see cref="Forecast"/>.</summary>
    public bool IsForecast { get; init; }

    /// <summary>The id of the build that it tests.</summary>
    public string? Build { get; init; }

    /// <summary>The build with which a case of <c>fuzz</c> compares its failures, with its whole system as the version; or null.</summary>
    public Baseline? Baseline { get; init; }

    /// <summary>The expected findings, if the search must end at the first finding with another id; otherwise null.</summary>
    public Expectations? StopsUnlessExpected { get; init; }
}

/// <summary>The file that a method leaves.</summary>
internal sealed record MethodReport(CaseResult Result)
{
    /// <summary>The files of the build that its nodes have read.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];

    /// <summary>What a sweep has learned of the system; null for any other method, and until it has calibrated.</summary>
    public SystemProfile? Habits { get; init; }

    /// <summary>The counts of a sweep that is still running; null at its end.</summary>
    public string? Progress { get; init; }

    /// <inheritdoc cref="Sweep.SettledIds"/>
    public IReadOnlyList<string> SettledIds { get; init; } = [];
}
