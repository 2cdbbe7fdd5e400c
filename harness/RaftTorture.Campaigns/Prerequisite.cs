using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;

namespace RaftTorture.Campaigns;

/// <summary>Something that a validation has not tested.</summary>
/// <param name="Title">What would unlock it, or else why it was not tested.</param>
/// <param name="Gain">What would be tested then, in a few words.</param>
/// <param name="Names">Of the rules, activities and situations.</param>
public sealed record CoverageGap(string Title, string Gain, IReadOnlyList<string> Names)
{
    /// <summary>Whether the title is advice, or names a whole method. The other gaps are details.</summary>
    public bool IsMajor { get; init; }

    /// <summary>How reports state a major gap. The default fits a title that is advice.</summary>
    public string Sentence { get; init; } = $"{Title} to test {Gain}.";
}

/// <summary>Something that a user can supply, and what that lets the methods test.</summary>
/// <param name="Id">By which a sweep of <c>fuzz</c> records that it is missing.</param>
/// <param name="Besides">What it gains besides rules, activities and situations; null for nothing.</param>
public sealed record Prerequisite(string Id, string Advice, string? Besides = null)
{
    /// <summary>
    /// The entry in the environment of a sweep that has the ids of those that are missing, with commas. Nothing reads it.
    /// </summary>
    public const string EnvironmentName = "lacks";

    /// <summary>The id by which a sweep records that its machine cannot run points, whatever the budget.</summary>
    public const string PointsId = "points";

    private const int MaxUnresolved = 3, MaxReasons = 3, MaxNames = 4;

    public static readonly Prerequisite
        Leader = new("leader", "Add 'leader' to the target file", "faults that target the leader")
        {
            Rules = rule => (rule.Prerequisites & (RulePrerequisites.Leader | RulePrerequisites.Terms | RulePrerequisites.Applied)) != 0,
            Activities = _ => true,
            Situations = situation => situation.Leader != LeaderNeed.None,
        },
        Root = Disks("root", "Run as root"),
        Data = Disks("data", "Set 'data' in the target file to the nodes' data directory"),
        Digest = new("digest", "Add 'digest' to the target file", "whether all replicas have the same state"),
        WorkingDigest = new(
            "working-digest", "'digest' was ignored, because it must change with each write and be equal at equal indexes. Correct it",
            "whether all replicas have the same state"),
        Term = new("term", "Add 'term' under 'leader' in the target file")
        {
            Rules = rule => rule.Prerequisites.HasFlag(RulePrerequisites.Terms),
            Activities = activity => activity.NeedsTerms,
        },
        Applied = new("applied", "Add 'applied' under 'leader' in the target file", "whether each node applies all entries")
        {
            Rules = rule => rule.Prerequisites.HasFlag(RulePrerequisites.Applied),
        },
        Members = Command("members", "'voters' under 'leader', then 'remove' and 'add'", Commands.Remove, kind: null),
        Snapshot = Command(Commands.Snapshot, "'snapshot' under 'leader', then 'snapshot'", Commands.Snapshot, FaultKind.Snapshot),
        Transfer = Command(Commands.Transfer, "'transfer'", Commands.Transfer, FaultKind.Transfer),
        Threshold = new("threshold", "Lower the nodes' snapshot threshold and retain fewer log entries")
        {
            Rules = rule => rule.NeedsSnapshots,
            Activities = activity => activity.Name == "install-snapshot",
        },
        Cas = new("cas", "Add 'cas' to the target file", "whether a node skips entries or applies them twice");

    /// <summary>Each after those that it needs, and otherwise the largest gain first.</summary>
    private static readonly Prerequisite[] All =
        [Leader, Term, Applied, Root, Data, WorkingDigest, Digest, Members, Threshold, Snapshot, Transfer, Cas];

    private Func<Rule, bool> Rules { get; init; } = _ => false;

    private Func<Activity, bool> Activities { get; init; } = _ => false;

    private Func<Situation, bool> Situations { get; init; } = _ => false;

