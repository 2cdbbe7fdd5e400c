using System.Diagnostics;
using RaftTorture.Engine.Jobs;
using RaftTorture.Engine.Methods;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Running.Lockstep;
using RaftTorture.Worlds.Lockstep;

namespace RaftTorture.Engine.Sweeps;

/// <summary>Runs many lockstep trials. Each trial is a <see cref="TestRun"/> on its own cluster.</summary>
/// <remarks>
/// The trials run concurrently in this process, because starting a process costs more than a trial. The first trial runs alone until it has
/// calibrated the system, and the others reuse its measurements. The result is a run directory. Its verdict has a part for each row of the
/// result table, and its <c>trials</c> folder keeps the trials that explain those rows. A <see cref="TrialSearch"/> makes every decision
/// except the timing. Only a standalone sweep has a time limit, because a validation interrupts its own.
/// </remarks>
public abstract partial class Sweep
{
    /// <summary>How many trials may fail before one has calibrated the system. A failed start counts twice.</summary>
    private const int MaxFailedMeasurements = 3;

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Lazy<RunDirectory> _directory;
    private readonly Lock _gate = new();
    private readonly MachineCapacity _machine = MachineCapacity.Read();
    private readonly TaskCompletionSource _measured = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<string, TestRunResult> _kept = [];
    private readonly TrialAdmission _admission;
    private readonly TrialRecordings _recordings = new();

    /// <summary>Completes when the next trial has ended, which may give an idle job something to do.</summary>
    private TaskCompletionSource _trialEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private TestRunResult? _first;
    private LockstepAbilities? _abilities;
    private string? _whyUnmeasured, _state, _storeProblem;
    private int _trials, _running, _failedMeasurements;

    private protected Sweep(TestRun template)
    {
        Template = template;
        _directory = new(CreateDirectory);
        _admission = new(() => Jobs ?? Clusters.Limit(IsBesideRuns()));
    }

    /// <summary>How many trials run at once, up to 256. Null derives it from the cores, the memory and the cost of a cluster.</summary>
    public int? Jobs { get; set; }

    /// <summary>Receives a line about the progress after each trial.</summary>
    public Action<string> Progress { get; set; } = _ => { };

    /// <summary>Receives the counts and the result so far after each trial, so that no finding is lost if this process is killed.</summary>
    internal Action<SweepCounts, CaseResult>? Changed { get; set; }

    /// <summary>Its case of a validation, which says what is known already; null if this sweep runs alone.</summary>
    internal CampaignCase? Case { get; set; }

    /// <summary>Returns whether a real-time test shares the machine now.</summary>
    internal Func<bool> IsBesideRuns { get; set; } = () => false;

    /// <summary>The older build with which a search compares its failures; null for none.</summary>
    internal ResolvedPlan? Baseline { get; set; }

    /// <summary>What is known about the failures of both builds; null without a baseline.</summary>
    internal Replays? Compared { get; set; }

    /// <summary>Is called whenever the nodes of a cluster run.</summary>
    internal Action? ClusterStarted { get; set; }

    /// <summary>Is called with the directory of each cluster that has been taken down, and with whether it ran the baseline.</summary>
    internal Action<string, bool>? ClusterEnded { get; set; }

    /// <summary>The known findings to replay instead of testing rules or searching; null for none.</summary>
    private protected IReadOnlyList<Reproducer>? Replays => Case?.Known is null ? null : Case.Replays;

    /// <summary>What is known about the system. If an earlier sweep has calibrated it, no trial has to wait for a calibration.</summary>
    internal SystemProfile Profile { get; set; } = new();

    /// <summary>The profile of the tested build, if all trials run on the baseline; otherwise null.</summary>
    internal SystemProfile? TestedProfile { get; set; }

    /// <summary>What the sweep has found and tested so far. Paths are relative to its directory.</summary>
    internal CaseResult Result
    {
        get
        {
            var ledger = Search.Ledger;
            return new(Case?.Number ?? 0, Validity.Unknown)
            {
                Sentence = WhyNotRun,
                Tests = [.. TestResult.WithEvidence(ledger.Entries, [.. Failures.Select(_recordings.AddTo)]), .. Search.ReplayResults],
                Subjects = [.. Items(ledger)],
                Lacks = [.. Lacks.Select(each => each.Id)],
            };
        }
    }

    /// <summary>The ids of the findings that no further trial can rename.</summary>
    internal virtual IEnumerable<string> SettledIds => Search.Ledger.Failures.Select(failure => failure.Id).Distinct();

    /// <summary>The run from which each trial is copied. Its directory is the sweep's directory.</summary>
    private protected TestRun Template { get; }

    private protected Plan Plan => Template.Plan;

    private protected abstract TrialSearch Search { get; }

    /// <summary>
    /// Whether the user has named the rules or activities. If not, those that cannot be tested here do not affect the verdict.
    /// </summary>
    private protected abstract bool AreNamed { get; }

    /// <summary>What has been found so far, in a few words.</summary>
    private protected abstract SweepCounts Tally { get; }

