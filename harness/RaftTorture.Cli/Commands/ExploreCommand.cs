using System.CommandLine;
using System.Diagnostics;
using RaftTorture.Cli.Help;
using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Simulation.ModelChecking;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture explore</c>: model checking, which searches every order of events in a small cluster.</summary>
public static class ExploreCommand
{
    public static Command Create()
    {
        var mutant = MutantOptions.One("correct nodes");
        var name = new Option<string?>("--world")
        {
            HelpName = "NAME",
            Description = $"The model to search: {string.Join(", ", ModelBoundsCatalog.All.Select(world => world.Name))}. Default: all, one after the other.",
        };
        var seconds = CommonOptions.WithDefault("--time-limit", "S", "The time limit for each model, in seconds.", 60);
        var depth = new Option<int>("--depth") { HelpName = "N", Description = "The maximum number of steps from the start. Default: no limit.", DefaultValueFactory = _ => int.MaxValue };
        name.AcceptOnlyFromAmong([.. ModelBoundsCatalog.All.Select(world => world.Name)]);
        var bounds = ModelBound.All();
        var command = new DocumentedCommand(
            "explore", "Model checking: search every order of timeouts, crashes and lost messages in a small cluster, shortest first. Prints the shortest path to an error.")
        {
            new Example("raft-torture explore --world votes", "Searches all elections of four nodes in one term."),
            new Example("raft-torture explore --world figure8 --mutant C01", "Finds Figure 8 of the Raft paper in nodes that commit entries of earlier terms."),
            { "Options", name, mutant, seconds, depth },
            { "Size of the model (each model has its own defaults)", bounds.Select(bound => bound.Option) },
        };
        command.SetAction((parsed, _) =>
        {
            var hooks = MutantCatalog.HooksOf(MutantCatalog.Find(parsed.GetValue(mutant)));
            var models = ModelBoundsCatalog.All.Where(model => parsed.GetValue(name) is not { } wanted || model.Name == wanted);
            var search = new ModelSearch(hooks, TimeSpan.FromSeconds(parsed.GetValue(seconds)), parsed.GetValue(depth), parsed.InvocationConfiguration.Output);
            using var interrupt = new Interrupt("Stopping, and printing the progress of the search. Press Ctrl-C again to quit at once.");
            return Task.FromResult(search.All(models.Select(model => bounds.Aggregate(model, (bounded, bound) => bound.Set(bounded, parsed))), interrupt.Token));
        });
        return command;
    }
}

/// <summary>Searches models, and prints the progress depth by depth.</summary>
/// <param name="hooks">The nodes' behaviour: correct, or that of a mutant.</param>
/// <param name="timeLimit">For each model.</param>
/// <param name="maxDepth">Steps from the start.</param>
internal sealed class ModelSearch(ReplicaHooks hooks, TimeSpan timeLimit, int maxDepth, TextWriter output)
{
    /// <summary>Stops at the first model in which an invariant breaks.</summary>
    /// <returns>One of <see cref="ExitCode"/>: valid if all models were searched completely.</returns>
    public int All(IEnumerable<ModelBounds> models, CancellationToken interrupt)
    {
        var exitCode = ExitCode.Valid;
        foreach (var model in models)
        {
            var explorer = Search(model, interrupt);
            if (explorer.Found is { } found)
            {
                Print(found);
                return ExitCode.Invalid;
            }

            if (!explorer.IsExhausted)
                exitCode = ExitCode.Unknown;
            if (interrupt.IsCancellationRequested)
                return ExitCode.Unknown;
        }

        return exitCode;
    }

    private Explorer Search(ModelBounds model, CancellationToken interrupt)
    {
        output.WriteLine(model);
        var clock = Stopwatch.StartNew();
        var explorer = new Explorer(model, hooks);
        while (explorer.Depth < maxDepth && explorer.Deepen(() => clock.Elapsed > timeLimit || interrupt.IsCancellationRequested))
            output.WriteLine($"  depth {explorer.Depth}: {explorer.States:N0} states");
        var end = explorer.Found is not null ? "an invariant broke"
            : explorer.IsExhausted ? "searched completely, no invariant broke"
            : "not searched completely, no invariant broke so far";
        output.WriteLine(
            $"  {end}: {explorer.States:N0} states, depth {explorer.Depth}, {explorer.Moves:N0} steps; "
            + $"{explorer.States / clock.Elapsed.TotalSeconds:N0} states and {explorer.Moves / clock.Elapsed.TotalSeconds:N0} steps a second");
        return explorer;
    }

    private void Print(Counterexample found)
    {
        output.WriteLine($"{found.Invariant}: {found.What}");
        for (var i = 0; i < found.Moves.Count; i++)
            output.WriteLine($"{i + 1,4}. {found.Moves[i]}");
    }
}

/// <summary>An option that changes one bound of a model.</summary>
internal sealed record ModelBound(Option<int?> Option, Func<ModelBounds, int, ModelBounds> With)
{
    public static IReadOnlyList<ModelBound> All() =>
    [
        Of("--nodes", "Voters", 1, 6, (model, nodes) => model with { Nodes = nodes }),
        Of("--terms", "Terms in which nodes start elections", 1, 100, (model, terms) => model with { Terms = terms }),
        Of("--entries", "Entries that leaders are asked to append", 0, 100, (model, entries) => model with { Entries = entries }),
        Of("--entries-per-append",
            "Entries in one AppendEntries request", 1, 100, (model, entries) => model with { EntriesPerAppend = entries }),
        Of("--late-messages", "Messages that may be delayed at the same time", 0, 10, (model, messages) => model with { LateMessages = messages }),
    ];

    /// <summary>Leaves the model as it is if the option is not given.</summary>
    public ModelBounds Set(ModelBounds model, ParseResult parsed) => parsed.GetValue(Option) is { } value ? With(model, value) : model;

    private static ModelBound Of(string name, string what, int least, int most, Func<ModelBounds, int, ModelBounds> with)
    {
        var option = new Option<int?>(name) { HelpName = "N", Description = $"{what}, from {least} to {most}." };
        return new ModelBound(option.Within(least, most, $"is not between {least} and {most}"), with);
    }
}
