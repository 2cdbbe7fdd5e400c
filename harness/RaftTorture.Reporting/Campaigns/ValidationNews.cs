using RaftTorture.Campaigns;
using RaftTorture.Lockstep;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>A validation beside the earlier ones of its trend: what has changed, since which commit, and the commands for that.</summary>
/// <param name="trend">Its trend as it was after this validation; empty if it has none.</param>
/// <param name="commands">Null in a unit test, which has no command line.</param>
public sealed class ValidationNews(ValidationSummary outcome, Trend trend, CommandContext? commands = null)
{
    internal const string Heading = "What changed";

    /// <summary>With the verdict and its summary, the changes can be read in half a minute.</summary>
    private const int MaxWords = 190;

    private const int MaxReasonLength = 240, CommitLength = 12;

    public ValidationSummary Outcome => outcome;

    public IReadOnlyList<TrendPoint> Nights => trend.Nights;

    public IReadOnlyList<FindingLife> Lives => trend.Findings;

    /// <summary>The system with the version that it reports. Without one, the id of its build tells two validations apart.</summary>
    internal string Tested
    {
        get
        {
            var plan = outcome.Plan;
            var version = outcome.Cases.Select(each => each.Result?.SystemVersion).FirstOrDefault(each => !string.IsNullOrEmpty(each))
                ?? (plan.Build is null ? null : $"build {plan.Build}");
            var system = plan.Commit is { } commit ? $"{plan.Systems[0]} at {Short(commit)}" : plan.Systems[0];
            return version is null ? system : $"{system} ({version})";
        }
    }

    /// <summary>Whether it checks one change, as for a pull request. What the baseline has too is no news then.</summary>
    internal bool IsGate => outcome.Plan is { IsQuick: true, Baseline: not null };

    /// <summary>The validation before this one, and its verdict in words; null for none.</summary>
    internal (TrendPoint Night, string Sentence)? Last
    {
        get
        {
            var night = Nights.SkipLast(1).LastOrDefault(each => each.Name == outcome.Plan.Name && !each.IsRetest);
            if (outcome.IsRetest || IsGate || night is not { Validity: { } verdict })
                return null;
            var commit = night.Commit is null ? "" : $" at {Short(night.Commit)}";
            return (night, $"The validation of {night.Time}{commit} was {VerdictWords.Word(verdict)}.");
        }
    }

    /// <summary>One line for each reason why the verdict is unknown, and for each bug that is new, fixed or still open.</summary>
    internal IReadOnlyList<Change> Changes => field ??= outcome.IsRetest ? [] : WithinLimit([
        .. Entries(entry => !entry[0].IsAccepted), .. Reasons(), .. Fixed(), .. Entries(entry => entry[0].IsAccepted), .. NotSeen(),
    ]);

    /// <summary>Says what its status means, if the validation has a baseline.</summary>
    internal string? BaselineNote => !IsGate && outcome.Plan.Baseline is { } baseline && outcome.Findings.Any(each => each.IsAccepted)
        ? $"An open bug is one that the baseline {baseline.Version} has too. It can hide a regression in the same test."
        : null;

    /// <summary>Whether the summary shows an entry. That of a gate has only those that decide its verdict.</summary>
    internal bool IsInSummary(IReadOnlyList<Finding> entry) => !IsGate || entry[0].IsBlamed || entry[0].IsUndecided;

    /// <summary>
    /// The status of an entry, such as <c>new</c> or <c>open bug</c>. It is new only if none of its ids was there before.
    /// </summary>
    internal string StatusOf(IReadOnlyList<Finding> entry) => (entry[0], entry.Select(LifeOf).Max(life => life?.Stage)) switch
    {
        ({ Expected: not null }, _) => "expected",
        ({ IsAccepted: true }, FindingTrend.New or FindingTrend.Back) when Last is not null => "new open bug",
        ({ IsAccepted: true }, _) => "open bug",
        ({ IsBlamed: false }, _) => "unconfirmed",
        ({ Baseline: not null }, FindingTrend.Ongoing or null) => "regression",
        ({ Baseline: not null }, _) => "new regression",
        (_, FindingTrend.Ongoing) => "still open",
        (_, FindingTrend.Back) => "back",
        (_, null) => "found",
        _ => "new",
    };

