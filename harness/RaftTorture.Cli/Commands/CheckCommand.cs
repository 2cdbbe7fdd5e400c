using RaftTorture.Checking.Formats;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Transactions;
using RaftTorture.Cli.Checks;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture check</c>: checks recorded runs again, and checks histories from other tools.</summary>
internal sealed class CheckCommand
{
    private readonly Argument<string[]> _paths = new("files")
    {
        HelpName = "PATH",
        Description = "Run directories, histories (JSON, Jepsen's EDN, logs of Jepsen, Knossos or Porcupine; also with gzip), "
            + "reports of etcd's robustness tests, or folders of these.",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Flag<string?> _model = new(
        "--model", "NAME",
        $"The model of the history: {string.Join(", ", ModelCatalog.Names)}. Registers are recognised without it.", "-m");

    private readonly Flag<string?> _workload = new(
        "--workload", "NAME",
        $"The workload that produced the history, as an alternative to --model: {string.Join(", ", WorkloadCatalog.AllNames)}.", "-w");

    private readonly Flag<string?> _consistency = new(
        "--consistency", "LEVEL",
        $"The consistency model to check transactions against: {string.Join(", ", ConsistencyLevel.Names)}. Default: the first.",
        "--consistency-models", "-c");

    private readonly Flag _overdrafts = new(
        "--allow-negative-balances", "Check only that the total of a bank is constant. The same as the model bank-overdraft.", "-n");

    private readonly Flag<long?> _total = new(
        "--total-amount", "N",
        "The total balance of a bank whose initial balances are unknown. Default: the total of the first read.", "-o");

    private readonly Flag<double?> _minOk = new(
        "--min-ok", "PERCENT",
        "The percentage of operations that must have succeeded, or the verdict is unknown. "
        + $"Default: {StatsChecker.DefaultMinOkPercent}; for a run, the value in its plan.");

    /// <summary>The options of elle-cli that cannot change our verdict. They are accepted, so that its command lines work.</summary>
    private readonly Option[] _ignored =
    [
        new Flag("--verbose", "The verdict is always explained.", "-v"),
        new Flag<string>("--format", "NAME", "The format is detected from the content.", "-f"),
        new Flag<string>("--cycle-search-timeout", "MS", "Use --deadline.", "-s"),
        new Flag<string>("--max-transfer", "N", "Transfers may have any amount."),
        new Flag<string>("--directory", "DIR", "Use --report.", "-d"),
        new Flag<string>("--plot-format", "NAME", "Use --report.", "-p"),
        new Flag<string>("--plot-timeout", "MS", "Use --report.", "-t"),
        new Flag<string>("--max-plot-bytes", "N", "Use --report.", "-b"),
    ];

    private readonly Flag<string?> _initial = new(
        "--initial", "VALUE",
        "The initial value of every object: null, a number, a string, or a list such as \"[10,0]\". Default: the model's own.");

    private readonly Flag<string?> _nullRead = new(
        "--null-read", "NAME", "What a read of null means. absent: there was no value. unknown: the read says nothing. Default: absent.")
    { Choices = ["absent", "unknown"] };

    private readonly Flag<string?> _casFail = new(
        "--cas-fail", "NAME",
        "What a failed compare-and-set without a reason means. miss: it found another value. never: it did not happen. Default: never.")
    { Choices = ["miss", "never"] };

    private readonly Flag<double?> _deadline = new(
        "--deadline", "S",
        $"The time limit in seconds for reading and checking each file. Default: {CheckOptions.UsualDeadlineSeconds}; "
        + "for a run, the value in its plan.", "--check-time-limit");

    private readonly Flag<long?> _memory = new(
        "--memory", "BYTES",
        "The memory limit for one search. If given, it also applies to reading a file. "
        + $"Default: {CheckOptions.UsualMemoryBytes}; for a run, the value in its plan.", "--check-memory");

    private readonly Option<string?> _expect = new("--expect")
    {
        HelpName = "[INDEX]",
        Description = "Compare the verdicts with the expected ones in an index.json, and exit with 0 only if all match. Without INDEX, "
            + "each folder needs an index.json that lists all its files.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Flag<string?> _report = new(
        "--report", "FILE",
        "Write an HTML report that explains the verdict on a single history. For a run, `check` also rewrites the run's own report.");

    private readonly Flag _json = new("--json", "Print the results as JSON.");

    public static Command Create()
    {
        var flags = new CheckCommand();
        var command = new DocumentedCommand("check", "Check a recorded run again, or check a history from another tool.")
        {
            flags._paths,
            new Example("raft-torture check store/latest", "Checks the last run again, and rewrites its report."),
            new Example(
                "raft-torture check history.edn --model cas-register --report report.html",
                "Checks a history that Jepsen recorded, and explains the verdict in an HTML report."),
            { "How to interpret the history",
                flags._model, flags._workload, flags._consistency, flags._initial, flags._nullRead, flags._casFail },
            { "How to interpret the history", flags._total, flags._overdrafts, flags._minOk },
            { "Limits", flags._deadline, flags._memory },
            { "Output", flags._report, flags._expect, flags._json },
            { "Options of elle-cli that have no effect", flags._ignored },
        };
        command.Working = "checking";
        command.SetAction(flags.Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        RefuseUnknownFlags(parsed);
        var options = OptionsOf(parsed);
        foreach (var option in _ignored.Where(parsed.Has))
            parsed.Error.WriteLine($"{option.Name} is an option of elle-cli, and has no effect here");
        var search = new TargetSearch(parsed.GetValue(_expect));
        var targets = search.Find(parsed.GetRequiredValue(_paths));
        foreach (var skipped in search.Skipped)
            parsed.Error.WriteLine(VisibleText.Sentence($"{skipped.File}: skipped, as {skipped.Reason}"));
        if (parsed.GetValue(_report) is not null && targets.Count != 1)
            throw new PlanException($"--report is for a single history, and there are {targets.Count}: name one");
        if (parsed.GetValue(_report) is { } report)
            OutputFile.Page.Demand(report);
        var batch = new CheckBatch(options, mustBeExpected: parsed.Has(_expect), parsed.Error);
        var files = batch.Check(targets);
        var exitCode = ExitCode.OfBatch([.. files.Select(file => file.ExitCode)]);
        if (parsed.GetValue(_report) is { } page && batch.Report(files[0], Typed(parsed)) is { } html)
            OutputFile.Page.Write(page, html);
        if (parsed.GetValue(_json))
            parsed.Output.WriteLine(CheckJson.Of(files, search.Skipped, options, exitCode));
        else
            batch.Show(Terminal.Open(parsed.Output), files);
        return exitCode;
    }

    /// <summary>
    /// Rejects unknown flags. A mistyped flag would otherwise count as a file, and the other files would be checked without it.
    /// </summary>
    private void RefuseUnknownFlags(ParseResult parsed)
    {
        // Word processors replace two hyphens with a dash.
        if (Array.Find(parsed.GetRequiredValue(_paths), path => path is ['-' or '–' or '—', ..] && !Path.Exists(path)) is not { } flag)
            return;
        var meant = Typing.Meant(flag, parsed.CommandResult.Command);
        var hint = meant is null ? "`raft-torture check --help` shows all" : $"did you mean {meant}?";
        throw new PlanException($"check has no option {flag}: {hint}");
    }

    /// <summary>Parses a list of consistency levels, as elle-cli takes it. One level must imply all the others.</summary>
    private static ConsistencyLevel LevelOf(string names)
    {
        var levels = Array.ConvertAll(names.Split(','), name => ConsistencyLevel.Parse(name.Trim()) ?? throw new PlanException(
            $"the consistency level '{name}' is not supported: choose one of {string.Join(", ", ConsistencyLevel.Names)}"));
        return levels.Where(level => Array.TrueForAll(levels, level.Implies)).ToArray() is [var strongest, ..]
            ? strongest
            : throw new PlanException($"none of the levels {names} implies the others: check each by itself");
    }

    /// <summary>The command as it was typed, with the full paths of files, so that it can be typed in any directory.</summary>
    private static string Typed(ParseResult parsed) => string.Join(' ', parsed.Tokens
        .Select(token => RepeatCommand.Quoted(File.Exists(token.Value) ? Path.GetFullPath(token.Value) : token.Value))
        .Prepend(RepeatCommand.Installed));

    /// <exception cref="PlanException">An argument is wrong: which, and what it should be.</exception>
    private CheckOptions OptionsOf(ParseResult parsed) => new CheckOptions(
        parsed.GetValue(_model),
        parsed.GetValue(_workload),
        parsed.GetValue(_initial) is { } initial ? ValueSyntax.Parse(initial) : null,
        parsed.GetValue(_nullRead) is { } nullRead ? Enum.Parse<NullRead>(nullRead, ignoreCase: true) : null,
        parsed.GetValue(_casFail) is { } casFail ? Enum.Parse<CasFail>(casFail, ignoreCase: true) : null,
        parsed.GetValue(_deadline),
        parsed.GetValue(_memory))
    {
        Consistency = parsed.GetValue(_consistency) is { } levels ? LevelOf(levels) : null,
        AllowsOverdrafts = parsed.GetValue(_overdrafts),
        TotalAmount = parsed.GetValue(_total),
        MinOkPercent = parsed.GetValue(_minOk),
    }.Validate();
}
