using System.Collections.Immutable;
using System.CommandLine.Parsing;
using RaftTorture.Running;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Scenarios.Workloads.Maelstrom;
using RaftTorture.Systems;

namespace RaftTorture.Cli.Commands;

/// <summary>Makes a plan from the command line of <c>run</c>. An option overrides the plan file.</summary>
internal sealed class PlanArgumentParser
{
    /// <summary>Maelstrom's name for <c>run</c>. With <c>--bin</c> and without a plan file, it has Maelstrom's defaults.</summary>
    public const string MaelstromCommand = "test";

    private static readonly string[] NodeFlags = ["--node-count", "--nodes", "--nodes-file", "--node"];

    private readonly ImmutableArray<PlanOption> _options = PlanOptions.Create();

    private readonly Flag<long> _seed = new(
        "--seed", "N", "The seed for the schedule of operations and faults. Default: a random seed, which is printed.");

    private readonly Flag<string> _name = new("--name", "NAME", "The folder of the run in the store. Default: SYSTEM-WORKLOAD.");

    private readonly Flag<string?> _file = new(
        "--plan", "FILE",
        "Start from a plan file, such as the plan.yaml of an earlier run, or from a built-in plan: "
        + $"{string.Join(", ", ShippedFiles.NamesIn(ShippedFiles.Plans))}. Other options override it.");

