using RaftTorture.Mutants;
using RaftTorture.Node;
using RaftTorture.Replica;

namespace RaftTorture.MutantNode;

/// <summary>Selects the mutant of this node from the command line or, if another program controls the command line, from the environment.</summary>
internal sealed record MutantChoice(NodeHooks Hooks, IReadOnlyList<string> NodeArguments)
{
    private const string Variable = "RAFTTORTURE_MUTANT";
    private const string Option = "--mutant";

    /// <summary>The harness's exit code for invalid arguments.</summary>
    public const int Unknown = 254;

    /// <summary>The command line has priority over the environment.</summary>
    /// <exception cref="FormatException">The mutant is unknown. The message lists the valid ids.</exception>
    public static MutantChoice Of(IReadOnlyList<string> arguments)
    {
        var place = arguments.TakeWhile(argument => argument != Option).Count();
        var id = place < arguments.Count ? arguments.ElementAtOrDefault(place + 1) : Environment.GetEnvironmentVariable(Variable);
        if (id is null && arguments.Contains("--help"))
            return new MutantChoice(new NodeHooks(), arguments); // The help needs no mutant.
        var mutant = MutantCatalog.FindForRealRun(id) ?? throw new FormatException(
            $"{(id is null ? "no mutant was given" : $"unknown mutant {id}")}: set {Option} or {Variable} to one of: "
            + string.Join(" ", MutantCatalog.All.Concat(EdgeMutants.All).Select(each => each.Id)));
        return new MutantChoice(HooksOf(mutant), [.. arguments.Take(place), .. arguments.Skip(place + 2)]);
    }

    private static NodeHooks HooksOf(Mutant mutant) => mutant.IsOnWallClock
        ? new NodeHooks { Replica = mutant.Hooks with { Clock = ReplicaHooks.None.Clock }, NowMs = WallClockMs }
        : new NodeHooks { Replica = mutant.Hooks, Peers = EdgeRules.For(mutant) };

    /// <summary>Reads the wall clock, which can be set back. A lease that is measured with it may then last too long.</summary>
    private static long WallClockMs() => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
}
