using System.Text;
using System.Text.Json;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Masking;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Running.Recording;

/// <summary>
/// Records everything except the clients' history: phases, receipts, leaders and log lines. Writes each at once and passes it to the observer.
/// </summary>
internal sealed class RunJournal(RunDirectory directory, IRunObserver observer) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly JsonLineWriter<Receipt> _faults = new(directory.Faults);
    private readonly JsonLineWriter<LeaderSeen> _leaders = new(directory.Leaders);
    private readonly JsonLineWriter<LeaderClaims> _claims = new(directory.Claims);
    private readonly JsonLineWriter<StatusSpan> _statuses = new(directory.Statuses);
    private readonly Lazy<JsonLineWriter<AbsentAnswer>> _absent = new(() => new(directory.AbsentAnswers));
    private readonly FileStream _log = new(directory.Log, FileMode.Create, FileAccess.Write, FileShare.Read, bufferSize: 0);
    private readonly HashSet<string> _notices = [];

    public RunDirectory Directory => directory;

    /// <summary>Started when the journal was created.</summary>
    public RunClock Clock { get; } = new();

    public List<PhaseStarted> Phases { get; } = [];

    public List<Receipt> Receipts { get; } = [];

    public List<LeaderSeen> Leaders { get; } = [];

    public List<LeaderClaims> Claims { get; } = [];

    /// <summary>The steps of a lockstep test. There are many, so they are written only at the end.</summary>
    public List<LockstepMove> Moves { get; } = [];

    /// <summary>How often the snapshot index of a node has risen between two polls; null if no node reports one.</summary>
    public int? Snapshots { get; set; }

    /// <summary>What the nodes have sent to each other; null if that is not captured.</summary>
    public TrafficCapture? Traffic { get; set; }

    public void Enter(Phase phase)
    {
        var started = new PhaseStarted(phase, Clock.NowNs);
        Phases.Add(started);
        Log($"phase {phase}");
        observer.PhaseStarted(started);
    }

    public void Applied(Receipt receipt)
    {
        Receipts.Add(receipt);
        Write(directory.Faults, () => _faults.Append(receipt));
        Log($"{receipt.F} {receipt.Description}: {(receipt.Confirmed ? "confirmed" : "NOT CONFIRMED")}, {receipt.Evidence}");
        observer.FaultApplied(receipt);
    }

    /// <summary>Marks faults as unconfirmed because the history contradicts them, also in the file. Called after the last fault.</summary>
    /// <param name="wrong">The receipts to retract, each with the evidence against it.</param>
    public void Retract(IReadOnlyDictionary<Receipt, string> wrong)
    {
        if (wrong.Count == 0)
            return;
        foreach (var (receipt, why) in wrong)
        {
            Receipts[Receipts.IndexOf(receipt)] =
                receipt with { Confirmed = false, Evidence = $"{why} (the probe saw: {receipt.Evidence})" };
            Log($"{receipt.F} {receipt.Description}: NOT CONFIRMED after all, {why}");
        }

        _faults.Dispose();
        directory.TryWrite(directory.Faults, Receipts.Select(receipt => $"{JsonSerializer.Serialize(receipt, RunJson.Line)}\n"));
    }

    public void Leads(LeaderSeen leader)
    {
        Leaders.Add(leader);
        Write(directory.Leaders, () => _leaders.Append(leader));
        Log(leader.Sentence);
        observer.LeaderChanged(leader);
    }

    public void Claimed(LeaderClaims claims)
    {
        Claims.Add(claims);
        Write(directory.Claims, () => _claims.Append(claims));
    }

    public void Reported(StatusSpan span) => Write(directory.Statuses, () => _statuses.Append(span));

    public void ReadAsAbsent(HistoryEvent completion, RawAnswer answer)
    {
        var text = LogPatterns.Shorten(Secrets.Known.OmitFrom($"{answer.Status} {answer.Body}".Trim()));
        var absent = new AbsentAnswer(completion.Index, text, answer.RuleLine ?? 0) { Status = answer.Status };
        Write(directory.AbsentAnswers, () => _absent.Value.Append(absent));
    }

    public void Completed(HistoryEvent invocation, HistoryEvent completion) =>
        observer.OperationCompleted(completion.Type, completion.F, completion.TimeNs - invocation.TimeNs);

    public void Notice(string line)
    {
        Log(line);
        observer.Notice(line);
    }

    /// <summary>Passes on those notices of a cluster that have not been shown yet.</summary>
    public void NoticeNew(IEnumerable<string> lines)
    {
        foreach (var line in lines.Where(_notices.Add))
            Notice(line);
    }

    /// <summary>
    /// Writes a line to the log only. It may be called from several threads; phases, faults and leaders each come from one loop.
    /// </summary>
    public void Log(string line) =>
        Write(directory.Log, () => _log.Write(Encoding.UTF8.GetBytes($"{Clock.NowNs / 1e9,10:F3} s  {line}\n")));

    public void Dispose()
    {
        _faults.Dispose();
        _leaders.Dispose();
        _claims.Dispose();
        _statuses.Dispose();
        if (_absent.IsValueCreated)
            _absent.Value.Dispose();
        _log.Dispose();
    }

    /// <summary>A full disk must not keep the run from healing its faults. Nothing is appended after a line that is cut off.</summary>
    private void Write(string file, Action write)
    {
        try
        {
            lock (_gate)
            {
                if (!directory.HasRunOutOfSpace)
                    write();
            }
        }
        catch (IOException full) when (FullDisk.IsCause(full))
        {
            directory.NoteUnwritten(file, full);
        }
    }
}
