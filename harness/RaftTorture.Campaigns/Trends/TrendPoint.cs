namespace RaftTorture.Campaigns;

/// <summary>The figures of one campaign of a trend.</summary>
/// <param name="At">The end of the campaign.</param>
public sealed record TrendPoint(DateTimeOffset At, string Name, IReadOnlyList<SystemTrendPoint> Systems)
{
    /// <summary>How many findings it had, besides controls.</summary>
    public int Found { get; init; }

    public long? FirstSeed { get; init; }

    public Validity? Validity { get; init; }

    /// <inheritdoc cref="CampaignPlan.Commit"/>
    public string? Commit { get; init; }

    public bool IsRetest { get; init; }

    /// <summary>Whether it was interrupted, or merged without a shard. Its complete result replaces it.</summary>
    public bool IsIncomplete { get; init; }

    /// <inheritdoc cref="CampaignSummary.Began"/>
    public IReadOnlyList<DateTimeOffset>? Began { get; init; }

    /// <summary>Only the latest campaigns have this list and the next two.</summary>
    public IReadOnlyList<CampaignFinding>? Findings { get; init; }

    /// <summary>The known findings whose replay has passed.</summary>
    public IReadOnlyList<CampaignFinding>? Passed { get; init; }

    /// <summary>The rules, activities, operation tests and other methods that passed a test in a validation.</summary>
    public IReadOnlyList<string>? PassedTests { get; init; }

    /// <summary>How many fault classes were known after a validation.</summary>
    public int KnownClasses { get; init; }

    /// <summary>How many of those some validation had covered by then.</summary>
    public int CoveredClasses { get; init; }

    /// <summary>The name of its directory; null if its report is not beside that of the latest campaign.</summary>
    public string? Folder { get; init; }

    /// <summary>The address of the CI job that ran it; null for none.</summary>
    public string? Job { get; init; }

    /// <summary>When it began, as in the name of its directory. Lines of earlier versions have only its end.</summary>
    internal string Time => $"{(Began is [_, ..] ? Began.Min() : At).UtcDateTime:yyyy-MM-dd HH:mm} UTC";

    public static TrendPoint Of(CampaignSummary outcome, DateTimeOffset now)
    {
        CampaignFinding[] findings =
            [.. outcome.Findings.Where(each => !each.IsControl).Select(each => new CampaignFinding(each.SystemName, each.Id))];
        return new(now, outcome.Plan.Name, [.. outcome.Systems.Where(each => each.Played > 0).Select(SystemTrendPoint.Of)])
        {
            Found = findings.Length,
            Findings = findings,
            FirstSeed = outcome.Plan.FirstSeed,
            Validity = outcome.Validity,
            Commit = outcome.Plan.Commit,
            IsRetest = outcome.Plan.IsRetest,
            IsIncomplete = outcome is not { IsComplete: true, MissingShards: [] },
            Began = outcome.Began,
            PassedTests = outcome is ValidationSummary { IsRetest: false } validation ? [.. validation.Results.PassedTests] : null,
        };
    }

    /// <summary>Whether two points describe the same campaign. Durations never match to the microsecond otherwise.</summary>
    public bool IsOfSameCampaignAs(TrendPoint other) => Name == other.Name && (Began, other.Began) switch
    {
        ([_, ..] own, [_, ..] others) => own.Intersect(others).Any(),
        _ => Systems is not []
            && Systems.Select(each => (each.Name, each.Seconds)).SequenceEqual(other.Systems.Select(each => (each.Name, each.Seconds))),
    };

    internal TrendPoint WithClasses(IReadOnlyDictionary<string, IReadOnlyDictionary<string, int>>? ages) => this with
    {
        KnownClasses = ages?.Values.Sum(classes => classes.Count) ?? 0,
        CoveredClasses = ages?.Values.Sum(classes => classes.Values.Count(age => age > 0)) ?? 0,
    };
}

/// <summary>A bug that a campaign found.</summary>
/// <param name="Signature">Its <see cref="Finding.Id"/>.</param>
public sealed record CampaignFinding(string System, string Signature);

/// <summary>The figures of a system in one campaign.</summary>
/// <param name="OperationsPerSecond">Operations that clients started, for each second of the runs.</param>
/// <param name="DetectionSeconds">The <see cref="DetectionCost.Seconds"/> of the first finding; null if there was none.</param>
public sealed record SystemTrendPoint(string Name, int Runs, double OperationsPerSecond, double? DetectionSeconds)
{
    /// <summary>Total duration of the runs.</summary>
    public double Seconds { get; init; }

    /// <summary>How many of the runs were valid; null in lines of earlier versions.</summary>
    public int? Valid { get; init; }

    internal static SystemTrendPoint Of(SystemCount system) =>
        new(
            system.Name,
            system.Played,
            Math.Round(system.Operations / Math.Max(system.Seconds, 1e-6), 1),
            system.Detection is { } found ? Math.Round(found.Seconds, 3) : null)
        {
            Seconds = Math.Round(system.Seconds, 6),
            Valid = system.Valid,
        };
}