    /// <summary>Sorts what was not tested by what would unlock it, and the rest by its reasons.</summary>
    /// <param name="lacks">The ids of what is missing.</param>
    internal static IReadOnlyList<CoverageGap> Find(ValidationSummary answer, IReadOnlyCollection<string> lacks)
    {
        var missing = All.Where(prerequisite => lacks.Contains(prerequisite.Id)).ToList();
        var blocked = answer.Blocked.ToList();
        var untested = Untested(answer).Where(item => !blocked.Exists(each => each.Name == item.Name)).ToList();
        var items = untested.Where(item => item.Obstacle is null).ToLookup(item => missing.Find(item.Needs));
        var reasons = items[null].Where(item => !item.LackedTime)
            .GroupBy(item => item.Why).OrderByDescending(same => same.Count()).ToList();
        var decisive = reasons.Where(same => same.Any(item => item.KeepsUnknown)).Take(MaxReasons).ToList();
        var undecided = answer.ResultsOf(Method.Run).Where(result => result.Validity == Validity.Unknown).ToList();
        return answer.FailedCheck is not null ? [] :
        [
            .. untested.Where(item => item.Obstacle is not null).GroupBy(item => item.Obstacle!).Concat(decisive).Select(Because),
            .. from each in answer.LeftOut
               let method = each.Method.Word()
               select Major(new(each.Why, $"all of {method}", []), $"{method} was skipped: {each.Why}"),
            .. from each in blocked
               group each.Name by string.Join(", ", each.Findings) into same
               let names = string.Join(", ", same)
               select Major(new($"Fix {same.Key}", names, [.. same]), $"{names} cannot be tested until you fix {same.Key}"),
            .. answer.UnresolvedTrials.Where(each => each.IsOpen).Take(MaxUnresolved)
                .Select(each => Major(new("A test was inconclusive", each.Why, []), $"A test was inconclusive: {each.Why}")),
            .. missing.Where(prerequisite => prerequisite.Besides is not null || items.Contains(prerequisite))
                .Select(prerequisite => Create(prerequisite.Advice, [.. items[prerequisite]], prerequisite.Besides) with { IsMajor = true }),
            .. ForLackOfTime(answer, [.. items[null].Where(item => item.LackedTime)]),
            .. answer.HasPoints || !answer.MayTestMore || lacks.Contains(PointsId) ? Array.Empty<CoverageGap>()
                : [new($"Set --budget to {Validation.MinutesForPoints} minutes", "a crash at each fsync (points)", []) { IsMajor = true }],
            .. from each in answer.SkippedChecks
               let tests = English.Count(each.Count, "test")
               select Major(
                   new($"Not checked {each.Check.Check}", $"in {tests}, because {each.Check.Why}", []),
                   $"{tests} did not check {each.Check.Check}, because {each.Check.Why}"),
            .. undecided.Count == 0 ? Array.Empty<CoverageGap>() : [new(undecided[0].Sentence, English.Count(undecided.Count, "run"), [])],
            .. answer.UnresolvedTrials.Where(each => !each.IsOpen).Select(each => new CoverageGap(each.Why, "resolved by a rerun", [])),
            .. reasons.Except(decisive).Select(same => Create(same.Key, [.. same], null)),
        ];
    }

    private static CoverageGap Because(IGrouping<string, Item> same)
    {
        var gap = Create("", [.. same], null);
        var names = gap.Names.Count <= MaxNames ? string.Join(", ", gap.Names) : gap.Gain;
        var doubt = same.Any(item => item is { Obstacle: not null, KeepsUnknown: true }) ? "most likely " : "";
        var reason = $"{doubt}because {same.Key}";
        return Major(new($"Not tested, {reason}", names, gap.Names), $"{names} could not be tested, {reason}");
    }

    private static CoverageGap Major(CoverageGap gap, string sentence) => gap with { IsMajor = true, Sentence = $"{sentence.TrimEnd('.')}." };