    /// <summary>The failures of the trials that were kept. Each finding id occurs at least once.</summary>
    private protected abstract IEnumerable<Occurrence> Failures { get; }

    /// <summary>The reason to report for a rule or activity that has had no trial, if the sweep ends now.</summary>
    private protected string WhyNotRun { get; private set; } = "interrupted";

    /// <summary>False if the sweep has ended because no further trial was wanted or possible.</summary>
    private protected bool IsCutShort { get; private set; } = true;

    /// <summary>The missing prerequisites that this sweep has detected. Each would let more be tested.</summary>
    private IEnumerable<Prerequisite> Lacks => _abilities is null ? [] : MissingPrerequisites.Find(_abilities, Profile, Plan, System);

    private protected Audience Audience => field ??= SystemCatalog.AudienceOf(System);

    /// <summary>Null for the reference system.</summary>
    private protected SystemFactory? System => field ??= Template.System ?? SystemCatalog.Find(Plan);

    private protected double SecondsLeft => Plan.TimeLimitSeconds - _watch.Elapsed.TotalSeconds;

    private ClusterAdmission Clusters => new(_machine, Profile.Cost);

    private bool IsStopped => _storeProblem is not null || (Plan.StopAtViolation && Search.HasFinding);

    /// <summary>Whether a plan describes a sweep, and not a single run.</summary>
    public static bool IsFor(Plan plan) => plan.Traits().IsStepped && plan is { Trial: null, Episodes: null };

    /// <summary>Creates the sweep that a run's plan describes.</summary>
    public static Sweep For(TestRun template)
    {
        template = template with { Plan = ResolvedPlan.Resolve(template.Plan, PlanOrigin.Code, template.System).Plan };
        return template.Plan.IsFuzz ? new FuzzSweep(template) : new RuleSweep(template);
    }

    /// <inheritdoc cref="TestRun.RunAsync(CancellationToken)"/>
    public async Task<TestRunResult> RunAsync(CancellationToken interrupt)
    {
        PlanValidation.Demand(Plan);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        Search.Enter = Enter;
        if (Case is null)
            stop.CancelAfter(TimeSpan.FromSeconds(Math.Max(1, SecondsLeft)));
        ReportState("starting a cluster");
        Search.HasCostlyStarts = Profile.Cost.HasCostlyStarts;
        if (Profile.IsMeasured)
            _measured.SetResult();
        await WorkInAllJobsAsync();
        await MeasureRecordingsAsync(isAtEnd: true, stop.Token);
        if (!Profile.IsMeasured && _first is { StartFailure: not null })
            return Finish(_first.Record.Verdict) with { StartFailure = _first.StartFailure };
        var cause = _whyUnmeasured is { } why ? $": {why}" : "";
        IsCutShort = stop.IsCancellationRequested;
        WhyNotRun = IsCutShort ? WhyStopped() : $"no test reached its scenario{cause}";
        return Finish(Decide());

        string WhyStopped() => interrupt.IsCancellationRequested ? "interrupted"
            : _storeProblem is not null ? "the store's disk is full"
            : IsStopped ? "stopped at the first finding"
            : "the time limit was reached";

        async Task WorkInAllJobsAsync()
        {
            var jobs = Math.Min(Jobs ?? _machine.LockstepClusters, SubnetPool.Size);
            var first = Start(0);
            var others = await Task.WhenAny(first, _measured.Task) == first ? 0 : jobs - 1;
            await Task.WhenAll([first, .. Enumerable.Range(1, others).Select(Start)]);
        }

        Task Start(int job) => Task.Run(() => WorkAsync(job), CancellationToken.None);

        async Task WorkAsync(int job)
        {
            try
            {
                while (await _admission.AwaitTurnAsync(job, stop.Token) && await TakeNextAsync(stop.Token) is { } trial)
                {
                    await RunAsync(trial, () => stop.IsCancellationRequested ? WhyStopped() : null, stop.Token);
                    await MeasureRecordingsAsync(isAtEnd: false, stop.Token);
                }

                _admission.Close();
                if (IsStopped)
                    await stop.CancelAsync();
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // The trial had no directory yet.
            }
            catch (IOException full) when (FullDisk.IsCause(full) && _directory.IsValueCreated)
            {
                _storeProblem ??= full.Message;
                await stop.CancelAsync();
            }
            catch
            {
                await stop.CancelAsync();
                throw;
            }
        }
    }

    /// <summary>The directory of a trial, relative to that of the sweep.</summary>
    private protected static string FolderOf(string trial) => $"trials/{trial}";

    /// <summary>Returns the record of one of the <see cref="TrialSearch.KeptTrials"/>.</summary>
    private protected RunRecord Kept(string trial) => _kept[trial].Record;

    /// <summary>Explains which prerequisite a rule or an activity lacks, with the advice that fits this user.</summary>
    /// <param name="observed">What its test has said.</param>
    private protected string WhyUntestable(Method method, string name, string observed) =>
        Lacks.FirstOrDefault(each => each.IsNeededBy(method, name))?.Explain(Audience).ToString() ?? observed;

