using System.Text;

namespace RaftTorture.Simulation.Invariants;

/// <summary>The last steps that had an effect. They are formatted only when needed.</summary>
internal sealed class StepLog(Func<long> nowUs, Func<string> title)
{
    private const int Kept = 200;
    private readonly Queue<(long AtUs, NodeId Node, Input Input, ImmutableArray<Effect> Effects)> _steps = [];

    public void Add(NodeId node, Input input, ImmutableArray<Effect> effects)
    {
        if (_steps.Count == Kept)
            _steps.Dequeue();
        _steps.Enqueue((nowUs(), node, input, effects));
    }

    public void Clear() => _steps.Clear();

    /// <summary>One line a step, followed by one indented line an effect.</summary>
    public override string ToString()
    {
        var text = new StringBuilder(title()).Append('\n');
        foreach (var (atUs, node, input, effects) in _steps)
        {
            text.Append($"{atUs / 1000.0:0.000} ms  {node}: {StepText.Of(input)}\n");
            foreach (var effect in effects)
                text.Append($"    {StepText.Of(effect)}\n");
        }

        return text.ToString();
    }
}
