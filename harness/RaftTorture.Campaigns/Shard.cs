using System.Globalization;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>One of several equal parts of a campaign, for running on several machines.</summary>
/// <param name="Index">From 1.</param>
/// <param name="Count">The number of shards.</param>
public sealed record Shard(int Index, int Count)
{
    public static readonly Shard Whole = new(1, 1);

    /// <summary>Whether this shard runs a case. Every shard runs <c>target check</c>.</summary>
    public bool Has(CampaignCase each) => each.Method == Method.Check || each.Turn % Count == Index - 1;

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
}
