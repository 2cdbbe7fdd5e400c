using System.Text;
using RaftTorture.Linux.Clocks;
using RaftTorture.Linux.Namespaces;
using RaftTorture.Linux.Ports;
using RaftTorture.Linux.Processes;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Worlds.Netns;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Lockstep;

/// <summary>A node of the <c>lockstep</c> world: its network and its clock. The object stays the same across restarts.</summary>
/// <param name="ownsClock">Whether it runs under a <see cref="Timekeeper"/>. Otherwise it is stopped between its steps.</param>
/// <param name="callLog">The file to which the tracer appends its disk calls; empty for none.</param>
/// <param name="fileLog">The same for the files that the node executes or reads.</param>
internal sealed class SteppedNode(string name, IPAddress address, bool ownsClock, string callLog = "", string fileLog = "") : IDisposable
{
    /// <summary>Names the file in the run directory to which the tracers append the files that their nodes execute or read.</summary>
    public const string FileLogVariable = "RAFTTORTURE_FILE_LOG";

    /// <summary>After this many consecutive steps in which the node never became idle, steps are cut short until it does again.</summary>
    private const int RestlessSteps = 8;

    /// <summary>
    /// A spinning thread is parked between steps only after its process has been idle at the end of this many steps. A node that is
    /// starting, or that always polls, needs to run between its steps.
    /// </summary>
    private const int StepsBeforeParking = 300;

    /// <summary>Makes .NET compile code more cheaply, which is a fifth of the harness's own time in lockstep.</summary>
    public static readonly string[] CheapCompilation = ["DOTNET_EnableWriteXorExecute=0", "DOTNET_TieredPGO=0"];

    /// <summary>
    /// Also turns off two features of .NET that every step would wait for: spinning idle threads, and recompiling hot code. They take more
    /// than half of a trial's time.
    /// </summary>
    public static readonly string[] QuietRuntime =
        [.. CheapCompilation, "DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0", "DOTNET_TC_CallCountingDelayMs=FFFFFFF"];

    /// <summary>
    /// The variables of the harness, the shell and the terminal. A seeded node does not get them, because it allocates memory for each, and
    /// would take other steps in another folder or terminal.
    /// </summary>
    private static readonly string[] VaryingVariables =
    [
        FileLogVariable, .. NetnsReexec.Variables, "PWD", "OLDPWD", "_", "SHLVL", "SUDO_COMMAND", "TERM", "TERM_PROGRAM",
        "TERM_PROGRAM_VERSION", "TMUX", "TMUX_PANE", "SSH_CLIENT", "SSH_CONNECTION", "SSH_TTY", "XDG_SESSION_ID", "WINDOWID",
    ];

    private static readonly TimeSpan StepLimit = TimeSpan.FromMilliseconds(250), RestlessLimit = TimeSpan.FromMilliseconds(2);

    /// <summary>The shortest real time for which a node without a timekeeper runs.</summary>
    private static readonly TimeSpan RealStep = TimeSpan.FromMilliseconds(4);

    /// <summary>The monotonic clock at a seeded node's first start. Some programs subtract a timeout from it.</summary>
    private const long SeededStartNs = 1_000_000_000_000;

    private readonly List<Timekeeper> _keepers = [];
    private volatile Timekeeper? _keeper;
    private long _offsetNs = Timekeeper.OffsetOfNow();
    private long _wallShiftNs;
    private int _stepsWithoutRest, _restingSteps;
    private (Timekeeper? Keeper, long Count) _listens;
    private ListeningPorts? _ports;
    private SeededRandom _random;
    private Timekeeper? _handedOver;

    /// <summary>Null for the kernel's scheduler.</summary>
    public ClusterSeed? Seed
    {
        get;
        init
        {
            field = value;
            _random = new SeededRandom(value?.Number ?? 0).Fork(name);

            // Programs seed their timeouts from the clock, so no two nodes may read the same time.
            _offsetNs = value is null ? _offsetNs : SeededStartNs + _random.Below(1_000_000);
        }
    }

    /// <inheritdoc cref="Timekeeper.IsDebuggable"/>
    public bool IsDebuggable { get; init; }

    public string Name => name;

    public IPAddress Address => address;

    /// <summary>The namespace in which the node runs. Its only link leads to <see cref="Outside"/>.</summary>
    public TemporaryNetNamespace Inside { get; } = new();

    /// <summary>
    /// The namespace in which the harness has the addresses of all peers. The node may therefore listen on any address, even 0.0.0.0.
    /// </summary>
    public TemporaryNetNamespace Outside { get; } = new();

