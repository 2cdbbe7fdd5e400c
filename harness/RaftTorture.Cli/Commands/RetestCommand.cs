using RaftTorture.Campaigns;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Markup;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture retest</c>: replays the known findings of a system, and says of each whether it is fixed.</summary>
public sealed class RetestCommand
{
    private readonly ValidationOptions _options = new();

    private readonly Argument<string[]> _ids = new("id")
    {
        HelpName = "ID",
        Arity = ArgumentArity.ZeroOrMore,
        Description = "The findings to replay, by id or by a unique prefix. They may be fixed or expected, or come from `rules` or `fuzz`. "
            + "You can also name a known bug of a shipped system, or a reproducer file, whose retest changes no status. "
            + "Default: all open findings of validations, and all saved reproducers.",
    };

    private readonly Flag _saves = new(
        "--save",
        "First write a reproducer for each finding, open or fixed, into SYSTEM.reproducers beside the target file. "
        + "Findings from real-time tests take minutes to replay, so they are saved only if you name them.");

    private readonly Flag<double?> _budget = new("--budget", "MIN", "A hard time limit in minutes. Default: none.");

    private readonly Flag<string?> _pauseAt = new(
        "--pause-at", "STEP",
        $"Replay one finding once, and keep its cluster before this step of its timeline, or at '{PausedRetest.AtFailure}'. You can then "
        + "look at the nodes, hand one to a debugger, and go on step by step.");

    public static Command Create()
    {
        var flags = new RetestCommand();
        var common = flags._options.Campaign;
        common.Jobs.Description = "The maximum number of parallel clusters. Default: the number of CPUs plus two, if memory allows.";
        common.Trend.Description = "The trend file in which `validate` recorded the findings. Default: the one in the store.";
        var command = new DocumentedCommand("retest", "Replay earlier findings, and report whether each one is fixed.")
        {
            flags._options.System,
            flags._ids,
            new Example("raft-torture retest my-raft.yaml", "Replays all open findings and saved reproducers."),
            new Example("raft-torture retest my-raft.yaml durable-vote --save", "Saves a reproducer that you can commit, and replays it."),
            { "Options", flags._saves, flags._pauseAt, flags._options.Baseline, flags._budget, common.Jobs, common.Store, common.Trend },
        };
        flags._options.AddFlagsOfRun(command);
        command.SetAction(flags.RunAsync);
        return command;
    }

    /// <summary>Returns the system's findings from the trend.</summary>
    private static List<(Reproducer Finding, bool IsOpen)> FindingsOf(Trend trend, CampaignPlan plan) =>
    [
        .. from life in trend.LivesOf(plan.Name).OrderByDescending(life => life.LastSeen)
           where life.Reproducer?.System == plan.Systems[0]
           select (life.Reproducer!, life.Stage != FindingTrend.Gone),
    ];

    /// <summary>Returns the finding with this id, or else the only one whose id begins with it.</summary>
    /// <param name="shipped">The shipped reproducers. They are a fallback, so that they never make a prefix ambiguous.</param>
    /// <exception cref="PlanException">There is no such finding, or there are several.</exception>
    internal static Reproducer Find(string id, List<Reproducer> own, IEnumerable<Reproducer> shipped)
    {
        var all = own.Exists(Matches) ? own : [.. own.UnionBy(shipped, finding => finding.Id)];
        var matches = all.FindAll(Matches);
        if (matches.Find(each => each.Id == id || matches.Count == 1) is { } found)
            return found;
        if (matches is not [])
            throw new PlanException($"several findings begin with '{id}': {Choices(matches)}");
        if (all is [])
            throw new PlanException($"there is no finding '{id}': this store has no finding of the system, and no reproducer is saved");
        var hint = NearestName.Of(id, all.ConvertAll(each => each.Id)) is { } near ? $"did you mean {near}?" : Choices(all);
        throw new PlanException($"there is no finding '{id}': {hint}");

        bool Matches(Reproducer each) => id != "" && each.Id.StartsWith(id, StringComparison.Ordinal);

        static string Choices(List<Reproducer> findings) => $"choose from {string.Join(", ", findings.Select(each => each.Id))}";
    }

    /// <returns>A line that says where the finding was saved, or why not.</returns>
    private static string Save(Reproducer finding, string folder, bool isNamed)
    {
        if (finding.Method == Method.Run && !isNamed)
            return $"{finding.Id} is not saved, because it needs slow real-time tests. To save it, give its id.";
        if (finding is { NeverReproduced: true, Recording: not { IsExact: true } })
            return $"{finding.Id} is not saved, because none of its replays has failed.";
        return ReproducerFiles.Save(folder, finding) is { } path
            ? $"Saved {path}"
            : $"{finding.Id} is not saved, because {Path.Combine(folder, finding.FileName)} exists.";
    }

