using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Text.RegularExpressions;
using RaftTorture.Cli.Commands;
using RaftTorture.Cli.Help;
using RaftTorture.Cli.Simulations;

namespace RaftTorture.Cli;

/// <summary><c>raft-torture</c>: all commands, their help, and the handling of their failures.</summary>
public static partial class CommandLine
{
    private static readonly Example[] Examples =
    [
        new("raft-torture run", "Tests the included five-node cluster for a minute."),
        new("raft-torture target new my-raft.yaml", "Starts the description of your own Raft, in any language."),
        new("raft-torture sim --test-count 1000", "Simulates a thousand clusters."),
    ];

    /// <summary>Parses and runs. A problem that the user can solve is one line on <paramref name="error"/>, without a stack trace.</summary>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public static async Task<int> RunAsync(string[] arguments, TextWriter output, TextWriter error)
    {
        var isWatched = Terminal.IsTerminal(error); // Scripts may take any word on standard error for a failure.
        (output, error) = (Terminal.IsTerminal(output) ? output : new WorkflowCommandEscaper(output), new WorkflowCommandEscaper(error));
        var parsed = Parse(arguments);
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

    /// <summary>How the program understands its arguments, before it does anything.</summary>
    internal static ParseResult Parse(IReadOnlyList<string> arguments)
    {
        var program = Program(Commands());
        var parsed = program.Parse(arguments);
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
    [
        ("Test real clusters", [RunCommand.Create(), TargetCommand.Create(), PointsCommand.Create(), CampaignCommand.Create(), MergeCommand.Create()]),
        ("Simulate clusters", [SimCommand.Create(), ReplayCommand.Create(), ShrinkCommand.Create(), CauseCommand.Create(), ExploreCommand.Create(), MutantsCommand.Create()]),
        ("Check recordings", [CheckCommand.Create(), TraceCommand.Create()]),
        ("Show results", [ReportCommand.Create(), ListCommand.Create(), CompareCommand.Create(), ServeCommand.Create()]),
        ("Prepare and clean this machine", [DoctorCommand.Create(), ImagesCommand.Create(), CleanCommand.Create(), CompletionCommand.Create()]),
    ];

    private static RootCommand Program((string Heading, Command[] Commands)[] groups)
    {
        var program = new RootCommand("Tests Raft implementations: starts a cluster, injects faults, and checks whether the clients' history is linearizable.");
        foreach (var command in groups.SelectMany(group => group.Commands).Append(AgentCommand.Create()))
            program.Add(command);
        RefuseCommas(program);
        return program;
    }

    /// <summary>System.CommandLine reads <c>1,5</c> as 15.</summary>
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
            Failure.Say(NoNumber().Replace(oneLine.Replace("\n\t", ", ", StringComparison.Ordinal), "$2 $1 is not a number"), error);
        }

        if (parsed.UnmatchedTokens.Select(word => Typing.Meant(word, parsed.CommandResult.Command)).FirstOrDefault(name => name is not null) is { } meant)
            Failure.Say($"did you mean {meant}?", error);
        error.WriteLine($"raft-torture: `{HelpOf(parsed.CommandResult.Command)}` shows all options");
        return ExitCode.BadArguments;
    }

    /// <summary>How System.CommandLine says it.</summary>
    [GeneratedRegex("^Cannot parse argument '(.*)' for option '(.*)' as expected type 'System.(?:U?Int|Double|Nullable).*$", RegexOptions.Singleline)]
    private static partial Regex NoNumber();

    private static string HelpOf(Command command) => command is RootCommand
        ? "raft-torture --help"
        : $"raft-torture {string.Concat(command.Parents.OfType<Command>().Where(parent => parent is not RootCommand).Select(parent => $"{parent.Name} "))}{command.Name} --help";
}
