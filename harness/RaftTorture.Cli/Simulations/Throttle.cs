using System.Diagnostics;

namespace RaftTorture.Cli.Simulations;

/// <summary>Periodically prints that a command is still working, for commands that report no progress themselves.</summary>
internal sealed class StillWorking : IDisposable
{
    private static readonly TimeSpan First = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly Timer _timer;

    /// <param name="what">What it does, such as <c>checking</c>.</param>
    public StillWorking(string what, TextWriter output)
    {
        var watch = Stopwatch.StartNew();
        _timer = new Timer(_ => output.WriteLine($"{what}, {watch.Elapsed.TotalSeconds:0} s so far"), null, First, Pause);
    }

    /// <summary>Nothing is printed after this.</summary>
    public void Dispose()
    {
        using var isOver = new ManualResetEvent(initialState: false);
        if (_timer.Dispose(isOver))
            isOver.WaitOne();
    }
}

/// <summary>Prints progress lines, but not too often.</summary>
/// <param name="pause">The minimum time before the first line, and between two lines.</param>
internal sealed class Throttle(TextWriter output, TimeSpan pause)
{
    private readonly Lock _gate = new();
    private long _last = Stopwatch.GetTimestamp();

    /// <param name="line">Called only if the line is printed.</param>
    public void Tell(Func<string> line)
    {
        lock (_gate)
        {
            if (Stopwatch.GetElapsedTime(_last) < pause)
                return;
            _last = Stopwatch.GetTimestamp();
            output.WriteLine(line());
        }
    }
}
