using System.Collections.Immutable;
using System.Diagnostics;

namespace RaftTorture.Engine.Campaigns;

/// <summary>The loop of <c>validate</c> and <c>retest</c>: the suite and then the search, in lockstep and in real time.</summary>
/// <remarks>Each worker retries its own case and triages its failures. The clock only ends the search, and enforces a hard limit.</remarks>
public sealed class ValidationRun(CampaignDirectory directory, Func<CampaignCase, CancellationToken, Task<CaseResult>> runAsync)
{
    /// <summary>With less time than this, shrinking a real-time test finds no plan.</summary>
    private static readonly TimeSpan MinShrinkTime = TimeSpan.FromSeconds(90);

    /// <summary>If the survey took longer, the nodes start slowly, and a second cluster could make <c>target check</c> time out.</summary>
    private static readonly TimeSpan QuickSurvey = TimeSpan.FromSeconds(15);

    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Lock _gate = new();
    private readonly List<CaseResult> _lines = [];
    private readonly HashSet<string> _shrunk = [];
    private volatile ImmutableList<CampaignCase> _running = [];
    private volatile ValidationSummary _soFar = (ValidationSummary)directory.Summarize(isComplete: true);
    private JsonLineWriter<CaseResult>? _journal;
    private TimeSpan _before;
    private int _nextNumber;

    /// <summary>Ends every case.</summary>
    private CancellationTokenSource _end = null!;

    /// <summary>Ends all cases but the replays of known findings, at the first finding if the user has asked for that.</summary>
    private CancellationTokenSource _stop = null!;

    /// <summary>How many real-time tests run beside those in lockstep; 0 if the two take turns.</summary>
    public int RealTimeJobs { get; init; }

    /// <summary>Makes the forecast, which every test waits for; null for none.</summary>
    public Func<CancellationToken, Task<Forecast>>? ForecastAsync { get; init; }

    /// <summary>Receives the forecast, unless <c>target check</c> has shown that the cluster is unusable.</summary>
    public Action<Forecast> Forecasted { get; init; } = _ => { };

    /// <summary>Shrinks the findings of real-time tests; null if that is not possible.</summary>
    public ICaseRunner? Shrinker { get; init; }

    /// <summary>How much of the budget the preparations have used.</summary>
    public TimeSpan Spent { get; init; }

    /// <summary>The cases that have begun and not ended.</summary>
    public IReadOnlyList<CampaignCase> Running => _running;

    /// <summary>The summary of the cases that have ended.</summary>
    public ValidationSummary SoFar => _soFar;

    /// <summary>How much of the budget is used, including the time before an interruption.</summary>
    public TimeSpan Elapsed => _before + (Clock?.Invoke() ?? (Spent + _watch.Elapsed));

    /// <summary>For tests; null for the real time since the start.</summary>
    internal Func<TimeSpan>? Clock { get; init; }

    private CampaignPlan Plan => directory.Identity.Plan;

    private Suite Suite => field ??= new(() => _soFar);

    private TimeSpan TimeLeft => Plan.RunsToEnd ? TimeSpan.MaxValue : TimeSpan.FromMinutes(Plan.BudgetMinutes) - Elapsed;

    private TimeSpan SearchTimeLeft => Validation.SearchEnd(Plan) - Elapsed;

    /// <param name="interrupt">Ends the validation early. It can be resumed.</param>
    /// <returns>True if it is complete: all cases ran, or the time was up.</returns>
    public async Task<bool> RunAsync(CancellationToken interrupt)
    {
        using var journal = _journal = JsonLines.Continue<CaseResult>(directory.In(CampaignDirectory.CasesFile));
        using var end = _end = CancellationTokenSource.CreateLinkedTokenSource(interrupt);
        using var stop = _stop = CancellationTokenSource.CreateLinkedTokenSource(end.Token);
        foreach (var line in directory.CutOff(directory.RecordedCases()))
            Append(line);
        _lines.AddRange(SoFar.Lines);
        _before = TimeSpan.FromSeconds(_lines.Max(line => (double?)line.SpentSeconds) ?? 0);
        _nextNumber = _lines.Max(line => (int?)line.Case + 1) ?? 0;
        _shrunk.UnionWith(SoFar.Findings.Where(finding => finding.Shrunk is not null).Select(finding => finding.Id));
        if (!Plan.RunsToEnd)
            end.CancelAfter(TimeSpan.FromTicks(Math.Max(0, TimeLeft.Ticks)));

        if (await CheckAndForecastAsync())
        {
            await (RealTimeJobs > 0 && !Plan.IsRetest ? RunSideBySideAsync() : RunInTurnAsync());
            await RunAllAsync(Suite.Repeats());
        }

        return !interrupt.IsCancellationRequested && directory.Trouble is null;
    }

    /// <summary>Runs the two side by side if it can. The forecast gets a head start, because it first measures what a node costs.</summary>
    /// <returns>False if the cluster is unusable.</returns>
    private async Task<bool> CheckAndForecastAsync()
    {
        using var wanted = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var forecasting = RealTimeJobs > 0 && Spent < QuickSurvey ? ForecastAsync?.Invoke(wanted.Token) : null;
        try
        {
            if (forecasting is not null)
                await forecasting.EndsWithinAsync(Spent);
            await RunAllAsync(Suite.Check());
            if (SoFar.Coverage.FailedCheck is not null)
                return false;
            forecasting ??= wanted.IsCancellationRequested ? null : ForecastAsync?.Invoke(wanted.Token);
            if (forecasting is not null && await forecasting is var forecast && !wanted.IsCancellationRequested)
                Forecasted(forecast);
            return true;
        }
        finally
        {
            await wanted.CancelAsync();
            await (forecasting ?? Task.CompletedTask);
        }
    }

