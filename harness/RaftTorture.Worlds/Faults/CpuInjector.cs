namespace RaftTorture.Worlds.Faults;

/// <summary>Limits the processor time of nodes, optionally from their start, and removes the limit.</summary>
/// <remarks>
/// The fault is confirmed by the CPU time of the process, by how often it was found stopped, and by longer response times if the node
/// itself answers the readiness check. A process that never runs is in effect paused, so that does not confirm the fault.
/// </remarks>
internal sealed class CpuInjector(IKernel kernel, IReadOnlyDictionary<string, INode> nodes, ISystem system, IStarter starter)
    : IInjector, IFaultReapplier
{
    private const int WindowMs = 1_000;
    private const int Samples = 40;
    private const int SamplesBefore = 10;
    private const double SlowBaselineMs = 10;

    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, int> _limits = new();

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.StarveCpu { FromStart: true } slow => ToAll(slow.Nodes, node => StartSlowlyAsync(node, slow.Percent, cancellation)),
        Fault.StarveCpu starve => StarveAllAsync(starve, cancellation),
        Fault.ReleaseCpu release => ToAll(release.Nodes, node => ReleaseAsync(node, cancellation)),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <summary>Applies the CPU limit again after a node has restarted.</summary>
    public async Task LaunchedAsync(INode node, CancellationToken cancellation)
    {
        if (_limits.TryGetValue(node.Id, out var percent) && node.Process is { } process)
            await kernel.For(node.Id).AskAsync(new LimitProcessor(process.Pid, percent), cancellation);
    }

    private Task<FaultEffect> ToAll(IEnumerable<string> names, Func<INode, Task<FaultEffect>> apply) =>
        CombinedFaultEffect.OfAllAsync(nodes.Named(names), node => KillInjector.CatchFailedStartAsync(node, () => apply(node)));

    /// <summary>Measures all nodes before it limits any of them. Otherwise a node that waits for a limited one would appear slow already.</summary>
    private async Task<FaultEffect> StarveAllAsync(Fault.StarveCpu starve, CancellationToken cancellation)
    {
        var before = await Task.WhenAll(starve.Nodes.Select(name => MeasureBaselineAsync(nodes[name], cancellation)));
        var baselines = starve.Nodes.Zip(before).ToDictionary(each => each.First, each => each.Second);
        return await ToAll(starve.Nodes, node => StarveAsync(node, starve.Percent, baselines[node.Id], cancellation));
    }

    /// <summary>Measures a slow node for longer, because one brief stall can delay all requests of a short measurement.</summary>
    private async Task<ResponseTimeProbe> MeasureBaselineAsync(INode node, CancellationToken cancellation)
    {
        var brief = await MeasureAsync(node, SamplesBefore, cancellation);
        var isSlow = system.AnswersWhenReady && brief.LowerQuartileMs > SlowBaselineMs;
        return isSlow ? await MeasureAsync(node, Samples, cancellation) : brief;
    }

    private async Task<FaultEffect> StarveAsync(INode node, int percent, ResponseTimeProbe before, CancellationToken cancellation)
    {
        if (node.Process is not { IsAlive: true } process)
            return new FaultEffect(false, $"{node.Id} is down, so its CPU cannot be limited");
        _limits[node.Id] = percent;
        await kernel.For(node.Id).AskAsync(new LimitProcessor(process.Pid, percent), cancellation);
        var watching = kernel.For(node.Id).AskAsync(new SampleProcess(process.Pid, WindowMs), cancellation);
        var during = await MeasureAsync(node, Samples, cancellation);
        var watch = await watching;
        var (isFelt, answers) = system.AnswersWhenReady
            ? (CpuLimitCheck.IsFelt(before, during, percent), $"{during}; before in {before.LowerQuartileMs:0.0} ms")
            : (true, "its answers were not timed, because the kernel accepts connections for it");
        return new FaultEffect(CpuLimitCheck.IsSeen(watch, percent) && isFelt, $"{node.Id} (pid {process.Pid}) {CpuLimitCheck.Words(watch)}; {answers}");
    }

    private async Task<FaultEffect> StartSlowlyAsync(INode node, int percent, CancellationToken cancellation)
    {
        if (await KillInjector.KillAsync([node], cancellation) is { Confirmed: false } survived)
            return survived;
        _limits[node.Id] = percent;
        await starter.LaunchAsync(node, StartHow.Again, cancellation);
        var process = node.Process ?? throw new UnreachableException();
        await kernel.For(node.Id).AskAsync(new LimitProcessor(process.Pid, percent), cancellation);
        var watching = kernel.For(node.Id).AskAsync(new SampleProcess(process.Pid, WindowMs), cancellation);
        var ready = await ReadyAsync(node, cancellation);
        var watch = await watching;
        return new FaultEffect(CpuLimitCheck.IsSeen(watch, percent), $"{node.Id} (pid {process.Pid}) {CpuLimitCheck.Words(watch)} as it starts; {ready}");
    }

    /// <summary>
    /// Waits until the node is ready and describes the outcome. With so little CPU time a node may miss its start timeout, which is an
    /// effect of the fault and not a failure.
    /// </summary>
    private async Task<string> ReadyAsync(INode node, CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        try
        {
            await starter.BecomeReadyAsync(node, cancellation);
            return $"ready after {Stopwatch.GetElapsedTime(start).TotalMilliseconds:0} ms";
        }
        catch (ClusterException late) when (node.Process is { IsAlive: true })
        {
            return $"not ready after {Stopwatch.GetElapsedTime(start).TotalMilliseconds:0} ms: {late.Message}";
        }
    }

    private async Task<FaultEffect> ReleaseAsync(INode node, CancellationToken cancellation)
    {
        _limits.TryRemove(node.Id, out _);
        if (node.Process is not { IsAlive: true } process)
        {
            var took = await starter.StartAsync(node, StartHow.Again, cancellation);
            return new FaultEffect(true, $"{node.Id} was down; started without a CPU limit, ready after {took.TotalMilliseconds:0} ms");
        }

        await kernel.For(node.Id).AskAsync(new RemoveProcessorLimit(process.Pid), cancellation);
        var hadServed = process.HasServed;
        var seen = await RunsFreelyAsync(node, process, cancellation);
        if (seen.Confirmed && !hadServed)
            await starter.BecomeReadyAsync(node, cancellation);
        return seen;
    }

    private async Task<FaultEffect> RunsFreelyAsync(INode node, INodeProcess process, CancellationToken cancellation)
    {
        for (var start = Stopwatch.GetTimestamp(); ;)
        {
            var watching = kernel.For(node.Id).AskAsync(new SampleProcess(process.Pid, WindowMs / 3), cancellation);
            var responses = await MeasureAsync(node, SamplesBefore, cancellation);
            var watch = await watching;
            var isFree = watch.Stopped == 0 && (responses.Unanswered == 0 || !process.HasServed);
            if (isFree || Stopwatch.GetElapsedTime(start) > ReleaseTimeout)
                return new FaultEffect(isFree, $"{node.Id} (pid {process.Pid}) {CpuLimitCheck.Words(watch)}; {responses}");
        }
    }

    /// <summary>
    /// Measures response times. A node that answers counts as started, however late, so a later exit is not a failed start.
    /// </summary>
    private async Task<ResponseTimeProbe> MeasureAsync(INode node, int samples, CancellationToken cancellation)
    {
        var process = node.Process;
        var responses = await ResponseTimeProbe.TakeAsync(samples, ask => system.IsReadyAsync(node.Endpoint, ask), cancellation);
        process?.HasServed |= responses.Unanswered < responses.AnswersMs.Count;
        return responses;
    }
}

