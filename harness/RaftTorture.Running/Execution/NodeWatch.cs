using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using RaftTorture.Running.Recording;
using RaftTorture.Scenarios.Faults.Triggers;
using RaftTorture.Scenarios.Generators;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Running.Execution;

/// <summary>Watches the nodes' processes: the log lines that triggers wait for, and the resources that they use.</summary>
internal sealed class NodeWatch
{
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(1);

    private readonly ICluster _cluster;
    private readonly RunJournal _journal;
    private readonly Regex[] _patterns;

    /// <summary>Null unless the run stops at its first finding.</summary>
    private readonly NodeChecks? _checks;
    private readonly Func<LogLine, Verdict?>? _checkLine;
    private readonly ConcurrentDictionary<string, int> _lineCounts = new();
    private volatile Verdict? _finding;
    private ImmutableDictionary<string, LogLineObserved> _lines = ImmutableDictionary<string, LogLineObserved>.Empty;

    /// <param name="cluster">Not yet started.</param>
    public NodeWatch(Plan plan, ICluster cluster, RunJournal journal)
    {
        (_cluster, _journal) = (cluster, journal);
        var conditions = Trigger.Of(plan).Select(trigger => trigger.Condition).OfType<Condition.LogMatches>();
        _patterns = [.. conditions.Select(condition => LogPatterns.Parse(condition.Pattern))];
        _checks = plan.StopAtViolation ? journal.Directory.ReadChecks() : null;
        _checkLine = _checks is null ? null : LogsVerdict.CreateStreaming(_checks);
        cluster.WatchLogs(Logged);
    }

    /// <summary>
    /// The first logged failure or exceeded bound, if the run stops at a finding. The verdict is computed later from the files.
    /// </summary>
    public Verdict? Finding => _finding;

    /// <inheritdoc cref="ClusterObservations.LogLines"/>
    public ImmutableDictionary<string, LogLineObserved> LogLines => Volatile.Read(ref _lines);

    /// <summary>Appends samples to the run's file until it is stopped, or the file cannot be written.</summary>
    public async Task SampleAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(SampleInterval);
        try
        {
            while (await TrySampleAsync(stop))
                await timer.WaitForNextTickAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return;
        }
    }

    private async Task<bool> TrySampleAsync(CancellationToken stop)
    {
        // On another thread, because a call that touches a hung disk blocks without observing its cancellation token.
        var samples = await Task.Run(() => _cluster.SampleResourcesAsync(_journal.Clock.NowNs, stop), stop).WaitAsync(stop);
        if (_checks is not null && ResourcesVerdict.Check(_checks.Bounds, [], samples) is { Validity: Validity.Invalid } exceeded)
            _finding ??= exceeded;
        return _journal.Directory.TryAppend(_journal.Directory.Resources, samples);
    }

    private void Logged(string node, string line)
    {
        if (_checkLine is not null && _finding is null)
        {
            var number = _lineCounts.AddOrUpdate(node, 1, (_, count) => count + 1);
            var logged = new LogLine(node, number, _journal.Clock.NowNs, Secrets.Known.OmitFrom(line), _cluster.IsExcused(node, line));
            if (_checkLine(logged with { Original = line }) is { } failure)
                _finding = failure;
        }

        foreach (var pattern in _patterns.Where(pattern => pattern.IsMatch(line)))
        {
            var seen = new LogLineObserved(node, LogPatterns.Shorten(Secrets.Known.OmitFrom(line)), _journal.Clock.NowNs);
            ImmutableInterlocked.Update(ref _lines, lines => lines.SetItem(pattern.ToString(), seen));
        }
    }
}
