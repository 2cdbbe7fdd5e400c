using System.Diagnostics;
using System.Text.Json;
using RaftTorture.Campaigns;
using RaftTorture.Cli.Simulations;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Engine.Jobs;
using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Reporting.Violations;
using RaftTorture.Running.TestData;
using RaftTorture.Scenarios;
using RaftTorture.Simulation.BlackBox;
using RaftTorture.Systems.Reference;

namespace RaftTorture.Cli.Commands;

/// <summary>
/// <c>raft-torture mutants black-box</c>: shows which mutants are found by runs that know the node only through a target file.
/// </summary>
internal sealed class MutantBlackBoxCommand
{
    private readonly PlanOption[] _planOptions = PlanOptions.Only("--node-count", "--workload", "--nemesis", "--time-limit", "--rate");
    private readonly Option<string[]> _mutants = MutantOptions.Several();
    private readonly Option<long> _seed = CommonOptions.WithDefault("--seed", "N", "The first seed.", 1L);
    private readonly Option<int> _runs = CommonOptions.AtLeastOne("--test-count",
        "The maximum number of runs for each mutant.", 1, "runs nothing");
    private readonly Option<int> _jobs = CommonOptions.AtLeastOne("--jobs", "The number of parallel runs.", 2, "runs nothing");
    private readonly Flag _simulate = new("--simulate", "Run the same plans in the simulator.");
    private readonly Flag _rules = new("--rules", "Run `rules` first, with the first seed minus one.");
    private readonly Flag _fuzz = new("--fuzz", "Fuzz for the default time before the first run.");
    private readonly Flag _all = new("--all-runs", "Keep running mutants that were already found, to measure their detection rate.");
    private readonly Option<string> _store = CommonOptions.Store();

    public static Command Create()
    {
        var flags = new MutantBlackBoxCommand();
        var command = new DocumentedCommand(
            "black-box", "Test mutants as black boxes, using only a target file, and show which bugs are found.")
        {
            new Example("raft-torture mutants black-box --mutant Q02 D01", "Gives two mutants one default run each."),
            new Example("raft-torture mutants black-box --simulate --test-count 10", "Gives all of them up to ten simulated runs."),
            { "Options", flags._mutants, flags._seed, flags._runs, flags._rules, flags._fuzz, flags._all },
            { "Options", flags._jobs, flags._simulate, flags._store },
            { "Each run", flags._planOptions.Select(each => each.Option) },
        };
        command.SetAction(flags.RunAsync);
        return command;
    }

    /// <summary>
    /// Runs rounds of one test suite or run for each mutant and for correct nodes. After the first run the cluster size varies, as in a
    /// campaign.
    /// </summary>
    private async Task<int> RunAsync(ParseResult parsed)
    {
        var named = parsed.GetValue(_mutants);
        Mutant?[] mutants =
            [null, .. MutantOptions.Among(named).Where(mutant => named is [_, ..] || MutantCatalog.WhyHidden(mutant) is null)];
        var rows = mutants.Select(mutant => new BlackBoxRow(mutant)).ToArray();
        var (output, progress) = (parsed.Output, parsed.Error);
        using var interrupt = new Interrupt("Stopping, and printing the results so far.");
        var runs = PlansOf(parsed)
            .SelectMany((plan, round) => rows.Select(row => new MutantRun(plan, round, row)))
            .TakeWhile(_ => !interrupt.Token.IsCancellationRequested)
            .Where(run => parsed.GetValue(_all) || run.Row.First is null);
        var isSimulated = parsed.GetValue(_simulate);
        await new JobPool(parsed.GetValue(_jobs), progress.WriteLine).ForEachAsync(
            runs,
            run => isSimulated ? Task.Run(() => Simulate(run)) : RunRealAsync(run, parsed.GetRequiredValue(_store), interrupt.Token),
            (run, result) =>
            {
                if (interrupt.Token.IsCancellationRequested && result.Verdict.Validity != Validity.Invalid)
                    return;
                var outcome = run.Row.Add(run.Round, run.Method, result.Verdict, result.Time);
                if (!isSimulated || (run.Row.Mutant is null && result.Verdict.Validity != Validity.Valid))
                    progress.WriteLine($"{run}: {outcome}{Reason(result.Verdict)}");
            });
        return BlackBoxRow.Report(rows, interrupt.Token.IsCancellationRequested, output);
    }

