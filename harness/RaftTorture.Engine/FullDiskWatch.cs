using System.Diagnostics;

namespace RaftTorture.Engine;

/// <summary>Ends a run when the disk of its directory fills up, and keeps what happened from then on out of its verdict.</summary>
/// <remarks>It looks repeatedly, because the disk has space again as soon as any cluster is taken down.</remarks>
internal sealed class FullDiskWatch : IAsyncDisposable
{
    /// <summary>With less, a node may fail to preallocate a log, although the disk never looks full.</summary>
    private const long AmpleBytes = 256 << 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly RunDirectory _directory;
    private readonly CancellationTokenSource _stop;
    private readonly Timer _timer;
    private long _hadSpaceAt;

    public FullDiskWatch(RunDirectory directory, CancellationToken interrupt)
    {
        (_directory, _stop) = (directory, CancellationTokenSource.CreateLinkedTokenSource(interrupt));
        Look();
        _timer = new Timer(_ => Look(), null, Interval, Interval);
    }

    /// <summary>Cancelled by the interrupt too.</summary>
    public CancellationToken Stop => _stop.Token;

    /// <summary>A sentence that names the disk; null unless it has been full.</summary>
    public string? Problem { get; private set; }

    /// <summary>Looks at the disk now.</summary>
    /// <returns>Whether it has been full at any time.</returns>
    public bool Look()
    {
        lock (_gate)
        {
            if (Problem is not null)
                return true;
            var now = Stopwatch.GetTimestamp();
            if (!_directory.HasRunOutOfSpace && FullDisk.Find(_directory.Path) is null)
            {
                _hadSpaceAt = now;
                return false;
            }
        }

        return SetFull();
    }

    /// <summary>Returns the sentence about the store in a run's verdict; null if there is none.</summary>
    public static string? ProblemIn(Verdict run) => run.Parts.FirstOrDefault(part => part.Checker == RunEvidence.Store)?.Summary;

    /// <summary>Whether the disk may have caused a failure.</summary>
    public bool Explains(Exception failure) =>
        FullDisk.IsCause(failure) ? SetFull() : WasFull(hasNodeLackedSpace: SpaceShortage.HasEnospc(failure.Message));

    /// <summary>Whether the disk may have changed what the nodes did.</summary>
    public bool Explains(RunEvidence evidence) => WasFull(evidence.Witnessed.SelectMany(part => part.NodeFailures ?? []).Any(LacksSpace));

    /// <summary>Decides the verdict after the disk was full. Only a violation or a crash from before that counts.</summary>
    /// <param name="startNs">The start of the run on the machine's monotonic clock.</param>
    public Verdict Decide(RunEvidence evidence, long startNs, Func<RunEvidence, Verdict> checkHistory)
    {
        var endNs = (long)(_hadSpaceAt * (1e9 / Stopwatch.Frequency)) - startNs;
        var earlier = evidence with { History = [.. evidence.History.TakeWhile(each => each.TimeNs < endNs)] };
        var crashes = evidence.Witnessed.Where(part => part.NodeFailures is [_, ..] failures && failures.All(IsEarlier));
        var findings = crashes.Prepend(checkHistory(earlier)).Where(part => part.Validity == Validity.Invalid);
        return Verdict.Compose("run", [.. findings, Unknown]);

        bool IsEarlier(NodeFailure failure) => failure.TimeNs < endNs && !LacksSpace(failure);
    }

    /// <summary>The part of a verdict that names the disk.</summary>
    public Verdict Unknown => new(RunEvidence.Store, Validity.Unknown, Problem!);

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        _stop.Dispose();
    }

    private static bool LacksSpace(NodeFailure failure) => (failure.Log ?? []).Append(failure.Error ?? "").Any(SpaceShortage.HasEnospc);

    private bool WasFull(bool hasNodeLackedSpace) =>
        Look() || (hasNodeLackedSpace && FullDisk.FreeBytes(_directory.Path) < AmpleBytes && SetFull());

    private bool SetFull()
    {
        Problem = FullDisk.Describe(_directory.Path);
        _ = _stop.CancelAsync();
        return true;
    }
}