    /// <summary>The process that was started last; 0 while the node is down.</summary>
    public int Pid { get; set; }

    /// <summary>The ports on which the node listens. They are discovered, because a target file need not name them all.</summary>
    public ListeningPorts Ports => _ports ??= new ListeningPorts(Inside);

    public bool IsRestless => _stepsWithoutRest >= RestlessSteps;

    /// <summary>Whether it has done all that it can since its start and since the last jump of its clock.</summary>
    public bool IsAtRest { get; private set; }

    public bool HasEnded => _keeper is { HasEnded: true };

    /// <inheritdoc cref="Timekeeper.Unpatched"/>
    public string? Unpatched => _keepers.Select(keeper => keeper.Unpatched).LastOrDefault(child => child is not null);

    /// <summary>The most io_urings that one of its processes has done without.</summary>
    public long ReplacedRings => _keepers.Select(keeper => keeper.ReplacedRings).DefaultIfEmpty().Max();

    public DiskCall? HeldDiskCall => _keeper?.HeldDiskCall;

    public DiskCall? FailedDiskCall => _keeper?.FailedDiskCall;

    /// <summary>Its wall clock, on a scale that all nodes share.</summary>
    public long WallClockNs => _offsetNs + _wallShiftNs;

    /// <summary>The node's data paths, which are set at its first start.</summary>
    public DataPaths Data { get; private set; }

    /// <summary>Which disk calls are blocked from the start. It applies only to the next process.</summary>
    public DiskHold HoldAtStart { get; set; }

    /// <summary>The tracer of the current process; null until that has started running.</summary>
    private Timekeeper? Keeper => _keeper is { } keeper && (keeper.TryConnect() || AwaitTracer(keeper)) ? keeper : null;

    /// <summary>Wraps a command so that it runs under the tracer. The new process continues with the clock of the previous one.</summary>
    public string[] Wrap(DataPaths data, string[] command)
    {
        if (!ownsClock)
            return command;
        var hold = HoldAtStart;
        var keeper = new Timekeeper(data.ForNode, callLog, fileLog)
        {
            Seed = Seed is null ? null : (ulong)_random.Below(int.MaxValue) << 31 | (uint)_random.Below(int.MaxValue),
            WallOffsetNs = Seed is null ? 0 : (Seed.UnixSeconds * 1_000_000_000) - SeededStartNs,
            IsDebuggable = IsDebuggable,
        };
        (Data, HoldAtStart, IsAtRest) = (data, DiskHold.None, false);
        _keepers.Add(keeper);
        _keeper = keeper;
        string[] unset = Seed is null ? [] : [.. VaryingVariables.Select(variable => $"--unset={variable}")];
        if (Seed is not null)
            _offsetNs += Timekeeper.MaxAheadNs; // No reading of the new process may be before one of the last.
        return ["env", .. unset, .. QuietRuntime, .. keeper.Command(command, Volatile.Read(ref _offsetNs), hold)];
    }

    /// <summary>Forgets the process, which is about to be killed.</summary>
    public void Detach() => (_keeper, Pid, _restingSteps, _stepsWithoutRest) = (null, 0, 0, 0);

    /// <summary>Advances the node's clock, and waits until it is idle.</summary>
    public void Advance(long ns)
    {
        if (Keeper is { } keeper)
        {
            _offsetNs += ns;
            keeper.ShiftWallClock(_wallShiftNs); // A new process begins without the shift.

            // The limit halves with each step in which the node stays busy, because it is ever more likely to be spinning.
            var rests = IsAtRest = keeper.Advance(ns, IsRestless ? RestlessLimit : StepLimit / (1 << _stepsWithoutRest));
            (_stepsWithoutRest, _restingSteps) = rests ? (0, _restingSteps + 1) : (_stepsWithoutRest + 1, _restingSteps);
            if (IsRestless && _restingSteps >= StepsBeforeParking)
                keeper.ParkBusyThreads();
            if (keeper == _handedOver)
                AwaitDebuggedProgram(ns);
        }
        else if (!ownsClock && Pid is > 0 and var pid)
        {
            Signal.Continue.SendTo(-pid);
            Thread.Sleep(RealStep + TimeSpan.FromTicks(ns / TimeSpan.NanosecondsPerTick / 2));
            SpinWait.SpinUntil(() => !IsBusy(pid), StepLimit);
            Signal.Stop.SendTo(-pid);
        }
    }

    /// <summary>Finds its process with the most threads, because a script may have started the server; 0 while it is down.</summary>
    public int FindServer() => Pid == 0 || HasEnded ? 0
        : ProcessTree.Descendants(Pid).DefaultIfEmpty(Pid).Reverse().MaxBy(pid => ProcessTree.ThreadsOf(pid).Length);