    /// <summary>The verdict's summary, without the tail of the node's log, which is in the run directory.</summary>
    private static string Reason(Verdict verdict) => verdict.Validity == Validity.Valid ? "" : $": {Headline.WithoutLog(verdict)}";

    private IEnumerable<Plan> PlansOf(ParseResult parsed)
    {
        var sweep = new Plan { Seed = parsed.GetValue(_seed), World = WorldCatalog.Lockstep };
        List<Plan> sweeps = parsed.GetValue(_rules) ? [sweep with { Seed = sweep.Seed - 1 }] : [];
        if (parsed.GetValue(_fuzz))
            sweeps.Add(sweep with { Activities = [RaftTorture.Lockstep.Fuzz.Activity.Any] });
        if (sweeps.Count > 0 && parsed.GetValue(_simulate))
            throw new PlanException("the simulator has no lockstep world: give --simulate without --rules and --fuzz");
        return sweeps.Concat(Enumerable.Range(0, parsed.GetValue(_runs)).Select(round => PlanOf(parsed, round)));
    }

    private Plan PlanOf(ParseResult parsed, int round)
    {
        var plan = new Plan { Seed = parsed.GetValue(_seed) + round, World = WorldCatalog.Netns, Nodes = CampaignCase.NodesInTurn(round) };
        plan = _planOptions.Apply(parsed, plan);
        PlanValidation.Demand(plan);
        return plan;
    }

    private static ((Verdict Verdict, TimeSpan Time), Overload) Simulate(MutantRun run)
    {
        var start = Stopwatch.GetTimestamp();
        var (verdict, _) = BlackBoxRun.Run(run.Plan, new ReadableTestData(run.Plan.Seed), run.Row.Mutant?.Hooks ?? ReplicaHooks.None);
        return ((verdict, Stopwatch.GetElapsedTime(start)), Overload.None);
    }

    /// <summary>Each run is a process of its own, in namespaces of its own. It ends at the first violation.</summary>
    private static async Task<((Verdict Verdict, TimeSpan Time), Overload)> RunRealAsync(
        MutantRun run, string store, CancellationToken interrupt)
    {
        var (name, mutant) = ($"black-box-{run.Row.Name}-{(run.Plan.IsFuzz ? run.Method : run.Plan.Seed)}", run.Row.Mutant);
        var plan = run.Plan with
        {
            Name = name,
            System = WriteTarget(Path.Combine(store, name), mutant is null ? NodeBinary.Locate() : NodeBinary.LocateMutant()),
            NodeArguments = mutant is null ? [] : ["--mutant", mutant.Id],
            StopAtViolation = true,
        };
        var child = await ChildRun.RunAsync([.. OwnProgram.Command(), "run"], plan, RunDirectory.CreateNext(store, name), interrupt);
        if (child.IsRefused)
            throw new PlanException(child.Problem!);
        var verdict = child.Problem is { } problem ? new Verdict("run", Validity.Unknown, problem) : child.Record!.Verdict;
        var overload = interrupt.IsCancellationRequested ? Overload.None : child.Record.ToOverload();
        return ((verdict, TimeSpan.FromSeconds(child.Seconds)), overload);
    }

    private static string WriteTarget(string directory, string node)
    {
        var template = typeof(MutantBlackBoxCommand).Assembly.ReadText("mutant-node.yaml");
        var program = JsonSerializer.Serialize(NodeBinary.ProgramOf(node)).TrimEnd(']');
        var path = Path.Combine(Directory.CreateDirectory(directory).FullName, "mutant-node.yaml");
        OutputFile.MutantTarget.Write(path, template.Replace("[PROGRAM", program, StringComparison.Ordinal));
        return path;
    }

    private sealed record MutantRun(Plan Plan, int Round, BlackBoxRow Row)
    {
        public string Method => Plan.IsFuzz ? "fuzz" : $"seed {Plan.Seed}";

        public override string ToString() => $"{Row.Name}, {Method}";
    }
}
