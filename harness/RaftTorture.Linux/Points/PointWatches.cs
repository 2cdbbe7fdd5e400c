using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Linux.Points;

/// <summary>The watched processes of a machine, the points that they have passed, and the armed faults.</summary>
internal sealed class PointWatches : IDisposable
{
    private static readonly TimeSpan AttachTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long to wait for a randomly chosen point before any point is accepted. A node passes some points only when it starts.
    /// </summary>
    private static readonly TimeSpan RandomPointTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, List<PointCount>> _passed = [];
    private readonly Dictionary<int, PendingStrike> _armed = [];
    private readonly List<PointWatch> _watches = [];
    private int _lastId;

    /// <exception cref="KernelException">The process exited, or installed no filter.</exception>
    public async Task AttachAsync(WatchPoints process, CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        while (true)
        {
            if (FindListener(process.Pid) is { } descriptor)
            {
                var watch = new PointWatch(OtherProcess.TakeDescriptor(process.Pid, descriptor), process, Reach, Share);
                lock (_gate)
                    _watches.Add(watch);
                watch.Start();
                return;
            }

            if (ProcStat.Read(process.Pid) is null or { IsDead: true } || Stopwatch.GetElapsedTime(start) > AttachTimeout)
                throw new KernelException($"the system calls of process {process.Pid} cannot be watched: see its log");
            await Task.Delay(1, cancellation);
        }
    }

    public int Arm(ArmPoint order)
    {
        lock (_gate)
        {
            var point = order.Strike.Point ?? Draw(order);
            _armed[++_lastId] = new PendingStrike(
                order with { Strike = order.Strike with { Point = point } }, isDrawn: order.Strike.Point is null);
            return _lastId;
        }
    }

    public async Task<PointReached> AwaitAsync(int id, TimeSpan patience, CancellationToken cancellation)
    {
        PendingStrike order;
        lock (_gate)
            order = _armed[id];
        try
        {
            if (order.IsDrawn && await Task.WhenAny(order.Reached, Task.Delay(RandomPointTimeout, cancellation)) != order.Reached)
                order.AcceptAny();
            return await order.Reached.WaitAsync(patience, cancellation);
        }
        catch (TimeoutException)
        {
            return new PointReached(null, $"no node reached {order.Strike.Point} in {patience.TotalSeconds:0.#} s", IsSeen: false);
        }
        finally
        {
            lock (_gate)
                _armed.Remove(id);
        }
    }

    public ImmutableArray<PointCount> Count(string directory)
    {
        lock (_gate)
            return [.. _passed.GetValueOrDefault(directory, [])];
    }

    public void Dispose()
    {
        lock (_gate)
            _watches.ForEach(watch => watch.Dispose());
    }

    /// <summary>Records that a process is at a point.</summary>
    /// <returns>The fault that is due at this point, or null.</returns>
    private PendingStrike? Reach(string directory, SystemCallPoint point)
    {
        lock (_gate)
        {
            if (!_passed.TryGetValue(directory, out var passed))
                passed = _passed[directory] = [];
            var known = passed.FindIndex(each => each.Point == point);
            if (known < 0)
                passed.Add(new PointCount(point, 1));
            else
                passed[known] = passed[known] with { Count = passed[known].Count + 1 };
            return _armed.Values.FirstOrDefault(order => order.IsDueAt(directory, point));
        }
    }

    private void Share(PendingStrike due)
    {
        lock (_gate)
            _watches.FindAll(watch => !watch.IsOver && due.Others.Contains(watch.Directory)).ForEach(watch => watch.Share(due.Strike));
    }

    /// <summary>
    /// Chooses a random point among those that the processes have passed. If they have passed none, it chooses any fsync.
    /// </summary>
    private SystemCallPoint Draw(ArmPoint order)
    {
        var random = new SeededRandom(order.Seed);
        SystemCallPoint[] known = [.. order.Directories.SelectMany(each => _passed.GetValueOrDefault(each, [])).Select(each => each.Point).Distinct().OrderBy(point => point.Name, StringComparer.Ordinal)];
        return known.Length == 0 ? new SystemCallPoint(SystemCallKind.Flush, "/") : known[random.Below(known.Length)];
    }

    /// <summary>The filter's listener among the descriptors of a process.</summary>
    private static int? FindListener(int pid) => KernelFiles.ListDescriptors(pid)
        .Where(open => open.Target == "anon_inode:seccomp notify")
        .Select(open => (int?)open.Number)
        .FirstOrDefault();
}

/// <summary>An armed fault that waits for its point.</summary>
/// <param name="isDrawn">Whether the point was chosen at random, so that another one may replace it.</param>
internal sealed class PendingStrike(ArmPoint order, bool isDrawn)
{
    private readonly TaskCompletionSource<PointReached> _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _left = order.Strike.Number;
    private volatile bool _acceptsAny;

    public bool IsDrawn => isDrawn;

    public PointFault Strike => order.Strike;

    public ImmutableArray<string> Others => order.Others;

    public Task<PointReached> Reached => _reached.Task;

    /// <summary>Counts a point. Returns true once, when the fault is due.</summary>
    public bool IsDueAt(string directory, SystemCallPoint point) =>
        _left > 0 && order.Directories.Contains(directory) && (_acceptsAny || point.IsMeantBy(Strike.Point!)) && --_left == 0;

    /// <summary>Arms the fault again for the next matching call, because this one did not count.</summary>
    public void WaitForNext() => _left = 1;

    public void AcceptAny() => _acceptsAny = true;

    public void Complete(PointReached reached) => _reached.TrySetResult(reached);

    public void Fail(KernelException why) => _reached.TrySetException(why);
}
