using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Globalization;
using System.Text.RegularExpressions;
using RaftTorture.Cli.Commands;
using RaftTorture.Cli.Simulations;
using RaftTorture.Linux.Agent;
using RaftTorture.Running;

namespace RaftTorture.Cli;

/// <summary><c>raft-torture</c>: all commands, their help, and the handling of their failures.</summary>
public static partial class CommandLine
{
    private static readonly Example[] Examples =
    [
        new("raft-torture target new my-raft.yaml", "Creates a target file, which describes how to start and query your Raft."),
        new("raft-torture target check my-raft.yaml",
            "Checks the target file against a running cluster, and prints what to add or correct."),
        new("raft-torture validate my-raft.yaml", "Tests your Raft for ten minutes or more, and writes an HTML report."),
    ];

    private static readonly (string Heading, NamedCommand[] Commands)[] Groups =
    [
        ("Test your Raft",
        [
            new("target", TargetCommand.Create), new("validate", ValidateCommand.Create), new("retest", RetestCommand.Create),
        ]),
        ("Run one kind of test",
        [
            new("rules", SweepCommands.CreateRules), new("fuzz", SweepCommands.CreateFuzz), new("run", RunCommand.Create),
            new("points", PointsCommand.Create), new("campaign", CampaignCommand.Create), new("merge", MergeCommand.Create),
            new("shrink", ShrinkCommand.Create),
        ]),
        ("Show results",
        [
            new("report", ReportCommand.Create), new("list", ListCommand.Create), new("compare", CompareCommand.Create),
            new("serve", ServeCommand.Create),
        ]),
        ("Check recorded histories and traces",
        [
            new("check", CheckCommand.Create), new("trace", TraceCommand.Create),
        ]),
        ("Prepare and clean this machine",
        [
            new("doctor", DoctorCommand.Create), new("images", ImagesCommand.Create), new("clean", CleanCommand.Create),
            new("schema", SchemaCommand.Create), new("completion", CompletionCommand.Create),
        ]),
        ("Simulate the reference node",
        [
            new("sim", SimCommand.Create), new("replay", ReplayCommand.Create), new("cause", CauseCommand.Create),
            new("explore", ExploreCommand.Create), new("mutants", MutantsCommand.Create),
        ]),
    ];

    /// <summary>Parses and runs. A problem that the user can solve is one line on <paramref name="error"/>, without a stack trace.</summary>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public static async Task<int> RunAsync(string[] arguments, TextWriter output, TextWriter error)
    {
        // Progress goes only to a terminal, because scripts may treat any output on stderr as a failure.
        var isWatched = Terminal.IsTerminal(error);
        (output, error) = (Terminal.IsTerminal(output) ? output : new WorkflowCommandEscaper(output), new WorkflowCommandEscaper(error));
        var parsed = Parse(GivenSecrets.HideInFlags(arguments));
        if (parsed.Action is ParseErrorAction)
            return BadArguments(parsed, error);
        if (parsed.Action is HelpAction)
        {
            WriteHelp(parsed.CommandResult.Command, output, Terminal.WidthOf(output));
            return ExitCode.Valid;
        }

        try
        {
            using var working = parsed.CommandResult.Command is DocumentedCommand { Working: { } what } && isWatched ? new StillWorking(what, error) : null;

            // A run handles signals itself, because it must heal first. Exceptions are handled below.
            return await parsed.InvokeAsync(new InvocationConfiguration
            {
                Output = output,
                Error = error,
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null,
            });
        }
        catch (Exception failure)
        {
            return Failure.Report(failure, error);
        }
    }

    /// <summary>Parses the arguments without running anything.</summary>
    internal static ParseResult Parse(IReadOnlyList<string> arguments)
    {
        var program = Program(CommandsFor(arguments));
        var parsed = program.Parse(arguments);
        if (Typing.WithEmptyValues(arguments, parsed.CommandResult.Command) is var filled && filled.Length > arguments.Count)
            (arguments, parsed) = (filled, program.Parse(filled));
        return parsed.Errors.Count == 0 ? parsed : program.Parse(Typing.LastOfEach(arguments, parsed.CommandResult.Command));
    }

