using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>One of several equal parts of a campaign, for running on several machines.</summary>
/// <param name="Index">From 1.</param>
/// <param name="Count">The number of shards.</param>
public sealed record Shard(int Index, int Count)
{
    public static readonly Shard Whole = new(1, 1);

    /// <summary>The names of its rules.</summary>
    internal IEnumerable<string> Rules => Share([.. Rule.All.Select(rule => rule.Name)]);

    /// <summary>The ids of its activities. Each shard counts the steps of its own, so no fault class is in two of them.</summary>
    internal IEnumerable<string> Activities => Share([.. Activity.All.Select(activity => activity.Id)]);

    /// <summary>Whether this shard runs a case. Every shard runs <c>target check</c>.</summary>
    public bool Has(CampaignCase each) => each.Method == Method.Check || each.Turn % Count == Index - 1;

    /// <summary>Whether this shard tests a crash point. Each shard records its own list, so a position in it would not do.</summary>
    public bool HasPoint(string trigger) => BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(trigger))) % Count == Index - 1;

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
