using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Simulation.Clients;

namespace RaftTorture.Simulation.Runs;

/// <summary>The result of a simulated run.</summary>
/// <param name="Finding">The first problem; null if there is none.</param>
/// <param name="Hash">A hash of everything that happened. The same plan has the same hash in every process and build.</param>
/// <param name="VirtualMs">The duration in virtual time.</param>
/// <param name="Acknowledged">The number of successful client operations.</param>
public sealed record RunResult(RunPlan Plan, Finding? Finding, ulong Hash, long Events, long VirtualMs, int Acknowledged)
{
    /// <summary>Why a run without a finding is not known to be correct; null if it is, or if it has a finding.</summary>
    public string? Undecided { get; init; }

    public Validity Validity => Finding is not null ? Validity.Invalid : Undecided is not null ? Validity.Unknown : Validity.Valid;

    internal bool FailsBeforeHeal => Finding?.AtMs < Plan.FaultsForMs;

    /// <summary>The finding, or why the run is unknown, in one sentence; null if the run is valid.</summary>
    public string? Problem => Finding?.Sentence ?? (Undecided is null ? null : $"unknown, {Undecided}");

    public IReadOnlyList<HistoryEvent> History { get; init; } = [];

    /// <summary>All leaders, in order of time.</summary>
    public IReadOnlyList<ElectionWon> Leaders { get; init; } = [];

    /// <summary>The number of messages that the nodes sent.</summary>
    public long Messages { get; init; }

    public long Flushes { get; init; }

    /// <summary>The number of moments at which nodes were killed or lost power.</summary>
    public int Crashes { get; init; }

    /// <summary>
    /// The same plan with the operations of this run written out, in place of random ones. It gives the same run, with the same hash.
    /// </summary>
    public RunPlan WithOperations() => Plan with
    {
        Operations =
        [
            .. History.Where(e => e.Type == EventType.Invoke && e.TimeNs <= Plan.FaultsForMs * 1_000_000L)
                .Select(e => TimedOperation.Of(e, Plan.Clients.Count)),
        ],
    };
}

/// <summary>A node became leader.</summary>
/// <param name="AtMs">Virtual time, milliseconds.</param>
public sealed record ElectionWon(long AtMs, NodeId Node, Term Term);
