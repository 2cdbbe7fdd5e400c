namespace RaftTorture.Lockstep;

/// <summary>Whether a trial has set up its scenario, and what blocked it.</summary>
/// <remarks>Searches take it from the trial. Reports of stored runs read it back from the facts of <c>results.json</c>.</remarks>
/// <param name="Summary">The evidence that the scenario was set up, or why it was not.</param>
internal sealed record TrialResult(bool IsSetUp, string Summary)
{
    private const string InconclusiveFact = "unresolved", BlockerFact = "obstacle";

    private static readonly KeyValuePair<string, string>
        ReachedFact = new("reached the test", "yes"), NoRestartFact = new("a node did not start again", "yes");

    /// <summary>Whether the system, its target file or the machine lacks a prerequisite, so that another attempt is useless.</summary>
    public bool IsUntestable { get; init; }

    /// <summary>Whether the scenario and the final checks ran to their end, but the system's design prevented the situation.</summary>
    public bool IsRuledOut { get; init; }

    /// <summary>Whether the setup got far enough for a failure to be blamed on the scenario.</summary>
    public bool HasReachedTest { get; init; }

    public bool HasFailedRestart { get; init; }

    /// <summary>Why the trial does not show whether the cluster is correct, although nothing has failed; otherwise null.</summary>
    public string? WhyInconclusive { get; init; }

    /// <summary>Behaviours and responses of the system that may keep a scenario from being set up.</summary>
    public IReadOnlyList<string> Blockers { get; init; } = [];

    public static TrialResult NotSetUp(string why) => new(IsSetUp: false, why);

    public static TrialResult Untestable(string prerequisite) => NotSetUp(prerequisite) with { IsUntestable = true };

    /// <returns>Null if the verdict is that of a run in real time, or of a cluster that did not start.</returns>
    public static TrialResult? Read(Verdict trial) => RuleOutcome.SituationOf(trial) is not { Facts: var facts } situation ? null
        : new(situation.Validity == Validity.Valid, situation.Summary)
        {
            IsUntestable = facts.Contains(RuleOutcome.Untestable),
            HasReachedTest = facts.Contains(ReachedFact),
            HasFailedRestart = facts.Contains(NoRestartFact),
            WhyInconclusive = facts.FirstOrDefault(fact => fact.Key == InconclusiveFact).Value,
            Blockers = [.. facts.Where(fact => fact.Key == BlockerFact).Select(fact => fact.Value)],
        };

    /// <param name="notes">Further facts, which only the report shows.</param>
    public Verdict ToVerdict(params IEnumerable<KeyValuePair<string, string>> notes)
    {
        (bool IsPresent, KeyValuePair<string, string> Fact)[] facts =
        [
            (IsUntestable, RuleOutcome.Untestable), (HasFailedRestart, NoRestartFact), (HasReachedTest, ReachedFact),
            .. notes.Select(note => (true, note)),
            (WhyInconclusive is not null, new(InconclusiveFact, WhyInconclusive ?? "")),
            .. Blockers.Select(blocker => (true, KeyValuePair.Create(BlockerFact, blocker))),
        ];
        return new(RuleOutcome.Situation, IsSetUp ? Validity.Valid : Validity.Unknown, Summary)
        {
            Facts = [.. facts.Where(each => each.IsPresent).Select(each => each.Fact)],
        };
    }
}
