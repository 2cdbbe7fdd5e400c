using System.Collections.Concurrent;
using System.Threading.Channels;
using RaftTorture.Linux.Processes;
using RaftTorture.Linux.Programs;
using RaftTorture.Running.Files;

namespace RaftTorture.Linux.Hosts;

/// <summary>Starts a node in its own session. It is killed when the services are disposed.</summary>
/// <param name="Command">The program and its arguments. There is no shell.</param>
/// <param name="Variables">Additional environment variables.</param>
/// <returns>Its process id.</returns>
internal sealed record StartNode(ImmutableArray<string> Command, ImmutableSortedDictionary<string, string> Variables, string Directory)
    : KernelQuery<int>
{
    /// <summary>Whether its standard input ends at once.</summary>
    public bool HasEmptyInput { get; init; }

    protected override int Answer(KernelServices services)
    {
        // Unlike StartDetached, setsid finds the program from the node's own directory, and logs why it cannot be run.
        var start = KernelPrograms.StartInfoOf("setsid", ["--", .. Command]);
        start.WorkingDirectory = Directory;
        foreach (var (name, value) in Variables)
            start.Environment[name] = value;
        var pid = services.Get<HostedNodes>().Start(start, HasEmptyInput);
        services.Get<RegisteredProcesses>().Register(pid);
        return pid;
    }
}

/// <summary>Waits until a started node has written something, or has exited.</summary>
internal sealed record ReadNode(int Pid) : KernelRequest<NodeOutput>
{
    protected override Task<NodeOutput> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        services.Get<HostedNodes>().ReadAsync(Pid, cancellation);
}

/// <param name="Lines">The lines of its standard output and error since the last request.</param>
/// <param name="Code">Its exit code, once all lines were read; null before.</param>
internal sealed record NodeOutput(ImmutableArray<string> Lines, int? Code);

/// <summary>The nodes that run on this machine, with their unread output.</summary>
internal sealed class HostedNodes : IAsyncDisposable
{
    /// <summary>The limit of buffered lines. A node that writes faster than the harness reads then blocks, as it would on a pipe.</summary>
    private const int MaxUnreadLines = 100_000;

    private const int MaxLinesPerReply = 1000;

    /// <summary>
    /// How long to wait for killed nodes. One that waits for a frozen disk exits only after the thaw, which follows later in the cleanup.
    /// </summary>
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<int, (Process Process, ProcessIdentity? Identity, Channel<string> Lines)> _nodes = [];

    /// <exception cref="KernelException">It cannot be started.</exception>
    public int Start(ProcessStartInfo start, bool hasEmptyInput)
    {
        var (process, lines) = (KernelPrograms.Start(start), Channel.CreateBounded<string>(MaxUnreadLines));
        if (hasEmptyInput)
            process.StandardInput.Close();
        _nodes[process.Id] = (process, ProcessIdentity.Of(process.Id), lines);
        Task.WhenAll(CopyAsync(process.StandardOutput, lines), CopyAsync(process.StandardError, lines))
            .ContinueWith(_ => lines.Writer.Complete(), TaskScheduler.Default);
        return process.Id;
    }

    public async Task<NodeOutput> ReadAsync(int pid, CancellationToken cancellation)
    {
        var (process, _, lines) = _nodes[pid];
        if (await lines.Reader.WaitToReadAsync(cancellation))
        {
            var read = ImmutableArray.CreateBuilder<string>();
            while (read.Count < MaxLinesPerReply && lines.Reader.TryRead(out var line))
                read.Add(line);
            return new NodeOutput(read.ToImmutable(), null);
        }

        await process.WaitForExitAsync(cancellation);
        _nodes.TryRemove(pid, out _);
        using (process)
            return new NodeOutput([], process.ExitCode);
    }

    public async ValueTask DisposeAsync()
    {
        var running = _nodes.Values.Where(node => node.Identity is { IsAlive: true }).Select(node => node.Process).ToArray();
        foreach (var process in running)
            Signal.Kill.SendTo(Signals.GroupOf(process.Id));
        await Task.WhenAll(running.Select(process => process.WaitForExitAsync()))
            .WaitAsync(EndTimeout)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static async Task CopyAsync(StreamReader from, ChannelWriter<string> to)
    {
        var reader = new BoundedLineReader(from.BaseStream, BoundedLineReader.MaxLogBytes);
        while (await reader.ReadLineAsync() is { } line)
            await to.WriteAsync(line);
    }
}
