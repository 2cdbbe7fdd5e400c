using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Campaigns;

/// <summary>Maps the former ids of findings, which target files and trends may still have, to their ids in this validation.</summary>
/// <remarks>An id changes when a version makes it more specific, or when experiments narrow down the trigger.</remarks>
internal sealed class FormerIds(ValidationLedger ledger, IReadOnlyList<KnownFinding> knownFindings, ReplayTally replays)
{
    /// <summary>Returns the id of the failure that used to have this id; null if there is none.</summary>
    /// <remarks>A broad id maps to only one current id: the one that its own replay hits, or else the least severe.</remarks>
    public string? NewIdOf(string former)
    {
        var known = knownFindings.FirstOrDefault(each => each.Signature == former);
        if (known is not null && replays.Of(known).FailedAgainAs is { } id)
            return id == former ? null : id;

        // Only findings with a broad id lack a trigger. A specific id, or the id of a fixed bug, must not be passed on to a new failure.
        if (known is not null && (known.Trigger is not null || replays.IsFixed(known)))
            return null;
        return ledger.Occurrences.Select(each => each.Seen)
            .Where(seen => seen.Id != former && seen.FormerIds.Any(id => FormerId.Matches(id, former)))
            .OrderByDescending(seen => seen.Harm).ThenBy(seen => seen.Id, StringComparer.Ordinal).FirstOrDefault()?.Id;
    }

    /// <summary>Returns the id under which a finding has occurred, which is its own or a newer one; null if it has not.</summary>
    public string? SeenAs(string id) => ledger.Occurrences.Any(each => each.Seen.Id == id) ? id : NewIdOf(id);
}
