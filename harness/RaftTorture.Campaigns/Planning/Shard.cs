using System.Globalization;

namespace RaftTorture.Campaigns;

/// <summary>One of several equal parts of a campaign, for running on several machines.</summary>
/// <param name="Index">From 1.</param>
public sealed record Shard(int Index, int Count)
{
    public static readonly Shard Whole = new(1, 1);

    internal IEnumerable<string> Rules => Share([.. Rule.All.Select(rule => rule.Name)]);

    /// <summary>The ids of its activities. Each shard counts the steps of its own, so no fault class is in two of them.</summary>
    internal IEnumerable<string> Activities => Share([.. Activity.All.Select(activity => activity.Id)]);

    /// <summary>Its activities of which the verdict needs no test.</summary>
    internal IEnumerable<Activity> OptionalActivities => Activity.OfRules.Where((_, n) => n % Count == Index - 1);

    /// <summary>The ids of all activities whose fault classes it covers.</summary>
    internal IEnumerable<string> SearchedActivities => Activities.Concat(OptionalActivities.Select(activity => activity.Id));

    public bool Has(CampaignCase each) => each.Turn % Count == Index - 1;

    internal IEnumerable<string> Operations => OperationTest.Names.Where((_, n) => n % Count == Index - 1);

    /// <summary>Returns the findings that it replays. Those with the same test stay together.</summary>
    internal IEnumerable<Reproducer> ShareOf(IEnumerable<Reproducer> known) =>
        known.GroupBy(each => each.Test).Where((_, n) => n % Count == Index - 1).SelectMany(same => same);

    /// <summary>
    /// Reads <c>index/count</c>. The index counts from 1, or from 0 as some schedulers do: the last of four is <c>4/4</c> or <c>0/4</c>.
    /// </summary>
    /// <exception cref="PlanException">The text is not of the form <c>2/4</c>.</exception>
    public static Shard Parse(string text) =>
        text.Split('/') is [var index, var count]
        && int.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out var i)
        && int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var n)
        && n > 0 && i <= n
            ? new Shard(i == 0 ? n : i, n)
            : throw new PlanException($"the shard {text} is invalid: write 2/4 for the second of four");

    public override string ToString() => $"{Index}/{Count}";

    /// <summary>Deals the names to the shards in turn. If there are more shards than names, some get the same one.</summary>
    private IEnumerable<string> Share(string[] names) => names.Where((_, n) => n % Count == (Index - 1) % names.Length);
}
