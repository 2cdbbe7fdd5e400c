using System.Collections.Immutable;

namespace RaftTorture.Campaigns;

/// <summary>How many classes a validation has covered. A class is a kind of fault, at a kind of step, from one starting state.</summary>
/// <param name="Covered">The classes in which a fault was seen to take effect.</param>
/// <param name="NotTriggered">The classes whose faults were tried repeatedly and never took effect, or whose step did not occur.</param>
public sealed record ClassCoverage(int Covered, int NotTriggered, int All)
{
    /// <summary>The classes that only an earlier validation has covered.</summary>
    public int Earlier { get; init; }

    /// <summary>The classes that more time could cover.</summary>
    [JsonIgnore]
    public int Open => All - Covered - Earlier - NotTriggered;

    public static ClassCoverage Sum(IReadOnlyList<ClassCoverage> parts) =>
        new(parts.Sum(each => each.Covered), parts.Sum(each => each.NotTriggered), parts.Sum(each => each.All))
        {
            Earlier = parts.Sum(each => each.Earlier),
        };

    internal static ClassCoverage Count(IEnumerable<ClassState> classes)
    {
        var states = classes.ToLookup(state => state);
        return new(states[ClassState.Covered].Count(), states[ClassState.NotTriggered].Count(), states.Sum(same => same.Count()))
        {
            Earlier = states[ClassState.Earlier].Count(),
        };
    }

    public override string ToString() => $"{Covered:N0} of {English.Count(All, "fault class", "fault classes")} covered"
        + (Earlier > 0 ? $", {Earlier:N0} more by earlier validations" : "")
        + (NotTriggered > 0 ? $", {NotTriggered:N0} not triggered" : "");
}

/// <summary>Joins the fault classes of a validation with those that its trend remembers.</summary>
/// <remarks>
/// A short validation counts the steps of only some activities, and steps vary a little. So a remembered class stays in the total until a
/// search has finished without meeting it.
/// </remarks>
/// <param name="remembered">The <see cref="CampaignPlan.ClassAges"/> of the activities that the validation tests.</param>
/// <param name="activities">The merged result of each activity that the search has reported.</param>
internal sealed class FaultClasses(
    IReadOnlyDictionary<string, IReadOnlyDictionary<string, int>> remembered, IReadOnlyList<SubjectStatus> activities)
{
    private readonly Dictionary<string, SubjectStatus> _items = activities.ToDictionary(item => item.Name);
    private readonly bool _isFinished = !activities.Any(item => item.HasClassesLeft);

    public ClassCoverage Total => ClassCoverage.Sum([.. Activities.Select(Of)]);

    private IEnumerable<string> Activities => _items.Keys.Union(remembered.Keys);

    /// <summary>The coverage of one activity. The journals of earlier versions have only the counts.</summary>
    public ClassCoverage Of(string activity) => _items.GetValueOrDefault(activity) is { Classes: null, Coverage: { } counts } ? counts
        : ClassCoverage.Count(StatesOf(activity).Select(each => each.State));

    /// <summary>The coverage of one activity for each kind of fault.</summary>
    public IEnumerable<(string Fault, ClassCoverage Classes)> ByFault(string activity) => StatesOf(activity)
        .GroupBy(each => CoverageClass.FaultOf(each.Key), each => each.State).Select(same => (same.Key, ClassCoverage.Count(same)));

    /// <summary>Returns the <see cref="CampaignPlan.ClassAges"/> of the next validation; null if no class is known.</summary>
    public Dictionary<string, IReadOnlyDictionary<string, int>>? Next()
    {
        var next = Activities.Select(activity => (activity, Ages: AgesAfter(activity))).Where(each => each.Ages.Count > 0).ToDictionary();
        return next.Count > 0 ? next : null;

        IReadOnlyDictionary<string, int> AgesAfter(string activity) =>
            StatesOf(activity).ToDictionary(each => each.Key, each => NextAge(each.State, each.Age));

        static int NextAge(ClassState state, int age) => state switch
        {
            ClassState.Covered => 1,
            ClassState.Earlier => Math.Max(1, age) + 1,
            _ => 0,
        };
    }

    private IEnumerable<(string Key, ClassState State, int Age)> StatesOf(string activity)
    {
        var item = _items.GetValueOrDefault(activity);
        var seen = item?.Classes ?? ImmutableDictionary<string, ClassState>.Empty;
        var ages = remembered.GetValueOrDefault(activity) ?? ImmutableDictionary<string, int>.Empty;
        var forgets = item is { IsSkipped: true } || (_isFinished && seen.Count > 0);
        return
            from key in seen.Keys.Union(forgets ? [] : ages.Keys)
            let age = ages.GetValueOrDefault(key)
            let state = seen.GetValueOrDefault(key, seen.Count > 0 ? ClassState.NotTriggered : ClassState.Open)
            select (key, age > 0 && state != ClassState.Covered ? ClassState.Earlier : state, age);
    }
}
