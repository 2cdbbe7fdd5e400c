using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Faults.Paced;

namespace RaftTorture.Campaigns;

/// <summary>Remembers what validations have reached, so that the next one starts with the rest. It affects only the order.</summary>
/// <remarks>Rules and situations are stored beside the <see cref="TriedFaults"/>, as in <c>rules: one-vote, majority</c>.</remarks>
internal static class TriedTests
{
    private const string RulesLabel = "rules: ", SituationsLabel = "situations: ";

    /// <summary>Lists what a validation and those before it have reached.</summary>
    /// <returns>Null if every test has been tried.</returns>
    public static IReadOnlyList<string>? After(ValidationSummary validation)
    {
        string[] lines = [.. Line(RulesLabel, RulesAfter(validation)), .. Line(SituationsLabel, SituationsAfter(validation))];
        var faults = TriedFaults.After(validation);
        return lines is [] ? faults : [.. faults ?? [], .. lines];

        static string[] Line(string label, string[] names) => names is [] ? [] : [label + string.Join(", ", names)];
    }

    /// <summary>Lists the rules that had enough time, the most recent last. It is empty if this validation had time for all.</summary>
    internal static string[] RulesAfter(ValidationSummary validation)
    {
        var rules = validation.Coverage.Rules;
        var reached = rules.Where(rule => !rule.LackedTime).Select(rule => rule.Name).ToList();
        return reached.Count == Rule.All.Length ? [] : [.. Read(validation.Plan, RulesLabel).Except(reached), .. reached];
    }

    /// <summary>Lists the real-time situations that have been tried. It is empty once all have been, so that a new round begins.</summary>
    internal static string[] SituationsAfter(ValidationSummary validation)
    {
        var situations = validation.Coverage.Situations.ToList();
        var begun = Read(validation.Plan, SituationsLabel).Union(situations.Where(each => each.Begun > 0).Select(each => each.Name));
        var waiting = situations.Where(each => each.WhyNot == Coverage.NoTurn).Select(each => each.Name).Except(begun);
        return situations is [] || waiting.Intersect(Coverage.SituationNames).Any() ? [.. begun.Intersect(Coverage.SituationNames)] : [];
    }

    private static IEnumerable<string> Read(CampaignPlan plan, string label) => (plan.Tried ?? [])
        .Where(line => line.StartsWith(label, StringComparison.Ordinal)).SelectMany(line => line[label.Length..].Split(", "));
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
        if (activities.Count > 0 && validation.MissingShards is [] && !activities.Any(item => item.LackedTime))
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