    /// <summary>The command that replays the reproducer of a finding as often as <c>retest</c> does. It changes no status.</summary>
    public string CommandOf(Finding finding) =>
        commands is null ? finding.Example.Repeat : Line("retest", finding.Example.NeedsRoot, [ReproducerOf(finding)]);

    /// <summary>Returns commands that need none of the validation's files, because they first write the reproducer.</summary>
    public string StandaloneCommandOf(Finding finding, string yaml)
    {
        var file = outcome.ReproducerOf(finding).FileName;
        return commands is null ? finding.Example.Repeat
            : $"cat > {RepeatCommand.Quoted(file)} << 'END'\n{yaml.TrimEnd()}\nEND\n{Line("retest", finding.Example.NeedsRoot, [file])}";
    }

    /// <summary>The command that replays a finding and updates its status; null if there is no trend that has it.</summary>
    internal string? RetestCommand(Finding finding) => Nights is [] ? null : Command("retest", finding.Example.NeedsRoot, finding.Id);

    /// <summary>The command that compares a failure with the baseline.</summary>
    internal string CompareCommand(Finding finding) =>
        $"{RetestCommand(finding) ?? CommandOf(finding)} {RepeatCommand.Quoted($"--baseline={outcome.Plan.Baseline!.Version}")}";

    /// <summary>Returns a command for the validation's system, with its flags, its store and its trend.</summary>
    internal string Command(string name, bool needsRoot, params string[] ids) =>
        Line(name, needsRoot, [.. ids, .. commands?.StoreFlags ?? []]);

    /// <summary>Says on which commit the test of a finding last passed, and how to find the first commit on which it fails.</summary>
    /// <returns>Null if no earlier validation of a known commit has passed it. The command is null without a range of commits.</returns>
    internal (string Sentence, string? Command)? Since(Finding finding)
    {
        if (!finding.IsBlamed || LifeOf(finding) is not { GoodCommit: { } good } life)
            return null;
        var (passed, bad) = ($"{TestOf(finding)} last passed on {life.GoodAt:yyyy-MM-dd}", outcome.Plan.Commit);
        if (bad is null || bad == good)
            return ($"{passed}, at {(bad is null ? $"commit {Short(good)}" : "this very commit, so the bug may be older")}.", null);
        var enter = outcome.Plan.Folder is null or "." ? "" : $"cd {RepeatCommand.Quoted(outcome.Plan.Folder)} && ";

        // An unknown verdict skips the commit. A command that is not found ends the bisection, which would otherwise skip them all.
        const string status = "s=$?; [ $s -le 1 ] && exit $s; [ $s = 127 ] && exit 255; exit 125";
        var step = $"""{enter}eval "$BUILD" || exit 125; {CommandOf(finding)}; {status}""";
        var bisect = $"git bisect start {Short(bad)} {Short(good)} && git bisect run sh -c {RepeatCommand.Quoted(step)}";
        return ($"{passed}, at commit {Short(good)}. That validation may have missed the bug. "
            + "To find the commit that introduced it, export BUILD with the command that builds your nodes, if any, and run:",
            $"""(cd "$(git rev-parse --show-toplevel)" && {bisect})""");
    }

    internal static string Short(string commit) => commit[..Math.Min(commit.Length, CommitLength)];

    /// <summary>The rule, the activity, the operation test or the method that has hit a finding.</summary>
    internal static string TestOf(Finding finding) => finding.Case.Method is Method.Rules or Method.Fuzz
        ? finding.Example.Where.Split(':', ' ')[0]
        : finding.Case.Operation ?? finding.Case.Method!.Value.Word();

    private static List<Change> WithinLimit(List<Change> all)
    {
        // Each status gets its first line before any gets a second.
        var words = 0;
        var shown = all.GroupBy(change => change.Status).SelectMany(same => same.Index()).OrderBy(each => each.Index).Select(e => e.Item)
            .TakeWhile(change => (words += $"{change}".Split(' ').Length) <= MaxWords).ToHashSet();
        var rest = all.Where(change => !shown.Contains(change)).CountBy(change => change.Status).Select(e => $"{e.Value} × {e.Key}");
        return [.. all.Where(shown.Contains), .. shown.Count < all.Count ? [new("more", string.Join(", ", rest))] : Array.Empty<Change>()];
    }

    private static string? OpenSince(IEnumerable<FindingLife> lives) =>
        lives.Min(life => (DateTimeOffset?)(life.BackAt ?? life.FirstSeen)) is { } first ? $"open since {first:yyyy-MM-dd}" : null;

