using System.Text.Json.Nodes;
using System.Threading.Channels;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>A node that communicates only through its standard streams. The object stays the same across restarts.</summary>
internal sealed class MaelstromNode : INode, IDisposable
{
    /// <summary>The environment variable with the path of the node's data directory, which survives a kill.</summary>
    public const string DataVariable = "NODE_DATA";

    /// <summary>How long a running node may take to send any message after a request.</summary>
    private static readonly TimeSpan MessageTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    private readonly MaelstromSetup _setup;
    private readonly MessageNetwork _network;
    private readonly MessageClient _harness;
    private readonly IRpcs _rpcs;
    private readonly ProtocolMistakes _mistakes;
    private LineSplitter? _output;
    private NodeProcess? _process;
    private long _messages;

    public MaelstromNode(
        string id, MaelstromSetup setup, MessageNetwork network, IRpcs rpcs, ProtocolMistakes mistakes)
    {
        (_setup, _network, _rpcs, _mistakes) = (setup, network, rpcs, mistakes);
        var directory = Path.Combine(setup.RunDirectory, "nodes", id);
        Endpoint = new(id, IPAddress.None, Directory.CreateDirectory(Path.Combine(directory, "data")).FullName);
        Log = new NodeLog(Path.Combine(directory, "node.log"))
        {
            Echo = line =>
            {
                Logged?.Invoke(id, line);
                if (setup.Plan.Logged.Contains(MessageLogKinds.Errors))
                    Console.Error.WriteLine($"{id}: {line}");
            },
        };
        _harness = new MessageClient(network, mistakes);
    }

    public NodeEndpoint Endpoint { get; }

    public string Id => Endpoint.Node;

    /// <inheritdoc cref="WorldNode.Logged"/>
    public Action<string, string>? Logged { get; set; }

    public INodeProcess? Process => _process;

    public ProcessIdentity? Identity => _process?.Identity;

    public NodeLog Log { get; }

    /// <summary>Describes an incomplete last line of output, as a sentence without its subject; null if there is none.</summary>
    public string? Unfinished => _output?.Unfinished is { } text
        ? $"printed a line that was not delivered, because it lacks a line feed: {ProtocolMistakes.Quoted(text)}"
        : null;

    /// <exception cref="InvalidOperationException">Always, because the node accepts only messages.</exception>
    public INodeApi Api => throw new InvalidOperationException("a program that speaks Maelstrom's protocol has no HTTP");

    /// <inheritdoc cref="Api"/>
    public IAdminApi Admin => throw new InvalidOperationException("a program that speaks Maelstrom's protocol accepts no administrative requests");

    /// <summary>
    /// Starts a process, which does not know its node id yet. Messages on their way to the previous process are lost, because each process has its own mailbox.
    /// </summary>
    /// <exception cref="ClusterException">The operating system cannot start it.</exception>
    public NodeProcess Launch()
    {
        var running = ProcessLauncher.Start(Id, _setup.Command, [new(DataVariable, Endpoint.DataDirectory)], directory: null, isTied: true);
        var mailbox = new Mailbox();
        _network.Connect(Id, mailbox.Put);
        _ = FeedAsync(mailbox, running.StandardInput);
        var process = _process = new NodeProcess(running, Log, Endpoint.DataDirectory, ListenAsync);
        _ = process.Ended.ContinueWith(_ => mailbox.Close(), TaskScheduler.Default);
        return process;
    }

    /// <summary>Sends <c>init</c> to a process, and then what the workload sends to every node. Waits for the replies.</summary>
    /// <returns>How long that took.</returns>
    /// <exception cref="ClusterException">The process exited, or did not answer correctly. The message contains the end of its
    /// log.</exception>
    public async Task<TimeSpan> InitializeAsync(NodeProcess process, CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        var all = new JsonArray([.. _setup.Plan.Nodes.Select(node => JsonValue.Create(node))]);
        var init = await AskAsync(process, new JsonObject { ["type"] = "init", ["node_id"] = Id, ["node_ids"] = all }, cancellation);
        if ($"{init["type"]}" != "init_ok")
            throw new ClusterException($"node {Id} answered init with {init.ToJsonString()}; {Hints}");
        if (_rpcs.SetUp(_setup.Plan.Nodes, _setup.Plan.Topology ?? Topology.Grid) is { } setUp)
            await AskAsync(process, setUp, cancellation);
        process.HasServed = true;
        return Stopwatch.GetElapsedTime(start);
    }

    /// <summary>Whether the node sends any message after a request. Without a quorum it may not answer, but it still requests votes.</summary>
    public async Task<bool> IsHealthyAsync(CancellationToken cancellation)
    {
        if (_process is not { IsAlive: true } process)
            return false;
        var before = Interlocked.Read(ref _messages);
        _harness.Tell(Id, _rpcs.Of(_rpcs.Probe).Request);
        await Waits.UntilAsync(() => HasSent() || !process.IsAlive, MessageTimeout, PollInterval, cancellation);
        return HasSent();

        bool HasSent() => Interlocked.Read(ref _messages) != before;
    }

