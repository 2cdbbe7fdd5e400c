using RaftTorture.Lockstep;

namespace RaftTorture.Campaigns;

/// <summary>An older build with which a validation compares its failures.</summary>
/// <param name="Version">As after the <c>@</c> of a system: a version, an image tag or a path.</param>
/// <param name="Fingerprint">Identifies its files, because a path may hold another build tomorrow; null if they are not known.</param>
public sealed record Baseline(string Version, string? Fingerprint)
{
    /// <summary>The <see cref="BaselineResult.Kind"/> of each failure that this build was seen to have.</summary>
    public IReadOnlyList<string> Kinds { get; init; } = [];

    /// <summary>The ids whose tests failed on this build too, when each was last seen.</summary>
    public IReadOnlyList<string> OpenIds { get; init; } = [];

    public bool IsSameBuildAs(Baseline? other) => other is not null && (Version, Fingerprint) == (other.Version, other.Fingerprint);
}

/// <summary>Decides for each failure of a validation whether it is a regression or an open bug.</summary>
/// <remarks>
/// A failure that does not replay is an open bug only if the baseline was seen to fail with the same symptom in the same kind of test, in
/// this validation or an earlier one. Otherwise it stays undecided, and the verdict cannot be valid.
/// </remarks>
internal sealed class BaselineVerdict(Baseline baseline, ValidationLedger ledger)
{
    private readonly ILookup<string, TrialOutcome.Failed> _failures = ledger.Failures.ToLookup(failure => failure.Id);

    private readonly HashSet<string> _kinds =
        [.. ledger.Failures.Select(failure => failure.Baseline).Where(each => each?.Status == BaselineStatus.Open).Select(e => e!.Kind)];

    /// <summary>The baseline with what this validation has added to its failures.</summary>
    public Baseline Next => baseline with
    {
        Kinds = [.. baseline.Kinds.Union(_kinds)],
        OpenIds =
        [
            .. baseline.OpenIds.Where(id => !_failures.Contains(id)),
            .. _failures.Where(same => same.All(failure => failure.Baseline?.Status == BaselineStatus.Open)).Select(same => same.Key),
        ],
    };

    public BaselineResult Of(TrialOutcome.Failed failure) => failure.Baseline switch
    {
        null => new(BaselineStatus.Undecided, "it was not replayed on the baseline", ""),
        { Status: BaselineStatus.NotReproduced } rare when _kinds.Contains(rare.Kind) => SeenIn(rare, "this validation"),
        { Status: BaselineStatus.NotReproduced } rare when baseline.Kinds.Contains(rare.Kind) => SeenIn(rare, "an earlier validation"),
        var result => result,
    };

    /// <summary>The worst result of the failures with an id. Among open ones, a replay of the test itself is the best evidence.</summary>
    public BaselineResult Of(string id) => _failures[id].OrderBy(each => (Of(each).Status, each.Baseline?.Status != BaselineStatus.Open))
        .Select(Of).FirstOrDefault() ?? Of(new TrialOutcome.Failed(id, Scenarios.Plans.Harm.Other));

    private static BaselineResult SeenIn(BaselineResult rare, string when) =>
        rare with { Status = BaselineStatus.Open, Basis = $"{rare.Basis}, but the baseline had {rare.Kind} in {when}" };
}
