using System.Collections.Immutable;
using RaftTorture.Linux;
using RaftTorture.Reporting.Exports;
using RaftTorture.Scenarios.Faults;
using Spectre.Console;

namespace RaftTorture.Cli.Doctor;

/// <summary>Prints a table of faults and worlds, and below it how to install what is missing.</summary>
internal static class DoctorTable
{
    private const string WithoutFaults = "without faults";

    public static void Write(IAnsiConsole console, ImmutableArray<WorldHealth> worlds)
    {
        var table = new Table().Border(TableBorder.Horizontal).AddColumn("fault").ShowRowSeparators();
        foreach (var world in worlds)
            table.AddColumn(world.World);
        table.AddRow([new Text(WithoutFaults), .. worlds.Select(world => Cell(world.Itself))]);
        foreach (var kind in FaultKindExtensions.BuiltIn)
            table.AddRow([new Text(kind.Word()), .. worlds.Select(world => Cell(world, kind))]);
        console.Write(table);
        foreach (var line in Remedies(worlds))
            console.Profile.Out.Writer.WriteLine(line);
    }

    /// <summary>The same as JSON: an object for each world, with its <c>faults</c> by name.</summary>
    public static string Json(ImmutableArray<WorldHealth> worlds) => PublishedJson.Write(worlds.ToDictionary(
        world => world.World,
        world => new
        {
            world.Itself.Works,
            world.Itself.Words,
            world.Itself.Remedy,
            Faults = world.Faults.ToDictionary(fault => fault.Key.Word(), fault => fault.Value),
        }));

    /// <summary>One line for each remedy: first what it enables, then the reason, then the command.</summary>
    public static IEnumerable<string> Remedies(ImmutableArray<WorldHealth> worlds) =>
        from missing in worlds.SelectMany(Missing)
        group missing.Name by (missing.Ability.Words, missing.Ability.Remedy) into same
        select $"{string.Join(", ", same)}: {same.Key.Words}; {same.Key.Remedy}";

    private static IEnumerable<(string Name, Ability Ability)> Missing(WorldHealth world) =>
        world.Faults.Select(fault => ($"{world.World} {fault.Key.Word()}", fault.Value))
            .Prepend((world.World, world.Itself))
            .Where(each => !each.Item2.Works);

    private static Text Cell(WorldHealth world, FaultKind kind) =>
        world.Faults.TryGetValue(kind, out var ability) ? Cell(ability)
        : new Text(WorldCatalog.Has(world.World, kind) ? "" : "–", new Style(decoration: Decoration.Dim));

    private static Text Cell(Ability ability) =>
        new($"{(ability.Works ? "✓" : "✗")} {ability.Words}", new Style(ability.Works ? Color.Green : Color.Red));
}
