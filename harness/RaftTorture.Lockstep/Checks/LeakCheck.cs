using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Lockstep;

/// <summary>Finds open files, threads or memory that grow with every repetition of an event, such as an election.</summary>
/// <remarks>
/// The samples are split into quarters, and only the lowest of each counts, so that what a garbage collector or a timeout frees is no
/// growth. The first quarter is the baseline. A pool or a cache also grows at first, so growth counts only once it has lasted for many
/// repetitions or has passed the size of common pools, and has not stopped since.
/// </remarks>
internal sealed class LeakCheck(Conductor c)
{
    public static readonly CheckDefinition Definition = CheckDefinition.Optional(
        "leak", "whether the nodes leak files, threads or memory", "A node leaks files, threads or memory",
        Harm.Other, ResourcesVerdict.Name);

    /// <summary>With fewer samples, the growth of a healthy node is mostly its warm-up.</summary>
    public const int MinSamples = 24;

    /// <summary>Growth that has not levelled off after this many repetitions is taken to be endless.</summary>
    private const int MaxRepetitions = 8 * MinSamples;

    private static readonly Resource Threads = new("threads", "threads", "", sample => sample.Threads);

    /// <summary>
    /// For each resource: the least growth per sample, the least total growth for a baseline, and more than a common pool or cache holds.
    /// Garbage alone may double the memory.
    /// </summary>
    private static readonly (Resource Resource, double PerSample, Func<double, double> Total, double Pool)[] Limits =
    [
        (Resource.OpenFiles, 0.25, _ => 12, 256),
        (Threads, 0.25, _ => 12, 256),
        (Resource.Memory, 0.125, baseline => Math.Max(16, baseline), 512),
    ];

    private readonly List<ResourceSample> _samples = [];
    private int _repetitions;

    /// <summary>Whether something grows fast enough to turn out a leak, but may still level off.</summary>
    public bool NeedsMoreSamples => _repetitions < MaxRepetitions && Growths().ToList() is var growths
        && growths.Exists(growth => (growth.To - growth.From) * MaxRepetitions / _repetitions >= growth.MinTotal)
        && !growths.Exists(growth => growth.IsLeak);

    /// <param name="repetitions">How often the event has happened so far.</param>
    public void Sample(int repetitions)
    {
        _repetitions = repetitions;
        _samples.AddRange(Measure());
    }

    /// <summary>Warns of a leak. Call it after some time has passed for the nodes, in which they could free what they still held.</summary>
    /// <param name="during">Such as "during 24 elections".</param>
    public void End(string during)
    {
        var now = Measure();
        var leaks =
            from growth in Growths()
            let last = now.Where(sample => sample.Node == growth.Node).Select(growth.Resource.Read).FirstOrDefault()
            where growth.IsLeak && last > (growth.From + growth.To) / 2 && last - growth.From >= growth.MinTotal
            select $"the {growth.Resource.Name} of {growth.Node} grew steadily from {growth.Resource.Format(Math.Round(growth.From))} "
                + $"to {growth.Resource.Format(Math.Round(last.Value))}";
        if (leaks.ToList() is [_, ..] all)
            c.Checks.Report(Definition, $"{during}, {string.Join(", and ", all.Take(3))}");
    }

    private IReadOnlyList<ResourceSample> Measure()
    {
        c.Clients.AbandonAll();
        return c.Cluster.SampleResources();
    }

    private IEnumerable<Growth> Growths() =>
        from limit in Limits
        from node in _samples.GroupBy(sample => sample.Node)
        let amounts = node.Select(limit.Resource.Read).OfType<double>().ToList()
        where amounts.Count >= MinSamples
        let quarter = amounts.Count / 4
        let lows = amounts.TakeLast(4 * quarter).Chunk(quarter).Select(some => some.Min()).ToList()
        where lows.Zip(lows.Skip(1)).All(pair => pair.Second - pair.First >= limit.PerSample * quarter / 2)
            && lows[^1] - lows[0] >= limit.PerSample * 3 * quarter
        let eighth = quarter / 2
        let goesOn = amounts[^1] - amounts.TakeLast(eighth).Min() >= limit.PerSample * eighth / 2
        let isEndless = goesOn && (_repetitions >= MaxRepetitions || lows[^1] - lows[0] > limit.Pool)
        select new Growth(node.Key, limit.Resource, lows[0], lows[^1], limit.Total(lows[0]), isEndless);

    private sealed record Growth(string Node, Resource Resource, double From, double To, double MinTotal, bool IsEndless)
    {
        public bool IsLeak => IsEndless && To - From >= MinTotal;
    }
}
