using System.Diagnostics;
using System.Text.Json;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Points;
using RaftTorture.Engine.Sweeps;
using RaftTorture.Engine.Verdicts;
using RaftTorture.Linux.Points;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems;

namespace RaftTorture.Engine.Methods;

/// <summary>
/// One case of a validation, in the process that runs it. It takes a plan and a request, and leaves one file with its result.
/// </summary>
public sealed class MethodRun
{
    private const string RequestFile = "method.json", ReportFile = "method-result.json";

    private readonly RunDirectory _files;
    private readonly MethodRequest _request;
    private string? _typedProgram;

    private MethodRun(RunDirectory files, MethodRequest request) => (_files, _request) = (files, request);

    /// <summary>Starts <c>raft-torture</c>, for crash tests side by side; null to run one at a time in this process.</summary>
    public string[]? Program { get; set; }

    internal CampaignCase Case => _request.Case;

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

    internal static bool HasReport(string directory) => File.Exists(Path.Combine(directory, ReportFile));

    private static string ReportPath(RunDirectory files) => Path.Combine(files.Path, ReportFile);

    /// <summary>Runs the method. A plan that is refused and a cluster that does not start are results too.</summary>
    /// <param name="template">Has the plan of the directory, and the system.</param>
    public async Task RunAsync(TestRun template, CancellationToken interrupt)
    {
        (template, _typedProgram) = (template with { CreateDirectory = () => _files }, template.Program);
        try
        {
            Write(Case.Method switch
            {
                Method.Check => new(await CheckAsync(template, interrupt)),
                Method.Points => new(await StrikeAsync(template, interrupt)),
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
    internal static CaseResult LeftOut(CampaignCase each, string why, bool isUnusable = false) =>
        new(each.Number, Validity.Unknown) { Sentence = why, Details = new() { IsLeftOut = true, IsUnusable = isUnusable } };

    /// <summary>The result of a real-time run. A stall on an overloaded machine is unresolved until it is repeated alone.</summary>
    internal static CaseResult ResultOf(CampaignCase each, RunRecord record, Occurrence[] occurrences, bool isCutShort)
    {
        var (verdict, result) = (record.Verdict, RealCases.ResultOf(each, record, "."));
        var name = each.Operation ?? $"seed {each.Seed}";
        var isLate = record.ToOverload() != Overload.None;
        var failures = TrialFailure.AllInRun(verdict, record.Plan.Operation);
        TrialFailure[] certain = [.. failures.Where(failure => IsCertain(failure.Harm))];
        var doubt = certain.Length < failures.Length ? LivenessVerdict.Overloaded(verdict.Parts.First(IsStall).Summary)
            : RuleOutcome.WhyInconclusive(verdict, result: null, isCutShort) ?? (isLate && !isCutShort ? WhyNoProgress(verdict) : null);
        var isComplete = each.Known is null && !isCutShort && verdict.Parts.All(part => part.Validity != Validity.Unknown);
        List<TrialOutcome> outcomes =
            [.. certain.Select(failure => new TrialOutcome.Failed(failure.Id, failure.Harm) { DecidesSubject = isComplete })];
        if (doubt is not null)
            outcomes.Add(new TrialOutcome.Inconclusive($"{(each.Known is null ? name : "a known finding")}: {doubt}"));
        else if (verdict.Validity == Validity.Valid)
            outcomes.Add(new TrialOutcome.Passed(isComplete));
        else if (verdict.Validity == Validity.Unknown)
            outcomes.Add(new TrialOutcome.NotTriggered(result.Sentence));
        return result with
        {
            Validity = doubt is not null && certain is [] ? Validity.Unknown : result.Validity,
            Details = new()
            {
                Ledger = outcomes is [] ? null
                    : [.. outcomes.Select(outcome => new TestResult(Ledger.WholeMethod, outcome) { Trial = $"case {each.Number}" })],
                Occurrences = [.. occurrences.Where(seen => IsCertain(seen.Harm))],
                Nodes = record.Plan.Nodes.Length,
            },
        };

        bool IsCertain(Harm harm) => harm != Harm.Stall || !isLate || each.IsRepeat;

        static bool IsStall(Verdict part) => part.Validity == Validity.Invalid && Symptoms.HarmOf(part) == Harm.Stall;

        static string? WhyNoProgress(Verdict run) =>
            run.Parts.FirstOrDefault(part => part is { Checker: LivenessVerdict.ProgressName, Validity: Validity.Unknown })?.Summary;
    }

    private static T? Read<T>(string path) where T : class =>
        File.Exists(path) ? JsonSerializer.Deserialize<T>(File.ReadAllBytes(path), RunJson.Line) : null;

    private void Write(MethodReport report)
    {
        if (report.Result.Details is { } details && _typedProgram is { } program)
            report = report with { Result = report.Result with { Details = PortableCommands.Add(details, Case.Method!.Value, program) } };
        AtomicFile.Write(ReportPath(_files), JsonSerializer.Serialize(report, RunJson.Line));
    }

    private CaseResult NoStart(Verdict verdict) =>
        LeftOut(Case, $"the cluster does not start in lockstep: {verdict.Summary}", isUnusable: true);

    private async Task<MethodReport> SweepAsync(TestRun template, CancellationToken interrupt)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        var (sweep, watch) = (Sweep.For(template), Stopwatch.StartNew());
        (sweep.Jobs, sweep.Case, sweep.Profile) = (_request.Jobs, Case, _request.Habits ?? new());
        sweep.ReadOrders = _request.SharedCalibration is { } path ? () => SharedCalibration.Read(path).Orders : null;
        sweep.Replays = Case.Known is null ? null : [.. Case.Replays.Select(known => known.ToReplay(_request.IsRetest))];
        sweep.Changed = Report;
        if (_request.BaselineSystem is { } older)
            sweep.Baseline = ResolvedPlan.Resolve(template.Plan with { System = older }, PlanOrigin.File);
        var (record, _, startFailure) = await sweep.RunAsync(stop.Token);
        var warnings = record.Environment.Where(entry => entry.Key == TestRun.WarningsName).SelectMany(entry => entry.Value.Split('\n'));
        string[] machineLacks = WatchedProgram.WhyMissing is null ? [] : [Prerequisite.PointsId];
        var result = startFailure is null
            ? RealCases.ResultOf(Case, record, ".") with { Details = Complete(sweep.Result) }
            : NoStart(record.Verdict);
        return new(result with { Seconds = watch.Elapsed.TotalSeconds }) { Habits = sweep.Profile.ForNextSweep() };

        void Report(SweepCounts counts, MethodResult soFar)
        {
            string[] settled = [.. sweep.SettledIds];
            Write(new(new(Case.Number, Validity.Unknown) { Details = soFar, Seconds = watch.Elapsed.TotalSeconds })
            {
                Progress = counts.Full,
                BriefProgress = counts.Brief,
                SettledIds = settled,
                Habits = sweep.Profile.IsMeasured ? sweep.Profile.ForNextSweep() : null,
            });
            if (_request.StopsUnlessExpected is { } expected && soFar.Occurrences.Any(seen => settled.Contains(seen.Id)
                && !(seen.Alongside ?? []).Append(seen.Id).Any(expected.Contains)))
                _ = stop.CancelAsync();
        }

        MethodResult Complete(MethodResult details) =>
            details with { Warnings = [.. warnings], Lacks = [.. details.Lacks, .. machineLacks] };
    }

    private async Task<MethodReport> RunOnceAsync(TestRun template, CancellationToken interrupt)
    {
        var (record, _, startFailure) = await template.RunAsync(interrupt);
        if (startFailure is not null && Case.Method == Method.Operations)
            return new(OperationResults.NotStarted(Case, record));
        if (startFailure is not null)
            return new(RealCases.ResultOf(Case, record, ".") with { IsHarnessFailure = true });
        var where = record.Plan.Operation ?? $"seed {Case.Seed}";
        var occurrences = record.Verdict.Validity == Validity.Invalid ? Occurrences.FromRun(record, where, ".") : [];

        // The seed alone would give a replay another order of situations, and no operation.
        if (record.Plan.DeferredSituations is not null || record.Plan.Operation is not null)
            occurrences = [.. occurrences.Select(seen => seen with { ReplayPlan = PlanYaml.Write(record.Plan) })];
        var result = ResultOf(Case, record, [.. occurrences], isCutShort: interrupt.IsCancellationRequested);
        return Case.Method == Method.Operations ? new(OperationResults.From(Case, record, result))
            : new(result) { Overload = record.ToOverload() };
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
        return new(Case.Number, check.Failures.Count > 0 ? Validity.Invalid : whyUnusable is null ? Validity.Valid : Validity.Unknown)
        {
            Sentence = whyUnusable ?? "",
            Details = new()
            {
                IsUnusable = whyUnusable is not null,
                FailedStep = doubt is null ? null : $"{doubt.What}: {doubt.Words}",
                Occurrences = check.Failures,
                Items = [.. shown.Select(line => new TestedItem("", Validity.Unknown, line))],
            },
        };
    }

    private async Task<CaseResult> StrikeAsync(TestRun template, CancellationToken interrupt)
    {
        var jobs = JobPool.For(template.Plan.World, Program is null ? 1 : _request.Jobs, _ => { });
        var options = new PointSweepOptions(TimeSpan.FromSeconds(Case.TimeLimitSeconds!.Value), jobs, Program ?? [])
        {
            StopsAtViolation = template.Plan.StopAtViolation,
            MinCoveragePercent = 0,
            Shard = Case.Part ?? Shard.Whole,
        };
        var sweep = PointSweep.InStore(
            _files.Path, template with { Plan = template.Plan with { StopAtViolation = false } }, TextWriter.Null);
        await sweep.PlayAsync(options, interrupt);
        if (sweep.Results.ToList() is not [_, ..] strikes)
            return LeftOut(Case, sweep.WhyUntested ?? "the time was up before the first crash test");
        return new(Case.Number, strikes.Max(strike => strike.Validity))
        {
            Details = new()
            {
                Occurrences = [.. strikes.Where(strike => strike.Validity == Validity.Invalid).SelectMany(OccurrencesOf)],
                Items = [.. strikes.Select(strike => strike.ToItem())],
            },
        };
    }

    private IEnumerable<Occurrence> OccurrencesOf(PointResult strike)
    {
        var (record, directory) = (RunDirectory.Load(strike.Directory), Path.GetRelativePath(_files.Path, strike.Directory));
        var occurrences = !RunVerdict.IsFailedStart(record.Verdict) ? Occurrences.FromRun(record, strike.Trigger, directory) :
        [
            Occurrences.FromCrash(
                record.Verdict.Parts[0].NodeFailures?[0] ?? new("a node", 0, IsAtStart: true) { HasEnded = true },
                [$"The fault: {strike.Trigger}."], Occurrence.At(strike.Trigger, directory, strike.Repeat)),
        ];
        return occurrences.Select(seen => seen with { ReplayPlan = PlanYaml.Write(record.Plan) });
    }
}

/// <summary>What a method needs to know besides its plan.</summary>
/// <param name="Jobs">How many clusters run at once; null for the default.</param>
internal sealed record MethodRequest(CampaignCase Case, int? Jobs)
{
    /// <summary>What an earlier sweep has learned of the system; null for nothing.</summary>
    public SystemProfile? Habits { get; init; }

    public bool IsRetest { get; init; }

    /// <summary>The path of the validation's <see cref="Sweeps.SharedCalibration"/>; null unless the case is a sweep.</summary>
    public string? SharedCalibration { get; init; }

    /// <summary>The system with whose build a case of <c>fuzz</c> compares its failures; otherwise null.</summary>
    public string? BaselineSystem { get; init; }

    /// <summary>The expected ids, if the search must end at the first finding with another id; otherwise null.</summary>
    public IReadOnlyList<string>? StopsUnlessExpected { get; init; }
}

/// <summary>The file that a method leaves.</summary>
internal sealed record MethodReport(CaseResult Result)
{
    public Overload Overload { get; init; }

    /// <summary>What a sweep has learned of the system; null for any other method, and until it has calibrated.</summary>
    public SystemProfile? Habits { get; init; }

    /// <summary>The counts of a sweep that is still running; null at its end.</summary>
    public string? Progress { get; init; }

    /// <summary>A shorter form of <see cref="Progress"/>; null if it has none.</summary>
    public string? BriefProgress { get; init; }

    /// <inheritdoc cref="Sweep.SettledIds"/>
    public IReadOnlyList<string> SettledIds { get; init; } = [];
}