    /// <summary>A larger budget is advised only if tests of this system were seen to work.</summary>
    private static IEnumerable<CoverageGap> ForLackOfTime(ValidationSummary answer, Item[] late)
    {
        if (answer.HasStopped)
        {
            yield return Create($"Leave out {Validation.StopFlag}", late, "everything after the first finding") with { IsMajor = true };
            yield break;
        }

        if (late.Length > 0)
        {
            var advice = answer.MayTestMore ? $"; {answer.BudgetAdvice}" : "";
            var gap = Create($"The time was up{advice}", late, null);
            yield return gap with { IsMajor = answer.MayTestMore, Sentence = $"There was no time left to test {gap.Gain}{advice}." };
        }

        var open = answer.Activities.Where(item => item.LackedTime).Sum(item => item.Coverage?.Open ?? 0);
        if (open > 0 && answer.Classes.Covered > 0)
        {
            var seconds = answer.ResultsOf(Method.Fuzz).Average(result => result.Seconds);
            var minutes = Math.Ceiling(seconds / 60 * open / answer.Classes.Covered);
            var time = minutes < 120 ? English.Count((long)Math.Max(1, minutes), "minute") : $"{minutes / 60:0} hours";
            var gain = English.Count(open, "more fault class", "more fault classes");
            yield return new($"Add at least {time} to the budget", gain, []) { IsMajor = true };
        }
    }

    private static Prerequisite Disks(string id, string advice) => new(id, advice, "power cuts, which expose a missing fsync")
    {
        Rules = rule => rule.Name == "durable-entry",
        Situations = situation => Needs(situation, FaultKind.Power) || Needs(situation, FaultKind.Disk),
    };

    /// <param name="kind">The family of faults that needs it; null if paced runs do not use that by default.</param>
    private static Prerequisite Command(string id, string fields, string command, FaultKind? kind) =>
        new(id, $"Add {fields} under 'operator' in the target file")
        {
            Activities = activity => activity.Command == command,
            Situations = situation => Needs(situation, kind),
        };

    private static bool Needs(Situation situation, FaultKind? kind) =>
        situation.Needs.Any(kinds => kinds is [var only] && only == kind);

    private static CoverageGap Create(string title, Item[] items, string? besides)
    {
        var counts = items.CountBy(item => item.Kind).Select(kind => English.Count(kind.Value, kind.Key.One, kind.Key.Many));
        string[] gains = besides is null ? [.. counts] : [.. counts, besides];
        var gain = gains is [_, .., var last] ? $"{string.Join(", ", gains[..^1])} and {last}" : string.Concat(gains);
        return new(title, gain, [.. items.Select(item => item.Name)]);
    }

    private static IEnumerable<Item> Untested(ValidationSummary answer) =>
    [
        .. from item in answer.Rules.Concat(answer.Activities).Concat(answer.CrashPoints)
           where item.Validity == Validity.Unknown
           let rule = Rule.Find(item.Name)
           let activity = Activity.All.FirstOrDefault(each => each.Id == item.Name)
           select new Item(
               item.Name, item.Why,
               rule is not null ? ("rule", null) : activity is not null ? ("activity", "activities")
                   : ("crash at a disk call", "crashes at disk calls"),
               prerequisite => rule is not null ? prerequisite.Rules(rule) : activity is not null && prerequisite.Activities(activity),
               item.LackedTime)
           {
               Obstacle = item.Obstacle,
               KeepsUnknown = !item.IsSkipped && (rule is not null || activity is not null),
           },
        .. from same in answer.Situations.GroupBy(each => each.Name)
           where same.All(each => each.WhyNot is not null)
           let situation = Scenarios.Faults.Paced.Situations.All.FirstOrDefault(each => each.Name == same.Key)
           select new Item(
               same.Key, same.First().WhyNot!, ("situation", null), prerequisite => situation is not null && prerequisite.Situations(situation),
               same.Any(each => each.WhyNot == Coverage.NoTurn)),
    ];

    private sealed record Item(string Name, string Why, (string One, string? Many) Kind, Predicate<Prerequisite> Needs, bool LackedTime)
    {
        public string? Obstacle { get; init; }

        /// <summary>Whether the verdict cannot be valid without it.</summary>
        public bool KeepsUnknown { get; init; }
    }
}
