using System.Globalization;

namespace RaftTorture.Scenarios.Nodes;

/// <summary>Checks that no node used more than the bounds of its target file.</summary>
public static class ResourcesVerdict
{
    public const string Name = "resources";

    internal static readonly Symptom OverBound = Symptom.ForCheck(Name, Harm.Other) with { Id = "a-node-used-more-than-its-bounds" };

    /// <param name="bounds">By <see cref="Resource.Key"/>.</param>
    /// <returns>Null if there is no bound.</returns>
    public static Verdict? Check(
        IReadOnlyDictionary<string, int> bounds, IReadOnlyList<string> nodes, IReadOnlyList<ResourceSample> samples)
    {
        var each = Resource.All.Where(resource => bounds.ContainsKey(resource.Key))
            .Select(resource => Check(resource, bounds[resource.Key], nodes, samples))
            .ToList();
        if (each.Count == 0)
            return null;
        var worst = each.Max(part => part.Validity);
        return new Verdict(Name, worst, string.Join("; ", each.Where(part => part.Validity == worst).Select(part => part.Sentence)));
    }

    private static (Validity Validity, string Sentence) Check(
        Resource resource, int bound, IReadOnlyList<string> nodes, IReadOnlyList<ResourceSample> samples)
    {
        var measured = samples.Where(sample => resource.Read(sample) is not null).ToList();
        var (peak, limit) = (measured.MaxBy(resource.Read), resource.Format(bound));
        if (measured.Find(sample => resource.Read(sample) > bound) is { } first)
        {
            var at = string.Create(CultureInfo.InvariantCulture, $"{first.TimeNs / 1e9:0.0} s");
            var exceeded = $"{resource.Name} of {first.Node} exceeded the bound of {limit} at {at}";
            return (Validity.Invalid, $"{exceeded}; the most was {Amount(peak!)}");
        }

        return nodes.Except(measured.Select(sample => sample.Node)).ToList() is { Count: > 0 } missing
            ? (Validity.Unknown, $"{resource.Name} of {string.Join(", ", missing)} was not sampled, so the bound of {limit} is untested")
            : (Validity.Valid, $"{resource.Name} at most {Amount(peak!)}, bound {limit}");

        string Amount(ResourceSample sample) => $"{resource.Format(resource.Read(sample)!.Value)} on {sample.Node}";
    }
}

/// <summary>What a node used at one moment: a line of <c>resources.jsonl</c>. A value is null if it could not be measured.</summary>
/// <param name="TimeNs">Nanoseconds since the run started.</param>
/// <param name="MemoryBytes">The resident memory of its largest process.</param>
/// <param name="DiskBytes">The lengths of all files in its data directory.</param>
/// <param name="OpenFiles">The file descriptors, sockets included, of its process with the most.</param>
public sealed record ResourceSample(long TimeNs, string Node, long? MemoryBytes, long? DiskBytes, int? OpenFiles)
{
    /// <summary>The threads of its process with the most. Null in files of earlier versions.</summary>
    public int? Threads { get; init; }
}

/// <summary>Something that nodes use up.</summary>
/// <param name="Key">The name of its bound in a target file.</param>
/// <param name="Unit">Empty for a count.</param>
/// <param name="Read">Its amount in a sample, in that unit.</param>
public sealed record Resource(string Key, string Name, string Unit, Func<ResourceSample, double?> Read)
{
    private const double BytesPerMib = 1 << 20;

    internal static readonly Resource Memory = new("memory-mib", "memory", "MiB", sample => sample.MemoryBytes / BytesPerMib),
        OpenFiles = new("open-files", "open files", "", sample => sample.OpenFiles);

    public static ImmutableArray<Resource> All { get; } =
        [Memory, new("disk-mib", "disk use", "MiB", sample => sample.DiskBytes / BytesPerMib), OpenFiles];

    public string Format(double amount) => string.Create(CultureInfo.InvariantCulture, $"{amount:#,0.##} {Unit}").TrimEnd();
}