/// <summary>Checks whether the CPU limit of a node had its effect, inside and outside the process.</summary>
internal static class CpuLimitCheck
{
    /// <summary>Tolerance of a short measurement, in percentage points.</summary>
    private const double Slack = 3;

    /// <summary>
    /// Whether the process ran, stayed within its limit, and was stopped much of the time. A process that never ran was paused instead.
    /// </summary>
    public static bool IsSeen(ProcessSamples watch, int percent) =>
        watch.CpuMs > 0 && watch.CpuPercent <= (percent * 1.5) + Slack && watch.StoppedPercent >= (100 - percent) / 2.0;

    /// <summary>Whether response times increased by at least half of the expected waiting time.</summary>
    public static bool IsFelt(ResponseTimeProbe before, ResponseTimeProbe during, int percent) => during.MeanMs >= before.LowerQuartileMs + (MeanWaitMs(percent) / 2);

    public static string Words(ProcessSamples watch) =>
        $"used {watch.CpuPercent:0.0} % of a processor and was stopped in {watch.Stopped} of {watch.Looks} samples over {watch.ElapsedMs:0} ms";

    /// <summary>
    /// The expected waiting time of a request. It arrives during the stopped part of a period with the probability of that part, and then
    /// waits for half of it on average.
    /// </summary>
    private static double MeanWaitMs(int percent)
    {
        var rest = DutyCycle.PeriodMs * (100 - percent) / 100.0;
        return rest * rest / (2 * DutyCycle.PeriodMs);
    }
}

/// <summary>Response times of a node, measured at a steady pace whether or not earlier requests were answered.</summary>
/// <param name="AnswersMs">The time of each answer, milliseconds. For missing answers, how long was waited.</param>
internal sealed record ResponseTimeProbe(IReadOnlyList<double> AnswersMs, int Unanswered)
{
    /// <summary>
    /// The time between requests. It does not divide 100 ms, so that requests arrive in every part of a CPU fault's period.
    /// </summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(23);

    public double MeanMs => AnswersMs.Average();

    /// <summary>The typical response time without disturbance. A busy machine makes some answers late.</summary>
    public double LowerQuartileMs => AnswersMs.Order().ElementAt(AnswersMs.Count / 4);

    public double WorstMs => AnswersMs.Max();

    /// <param name="askAsync">Sends one request. True if it was answered. Must have its own timeout.</param>
    public static async Task<ResponseTimeProbe> TakeAsync(int samples, Func<CancellationToken, Task<bool>> askAsync, CancellationToken cancellation)
    {
        var asked = new List<Task<(bool Answered, double Ms)>>();
        using var timer = new PeriodicTimer(Interval);
        do
        {
            asked.Add(AskAsync(askAsync, cancellation));
        }
        while (asked.Count < samples && await timer.WaitForNextTickAsync(cancellation));
        var answers = await Task.WhenAll(asked);
        return new ResponseTimeProbe([.. answers.Select(answer => answer.Ms)], answers.Count(answer => !answer.Answered));
    }

    public override string ToString() =>
        $"answers in {MeanMs:0.0} ms on average, {WorstMs:0} at worst" + (Unanswered > 0 ? $", {Unanswered} of {AnswersMs.Count} not at all" : "");

    private static async Task<(bool Answered, double Ms)> AskAsync(Func<CancellationToken, Task<bool>> askAsync, CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        var answered = await askAsync(cancellation);
        return (answered, Stopwatch.GetElapsedTime(start).TotalMilliseconds);
    }
}
