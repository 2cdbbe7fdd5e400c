using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using RaftTorture.Scenarios.Plans;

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
    public static Option<string?> Trend(string usual) => new("--trend")
    {
        HelpName = "FILE",
        Description =
            $"Append the results to this trend file, compare them with earlier ones, and write a chart next to the file. Default: {usual}.",
    };

    /// <summary>The number of concurrent runs; null for as many as the machine can handle.</summary>
    public static Option<int?> Jobs()
    {
        var option = new Option<int?>("--jobs", "-j")
        {
            HelpName = "N",
            Description = "The maximum number of parallel runs. Default: as many as the machine can handle, estimated from the first run.",
        };
        option.Validators.Add(result =>
        {
            if (result.Typed() is { } number and < 1)
                result.AddError($"--jobs {number} runs nothing: give 1 or more");
        });
        return option;
    }

    /// <summary>The time limit of a command that can resume, in minutes.</summary>
    /// <param name="meaning">Its description, without the default.</param>
    public static Option<double> Budget(string meaning, double minutes) =>
        new("--budget") { HelpName = "MIN", Description = $"{meaning} Default: {minutes}.", DefaultValueFactory = _ => minutes };

    /// <exception cref="PlanException">The budget is negative, or longer than a year.</exception>
    public static TimeSpan Minutes(this ParseResult parsed, Option<double> budget) => parsed.GetValue(budget) is >= 0 and <= 525_600
        ? TimeSpan.FromMinutes(parsed.GetValue(budget))
        : throw new PlanException($"--budget {parsed.GetValue(budget)} is out of range: give minutes from 0 up to a year");

    public static Option<ulong> FirstSeed() => new("--seed") { HelpName = "N", Description = "The first seed. Default: 1.", DefaultValueFactory = _ => 1 };

    /// <param name="name">The option's name.</param>
    /// <param name="meaning">Its description, without the default.</param>
    /// <param name="usual">The default.</param>
    /// <param name="whyNot">What is wrong with a smaller number, as in "--test-count 0 runs nothing".</param>
    public static Option<int> AtLeastOne(string name, string meaning, int usual, string whyNot)
    {
        var option = new Option<int>(name) { HelpName = "N", Description = $"{meaning} Default: {usual}.", DefaultValueFactory = _ => usual };
        option.Validators.Add(result =>
        {
            if (result.Typed() is { } number and < 1)
                result.AddError($"{name} {number} {whyNot}");
        });
        return option;
    }

    /// <summary>Reads an option's raw value. Validators need this, because they run before the parser rejects non-numbers.</summary>
    /// <returns>The whole number that was typed; null if there is none.</returns>
    public static int? Typed(this OptionResult result) =>
        result.Tokens is [var token] && int.TryParse(token.Value, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number) ? number : null;
}
