using System.Diagnostics;
using System.Runtime.InteropServices;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Cli;

/// <summary>
/// The first Ctrl-C cancels a token, so that the command can heal, stop and report. The second ends the process; the nodes notice that and end too. A closed
/// terminal or a broken pipe counts as a first Ctrl-C.
/// </summary>
public sealed class Interrupt : IDisposable
{
    /// <summary>
    /// Signals within this time count as one. <c>timeout</c> signals its child and then the child's process group, and a terminal signals the whole group,
    /// in which another process may pass the signal on.
    /// </summary>
    private static readonly TimeSpan SameSignal = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _source = new();
    private readonly string _answer;
    private readonly PosixSignalRegistration[] _signals;
    private readonly CancellationTokenRegistration _lost;
    private long? _first;

    /// <param name="answer">Printed at the first Ctrl-C.</param>
    public Interrupt(string answer = "Healing the cluster, then checking what was recorded.")
    {
        _answer = answer;
        PosixSignal[] handled = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP];
        _signals = Array.ConvertAll(handled, signal => PosixSignalRegistration.Create(signal, Handle));
        _lost = StandardOutput.Lost.Register(Cancel);
        NetnsReexec.AcceptSignals();
    }

    /// <summary>Whether this process was interrupted. A cancellation is then expected, and not a bug.</summary>
    public static bool HasHappened { get; private set; }

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        foreach (var signal in _signals)
            signal.Dispose();
        _lost.Dispose();
        _source.Dispose();
    }

    private void Handle(PosixSignalContext signal)
    {
        signal.Cancel = true;
        if (!IsFirst())
            return;
        Cancel();
        Console.Error.WriteLine($"{_answer} Press Ctrl-C again to quit at once.");
    }

    private void Cancel()
    {
        HasHappened = true;
        _source.Cancel();
    }

    /// <summary>Whether this is the first signal. A second one, unless it follows at once, exits the process.</summary>
    private bool IsFirst()
    {
        lock (_gate)
        {
            if (_first is { } first && Stopwatch.GetElapsedTime(first) > SameSignal)
                Environment.Exit(ExitCode.InternalError);
            var isFirst = _first is null;
            _first ??= Stopwatch.GetTimestamp();
            return isFirst;
        }
    }
}
