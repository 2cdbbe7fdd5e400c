using System.Diagnostics;
using RaftTorture.Mutants;
using RaftTorture.Simulation.ModelChecking;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture explore</c>: model checking, which searches every order of events in a small cluster.</summary>
internal static class ExploreCommand
{
    public static Command Create()
    {
        var mutant = MutantOptions.One("correct nodes");
        var names = ModelBoundsCatalog.All.Select(world => world.Name);
        var name = new Flag<string?>(
            "--world", "NAME", $"The model to search: {string.Join(", ", names)}. Default: all, one after the other.")
        { Choices = names };
        var seconds = CommonOptions.WithDefault("--time-limit", "S", "The time limit for each model, in seconds.", 60);
        var depth = new Flag<int?>("--depth", "N", "The maximum number of steps from the start. Default: no limit.");
        var nodes = new Flag<int?>("--nodes", "N", "Voters, from 1 to 6.").Within(1, 6, "is not between 1 and 6");
        var terms = new Flag<int?>("--terms", "N", "Terms in which nodes start elections, from 1 to 100.")
            .Within(1, 100, "is not between 1 and 100");
        var command = new DocumentedCommand(
            "explore", "Model checking: search every order of timeouts, crashes and lost messages in a small cluster, shortest first. Prints the shortest path to an error.")
        {
            new Example("raft-torture explore --world votes", "Searches all elections of four nodes in one term."),
            new Example("raft-torture explore --world figure8 --mutant C01", "Finds Figure 8 of the Raft paper in nodes that commit entries of earlier terms."),
            { "Options", name, mutant, seconds, depth },
            { "Size of the model (each model has its own defaults)", nodes, terms },
        };
        command.SetAction(parsed =>
        {
            var hooks = MutantCatalog.HooksOf(MutantCatalog.Find(parsed.GetValue(mutant)));
            using var interrupt = new Interrupt("Stopping, and printing the progress of the search.");
            var exitCode = ExitCode.Valid;
            foreach (var usual in ModelBoundsCatalog.All.Where(model => model.Name == (parsed.GetValue(name) ?? model.Name)))
            {
                var model = usual with { Nodes = parsed.GetValue(nodes) ?? usual.Nodes, Terms = parsed.GetValue(terms) ?? usual.Terms };
                parsed.Output.WriteLine(model);
                var explorer = new Explorer(model, hooks);
                Search(explorer, parsed.GetValue(seconds), parsed.GetValue(depth) ?? int.MaxValue, parsed.Output, interrupt.Token);
                if (explorer.Found is not null)
                    return ExitCode.Invalid;
                if (interrupt.Token.IsCancellationRequested)
                    return ExitCode.Unknown;
                if (!explorer.IsExhausted)
                    exitCode = ExitCode.Unknown;
            }

            return exitCode;
        });
        return command;
    }

    /// <summary>Searches a model, and prints the progress depth by depth, and then the shortest path to a broken invariant.</summary>
    private static void Search(Explorer explorer, int seconds, int maxDepth, TextWriter output, CancellationToken interrupt)
    {
        var clock = Stopwatch.StartNew();
        while (explorer.Depth < maxDepth
            && explorer.Deepen(() => clock.Elapsed.TotalSeconds > seconds || interrupt.IsCancellationRequested))
        {
            output.WriteLine($"  depth {explorer.Depth}: {explorer.States:N0} states");
        }

        var end = explorer switch
        {
            { Found: not null } => "an invariant broke",
            { IsExhausted: true } => "searched completely, no invariant broke",
            _ => "not searched completely, no invariant broke so far",
        };
        var took = clock.Elapsed.TotalSeconds;
        output.WriteLine(
            $"  {end}: {explorer.States:N0} states, depth {explorer.Depth}, {explorer.Moves:N0} steps; "
            + $"{explorer.States / took:N0} states and {explorer.Moves / took:N0} steps a second");
        if (explorer.Found is { } found)
            output.WriteLines([$"{found.Invariant}: {found.What}", .. found.Moves.Select((move, i) => $"{i + 1,4}. {move}")]);
    }
}
