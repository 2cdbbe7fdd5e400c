using System.Text.Json;

namespace RaftTorture.Running.Files;

/// <summary>
/// Lists the runs and campaigns of a store. It reads only the start of each file, because a store may hold thousands of runs with long histories.
/// </summary>
public static class RunStore
{
    private const string Unfinished = "no verdict: the run is still active, its disk was full, or it was killed";

    private static readonly string[] Marks = ["plan.yaml", "campaign.json"];

    /// <summary>The verdict is at the start of the results. The order of all operations, which may be a million, comes after it.</summary>
    private const int HeadBytes = 64 << 10;

    private static readonly EnumerationOptions NoLinks = new() { AttributesToSkip = FileAttributes.ReparsePoint, IgnoreInaccessible = true };

    /// <returns>The newest first.</returns>
    public static IReadOnlyList<StoreEntry> List(string store)
    {
        if (!Directory.Exists(store))
            return [];
        var runs =
            from name in Directory.EnumerateDirectories(store, "*", NoLinks)
            from run in Directory.EnumerateDirectories(name, "*", NoLinks)
            where Marks.Any(mark => File.Exists(Path.Combine(run, mark)))
            select Of(run);
        return [.. runs.OrderByDescending(run => run.Time, StringComparer.Ordinal).ThenBy(run => run.Name, StringComparer.Ordinal)];
    }

    private static StoreEntry Of(string directory)
    {
        var (time, name) = (Path.GetFileName(directory), Path.GetFileName(Path.GetDirectoryName(directory)!));
        var (validity, summary) = VerdictOf(Path.Combine(directory, "results.json"));
        var campaign = Path.Combine(directory, "campaign.json");
        return new StoreEntry($"{name}/{time}", name, time, validity, summary, ValueIn(Path.Combine(directory, "plan.yaml"), "seed: "))
        {
            FirstSeed = long.TryParse(ValueIn(campaign, "    \"firstSeed\": ")?.TrimEnd(','), out var first) ? first : null,
            HasReport = File.Exists(campaign) || File.Exists(Path.Combine(directory, "report.html")),
        };
    }

    /// <summary>Returns the rest of the first line that has a prefix; null if there is no such line or file.</summary>
    public static string? ValueIn(string file, string prefix)
    {
        var lines = File.Exists(file) ? BoundedLineReader.ReadCut(file) : [];
        return lines.FirstOrDefault(line => line.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
    }

    /// <summary>Reads the first <c>validity</c> and <c>summary</c> of the file, which belong to the verdict of the whole run.</summary>
    private static (Validity? Validity, string Summary) VerdictOf(string results)
    {
        if (!File.Exists(results))
            return (null, Unfinished);
        using var file = File.OpenRead(results);
        var head = new byte[HeadBytes];
        var reader = new Utf8JsonReader(head.AsSpan(0, file.ReadAtLeast(head, HeadBytes, throwOnEndOfStream: false)), isFinalBlock: false, state: default);
        var (validity, summary) = ((Validity?)null, (string?)null);
        try
        {
            while ((validity is null || summary is null) && reader.Read())
            {
                if (reader.TokenType != JsonTokenType.PropertyName)
                    continue;
                if (validity is null && reader.ValueTextEquals("validity") && reader.Read())
                    validity = Enum.TryParse<Validity>(reader.GetString(), ignoreCase: true, out var known) ? known : null;
                else if (reader.ValueTextEquals("summary") && reader.Read())
                    summary = reader.GetString();
            }
        }
        catch (Exception damage) when (damage is JsonException or InvalidOperationException)
        {
            return (validity, $"results.json is damaged: {damage.Message}");
        }

        return (validity, summary ?? "");
    }
}
