using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Registers.Explanations;

/// <summary>
/// Finds the reason for a violation by changing one operation. If the change makes the history up to the culprit linearizable, it
/// identifies what went wrong. This needs a search, so simpler reasons are tried first.
/// </summary>
internal sealed class CounterfactualReason
{
    private readonly RegisterExplanationContext _evidence;
    private readonly Call _culprit;
    private readonly Value _seen;

    private CounterfactualReason(RegisterExplanationContext evidence, Value seen) => (_evidence, _culprit, _seen) = (evidence, evidence.Culprit, seen);

    public static Reason? Find(RegisterExplanationContext evidence)
    {
        if (!evidence.IsFirstImpossible || evidence.Culprit.Seen() is not { } seen)
            return null;
        var change = new CounterfactualReason(evidence, seen);
        return evidence.Culprit.IsSuccessfulCas() ? change.Unexpected(evidence.Culprit)
            : (change.IsFoundLater() ? change.WrittenByCas() : null) ?? change.TooLate() ?? change.WrittenByCas();
    }

    /// <summary>Whether a later cas succeeded on the value. It was then the current value, so the read was not merely stale.</summary>
    private bool IsFoundLater() => _evidence.CallsThatSaw(_seen).Any(call => call.IsSuccessfulCas() && call.InvokedAt > _culprit.CompletedAt);

    /// <summary>
    /// Reports a result that would have been correct earlier. This is skipped if the core has a rejected cas that does not report the value
    /// it found, because that cas could equally be at fault.
    /// </summary>
    private Reason? TooLate()
    {
        if (_evidence.Core.Any(RegisterCallExtensions.IsBlindMiss) || !_evidence.IsPossibleWith(call => call.InvokedAt == _culprit.InvokedAt ? call with { InvokedAt = -1 } : call))
            return null;
        Call[] readers = [.. _evidence.Core.Where(call => call.Written() is null && call.Seen() != _seen)];
        var kind = readers.Length == 0 ? ViolationClass.StaleRead
            : readers.Any(call => call.CompletedAt < _culprit.InvokedAt) ? ViolationClass.Inversion
            : ViolationClass.OrderDisagreement;
        var newest = _evidence.Core.LastOrDefault(call => call.IsOk && call.Written() is { } written && written != _seen && call.CompletedAt < _culprit.InvokedAt);
        var since = newest is null ? "" : $" after {newest.Written()!.Shown()} had been written";
        return new Reason(kind, $"process {_culprit.Process} {_culprit.Describe()}, but that cannot have been the value any more{since}")
        {
            Named = _evidence.OnlyWriter(_seen) is { F: RegisterHistory.CasF } cas ? [cas] : [],
        };
    }

    /// <summary>Reports a value that was written by a cas whose own expected value cannot have been present.</summary>
    private Reason? WrittenByCas() => _evidence.OnlyWriter(_seen) is { } cas && cas.Expected() is { } expected && _evidence.IsPossibleWith(AsWrite(cas))
        ? new Reason(
            ViolationClass.LostUpdate,
            $"process {_culprit.Process} {_culprit.Describe()}, so {WrongFails.Name(cas)} took effect, but {expected.Shown()} cannot have been the value at that time")
        {
            Named = [cas],
        }
        : null;

    private Reason? Unexpected(Call cas) => _evidence.IsPossibleWith(AsWrite(cas))
        ? new Reason(ViolationClass.LostUpdate, $"process {cas.Process} {cas.Describe()}, but {_seen.Shown()} cannot have been the value at that time")
        : null;

    /// <summary>Returns a function that turns this cas into an unconditional write.</summary>
    private static Func<Call, Call> AsWrite(Call cas) => call => call.InvokedAt != cas.InvokedAt
        ? call
        : call with { Invocation = call.Invocation with { F = "write", Value = call.Written()! } };
}
