using RaftTorture.Mutants;

namespace RaftTorture.Cli.Commands;

/// <summary>Options that several commands have.</summary>
internal static class CommonOptions
{
    private const string StoreVariable = "RAFTTORTURE_STORE";

    public static Option<string> Store() => new("--store")
    {
        HelpName = "DIR",
        Description = $"The folder in which runs and campaigns are stored. Default: ${StoreVariable}, or ./store.",
        DefaultValueFactory = _ => Environment.GetEnvironmentVariable(StoreVariable) is { Length: > 0 } folder ? folder : "./store",
    };

    /// <returns>The store, for commands that only read it.</returns>
    /// <exception cref="PlanException">It does not exist.</exception>
    public static string ExistingStore(this ParseResult parsed, Option<string> store) => parsed.GetRequiredValue(store) is var folder && Directory.Exists(folder)
        ? folder
        : throw new PlanException($"there is no store {folder}: `raft-torture run` creates one, and --store names another");

    /// <summary>The trend file, which tracks a campaign's results from one execution to the next.</summary>
    /// <param name="usual">The default, as the help shows it.</param>
    public static Flag<string?> Trend(string usual) => new(
        "--trend", "FILE",
        $"Append the results to this trend file, compare them with earlier ones, and write a chart next to the file. Default: {usual}.");

    /// <summary>The number of concurrent runs; null for as many as the machine can handle.</summary>
    public static Option<int?> Jobs() => new Flag<int?>(
        "--jobs", "N",
        "The maximum number of parallel runs. Default: as many as the machine can handle, estimated from the first run.", "-j")
        .Within(1, int.MaxValue, "runs nothing: give 1 or more");

    public static Flag<string?> NodeBinary() => new(
        "--node-binary", "PATH", "Another build of the reference node: an executable or a .NET assembly.");

    public static Option<double> Budget(string meaning, double minutes) => WithDefault("--budget", "MIN", meaning, minutes);

    /// <exception cref="PlanException">The budget is negative, or longer than a year.</exception>
    public static TimeSpan Minutes(this ParseResult parsed, Option<double> budget) => parsed.GetValue(budget) is >= 0 and <= 525_600
        ? TimeSpan.FromMinutes(parsed.GetValue(budget))
        : throw new PlanException($"--budget {parsed.GetValue(budget)} is out of range: give minutes from 0 up to a year");

    public static Option<ulong> FirstSeed() => WithDefault("--seed", "N", "The first seed.", 1UL);

    /// <param name="meaning">Its description, without the default.</param>
    public static Option<T> WithDefault<T>(string name, string unit, string meaning, T usual) =>
        new(name) { HelpName = unit, Description = $"{meaning} Default: {usual}.", DefaultValueFactory = _ => usual };

    public static Option<int> AtLeastOne(string name, string meaning, int usual, string whyNot) =>
        WithDefault(name, "N", meaning, usual).Within(1, int.MaxValue, whyNot);

    /// <summary>Rejects whole numbers outside a range. It reads the raw value: non-numbers are only rejected later.</summary>
    /// <param name="whyNot">What is wrong with such a number, as in "--test-count 0 runs nothing".</param>
    public static Option<T> Within<T>(this Option<T> option, int min, int max, string whyNot)
    {
        option.Validators.Add(result =>
        {
            if (result.Tokens is [var token] && int.TryParse(token.Value, out var number) && (number < min || number > max))
                result.AddError($"{option.Name} {number} {whyNot}");
        });
        return option;
    }
}

/// <summary>The option that names mutants by their ids.</summary>
internal static class MutantOptions
{
    /// <param name="usual">Which nodes run by default, as the help shows it.</param>
    public static Option<string?> One(string usual) => new Flag<string?>(
        MutantArgument.Flag, "ID",
        $"Run a mutant, which is a node with a known bug. `raft-torture mutants list` shows all. Default: {usual}.")
    { Choices = Ids };

    /// <exception cref="PlanException">There is no such mutant.</exception>
    public static Mutant Find(string id) => MutantCatalog.FindForRealRun(id) ?? MutantCatalog.FindForRealRun(id.ToUpperInvariant())
        ?? throw new PlanException($"unknown mutant '{id}': `raft-torture mutants list` shows all");

    public static Option<string[]> Several() => new Flag<string[]>(MutantArgument.Flag, "ID", "Use only these mutants. Default: all.")
    {
        Choices = Ids,
        AllowMultipleArgumentsPerToken = true,
    };

    /// <summary>The named mutants, or all if none is named.</summary>
    public static IEnumerable<Mutant> Among(string[]? ids) =>
        ids is null or [] ? MutantCatalog.All : MutantCatalog.All.Where(mutant => ids.Contains(mutant.Id));

    private static IEnumerable<string> Ids => MutantCatalog.All.Select(each => each.Id);
}
