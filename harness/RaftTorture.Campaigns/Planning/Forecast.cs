using static RaftTorture.Campaigns.English;

namespace RaftTorture.Campaigns;

/// <summary>What a validation can test in lockstep, and how long its suite will take, as far as one cluster shows.</summary>
public sealed record Forecast
{
    /// <summary>The suite counts the steps of each activity, tests it, and runs its tests of known bugs.</summary>
    private const int TestsPerActivity = 3;

    /// <summary>How long the real-time tests and those of long uptime occupy the cores, even with fast nodes.</summary>
    private const int FixedSeconds = 120;

    /// <summary>Why no test can run in lockstep; null if tests can.</summary>
    public string? WhyNoLockstep { get; init; }

    /// <summary>Whether this machine has lockstep for such a system, but its cluster does not work there.</summary>
    public bool IsBroken { get; init; }

    /// <summary>How one of its own tests has failed; null if none has.</summary>
    public string? Failure { get; init; }

    /// <summary>What its experiments have shown, one line each.</summary>
    public IReadOnlyList<string> Observations { get; init; } = [];

    /// <summary>The rules and activities that cannot run.</summary>
    public IReadOnlyList<string> Untestable { get; init; } = [];

    /// <summary>The id of each <see cref="Prerequisite"/> that is missing.</summary>
    public IReadOnlyList<string> Lacks { get; init; } = [];

    /// <summary>How long the forecast took.</summary>
    public double Seconds { get; init; }

    /// <summary>How much real time passes for each test in lockstep, if they run side by side as in a validation.</summary>
    public double SecondsPerTest { get; init; }

    internal IEnumerable<Rule> Rules => Rule.All.ExceptBy(Untestable, rule => rule.Name);

    internal IEnumerable<Activity> Activities => Activity.All.ExceptBy(Untestable, activity => activity.Id);

    /// <summary>How long the suite takes.</summary>
    internal double Minutes => Math.Ceiling((Seconds + FixedSeconds + (SecondsPerTest * Tests)) / 60);

    private int Tests => Rules.Sum(rule => rule.Variants + rule.ExtraVariants.Length) + (TestsPerActivity * Activities.Count());

    /// <summary>The text that <c>target check</c> and <c>validate</c> print.</summary>
    public IEnumerable<string> Lines(CampaignPlan plan) =>
        Sentences(plan).Select(sentence => $"  {plan.Audience.Reword(sentence).TrimEnd('.')}.").Prepend($"Forecast, after {Seconds:0} s:");

    /// <summary>Finds the change with which the most rules and activities could run; null if the user can make none.</summary>
    internal (string Advice, (Method Method, string Name)[] Gain)? BestChange(CampaignPlan plan)
    {
        var missing = Prerequisite.All.IntersectBy(Lacks, each => each.Id).ToList();
        var subjects = Untestable.Select(name => (Method: Rule.Find(name) is null ? Method.Fuzz : Method.Rules, Name: name));
        var changes =
            from subject in subjects
            let needed = missing.FindAll(each => each.IsNeededBy(subject.Method, subject.Name))
            where needed.Count == 1
            group subject by needed[0] into gain
            let advice = gain.Key.Explain(plan.Audience, plan.Expected).Advice
            where advice is not null
            orderby gain.Count() descending
            select ((string, (Method, string)[])?)(advice, gain.ToArray());
        return changes.FirstOrDefault();
    }

    private IEnumerable<string> Sentences(CampaignPlan plan)
    {
        foreach (var observation in Observations)
            yield return observation;
        if (Failure is not null)
            yield return $"A test has already failed: {Failure}";
        if (WhyNoLockstep is not null)
        {
            yield return $"No rule and no activity can run, because lockstep does not work: {WhyNoLockstep}";
            yield break;
        }

        var others = Rule.All.Except(Rules).Select(rule => rule.Name).ToList();
        yield return $"{Rules.Count()} of {Rule.All.Length} rules and {Activities.Count()} of {Activity.All.Length} activities can run"
            + (others is [] ? "" : $", but not {string.Join(", ", others)}");
        if (BestChange(plan) is var (change, gain))
            yield return $"The best change adds {CoverageGap.Describe(gain)}. {change}";
        var isTooShort = !plan.RunsToEnd && Minutes > plan.BudgetMinutes;
        var advice = isTooShort ? $", and the budget has {plan.BudgetMinutes}. Raise --budget, or leave it out" : "";
        yield return $"On this machine, the suite needs about {Count(Minutes, "minute")}{advice}";
    }
}
