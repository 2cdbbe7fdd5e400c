using System.Text.Json;
using RaftTorture.Reporting.Packing;
using RaftTorture.Scenarios.Traces;

namespace RaftTorture.Reporting.Replay;

/// <summary>The traces of a cluster as columns for <c>recording.js</c>. Times are in microseconds.</summary>
public sealed class ReplayData
{
    private const long NsPerUs = 1_000;
    private const int LongestCaption = 400;

    private readonly PackedTable _table = new(LongestCaption);
    private readonly SortedSet<int> _nodes = [];
    private readonly ReplayStates _replayStates = new();
    private readonly MessageDeliveries _messageDeliveries = new();
    private readonly WorldEvents _world = new();
    private readonly long _startNs;

    private ReplayData(long startNs) => _startNs = startNs;

    /// <summary>Converts trace lines, in any order.</summary>
    /// <param name="lines">The lines of all nodes, and of the simulator or the harness.</param>
    /// <param name="startNs">Time zero of the replay; null for the first line.</param>
    /// <exception cref="JsonException">There are no lines.</exception>
    public static ReplayData Of(IEnumerable<TraceLine> lines, long? startNs = null)
    {
        TraceLine[] sorted = [.. lines.OrderBy(line => line.Ts)]; // The sort is stable, so that the lines of a node keep their order.
        if (sorted.Length == 0)
            throw new JsonException("the trace is empty");
        var replayData = new ReplayData(startNs ?? sorted[0].Ts);
        foreach (var line in sorted)
            replayData.Add(line);
        replayData.Pack();
        return replayData;
    }

    /// <summary>The data as an element of the page.</summary>
    public Html Render(string id) => _table.Render(id);

    private void Add(TraceLine line)
    {
        var atUs = (line.Ts - _startNs) / NsPerUs;
        if (line.Header is { } header)
            _world.Began(Node(header.Nid), atUs);
        else if (line.World is { } world)
            _world.Add(world, atUs, Node, _table.PositionOf);
        else if (line.Event is { } told)
            Add(told, line.Extra ?? new TraceExtra(), atUs);
    }

    private void Add(TraceEvent told, TraceExtra extra, long atUs)
    {
        _world.Lives(Node(told.Nid), atUs);
        if (told.Msg is { } message)
            _messageDeliveries.Add(message, told.Name, atUs, Node, _table.PositionOf);
        else
            _replayStates.Add(told, extra, atUs, Node, _table.PositionOf);
    }

    /// <summary>The number of a node: <c>"3"</c> and <c>"n3"</c> are n3, and <c>"0"</c> is no node.</summary>
    private int Node(string nid)
    {
        if (!int.TryParse(nid.AsSpan(nid.StartsWith('n') ? 1 : 0), out var node))
            throw new JsonException($"'{nid}' cannot be shown: a node id must be a number such as \"3\" or \"n3\", or \"0\" for no node");
        if (node > 0)
            _nodes.Add(node);
        return node;
    }

    private void Pack()
    {
        _table.Add([.. _nodes.Select(node => (long)node)]);
        _replayStates.Pack(_table);
        _messageDeliveries.Pack(_table);
        _world.Pack(_table);
    }
}
