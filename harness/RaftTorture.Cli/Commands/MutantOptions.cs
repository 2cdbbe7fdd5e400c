using System.CommandLine;
using RaftTorture.Mutants;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Cli.Commands;

/// <summary>The option that names mutants by their ids.</summary>
internal static class MutantOptions
{
    /// <param name="usual">Which nodes run by default, as the help shows it.</param>
    public static Option<string?> One(string usual) =>
        Create<string?>($"Run a mutant, which is a node with a known bug. `raft-torture mutants list` shows all. Default: {usual}.");

    /// <exception cref="PlanException">There is no such mutant.</exception>
    public static Mutant Find(string id) => MutantCatalog.FindForRealRun(id) ?? MutantCatalog.FindForRealRun(id.ToUpperInvariant())
        ?? throw new PlanException($"unknown mutant '{id}': `raft-torture mutants list` shows all");

    public static Option<string[]> Several()
    {
        var option = Create<string[]>("Use only these mutants. Default: all.");
        option.AllowMultipleArgumentsPerToken = true;
        return option;
    }

    /// <summary>The named mutants, or all if none is named.</summary>
    public static IEnumerable<Mutant> Among(string[]? ids) => ids is null or [] ? MutantCatalog.All : MutantCatalog.All.Where(mutant => ids.Contains(mutant.Id));

    private static Option<T> Create<T>(string description)
    {
        var option = new Option<T>(MutantArgument.Flag) { Description = description, HelpName = "ID" };
        option.AcceptOnlyFromAmong([.. MutantCatalog.All.Select(each => each.Id)]);
        return option;
    }
}
