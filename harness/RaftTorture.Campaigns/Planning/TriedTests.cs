using RaftTorture.Scenarios.Faults.Paced;

namespace RaftTorture.Campaigns;

/// <summary>Remembers what validations have reached, so that the next one starts with the rest. It affects only the order.</summary>
/// <remarks>Situations are stored beside the <see cref="TriedFaults"/>, as in <c>situations: deposed leader</c>.</remarks>
internal static class TriedTests
{
    private const string SituationsLabel = "situations: ";

    /// <summary>Lists what a validation and those before it have reached.</summary>
    /// <returns>Null if every test has been tried.</returns>
    public static IReadOnlyList<string>? After(ValidationSummary validation)
    {
        var (faults, situations) = (TriedFaults.After(validation), SituationsAfter(validation));
        return situations is [] ? faults : [.. faults ?? [], SituationsLabel + string.Join(", ", situations)];
    }

    /// <summary>Lists the real-time situations that have been tried. It is empty once all have been, so that a new round begins.</summary>
    internal static string[] SituationsAfter(ValidationSummary validation)
    {
        var situations = validation.Coverage.Situations.ToList();
        var begun = ReadSituations(validation.Plan).Union(situations.Where(each => each.Begun > 0).Select(each => each.Name));
        var waiting = situations.Where(each => each.WhyNot == Coverage.NoTurn).Select(each => each.Name).Except(begun);
        return situations is [] || waiting.Intersect(Coverage.SituationNames).Any() ? [.. begun.Intersect(Coverage.SituationNames)] : [];
    }

    private static IEnumerable<string> ReadSituations(CampaignPlan plan) => (plan.Tried ?? [])
        .Where(line => line.StartsWith(SituationsLabel, StringComparison.Ordinal))
        .SelectMany(line => line[SituationsLabel.Length..].Split(", "));
}

/// <summary>
/// The single faults that the validations so far have tried, in one text for each activity:
/// <c>catch-up/behind: lost m1 m4, power-cut d2 e</c>.
/// </summary>
internal static class TriedFaults
{
    /// <summary>Lists the faults that a validation and those before it have tried.</summary>
    /// <returns>Null if all faults have been tried, so that the next validation starts over.</returns>
    public static IReadOnlyList<string>? After(ValidationSummary validation)
    {
        var activities = validation.Coverage.Activities;
        if (activities.Count > 0 && validation.MissingShards is [] && !activities.Any(item => item.HasClassesLeft))
            return null;
        var pairs = Episodes(validation.Plan.Tried).Union(activities.SelectMany(item => item.Tried)).Select(Episode.Parse);
        return [.. pairs.GroupBy(episode => episode.Activity, episode => episode.Faults[0]).Select(Write)];

        static string Write(IGrouping<Activity, FaultAt> tried) => $"{tried.Key}: " + string.Join(
            ", ", tried.GroupBy(each => each.Kind, each => Shorten(each.Step)).Select(same => $"{same.Key} {string.Join(' ', same)}"));

        static string Shorten(StepId step) => step == StepId.End ? "e" : $"{$"{step}"[0]}{step.Number}";
    }

    /// <summary>Expands the stored texts into episodes. It skips episodes that a later version wrote and this one does not know.</summary>
    internal static IEnumerable<string> Episodes(IReadOnlyList<string>? texts) =>
        from text in texts ?? []
        let parts = text.Split(": ", 2)
        from words in parts[^1].Split(", ").Select(accident => accident.Split(' '))
        from step in words.Skip(1)
        let at = step switch
        {
            ['m', .. var n] => $"message {n}",
            ['r', .. var n] => $"repeat {n}",
            ['d', .. var n] => $"disk {n}",
            ['s', .. var n] => $"sync-write {n}",
            "e" => "end",
            _ => step,
        }
        let episode = $"{parts[0]}: {words[0]} at {at}"
        where Episode.WhyInvalid(episode) is null
        select episode;
}
