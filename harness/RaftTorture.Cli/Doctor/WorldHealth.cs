using System.Collections.Immutable;
using RaftTorture.Linux;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Cli.Doctor;

/// <summary>Whether a world works on this machine, and which fault families work in it.</summary>
/// <param name="Itself">Whether nodes can run in it at all.</param>
/// <param name="Faults">In the order of <see cref="FaultKind"/>. Empty if the world does not work. Families that the world does not have are missing.</param>
public sealed record WorldHealth(string World, Ability Itself, ImmutableSortedDictionary<FaultKind, Ability> Faults)
{
    public static WorldHealth Absent(string world, string words, string remedy) => Absent(world, Ability.Missing(words, remedy));

    public static WorldHealth Absent(string world, Ability ability) => new(world, ability, ImmutableSortedDictionary<FaultKind, Ability>.Empty);
}

/// <summary>A world, or a fault family in a world, that <c>doctor --require</c> names.</summary>
internal sealed record RequiredWorld(string World, FaultKind? Kind)
{
    /// <param name="text">Separated by commas: <c>docker</c>, or <c>netns/clock</c>.</param>
    /// <exception cref="PlanException">There is no such world or fault family.</exception>
    public static ImmutableArray<RequiredWorld> Parse(string? text) =>
        [.. (text ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(One)];

    public bool IsMet(ImmutableArray<WorldHealth> worlds) =>
        worlds.Single(world => world.World == World) is { Itself.Works: true } health
        && (Kind is not { } kind || health.Faults.GetValueOrDefault(kind) is { Works: true });

    private static RequiredWorld One(string text)
    {
        var parts = text.Split('/', 2);
        if (!WorldCatalog.Names.Contains(parts[0]))
            throw new PlanException($"--require {text}: unknown world {parts[0]}; choose one of {string.Join(", ", WorldCatalog.Names)}");
        if (WorldCatalog.Find(parts[0]).IsStepped)
            parts[0] = WorldCatalog.Netns; // Lockstep has the same prerequisites.
        if (parts is not [_, var name])
            return new RequiredWorld(parts[0], null);
        return Enum.TryParse<FaultKind>(name, ignoreCase: true, out var kind) && kind != FaultKind.Custom
            ? new RequiredWorld(parts[0], kind)
            : throw new PlanException($"--require {text}: unknown fault {name}; "
                + $"choose one of {string.Join(", ", FaultKindExtensions.BuiltIn.Select(each => each.Word()))}");
    }
}
