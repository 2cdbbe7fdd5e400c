namespace RaftTorture.Lockstep.Fuzz;

/// <summary>What became of the episodes of one trial.</summary>
internal sealed record EndedTrial(string Name, EpisodeBatch Batch, TrialEnd End, List<EpisodeOutcome> Outcomes, EpisodeFailure[] Failures)
{
    /// <summary>The outcome of the batch's last episode; null if the trial failed, or ended earlier.</summary>
    public EpisodeOutcome? Last => Outcomes.ElementAtOrDefault(Batch.Episodes.Length - 1);

    public bool IsCutShort => End.WhyStopped is not null;

    /// <summary>The outcomes of the episodes that a trial has ended, and of the one in which it got stuck.</summary>
    public static List<EpisodeOutcome> OutcomesOf(EpisodeBatch batch, EpisodeTrial? trial, TrialEnd end)
    {
        var (outcomes, begun) = (trial?.Outcomes ?? [], Math.Max(1, trial?.Begun ?? 0));
        if (end.Verdict.Validity == Validity.Invalid)
            return [.. outcomes.Take(begun - 1)];

        if (RuleOutcome.DoubtAboutAllTests(end.Verdict) is { } doubt)
            outcomes = outcomes.ConvertAll(outcome => outcome with { WhyNot = outcome.WhyNot ?? doubt.Summary, WasChecked = false });
        if (trial?.WhyInconclusive(end) is { } why)
            return [.. outcomes.Take(begun - 1), new(trial.AsRun(batch.Episodes)[begun - 1], why) { IsInconclusive = true }];
        if (end.WhyStopped is not null || outcomes.Count == begun)
            return outcomes;
        var situation = RuleOutcome.From(end.Verdict, end.Result, rule: null);
        var lacksPrerequisite = situation.State == RuleState.Untestable;
        var rest = batch.Episodes.Skip(outcomes.Count).Take(lacksPrerequisite ? int.MaxValue : 1);
        var notRun = rest.Select(episode => new EpisodeOutcome(episode, situation.Why) { LacksPrerequisite = lacksPrerequisite });
        return [.. outcomes, .. notRun];
    }

    /// <summary>Returns a line for the log about each episode that has begun.</summary>
    /// <param name="awaited">What the last one was waiting for.</param>
    public string Describe(ImmutableArray<Episode> begun, string? awaited)
    {
        var lines = string.Concat(Outcomes.Select(outcome => $"\n    {outcome.Episode}: {Describe(outcome)}"));
        if (Failures is [_, ..])
            return $"{lines}\n    {begun[^1]}: failed, {Symptoms.FailedPart(End.Verdict).Summary}";
        return Outcomes.Count < begun.Length ? $"{lines}\n    {begun[^1]}: cut short while it waited for {awaited}" : lines;
    }

    private static string Describe(EpisodeOutcome outcome)
    {
        var time = $"{outcome.ElapsedNs / 1e9:0.0} s";
        if (outcome.IsSetupFailure)
            return $"the setup failed after {time}: {outcome.WhyNot}";
        var summary = outcome.Summary ?? $"{outcome.Hits.Length} faults hit, {outcome.Steps.Length} steps";
        return outcome.WhyNot ?? $"{summary} in {time}";
    }
}
