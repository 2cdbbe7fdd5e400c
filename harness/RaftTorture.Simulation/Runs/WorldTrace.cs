using RaftTorture.Replica.Tracing;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Networks;
using RaftTorture.Simulation.Nodes;

namespace RaftTorture.Simulation.Runs;

/// <summary>Traces the events of the simulated cluster. The last line of each kind is enough to show the state at any moment.</summary>
internal sealed class WorldTrace(RunTrace trace, SimulatedCluster cluster)
{
    private string _lastState = "";

    private long NowNs => cluster.Timeline.NowUs * 1000;

    /// <summary>Traces a node from its start on.</summary>
    public Tracer CreateTracer(SimulatedNode node, Func<long> nowNs) => trace.CreateTracer(node.Id, node.Incarnation, nowNs);

    /// <summary>Records that a node has crashed. Only the first call for each crash counts.</summary>
    public void Died(SimulatedNode node, long atUs) => trace.End(node.Id, atUs * 1000);

    public void Began(long number, Fault fault)
    {
        trace.Add(NowNs, "FaultBegins", json =>
        {
            json.WriteNumber("number", number);
            json.WriteString("kind", fault.GetType().Name);
            json.WriteNumber("forNs", fault.ForMs * 1_000_000L);
            json.WriteString("words", FaultDescription.Of(fault));
        });
        Look();
    }

    public void Ended(long number)
    {
        trace.Add(NowNs, "FaultEnds", json => json.WriteNumber("number", number));
        Look();
    }

    /// <summary>A message arrives. The sender's own line has the time when it was sent.</summary>
    public void Arrived(InFlightMessage message) => trace.Add(NowNs, "Arrived", json =>
    {
        json.WriteNode("from", message.From);
        json.WriteNode("to", message.To);
        json.WriteNumber("sent", message.DepartsUs * 1000);
    });

    /// <summary>Writes which nodes run and which links are cut, if that has changed.</summary>
    public void Look()
    {
        var (down, paused, cut) = (cluster.Nodes.Where(node => !node.IsUp), cluster.Nodes.Where(node => node.IsPaused), Cuts());
        var state = $"{string.Join(' ', down.Select(node => node.Id))}|{string.Join(' ', paused.Select(node => node.Id))}|{string.Join(' ', cut)}";
        if (state == _lastState)
            return;
        _lastState = state;
        trace.Add(NowNs, "State", json =>
        {
            json.WriteNodes("down", down.Select(node => node.Id));
            json.WriteNodes("paused", paused.Select(node => node.Id));
            json.WriteStartArray("cut");
            foreach (var (from, to) in cut)
                json.WriteNodes([from, to]);
            json.WriteEndArray();
        });
    }

    /// <summary>An explanation for viewers.</summary>
    public void Caption(string sentence) => trace.Add(NowNs, "Caption", json => json.WriteString("words", sentence));

    /// <summary>A client sends a request to a node.</summary>
    public void Asked(NodeId node, string what) => Told("Asked", node, what);

    public void Answered(NodeId node, string what) => Told("Answered", node, what);

    private void Told(string name, NodeId node, string what) => trace.Add(NowNs, name, json =>
    {
        json.WriteNode("node", node);
        json.WriteString("text", what);
    });

    private (NodeId From, NodeId To)[] Cuts() =>
    [
        .. cluster.Nodes.SelectMany(from => cluster.Nodes.Select(to => (from.Id, to.Id))).Where(link => cluster.Network.IsCut(link.Item1, link.Item2)),
    ];
}