    /// <summary>Returns the result of each rule or activity.</summary>
    private protected abstract IEnumerable<SubjectStatus> Items(Ledger ledger);

    /// <summary>Writes the <see cref="Result"/> as a verdict.</summary>
    private protected abstract Verdict Conclude(Validity validity);

    private Verdict Decide()
    {
        var ledger = Search.Ledger;
        var validity = ledger.Decide(requiresPrerequisites: AreNamed);
        var verdict = Conclude(validity);
        var skipped = ledger.SkippedChecks()
            .Select(each => $"{English.Count(each.Count, "test")} did not check {each.Check.Check}, because {each.Check.Why}");
        KeyValuePair<string, string>[] notChecked = skipped.Any() ? [new(RuleOutcome.NotChecked, string.Join("; ", skipped))] : [];
        var warnings = ledger.Warnings.Select(warning => KeyValuePair.Create(RuleOutcome.Warning, warning.Describe(Audience)));
        if (validity == Validity.Unknown && ledger.AbandonedChecks.FirstOrDefault() is { } abandoned)
            verdict = verdict with { Summary = $"{verdict.Summary}; {Ledger.Describe(abandoned)}" };
        if (_storeProblem is not null && validity != Validity.Invalid)
            verdict = verdict with { Validity = Validity.Unknown, Summary = _storeProblem };
        return verdict with { Facts = [.. verdict.Facts, .. notChecked, .. warnings] };
    }

    /// <summary>Reports the current phase as progress, until the first cluster finishes and there are results to count.</summary>
    private void ReportState(string state)
    {
        lock (_gate)
        {
            if (_trials > 0 || state == _state)
                return;
            _state = state;
            Changed?.Invoke(new(state), Result);
            Progress($"{_watch.Elapsed.TotalSeconds:0} s: {state}");
        }
    }

    /// <returns>Null if the search wants no trial, and no running trial could change that.</returns>
    private async Task<SweepTrial?> TakeNextAsync(CancellationToken stop)
    {
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            Task ended;
            lock (_gate)
            {
                if (IsStopped || _failedMeasurements >= MaxFailedMeasurements)
                    return null;
                var next = Search.Next();
                _running += next is null ? 0 : 1;
                if (next is not null || _running == 0)
                    return next;
                ended = _trialEnded.Task;
            }

            await ended.WaitAsync(stop);
        }
    }

    private void Enter(Action action)
    {
        lock (_gate)
            action();
    }

    private RunDirectory CreateDirectory()
    {
        var directory = Template.CreateDirectory();
        directory.WritePlan(Plan);
        File.WriteAllText(directory.History, ""); // Every run directory has one, and readers rely on that.
        File.WriteAllText(directory.Log, "");
        Template.Observe(directory);
        return directory;
    }

    private static IEnumerable<KeyValuePair<string, string>> Facts(TestRunResult trial) =>
        RuleOutcome.SituationOf(trial.Record.Verdict)?.Facts.Where(fact => fact.Key is RuleOutcome.Clocks or RuleOutcome.Times) ?? [];

    private TestRunResult Finish(Verdict verdict)
    {
        var environment = (_first?.Record.Environment ?? [])
            .Where(entry => entry.Key is not (RepeatCommand.EnvironmentName or RunRecord.ClockStart or RunRecord.Lateness));
        if (Clusters.Warning(_admission.WasOverloaded) is { } warning)
        {
            Template.Warn(warning);
            var warnings = environment.Where(entry => entry.Key == TestRun.WarningsName).ToList();
            environment = environment.Except(warnings)
                .Append(new(TestRun.WarningsName, string.Join('\n', warnings.Select(entry => entry.Value).Append(warning))));
        }

        KeyValuePair<string, string>[] notes = Profile.DigestProblem is { } why ? [new("digest", $"ignored, because {why}")] : [];
        if (Profile.ReplayProblem is { } problem)
            notes = [.. notes, new("replay", ForecastTrial.DescribeReplay(problem))];
        var record = new RunRecord(
            Plan, [], [], [], [new(Phase.SetUp, 0), new(Phase.Done, (long)_watch.Elapsed.TotalNanoseconds)],
            verdict with { Facts = [.. verdict.Facts, .. _first is null ? [] : Facts(_first), .. notes] },
            [.. environment, new(RepeatCommand.EnvironmentName, Template.Repeat)]);
        var directory = _directory.Value;
        if (_storeProblem is not null && verdict.Validity == Validity.Invalid)
            Template.Warn(_storeProblem);
        directory.WriteResults(record);
        ArtifactWriter.Write(directory, record, Template.WritesReport(verdict.Validity), Template.Program is not null, Template.Warn);
        return new TestRunResult(record, directory, StartFailure: null);
    }
}

/// <summary>The counts of a running sweep, in words.</summary>
/// <param name="Brief">Only the tests and the failures, for the progress of a validation; null if there are no other counts.</param>
internal sealed record SweepCounts(string Full, string? Brief = null);