    private Task RunSideBySideAsync()
    {
        return Task.WhenAll(RunAllAsync(Suite.Rules().Concat(Suite.Activities(SecondsOfSearch))), InRealTimeAsync());

        async Task InRealTimeAsync()
        {
            await RunAllAsync(Suite.InRealTime(), RealTimeJobs);
            await SearchInRealTimeAsync();
        }
    }

    /// <summary>The activities come last, because their case goes on with the search. Real-time tests get half of that.</summary>
    private async Task RunInTurnAsync()
    {
        await RunAllAsync(Suite.Rules());
        await RunAllAsync(Suite.InRealTime(), RealTimeJobs);
        await RunAllAsync(Suite.Activities(() => SecondsOfSearch() / 2));
        await SearchInRealTimeAsync();
    }

    private int SecondsOfSearch() => (int)Math.Max(0, SearchTimeLeft.TotalSeconds);

    /// <summary>Runs further real-time tests while they fit. A finding that only they have hit is shrunk before the next.</summary>
    private async Task SearchInRealTimeAsync()
    {
        do
        {
            var tests = Suite.RealTimeSearch().TakeWhile(each => each.TimeLimitSeconds <= SecondsOfSearch() && ToShrink() is null);
            await RunAllAsync(tests, RealTimeJobs);
        }
        while (ToShrink() is { } finding && await ShrinkAsync(finding));
    }

    private Finding? ToShrink() => Shrinker is null || SearchTimeLeft < MinShrinkTime ? null
        : Suite.Shrinkable().FirstOrDefault(finding => !_shrunk.Contains(finding.Id));

    /// <returns>False if the validation has ended.</returns>
    private async Task<bool> ShrinkAsync(Finding finding)
    {
        if (_stop.IsCancellationRequested)
            return false;
        _shrunk.Add(finding.Id);
        var shrunk = await FailureTriage.TryShrinkAsync(Shrinker!, finding, SearchTimeLeft, report: _ => { }, _stop.Token);
        using var stories = JsonLines.Continue<ShrunkFailure>(directory.In(CampaignDirectory.StoriesFile));
        if (shrunk is not null)
            stories.Append(shrunk);
        return true;
    }

    /// <summary>Takes the next case only when a worker is free, so that it rests on the latest results.</summary>
    private Task RunAllAsync(IEnumerable<CampaignCase> cases, int workers = 1) => Parallel.ForEachAsync(
        cases.TakeWhile(_ => !_end.IsCancellationRequested && TimeLeft > TimeSpan.Zero),
        new ParallelOptions { MaxDegreeOfParallelism = Math.Max(1, workers) },
        async (each, _) => await RunUntilConclusiveAsync(each));

    private async Task RunUntilConclusiveAsync(CampaignCase? each)
    {
        for (var attempts = 1; each is not null && await RunOnceAsync(each) is { } line; attempts++)
        {
            if (!each.IsComparison)
                await RunAllAsync(Suite.Comparisons(line).TakeWhile(_ => !_stop.IsCancellationRequested));
            each = line.IsInterrupted ? null : Suite.Retry(line, attempts, SecondsOfSearch);
        }
    }

    /// <returns>The line of the journal; null if the validation has ended.</returns>
    private async Task<CaseResult?> RunOnceAsync(CampaignCase each)
    {
        var interrupt = each is { Known: not null, IsComparison: false } ? _end.Token : _stop.Token;
        if (interrupt.IsCancellationRequested || TimeLeft <= TimeSpan.Zero)
            return null;
        lock (_gate)
        {
            each = each with { Number = _nextNumber++, StartSeconds = Elapsed.TotalSeconds };
            Append(new(each.Number, Validity.Unknown) { Ran = each.WithoutHints(), HasOnlyBegun = true });
            _running = _running.Add(each);
        }

        CaseResult result;
        try
        {
            result = await runAsync(each, interrupt);
        }
        catch (Exception failure) when (failure is not (PlanException or OperationCanceledException))
        {
            result = CampaignRun.HarnessFailure(each, failure);
        }
        catch
        {
            await _end.CancelAsync();
            throw;
        }

        lock (_gate)
            return Record(each, result);
    }

    private CaseResult Record(CampaignCase each, CaseResult result)
    {
        if (result.Validity != Validity.Valid && (result.Trouble ?? FullDisk.Find(directory.Path)) is not null)
        {
            StopForFullDisk();
            result = result with { IsInterrupted = true, IsHarnessFailure = false };
        }

        // A real-time test that was stopped before its final reads proves nothing, unless it has failed or is inconclusive.
        var isVoid = result is { IsInterrupted: true, IsInconclusive: false, Validity: not Validity.Invalid }
            && !each.IsSweep && result.Tests.All(test => test.Failure is null);
        var line = result with { Ran = each.WithoutHints(), Tests = isVoid ? [] : result.Tests, SpentSeconds = Elapsed.TotalSeconds };
        Append(line);
        _lines.Add(line);
        _soFar = new(Plan, directory.Identity.Shard, new CampaignResults(_lines, [], []));
        _running = _running.Remove(each);
        if (SoFar.HasStopped)
            _stop.Cancel();
        return line;
    }

    /// <summary>A write that fails may leave half a line, which only the end of a journal may have.</summary>
    private void Append(CaseResult line)
    {
        try
        {
            _journal?.Append(line);
        }
        catch (IOException failure) when (FullDisk.IsCause(failure))
        {
            _journal = null;
            StopForFullDisk();
        }
    }

    private void StopForFullDisk()
    {
        directory.Trouble = FullDisk.Describe(directory.Path);
        _end.Cancel();
    }
}
