namespace RaftTorture.Campaigns;

/// <summary>The number of runs of one system in one world, by verdict.</summary>
/// <param name="Asked">The number of runs in the plan.</param>
/// <param name="Operations">The total number of operations that clients started.</param>
/// <param name="Detection">The cost of the first invalid run; null if there was none.</param>
public sealed record SystemCount(
    string World, string System, bool IsControl, int Asked, int Valid, int Invalid, int Unknown, double Seconds, long Operations,
    DetectionCost? Detection)
{
    public int Played => Valid + Invalid + Unknown;

    /// <summary>How many runs are unknown because the harness failed or the cluster did not start.</summary>
    public int HarnessFailures { get; private init; }

    /// <summary>The number of runs with each verdict, and of harness failures.</summary>
    public string Words => $"{Valid} valid, {Invalid} invalid, {Unknown - HarnessFailures} unknown"
        + (HarnessFailures == 0 ? "" : $", {English.Count(HarnessFailures, "harness failure")}");

    /// <summary>The first unknown run and its reason; null if there is none.</summary>
    public string? FirstUnknown { get; private init; }

    public string Name => NameOf(World, System, IsControl);

    public static string NameOf(Reproducer finding) => NameOf(finding.World, finding.System, isControl: false);

    internal static string NameOf(string world, string system, bool isControl) => $"{system} in {world}{(isControl ? " (control)" : "")}";

    /// <param name="runs">The cases of the system, in the campaign's order. The result is null if the case has not run.</param>
    public static SystemCount Of(string world, string system, bool isControl, IReadOnlyList<(CampaignCase Case, CaseResult? Result)> runs)
    {
        CaseResult[] played = [.. runs.Select(run => run.Result).OfType<CaseResult>()];
        return new SystemCount(
            world,
            system,
            isControl,
            runs.Count,
            Count(Validity.Valid),
            Count(Validity.Invalid),
            Count(Validity.Unknown),
            played.Sum(result => result.Seconds),
            played.Sum(result => result.Operations),
            DetectionCost.Of(played))
        {
            HarnessFailures = played.Count(result => result is { Validity: Validity.Unknown, IsHarnessFailure: true }),
            FirstUnknown = runs.Where(run => run.Result?.Validity == Validity.Unknown)
                .Select(run => $"{run.Case}: {run.Result!.Sentence}").FirstOrDefault(),
        };

        int Count(Validity validity) => played.Count(result => result.Validity == validity);
    }
}

/// <summary>The cost of finding the first violation, if the cases had run one after the other.</summary>
/// <param name="Runs">The number of runs, including the invalid one.</param>
/// <param name="Seconds">Their total duration. In a validation, the time from its start to the first failure.</param>
public sealed record DetectionCost(int Runs, double Seconds)
{
    internal static DetectionCost? Of(CaseResult[] played)
    {
        var first = Array.FindIndex(played, result => result.Validity == Validity.Invalid);
        if (first < 0)
            return null;
        var inValidation = played.Where(result => result.Validity == Validity.Invalid)
            .Min(result => result.Ran?.StartSeconds + (result.FirstFailureSeconds ?? result.Seconds));
        return new(first + 1, inValidation ?? played.Take(first + 1).Sum(result => result.Seconds));
    }
}
