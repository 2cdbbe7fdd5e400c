using System.Text.Json.Serialization;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>A way to test a system. Each is a command of the same name; <see cref="Check"/> is <c>target check</c>.</summary>
public enum Method
{
    Check,
    Rules,
    Fuzz,
    Run,
    Points,
}

/// <summary>The campaign of <c>validate</c>: which method comes when, and for how long. That depends only on the plan.</summary>
/// <remarks>It has rounds of the rules, a search of <c>fuzz</c> and some paced runs, each with new seeds.</remarks>
public static class Validation
{
    public const int DefaultMinutes = 10, MaxMinutes = 7 * 24 * 60;

    /// <summary>A strike takes seconds, and a system has hundreds, so a shorter budget is better spent on the other methods.</summary>
    public const int MinutesForPoints = 60;

    /// <summary>Among the flags of its runs, it ends the whole validation at the first finding.</summary>
    public const string StopFlag = "--stop-at-violation";

    /// <summary>Two of each size of cluster.</summary>
    private const int RunsOfRound = 6;

    /// <summary>An episode may fail only in some of its runs.</summary>
    private const int ReplaysOfEpisode = 3;

    /// <param name="world">That of the paced runs.</param>
    /// <param name="methods">Those that the caller can run.</param>
    /// <exception cref="PlanException">The budget is out of range.</exception>
    public static CampaignPlan Create(string name, string system, string world, int minutes, IEnumerable<Method> methods) => new()
    {
        Name = name,
        Systems = [system],
        Worlds = [world],
        BudgetMinutes = minutes is >= 1 and <= MaxMinutes
            ? minutes
            : throw new PlanException($"a budget of {minutes} minutes is out of range: give 1 to {MaxMinutes}, which is a week"),
        Seeds = (minutes + 8) * RunsOfRound, // More than the time allows.
        Methods = [.. methods.Where(method => method != Method.Points || minutes >= MinutesForPoints)],
    };

    public static string Word(this Method method) => method == Method.Check ? "target check" : $"{method}".ToLowerInvariant();

    /// <summary>The time limit of a case, unless the budget has less left.</summary>
    public static int TimeLimitSeconds(CampaignPlan plan, Method method)
    {
        var budget = 60 * plan.BudgetMinutes;
        return method switch
        {
            Method.Rules => Math.Min(budget * 35 / 100, 290),
            Method.Fuzz => Math.Min(budget * 35 / 100, 900),
            Method.Run => Math.Min(budget * 15 / 100, 60),
            _ => budget / 5,
        };
    }

    /// <summary>The description is checked first. Known findings come next, so that the time limit never makes one look gone.</summary>
    internal static IEnumerable<CampaignCase> Cases(CampaignPlan plan)
    {
        var first = new CampaignCase(0, plan.Worlds[0], plan.Systems[0], null, null, plan.FirstSeed);
        var known =
            from finding in plan.Known ?? []
            from _ in Enumerable.Range(0, finding.Method == Method.Fuzz ? ReplaysOfEpisode : 1)
            select first with { Method = finding.Method, Seed = finding.Seed, Known = finding };
        var runs = RunsOfRound * Math.Clamp(plan.BudgetMinutes / DefaultMinutes, 1, 4);
        var rounds = Enumerable.Range(0, plan.Seeds / runs).SelectMany(round => Round(round).Select((each, n) => first with
        {
            Method = each.Method,
            Seed = plan.FirstSeed + (round * runs) + each.Offset,
            Turn = round + n,
        }));
        return known.Concat(rounds).Prepend(first with { Method = Method.Check })
            .Where(each => each.Method is { } method && plan.Methods!.Contains(method));

        (Method Method, int Offset)[] Round(int round) =>
        [
            (Method.Rules, 0),
            (Method.Fuzz, 0),
            .. Enumerable.Range(0, runs).Select(offset => (Method.Run, offset)),
            .. round == 0 ? [(Method.Points, 0)] : Array.Empty<(Method, int)>(),
        ];
    }
}

/// <summary>What one case of a validation has shown, besides its verdict.</summary>
public sealed record CaseDetails
{
    /// <summary>How much of the budget was used when it ended. A resumed validation goes on from there.</summary>
    public double SpentSeconds { get; init; }

    /// <summary>Whether it is a sweep that was interrupted after a finding. A resumed validation runs it again.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>Whether its method cannot run here, or not with this system. The sentence of the result says why.</summary>
    public bool IsLeftOut { get; init; }

    /// <summary>The first step that a shipped system failed in its check, or null. The validation goes on, but is not valid.</summary>
    public string? FailedStep { get; init; }

    public IReadOnlyList<Sighting> Sightings { get; init; } = [];

    /// <summary>Its rules, activities or strikes; of the check of a description, the lines that it has printed.</summary>
    public IReadOnlyList<TestedItem> Items { get; init; } = [];

    /// <summary>What the system, its description or the machine lacks, by the ids of <see cref="Unlock"/>.</summary>
    public IReadOnlyList<string> Lacks { get; init; } = [];

    /// <summary>The size of the cluster of a paced run.</summary>
    public int? Nodes { get; init; }
}

/// <summary>A rule, an activity or a strike, as one case has tested it.</summary>
/// <param name="Why">The evidence, the failure, or why it was not tested.</param>
public sealed record TestedItem(string Name, Validity Validity, string Why)
{
    /// <summary>Whether it needs something that is missing, so that more time would not test it.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>Whether it was not tested although nothing is missing for that.</summary>
    [JsonIgnore]
    public bool IsUndecided => Validity == Validity.Unknown && !IsSkipped;

    /// <summary>Of an activity: for each accident, the steps at which it was seen to hit.</summary>
    public IReadOnlyDictionary<string, int> Accidents { get; init; } = new Dictionary<string, int>();
}

/// <summary>A failure as one method has met it.</summary>
/// <param name="Where">The rule, the episode, the seed or the strike.</param>
/// <param name="Cause">Sightings with the same id are one finding.</param>
/// <param name="Story">Its last sentence is the failure.</param>
/// <param name="Directory">Its run or trial, relative to the campaign's directory.</param>
/// <param name="Repeat">The command that shows it again.</param>
public sealed record Sighting(string Where, LikelyCause Cause, IReadOnlyList<string> Story, string Directory, string Repeat)
{
    /// <summary>Stands for any other cause in <see cref="ExplainedBy"/>.</summary>
    public const string Any = "*";

    /// <summary>The ids of causes that would have this effect. If one of them was found, this sighting belongs to its finding.</summary>
    public IReadOnlyList<string> ExplainedBy { get; init; } = [];

    /// <summary>The flags of <c>run</c> with which a later campaign tries it again.</summary>
    public IReadOnlyList<string> ReplayFlags { get; init; } = [];
}