    public Task SendAsync(Signal signal, CancellationToken cancellation)
    {
        if (_process is not { IsAlive: true } process)
            return Task.CompletedTask;
        process.IsEndExpected |= signal == Signal.Kill;
        process.IsPaused = signal == Signal.Stop;
        _setup.Signal(process.Pid, signal);
        return Task.CompletedTask;
    }

    public Task<bool?> IsStoppedAsync(CancellationToken cancellation) =>
        Task.FromResult(OperatingSystem.IsLinux() && _process is { } process ? ProcStat.Read(process.Pid) is { IsStopped: true } : (bool?)null);

    /// <summary>Measures the node's current resource usage; null if it is down.</summary>
    public ResourceSample? Sample(long nowNs) =>
        _process is { IsAlive: true } process ? new MeasureUsage(process.Pid, Endpoint.DataDirectory).Measure().ToSample(nowNs, Id) : null;

    /// <summary>Kills the current process, paused or not, and waits for it to exit.</summary>
    public async Task EndAsync()
    {
        if (_process is not { } process)
            return;
        process.IsEndExpected = true;
        if (process.IsAlive)
            Signal.Kill.SendTo(Signals.GroupOf(process.Pid)); // Children of a script would keep its streams open.
        await process.Ended;
    }

    /// <summary>Releases the log. The process must have exited.</summary>
    public void Dispose()
    {
        _harness.Dispose();
        Log.Dispose();
    }

    /// <summary>Everything that may explain why the node does not answer.</summary>
    private string Hints =>
        string.Join("; ", [.. _mistakes.Of(Id).Append(Unfinished).OfType<string>().Select(mistake => $"it {mistake}"), Log.Tail]);

    private async Task<JsonObject> AskAsync(NodeProcess process, JsonObject request, CancellationToken cancellation)
    {
        using var timeout = cancellation.WithTimeout(_setup.ReadyTimeout);
        var type = $"{request["type"]}";
        var answer = _harness.AskAsync(Id, request, timeout.Token);
        await Task.WhenAny(answer, process.Ended);
        if (answer.IsCompletedSuccessfully)
            return await answer;
        await timeout.CancelAsync();
        cancellation.ThrowIfCancellationRequested();
        throw new ClusterException(process.IsAlive
            ? $"node {Id} did not answer {type} within {_setup.ReadyTimeout.TotalSeconds} s; {Hints}"
            : $"node {Id} ended with code {await process.Ended} before it answered {type}; {Hints}");
    }

    /// <summary>
    /// Writes the messages of the mailbox to the node's standard input. While the node is paused they wait, as they would in the buffers of
    /// a connection.
    /// </summary>
    private static async Task FeedAsync(Mailbox mailbox, StreamWriter input)
    {
        try
        {
            await foreach (var line in mailbox.ReadAsync())
            {
                await input.WriteAsync(line + "\n");
                await input.FlushAsync();
            }
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            // The process has exited, which is reported elsewhere.
        }
    }

    /// <remarks>The splitter is not disposed, because a last line without a line feed is not a message.</remarks>
    private Task ListenAsync(StreamReader output) => output.BaseStream.CopyToAsync(_output = new(Accept, BoundedLineReader.MaxDataBytes));

    /// <summary>
    /// Sends a line of the program's output as a message. It may name another sender, such as a client whose request the node forwards.
    /// </summary>
    /// <remarks>
    /// An echoed <c>init</c> is rejected: a program that merely echoes its input would otherwise receive it again for ever.
    /// </remarks>
    private void Accept(string line)
    {
        Interlocked.Increment(ref _messages);
        var message = Message.Parse(line.TrimStart('\uFEFF')); // A program may begin its output with a byte-order mark.
        if (message is null || !_network.Knows(message.Src) || (message.Type == "init" && message.Src != Id))
        {
            _mistakes.Add(Id, Mistake.NoMessage, $"printed a line that is not a message from {Id}: {ProtocolMistakes.Quoted(line)}");
            Log.Write($"-- not a message from {Id}: {line[..Math.Min(line.Length, BoundedLineReader.MaxLogBytes)]}");
        }
        else if (!_network.Knows(message.Dest))
        {
            _mistakes.Add(Id, Mistake.NoReceiver, $"sent a message to {message.Dest}, which does not exist: {ProtocolMistakes.Quoted(line)}");
        }
        else
        {
            _network.Send(message, via: Id);
        }
    }
}

/// <summary>
/// The messages on their way to one process of a node. The first must be <c>init</c>: until then the process has no node id and cannot be addressed.
/// </summary>
internal sealed class Mailbox
{
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>(new UnboundedChannelOptions { SingleReader = true });
    private volatile bool _hasInit;

    /// <summary>Adds a message. Drops those that arrive before <c>init</c>.</summary>
    public void Put(Message message)
    {
        if (!_hasInit && message.Type != "init")
            return;
        _lines.Writer.TryWrite(message.Line);
        _hasInit = true; // Set after the write, so that no other message precedes init.
    }

    /// <summary>Call this when the process has exited.</summary>
    public void Close() => _lines.Writer.TryComplete();

    /// <returns>All messages in order, until the mailbox is closed.</returns>
    public IAsyncEnumerable<string> ReadAsync() => _lines.Reader.ReadAllAsync();
}
