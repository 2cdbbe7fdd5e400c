namespace RaftTorture.Scenarios.Faults.Points;

public sealed record PointCount(SystemCallPoint Point, int Count);

/// <summary>The points that nodes passed in one step, in the order in which they were first passed, with the highest count of any node.</summary>
public sealed record ActivityPoints(ClusterActivity Step, ImmutableArray<PointCount> Points)
{
    /// <param name="before">What each node had passed before the step.</param>
    /// <param name="after">What it had passed after it.</param>
    public static ActivityPoints Between(
        ClusterActivity step, IReadOnlyDictionary<string, ImmutableArray<PointCount>> before, IReadOnlyDictionary<string, ImmutableArray<PointCount>> after) => new(step,
    [
        .. from node in after
           from passed in node.Value
           let earlier = before.GetValueOrDefault(node.Key, []).FirstOrDefault(each => each.Point == passed.Point)?.Count ?? 0
           where passed.Count > earlier
           group passed.Count - earlier by passed.Point into counts
           select new PointCount(counts.Key, counts.Max()),
    ]);
}

/// <summary>Chooses the faults that test every crash point of a system once.</summary>
public static class PointTestCases
{
    /// <summary>
    /// How many passes of a point are tested during a start. A start is deterministic, so each pass is a distinct crash point, but later
    /// passes rarely find anything new.
    /// </summary>
    private const int MaxPasses = 3;

    private static readonly PointFaultKind[] Order = [PointFaultKind.Power, PointFaultKind.Lose, PointFaultKind.Kill];

    /// <summary>
    /// All tests, the most promising first: first passes before later ones, load before other activities, power cuts before kills.
    /// </summary>
    /// <param name="steps">What the nodes passed in each step.</param>
    /// <param name="canCutPower">Whether each node has a disk of its own.</param>
    public static ImmutableArray<PointTestCase> TrialsOf(IReadOnlyList<ActivityPoints> steps, bool canCutPower) =>
    [
        .. Distinct(steps).SelectMany(strike => TrialsOf(strike, canCutPower))
            .Index()
            .OrderBy(trial => trial.Item.Strike.Number)
            .ThenBy(trial => trial.Item.Strike.Step != ClusterActivity.Load)
            .ThenBy(trial => Array.IndexOf(Order, trial.Item.Strike.Effect))
            .ThenBy(trial => trial.Item.Strike.Point!.Action)
            .ThenBy(trial => trial.Index)
            .Select(trial => trial.Item),
    ];

    /// <summary>
    /// Lists the points to test. The same point finds nodes in different states under load, in an election and in a start or restart, so it
    /// is tested in each. Snapshots and membership changes happen under load, so they add only the points that load alone does not reach.
    /// </summary>
    private static IEnumerable<PointFault> Distinct(IReadOnlyList<ActivityPoints> steps)
    {
        var underLoad = steps.Where(step => step.Step == ClusterActivity.Load).SelectMany(step => step.Points).Select(each => each.Point).ToHashSet();
        foreach (var (step, points) in steps.OrderBy(step => step.Step))
        {
            var isAlone = step is ClusterActivity.Load or ClusterActivity.Start or ClusterActivity.Election or ClusterActivity.Restart;
            foreach (var (point, count) in points.Where(each => isAlone || underLoad.Add(each.Point)))
            {
                var passes = step is ClusterActivity.Start or ClusterActivity.Restart ? Math.Min(count, MaxPasses) : 1;
                for (var pass = 1; pass <= passes; pass++)
                    yield return new PointFault(PointFaultKind.None, point) { Number = pass, Step = step };
            }
        }
    }

    private static IEnumerable<PointTestCase> TrialsOf(PointFault strike, bool canCutPower)
    {
        if (canCutPower)
            yield return PowerCut(strike);
        if (canCutPower && strike is { Point.Action: SystemCallKind.Flush, Step: ClusterActivity.Load })
            yield return new PointTestCase(strike with { Effect = PointFaultKind.Lose }, "all");
        yield return new PointTestCase(strike with { Effect = PointFaultKind.Kill }, Target: null);
    }

    /// <summary>
    /// Cuts the power of all nodes together, so that only data on a disk survives. The cut comes before an fsync, but after any other call,
    /// when a file may have its new name but not yet its content.
    /// </summary>
    private static PointTestCase PowerCut(PointFault strike) =>
        new(strike with { Effect = PointFaultKind.Power, IsAfter = strike.Point!.Action != SystemCallKind.Flush }, "all");
}

/// <summary>One test of a crash point.</summary>
/// <param name="Strike">The point and the effect.</param>
/// <param name="Target">One of <see cref="NodeTargets.Choices"/>; null for the first node that reaches the point.</param>
public sealed record PointTestCase(PointFault Strike, string? Target)
{
    /// <summary>The trigger that runs this test. It includes a second crash, which the recovered data must survive.</summary>
    public string Trigger => (Strike with { HitsAllLater = true }).TextFor(Target);

    public override string ToString() => Trigger;
}