    /// <summary>Lets a debugger attach to its current processes.</summary>
    public void HandOver() => (_handedOver = Keeper)?.HandOver();

    /// <summary>How often its current process was refused an io_uring. The process may have ended since the last step.</summary>
    public long CountRefusedRings()
    {
        Jump(0);
        return _keeper?.RefusedRings ?? 0;
    }

    /// <summary>Whether it may have begun to listen on a TCP port since the last call.</summary>
    public bool MayHaveNewPort()
    {
        var known = _listens;
        _listens = (_keeper, _keeper?.Listens ?? 0);
        return _listens != known || _keeper is not { Unpatched: null };
    }

    public void Jump(long ns)
    {
        (_offsetNs, IsAtRest) = (_offsetNs + ns, IsAtRest && ns == 0);
        Keeper?.Jump(ns);
    }

    /// <summary>Moves its wall clock forward to this time, unless it is there already. No timer fires.</summary>
    public void RaiseWallClock(long ns)
    {
        _wallShiftNs += Math.Max(0, ns - WallClockNs);
        Keeper?.ShiftWallClock(_wallShiftNs);
    }

    /// <summary>Makes writes to any TCP socket block while this many bytes are unsent, regardless of the send buffer's size.</summary>
    /// <param name="bytes">Null for no limit.</param>
    /// <remarks>Where that cannot be set, the send buffer of a new connection adds about 80 kB.</remarks>
    public void LimitUnsentBytes(int? bytes) => TrySet("ipv4/tcp_notsent_lowat", $"{(uint?)bytes ?? uint.MaxValue}");

    /// <summary>The kernel adds the IPv6 addresses and routes of a link in real time, and a node may list them.</summary>
    public void DisableIpv6OnNewLinks() => TrySet("ipv6/conf/default/disable_ipv6", "1");

    public void HoldDisk(DiskHold hold) => Keeper?.HoldDisk(hold);

    public void ReleaseDiskCall() => Keeper?.ReleaseDiskCall();

    public void FailDisk(DiskFault fault) => Keeper?.FailDisk(fault);

    /// <summary>
    /// Writes a marker into the node's output pipes. Other threads read them and may be several steps behind, so only the order in the pipe
    /// shows which action caused a line. The process is the tracer, which never redirects its output.
    /// </summary>
    public void MarkLog(int move)
    {
        var mark = Encoding.ASCII.GetBytes($"{NodeLog.MoveMark}{move}\n");
        try
        {
            foreach (var stream in Keeper is { HasEnded: false } && Pid > 0 ? (int[])[1, 2] : [])
            {
                using var pipe = new FileStream($"/proc/{Pid}/fd/{stream}", FileMode.Open, FileAccess.Write, FileShare.ReadWrite, 0);
                pipe.Write(mark);
            }
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // The process has just ended, and logs nothing more.
        }
    }

    public void Dispose()
    {
        foreach (var owned in (IDisposable?[])[.. _keepers, _ports, Inside, Outside])
            owned?.Dispose();
        if (File.Exists(Timekeeper.OutsideTableOf(callLog)))
            File.Delete(Timekeeper.OutsideTableOf(callLog));
    }

    /// <summary>Whether a thread runs, waits for the disk, or is stopped by a debugger.</summary>
    private static bool IsBusy(int pid) =>
        ProcessTree.ThreadsOf(pid).Any(thread => ProcStat.OfThread(pid, Path.GetFileName(thread)) is { State: 'R' or 'D' or 't' });

    /// <summary>Changes a setting of its network, unless a container forbids that.</summary>
    private void TrySet(string name, string value) => NamespaceThread.Do(Inside.Path, () =>
    {
        try
        {
            File.WriteAllText($"/proc/sys/net/{name}", value);
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    });

    /// <summary>Its timeouts are real, so it gets the time of the tick. A breakpoint holds the whole cluster.</summary>
    private void AwaitDebuggedProgram(long ns)
    {
        Thread.Sleep(RealStep + TimeSpan.FromTicks(ns / TimeSpan.NanosecondsPerTick));
        while (ProcessTree.Descendants(Pid).Any(IsBusy))
            Thread.Sleep(RealStep);
    }

    /// <summary>A seeded node must not miss a step because its tracer is slow to start.</summary>
    private bool AwaitTracer(Timekeeper keeper)
    {
        while (Seed is not null && Pid > 0 && ProcStat.Read(Pid) is { State: not 'Z' })
        {
            if (keeper.TryConnect(RealStep))
                return true;
        }

        return false;
    }
}
