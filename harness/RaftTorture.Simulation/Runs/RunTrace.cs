using System.Buffers;
using System.Text.Json;
using RaftTorture.Checking.Histories;
using RaftTorture.Replica.Storage;
using RaftTorture.Replica.Tracing;

namespace RaftTorture.Simulation.Runs;

/// <summary>
/// The trace of a simulated run: the lines that real nodes write, on one clock, and lines tagged <c>world</c> with events that no node can know.
/// <c>docs/node/simulation.md</c> lists them.
/// </summary>
public sealed class RunTrace
{
    private readonly List<(long AtNs, byte[] Line, NodeLines? Node)> _lines = [];
    private readonly Dictionary<NodeId, NodeLines> _running = [];

    /// <summary>
    /// All lines in order of time, each with its newline. They are recorded in a different order, because a node's local time runs ahead of
    /// the simulation during an fsync. If the node crashes meanwhile, its later lines are left out.
    /// </summary>
    public IEnumerable<byte[]> Lines => _lines.Where(line => line.Node is null || line.AtNs <= line.Node.EndNs).OrderBy(line => line.AtNs).Select(line => line.Line);

    /// <summary>Traces a node as the tracer of a real node would.</summary>
    /// <param name="nowNs">The node's own time.</param>
    internal Tracer CreateTracer(NodeId node, Incarnation incarnation, Func<long> nowNs)
    {
        _running[node] = new NodeLines(this, nowNs);
        return new Tracer(new TraceHeader("simulation", node, incarnation.Value), _running[node], nowNs);
    }

    /// <summary>Records that a node has crashed.</summary>
    internal void End(NodeId node, long atNs)
    {
        if (_running.Remove(node, out var lines))
            lines.EndNs = atNs;
    }

    /// <summary>Adds a caption for viewers.</summary>
    /// <param name="atUs">When it is shown first, virtual time.</param>
    public void Explain(long atUs, string sentence) => Add(atUs * 1_000, "Caption", json => json.WriteString("words", sentence));

    /// <summary>Adds an event that no node can know.</summary>
    /// <param name="atNs">Its time, nanoseconds.</param>
    /// <param name="more">Writes its other fields.</param>
    internal void Add(long atNs, string name, Action<Utf8JsonWriter> more)
    {
        var line = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(line))
        {
            json.WriteStartObject();
            json.WriteString("tag", "world");
            json.WriteNumber("ts", atNs);
            json.WriteStartObject("world");
            json.WriteString("name", name);
            more(json);
            json.WriteEndObject();
            json.WriteEndObject();
        }

        line.Write("\n"u8);
        _lines.Add((atNs, line.WrittenSpan.ToArray(), null));
    }

    /// <summary>Writes the first line, with the nodes and the length of the fault phase.</summary>
    internal void Open(RunPlan plan) => Add(0, "Run", json =>
    {
        json.WriteNumber("seed", plan.Seed);
        json.WriteNodes("nodes", Enumerable.Range(1, plan.Nodes).Select(number => new NodeId(number)));
        json.WriteNodes("spares", Enumerable.Range(plan.Nodes + 1, plan.Spares).Select(number => new NodeId(number)));
        json.WriteNumber("healNs", plan.FaultsForMs * 1_000_000L);
        json.WriteString("plan", plan.ToString());
    });

    /// <summary>Writes the clients' history and the result.</summary>
    internal void Close(RunResult run)
    {
        foreach (var e in run.History)
            Add(e.TimeNs, "Client", json => WriteEvent(json, e));
        var endNs = _lines.Max(line => line.AtNs);
        Add(endNs, "End", json =>
        {
            json.WriteHash("hash", run.Hash);
            json.WriteString("finding", run.Finding?.Signature.ToString());
            json.WriteString("words", run.Finding?.Sentence);
        });
    }

    private static void WriteEvent(Utf8JsonWriter json, HistoryEvent e)
    {
        var line = new ArrayBufferWriter<byte>();
        HistoryJson.WriteLine(line, e);
        json.WritePropertyName("event");
        json.WriteRawValue(line.WrittenSpan[..^1]);
    }

    private sealed class NodeLines(RunTrace trace, Func<long> nowNs) : ITraceSink
    {
        public long EndNs { get; set; } = long.MaxValue;

        public void Write(ReadOnlySpan<byte> line) => trace._lines.Add((nowNs(), line.ToArray(), this));
    }
}
