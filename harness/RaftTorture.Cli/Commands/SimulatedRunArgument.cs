using System.Globalization;
using RaftTorture.Cli.Simulations.Plans;
using RaftTorture.Mutants;
using RaftTorture.Simulation.Points;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Commands;

/// <summary>
/// The arguments that name a simulated run: a seed, a seed with the hash of its run, or a plan file; and the mutant to run.
/// </summary>
internal sealed class SimulatedRunArgument
{
    private const string Simulated = "A simulated run: its seed, such as 42; its seed and hash, 42@0123456789abcdef; or its plan file";

    private readonly Flag<string?> _strike = new("--strike", "TEXT", "A fault that `sim --points` printed for this seed.");
    private readonly Option<string?> _mutant = MutantOptions.One("the one in the plan, or correct nodes");

    /// <param name="orRecorded">The argument may also be the path of a recording, or be left out. The command must then look at <see cref="Name"/> first.</param>
    public SimulatedRunArgument(bool orRecorded = false)
    {
        Name = orRecorded
            ? new("SEED|PLAN-FILE|RUN-DIRECTORY|TRACE") { Description = $"{Simulated}. Or a run directory whose nodes left traces, or a trace." }
            : new("SEED|PLAN-FILE") { Description = $"{Simulated}." };
        Name.Arity = orRecorded ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne;
    }

    public Argument<string?> Name { get; }

    public void AddTo(DocumentedCommand command)
    {
        command.Add(Name);
        command.Add("Options", _mutant, _strike);
    }

    public bool HasOptions(ParseResult parsed) => (parsed.GetValue(_mutant) ?? parsed.GetValue(_strike)) is not null;

    /// <exception cref="PlanException">There is no such run: why.</exception>
    public RecordedRun Read(ParseResult parsed)
    {
        var run = Read(parsed.GetValue(Name)!);
        var mutant = MutantCatalog.Find(parsed.GetValue(_mutant));
        if (parsed.GetValue(_strike) is { } strike)
            return run.IsSeed
                ? Struck(run with { Mutant = mutant }, strike)
                : throw new PlanException("--strike needs a seed: a plan file already lists its faults");
        return mutant is null || mutant == run.Mutant ? run : run with { Mutant = mutant, Hash = run.IsSeed ? run.Hash : null };
    }

    private static RecordedRun Struck(RecordedRun run, string strike) => run with
    {
        Plan = PointStrike.Find(run.Plan.Seed, run.Hooks, strike)
            ?? throw new PlanException(
                $"seed {run.Plan.Seed} has no strike '{strike}': "
                + $"`raft-torture sim --points --seed {run.Plan.Seed}` prints those with a finding"),
    };

    private static RecordedRun Read(string text)
    {
        var parts = text.Split('@');
        if (!ulong.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var seed))
            return RecordedRunYaml.Parse(TextOf(text), text);
        if (parts.Length == 1)
            return new RecordedRun(SwarmPlanGenerator.Of(seed), Mutant: null, Hash: null) { IsSeed = true };
        return parts is [_, var hex] && ulong.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var hash)
            ? new RecordedRun(SwarmPlanGenerator.Of(seed), Mutant: null, hash) { IsSeed = true }
            : throw new PlanException($"{text} is not a seed with a hash: write {seed}, or {seed}@ and the 16 digits that the run printed");
    }

    private static string TextOf(string path) => Directory.Exists(path)
        ? throw new PlanException($"{path} is a folder: only simulated runs can be replayed exactly, so give the seed or plan file of one")
        : FileErrors.ReadOrRefuse(path, $"{path} is neither a seed nor a readable plan file");
}