    /// <summary>Replays reproducer files. That needs no trend and changes none, so it suits a clone and a bisection.</summary>
    private Task<int> RetestFilesAsync(ParseResult parsed, PreparedValidation validation, string[] files)
    {
        if (files.FirstOrDefault(file => !ReproducerFiles.HasEnding(file)) is { } id)
            throw new PlanException($"'{id}' is not a reproducer file: give either ids or files");
        var findings = files.Select(file => ReproducerFiles.ReadFile(file, validation.Plan))
            .DistinctBy(each => (each.Id, each.Test)).ToList();
        if (parsed.GetValue(_pauseAt) is not null)
            return PauseAsync(parsed, validation, findings);
        var folder = ReproducerFiles.FolderOf(validation.Plan.Systems[0]);
        if (parsed.GetValue(_saves))
            parsed.Output.WriteLines(findings.Select(each => Save(each, folder, isNamed: true)));
        return _options.RunAsync(
            parsed, validation with { Plan = Retest.Create(validation.Plan, findings, areNamed: true) }, usesTrend: false);
    }

    private Task<int> PauseAsync(ParseResult parsed, PreparedValidation validation, List<Reproducer> named)
    {
        if (named is not [var finding] || parsed.GetValue(_saves) || validation.Baseline is not null)
            throw new PlanException("--pause-at needs the id or the file of one finding, and neither --save nor --baseline");
        var store = parsed.GetRequiredValue(_options.Campaign.Store);
        return PausedRetest.RunAsync(parsed, validation, finding, parsed.GetRequiredValue(_pauseAt)!, store);
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        var (output, ids) = (parsed.Output, parsed.GetValue(_ids) ?? []);
        if (ids.FirstOrDefault(id => id.StartsWith('-')) is { } flag)
            throw new PlanException($"'{flag}' is not a flag of retest: see raft-torture retest --help");
        var validation = _options.Prepare(parsed, parsed.GetValue(_budget));
        var (plan, trend) = (validation.Plan, _options.Campaign.TrendOf(parsed, validation.Plan.Name));
        if (ids.Any(ReproducerFiles.HasEnding))
            return await RetestFilesAsync(parsed, validation, ids);
        var stored = TrendFile.Read(trend, plan);
        var history = FindingsOf(stored, plan);
        var folder = ReproducerFiles.FolderOf(validation.Plan.Systems[0]);
        var (saved, saves) = (ReproducerFiles.Read(folder, plan), parsed.GetValue(_saves));

        // A retest in another world, or without the options of a finding, could not close it.
        var flags = history.Where(each => each.IsOpen).SelectMany(each => FlagsFor(each.Finding)).Distinct().ToList();
        if (flags is not [])
            parsed.Warn($"Some findings were found with {string.Join(' ', flags)}. Give that to retest them.");
        history.RemoveAll(each => each.Finding.World != plan.Worlds[0] || (ids is [] && plan.MissingOptions(each.Finding).Any()));
        List<Reproducer> all = [.. saved.UnionBy(history.Select(each => each.Finding), finding => finding.Id)];
        var standalone = StandaloneFindings.Read(parsed.GetRequiredValue(_options.Campaign.Store), plan, parsed.Warn);

        // If an id was fixed and has been found again, the test that found it again is the one to replay.
        var open = saved.Concat(history.Where(each => each.IsOpen).Select(each => each.Finding));
        var candidates = open.Concat(standalone).UnionBy(all, finding => finding.Id).ToList();
        var shipped = ReproducerFiles.ReadShipped(plan);
        var named = ids.Select(id => Find(id, candidates, shipped)).Distinct().ToList();
        if (parsed.GetValue(_pauseAt) is not null)
            return await PauseAsync(parsed, validation, named);
        if (saves)
            output.WriteLines((ids is [] ? all : named).Except(saved).Select(each => Save(each, folder, isNamed: ids is not [])));
        var chosen = ids is not [] ? named
            : all.FindAll(finding => finding.IsSaved || (saves && finding.Method != Method.Run) || history.Contains((finding, true)));
        if (chosen.Count > 0)
            return await _options.RunAsync(parsed, validation with { Plan = Retest.Create(plan, chosen, areNamed: ids is not []) });

        var hasValidated = flags is [] && stored.Nights.Where(night => night.Name == plan.Name)
            .SelectMany(night => night.Systems.Where(system => !night.IsRetest || system.Valid != 0)).Any();
        output.WriteLine(VisibleText.Of(hasValidated
            ? $"There is nothing to retest: {validation.Plan.Systems[0]} has no open finding, and there is no reproducer in {folder}."
            : $"There is nothing to retest: {trend} has no validation of {plan.Systems[0]} with these flags, and there is no reproducer in "
                + $"{folder}. Run `raft-torture validate` first."));
        if (string.Join(", ", standalone.Select(finding => finding.Id)) is not "" and var others)
            output.WriteLine(VisibleText.Of($"To retest a finding of `rules` or `fuzz`, give its id: {others}"));
        if (shipped is not [])
            output.WriteLine($"To reproduce a known bug, give its id: {string.Join(", ", shipped.Select(finding => finding.Id))}");
        return hasValidated ? ExitCode.Valid : ExitCode.Unknown;

        IEnumerable<string> FlagsFor(Reproducer known) =>
            plan.MissingOptions(known).Concat(known.World == plan.Worlds[0] ? [] : [$"--world {known.World}"]);
    }
}