    internal static void WriteHelp(Command command, TextWriter output, int width)
    {
        var page = new HelpPage(output, width);
        if (command is RootCommand program)
            page.WriteProgram(program, Commands(), Examples);
        else
            page.Write(command);
    }

    private static (string Heading, Command[] Commands)[] Commands() =>
        [.. Groups.Select(group => (group.Heading, group.Commands.Select(command => command.Create()).ToArray()))];

    /// <summary>
    /// Creates only the command that the arguments name, because creating all of them takes much of a short process's time.
    /// </summary>
    private static IEnumerable<Command> CommandsFor(IReadOnlyList<string> arguments)
    {
        var all = Groups.SelectMany(group => group.Commands).Append(new("agent", CreateAgent))
            .Append(new(ValidateCommand.MethodCommand, ValidateCommand.CreateMethod))
            .Append(new(ValidateCommand.TrendCommand, ValidateCommand.CreateTrendCheck)).ToArray();
        var named = Array.Find(all, command => command.Name != "completion" && arguments is [var first, ..] && command.Name == first);
        return (named is null ? all : [named]).Select(command => command.Create());
    }

    /// <summary>A hidden command that executes the harness's requests in the helper container or in other namespaces.</summary>
    private static Command CreateAgent()
    {
        var command = new Command("agent", "Serve a harness on standard input and output, and undo everything at the end.")
        {
            Hidden = true,
        };
        command.SetAction(async (_, _) => await AgentHost.ServeAsync() ? ExitCode.Valid : ExitCode.InternalError);
        return command;
    }

    private static RootCommand Program(IEnumerable<Command> commands)
    {
        var program = new RootCommand("Finds bugs in your Raft implementation, without changing it. Begin with these three commands.");
        foreach (var command in commands)
            program.Add(command);
        RefuseCommas(program);
        return program;
    }

    /// <summary>Rejects numbers with commas, because System.CommandLine reads <c>1,5</c> as 15.</summary>
    private static void RefuseCommas(Command command)
    {
        foreach (var option in command.Options.Where(option => option.ValueType == typeof(double) || option.ValueType == typeof(double?)))
        {
            option.Validators.Add(result =>
            {
                foreach (var token in result.Tokens.Where(token => token.Value.Contains(',')))
                    result.AddError($"{option.Name} {token.Value} is not a number: write it without commas, such as 1.5");
            });
        }

        foreach (var below in command.Subcommands)
            RefuseCommas(below);
    }

    private static int BadArguments(ParseResult parsed, TextWriter error)
    {
        foreach (var problem in parsed.Errors)
        {
            // System.CommandLine puts each choice on a line of its own.
            var oneLine = problem.Message.ReplaceLineEndings("\n").Replace(":\n\t", ": ", StringComparison.Ordinal);
            Failure.Say(NoNumber().Replace(oneLine.Replace("\n\t", ", ", StringComparison.Ordinal), WhyNoNumber), error);
        }

        if (parsed.UnmatchedTokens.Select(word => Typing.Meant(word, parsed.CommandResult.Command)).FirstOrDefault(name => name is not null) is { } meant)
            Failure.Say($"did you mean {meant}?", error);
        error.WriteLine($"raft-torture: `{HelpOf(parsed.CommandResult.Command)}` shows all options");
        return ExitCode.BadArguments;
    }

    private static string WhyNoNumber(Match error)
    {
        var (value, flag) = (error.Groups[1].Value, error.Groups[2].Value);
        var isFraction = value.Contains('.') && double.TryParse(value, CultureInfo.InvariantCulture, out _);
        return $"{flag} {value} is not a {(isFraction ? "whole " : "")}number";
    }

    /// <summary>Matches System.CommandLine's error for an invalid number.</summary>
    [GeneratedRegex("^Cannot parse argument '(.*)' for option '(.*)' as expected type 'System.(?:U?Int|Double|Nullable).*$", RegexOptions.Singleline)]
    private static partial Regex NoNumber();

    private static string HelpOf(Command command)
    {
        var path = command.Parents.Append(command).Where(each => each is not RootCommand).Select(each => each.Name);
        return string.Join(' ', [OwnProgram.Name, .. path, "--help"]);
    }

    private sealed record NamedCommand(string Name, Func<Command> Create);
}
