using RaftTorture.Replica.Storage;
using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.Nodes;

/// <summary>Starting, pausing and stopping a node.</summary>
internal sealed partial class SimulatedNode
{
    /// <summary>Starts the node from its disk, which is initialised if it is empty. Does nothing if the node is running.</summary>
    public void Start()
    {
        if (IsUp)
            return;
        Life++;
        (_cursorUs, IsPaused) = (_cluster.Timeline.NowUs + BatchUs, false);
        _watch = new NodeObserver(this, _durability, _cluster);
        Guarded(() =>
        {
            var disk = _cluster.Setup.Hooks.WrapDisk(Watched(new FlushOverrideDisk(Disk, TakeTimeToFlush)));
            _storage = ReplicaStorage.Open(disk, Configuration.Of(FoundersHere), (ulong)_prng.Next63(), _cluster.Setup.Storage);
            Incarnation = _storage.Incarnation;
            _replica = new RaftReplica(_cluster.Setup.ConfigOf(Id, (ulong)_prng.Next63()), _cluster.Setup.Hooks.Rules, _storage, this, Options());
            _cluster.Started(this);
        });
        _busyUntilUs = _cursorUs + _cluster.Setup.Plan.StartUs;
        Wake();
    }

    /// <summary>The true times at which the node was killed or lost power.</summary>
    public List<long> CrashesUs { get; } = [];

    /// <summary>Kills the process. The disk keeps everything that was written.</summary>
    public void Kill()
    {
        Stop();
        NoteCrash();
    }

    /// <summary>Cuts the power. The disk keeps what was flushed, and an arbitrary part of the rest.</summary>
    public void CutPower()
    {
        LosePower();
        Disk.PowerCut(_prng);
    }

    public void Pause() => IsPaused = true;

    public void Resume()
    {
        IsPaused = false;
        Wake();
    }

    private NodeId[] FoundersHere => _cluster.Setup.Founders.Contains(Id) ? [.. _cluster.Setup.Founders] : [];

    private ReplicaOptions Options() => new()
    {
        NowMs = () => NowMs,
        SnapshotBytesPerBatch = _cluster.Setup.Plan.SnapshotBytesPerBatch,
        // The tracer comes first, so that a step that breaks an invariant is already in the trace.
        Observers = _cluster.Trace is { } trace ? [trace.CreateTracer(this, () => _cursorUs * 1000), _watch!] : [_watch!],
        Effects = _cluster.Setup.Hooks.Effects,
        Rules = _cluster.Setup.Hooks.ReplicaRules,
    };

    /// <summary>Stops the node after its disk has failed while it was running or starting, and schedules its restart.</summary>
    private void StopAfterDiskFailure()
    {
        _cluster.Trace?.Died(this, _cursorUs);
        var outageMs = _powerOutageMs ?? _diskOutageMs;
        if (_powerOutageMs is null)
            Stop();
        else
            CutPower();
        _cluster.Timeline.AfterMs(outageMs, Start);
    }

    private void Stop()
    {
        Die();
        Disk.Kill();
    }

    private void LosePower()
    {
        _powerOutageMs = null;
        Die();
        NoteCrash();
    }

    /// <summary>
    /// Records the time at which the node last went down as a crash. A node that was already down repeats that time, which the run counts
    /// only once.
    /// </summary>
    private void NoteCrash() => CrashesUs.AddRange(_deathsUs.TakeLast(1));

    private void Die()
    {
        if (_deathsUs.Count < Life)
            _deathsUs.Add(_cluster.Timeline.NowUs);
        _replica = null;
        _storage?.Dispose();
        _storage = null;
        _inbox.Clear();
        IsPaused = false;
        _tick.Stop();
        _free.Stop();
        Action<ClientAnswer?>[] waiting = [.. _asked.OrderBy(asked => asked.Key).Select(asked => asked.Value.Answered)];
        _asked.Clear();
        foreach (var answered in waiting)
            _cluster.Timeline.After(0, () => answered(null));
        _cluster.HungUp(this);
    }
}