    private FindingLife? LifeOf(Finding finding) => Lives.FirstOrDefault(life => life.IsOf(finding));

    private string ReproducerOf(Finding finding) => Path.Combine(commands!.Directory, CampaignFiles.PathOf(outcome.ReproducerOf(finding)));

    private string Line(string name, bool needsRoot, string[] arguments)
    {
        string[] words = [RepeatCommand.Installed, name, outcome.Plan.Systems[0], .. arguments, .. outcome.Plan.RunFlags];
        var line = string.Join(' ', words.Where(word => word != Validation.StopFlag).Select(RepeatCommand.Quoted));
        return RepeatCommand.WithRoot(line, commands?.UsesSudo ?? needsRoot);
    }

    private IEnumerable<Change> Entries(Func<IReadOnlyList<Finding>, bool> which) =>
        from entry in outcome.Entries.Where(which).Where(IsInSummary)
        let good = entry[0].IsBlamed ? LifeOf(entry[0])?.GoodCommit : null
        let passed = good is not null && good != outcome.Plan.Commit ? $"last passed at {Short(good)}" : null
        let earlier = entry.Select(LifeOf).OfType<FindingLife>().Where(life => life.Stage == FindingTrend.Ongoing)
        select Change.About(StatusOf(entry), entry[0].Id, entry[0].Title, OpenSince(earlier), passed);

    /// <summary>The findings that the trend had, and for a gate those whose reproducer comes with the change.</summary>
    /// <remarks>A finding whose replays never failed cannot be seen to be fixed, however many pass.</remarks>
    private IEnumerable<Change> Fixed()
    {
        var gone =
            from life in Lives
            where life is { IsNews: true, Stage: FindingTrend.Gone }
            join known in outcome.Known on life.Signature equals known.Id
            where !known.NeverReproduced
            select Change.About("fixed", known.Id, known.Title ?? life.What, life.ReplayWords);
        var added =
            from known in outcome.Known
            where IsGate && outcome.Plan.AddedReproducers?.Contains(known.Id) is true
            where outcome.SeenAs(known) is null && outcome.IsFixed(known)
            select Change.About("fixed", known.Id, known.Title ?? known.Id, "its new reproducer passes");
        return gone.UnionBy(added, change => change.Id);
    }

    /// <summary>The open findings that this validation has neither hit nor shown to be fixed.</summary>
    private IEnumerable<Change> NotSeen() =>
        from life in Lives
        where !IsGate && life.Stage == FindingTrend.NotTried
        select Change.About("not seen", life.Signature, life.Title, OpenSince([life]));

    /// <summary>A long reason keeps its end, because the cause and the advice follow the list of tests.</summary>
    private IEnumerable<Change> Reasons()
    {
        var reasons = outcome.IsComplete ? outcome.Reservations : [ValidationText.WhyIncomplete(outcome)];
        return outcome is { IsComplete: true, Validity: not Validity.Unknown }
            ? []
            : reasons.Select(why => new Change("unknown", VisibleText.WithoutMiddle(why, MaxReasonLength, MaxReasonLength / 2)));
    }
}

/// <summary>What the commands in a validation's report need besides its plan.</summary>
/// <param name="Directory">That of the validation, as the user can type it.</param>
/// <param name="StoreFlags">The flags with which <c>retest</c> finds its trend.</param>
/// <param name="UsesSudo">Whether they begin with sudo; null if only those do whose test needs root.</param>
public sealed record CommandContext(string Directory, IReadOnlyList<string> StoreFlags, bool? UsesSudo = null);

/// <summary>One line at the top of a validation's result.</summary>
/// <param name="Status">Such as <c>new</c> or <c>fixed</c>.</param>
internal sealed record Change(string Status, string Text)
{
    /// <summary>The id of its finding; null if it is about none.</summary>
    public string? Id { get; init; }

    /// <summary>Creates the line of a finding. It omits the id of a crash, which only repeats the error in the title.</summary>
    public static Change About(string status, string id, string title, params string?[] remarks)
    {
        string?[] notes = [LoggedError.IsSpecificId(id) ? null : id, .. remarks];
        var inBrackets = string.Join(", ", notes.OfType<string>());
        return new(status, EntryText.Title(title) + (inBrackets == "" ? "" : $" ({inBrackets})")) { Id = id };
    }

    public override string ToString() => $"{Status}: {Text}";
}