    private readonly Argument<string[]> _arguments = new("arguments")
    {
        HelpName = "-- ARGS",
        Description = "Arguments for the --bin program. Put them after --.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public void AddTo(DocumentedCommand command)
    {
        command.Add("Run", _seed, _file, _name);
        command.Add(_options);

        // The command line of challenge 6c of Gossip Glomers is published with an en dash.
        _options.Single(each => each.Option.Name == "--nemesis").Option.Aliases.Add("\u2013-nemesis");
        command.Add(_arguments);
        command.Validators.Add(result =>
        {
            if (NodeFlags.Count(name => result.GetResult(name) is not null) > 1)
                result.AddError("--nodes, --nodes-file, --node and --node-count exclude each other: give one");
        });
    }

    /// <summary>The plan that the arguments and the plan file describe. <see cref="PlanValidation"/> checks whether it makes sense.</summary>
    /// <param name="drawSeed">Called only if neither an option nor a plan file gives a seed.</param>
    /// <exception cref="PlanException">An argument or the file cannot be read: which, and what it should be.</exception>
    public ResolvedPlan Read(ParseResult parsed, Func<long> drawSeed) =>
        ResolvedPlan.Resolve(ReadWritten(parsed, drawSeed), parsed.GetValue(_file) is null ? PlanOrigin.CommandLine : PlanOrigin.File);

    /// <summary>Like <see cref="Read"/>, but without the defaults that depend on the system.</summary>
    /// <inheritdoc cref="Read" path="/param|/exception"/>
    public Plan ReadWritten(ParseResult parsed, Func<long> drawSeed)
    {
        var path = parsed.GetValue(_file) is { } named ? ShippedFiles.Resolve(ShippedFiles.Plans, named) : null;
        var file = path is null ? null : YamlFile.RootOf(TextOf(path), path, mayBeEmpty: true);
        var start = file is null ? new Plan { Seed = 0 } : PlanYaml.Parse(file, path!);
        var plan = _options.Apply(parsed, start);
        if (parsed.GetResult("--bin") is not null && parsed.GetResult("--world")?.Tokens is [.., { Value: WorldCatalog.Lockstep }])
            throw new PlanException("programs of --bin cannot run in lockstep: leave out --world, or describe the nodes with --system");
        if (file is null && parsed.CommandResult.IdentifierToken.Value == MaelstromCommand && plan.Traits().SpeaksMaelstrom)
            plan = WithMaelstromDefaults(plan, parsed);
        if (parsed.GetResult(_name) is not null)
            plan = plan with { Name = parsed.GetRequiredValue(_name) };
        var afterDashes = AfterDashes(parsed, plan.Traits());
        var keepsArguments = afterDashes.Length == 0 || parsed.GetResult("--node-arg") is not null || file is null;
        if (parsed.Has(_seed))
            plan = plan with { Seed = parsed.GetValue(_seed) };
        else if (file?.Children.ContainsKey("seed") is not true)
            plan = plan with { Seed = drawSeed() };
        return plan with { NodeArguments = GivenSecrets.Hide([.. keepsArguments ? plan.NodeArguments : [], .. afterDashes]) };
    }

    private static string TextOf(string path) => FileErrors.ReadOrRefuse(path, $"--plan {path} cannot be read");

    /// <summary>Sets the fields that no option gives as Maelstrom does (its <c>core.clj</c>, <c>client.clj</c> and workloads).</summary>
    private static Plan WithMaelstromDefaults(Plan plan, ParseResult parsed)
    {
        var hasShortKeys = plan.Workload is TransactionWorkload.Append or TransactionWorkload.Register or KafkaWorkload.Name;
        var hasSet = plan.Workload is SetWorkloads.Broadcast or SetWorkloads.GrowOnly;
        var timeoutMs = plan.Workload == RegisterWorkload.Name ? (int)Math.Max(1000, 10 * plan.LatencyMs) : 5000;

        // Maelstrom injects its first fault at once, and this harness within twice the interval. That must be early enough to test
        // something.
        var intervalSeconds = Math.Clamp(plan.TimeLimitSeconds / 4, 0.1, 10);
        return plan with
        {
            Nemesis = GivenOr("--nemesis", plan.Nemesis, []),
            NemesisIntervalSeconds = GivenOr("--nemesis-interval", plan.NemesisIntervalSeconds, intervalSeconds),
            RateHz = GivenOr("--rate", plan.RateHz, 5),
            QuietSeconds = GivenOr("--initial-quiet-period", plan.QuietSeconds, 0),
            OperationTimeoutMs = GivenOr("--timeout", plan.OperationTimeoutMs, timeoutMs),
            OperationsPerKey = GivenOr("--ops-per-key", plan.OperationsPerKey, hasShortKeys ? 16 : plan.OperationsPerKey),

            // Maelstrom's messages-per-operation figures assume an even mix of reads and additions.
            ReadsPerElement = plan.ReadsPerElement ?? (hasSet ? 1000 : null),
        };

        T GivenOr<T>(string flag, T given, T otherwise) => parsed.GetResult(flag) is null ? otherwise : given;
    }

    /// <summary>
    /// Returns the arguments after <c>--</c>, and rejects any others, so that a misspelt option is not passed to the tested program.
    /// </summary>
    private string[] AfterDashes(ParseResult parsed, WorldTraits world)
    {
        var arguments = parsed.GetValue(_arguments) ?? [];
        var marked = parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Skip(1).Count();
        if (arguments.Length > marked)
        {
            var meant = Typing.Meant(arguments[0], parsed.CommandResult.Command) is { } name ? $"did you mean {name}?" : "arguments for the program of --bin follow after --";
            throw new PlanException($"'{arguments[0]}' is not a flag of run; {meant}");
        }

        return arguments.Length == 0 || world.SpeaksMaelstrom
            ? arguments
            : throw new PlanException("arguments after -- are for the program of --bin: use --node-arg for other nodes");
    }
}

/// <summary>The options that name ssh hosts, for commands other than <c>run</c>.</summary>
internal static class HostOptions
{
    /// <returns>A plan whose nodes are the hosts; null if no option is given.</returns>
    /// <exception cref="PlanException">Options are given, but no hosts.</exception>
    public static Plan? ReadHosts(this PlanOption[] options, ParseResult parsed)
    {
        if (!options.Any(each => parsed.Has(each.Option)))
            return null;
        var plan = options.Apply(parsed, new Plan { Seed = 0, World = WorldCatalog.Ssh, Nodes = [] });
        return plan.Nodes.IsEmpty ? throw new PlanException("there are no hosts: name them with --nodes or --nodes-file") : plan;
    }
}
