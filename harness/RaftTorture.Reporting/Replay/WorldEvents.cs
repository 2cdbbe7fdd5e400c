using RaftTorture.Reporting.Packing;
using RaftTorture.Scenarios.Traces;

namespace RaftTorture.Reporting.Replay;

/// <summary>Nodes that are down or paused, links that are cut, requests of clients, and captions.</summary>
internal sealed class WorldEvents
{
    private const int Down = 0, Paused = 1, Cut = 2;

    /// <summary>In the order of <c>requestKinds</c> in <c>recording.js</c>.</summary>
    private static readonly string[] RequestKinds = ["Asked", "Answered", "Refused", "AnsweredWrongly"];

    /// <summary>Lasts until the end of the replay.</summary>
    private const long Open = -1;

    private readonly List<long[]> _troubles = [];
    private readonly List<long[]> _requests = [];
    private readonly List<long[]> _captions = [];
    private readonly Dictionary<int, long> _lastSeenUs = [];
    private bool _hasStateLines;

    /// <summary>A node starts. If the trace does not say when it went down, its last event is taken as that time.</summary>
    public void Began(int node, long atUs)
    {
        if (!_hasStateLines && _lastSeenUs.TryGetValue(node, out var diedUs))
            _troubles.Add([diedUs, atUs, Down, node, 0]);
        Lives(node, atUs);
    }

    public void Lives(int node, long atUs) => _lastSeenUs[node] = atUs;

    public void Add(TraceWorld told, long atUs, Func<string, int> node, Func<string, int> text)
    {
        if (told.Name == "State")
            Change(told, atUs, node);
        else if (Array.IndexOf(RequestKinds, told.Name) is >= 0 and var kind)
            _requests.Add([atUs, node(told.Node ?? "0"), kind, text(told.Text ?? "")]);
        else if (told.Words is { } words)
            _captions.Add([atUs, text(words)]);
    }

    public void Pack(PackedTable table)
    {
        table.Add(5, _troubles);
        table.Add(2, _captions);
        table.Add(4, _requests);
    }

    /// <summary>Ends the faults that the new state no longer has, and starts the new ones.</summary>
    private void Change(TraceWorld state, long atUs, Func<string, int> node)
    {
        _hasStateLines = true;
        var now = state.Down.Select(down => (Down, node(down), 0))
            .Concat(state.Paused.Select(paused => (Paused, node(paused), 0)))
            .Concat(state.Cut.Select(link => (Cut, node(link[0]), node(link[1]))))
            .ToHashSet();
        foreach (var open in _troubles.Where(trouble => trouble[1] == Open))
        {
            if (!now.Remove(((int)open[2], (int)open[3], (int)open[4])))
                open[1] = atUs;
        }

        _troubles.AddRange(now.Order().Select(trouble => new[] { atUs, Open, trouble.Item1, trouble.Item2, trouble.Item3 }));
    }
}
