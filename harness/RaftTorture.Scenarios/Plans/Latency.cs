using System.Diagnostics;

namespace RaftTorture.Scenarios.Plans;

/// <summary>The latency of messages between nodes and services in the <c>maelstrom</c> world, with Maelstrom's names.</summary>
/// <param name="MeanMs">The mean, milliseconds.</param>
/// <param name="Distribution">One of <see cref="Distributions"/>.</param>
public sealed record Latency(double MeanMs, string Distribution)
{
    public const string Constant = "constant", Uniform = "uniform", Exponential = "exponential";

    public static readonly Latency None = new(0, Constant);

    public static ImmutableArray<string> Distributions { get; } = [Constant, Uniform, Exponential];

    public static Latency Of(Plan plan) => new(plan.LatencyMs, plan.LatencyDist);

    /// <summary>The latency of one message, milliseconds.</summary>
    public double DrawMs(ref SeededRandom random) => Distribution switch
    {
        Constant => MeanMs,
        Uniform => 2 * MeanMs * random.Fraction(),
        Exponential => -MeanMs * Math.Log(1 - random.Fraction()),
        _ => throw new UnreachableException(Distribution),
    };
}
