namespace RaftTorture.Campaigns;

/// <summary>What the schedule of a validation tells its sweeps while they run. It changes whenever another case starts or ends.</summary>
public sealed record SweepOrders
{
    /// <summary>Whether the rules or the replays are running beside the search, so that the two must divide the cores.</summary>
    public bool HasTwoSweeps { get; init; }

    /// <summary>How long before its time limit the search must end, so that tests can be repeated alone or shrunk.</summary>
    public int ReservedSeconds { get; init; }

    /// <summary>
    /// What remains of <see cref="ReservedSeconds"/> if the search has explained a finding, which the schedule learns only at its end. No
    /// real-time test is shrunk then.
    /// </summary>
    public int ReservedWithoutShrinkingSeconds { get; init; }

    /// <summary>How long before its end the search begins no further episode, so that it can repeat the last ones.</summary>
    public int RetrySeconds { get; init; }

    /// <summary>The ids of the expected or explained findings, with which the search compares its failures.</summary>
    public IReadOnlyList<string> Explained { get; init; } = [];

    /// <summary>Whether the verdict is invalid already, so that telling failures apart is less urgent than searching.</summary>
    public bool HasFailed { get; init; }
}
