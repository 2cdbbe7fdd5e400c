using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Registers.Explanations;

/// <summary>
/// Classifies the reappearance of an old value. The class depends on what became of the newer value, which the whole history shows.
/// </summary>
internal sealed class ReappearedValue
{
    private readonly PassedValue _passed;
    private readonly RegisterExplanationContext _evidence;
    private readonly Call _culprit;

    /// <summary>Acknowledged writes that had replaced the old value.</summary>
    private readonly Call[] _overwriters;

    /// <summary>The operation that shows the newest value: the last of these writes, or a read if there is none.</summary>
    private readonly Call _newest;

    /// <summary>
    /// The operation to name in the message: the core's operation that shows a newer value, or the acknowledged write of that value.
    /// </summary>
    private readonly Call _named;

    /// <summary>The invocation positions of <see cref="_newest"/> and <see cref="_overwriters"/>.</summary>
    private readonly HashSet<int> _newer;

    private ReappearedValue(PassedValue passed)
    {
        _passed = passed;
        _evidence = passed.Evidence;
        _culprit = passed.Evidence.Culprit;
        _overwriters = [.. passed.Overwriters()];
        _newest = _overwriters.MaxBy(call => call.InvokedAt) ?? passed.Between;
        _named = _overwriters.LastOrDefault(call => call.Written() == PassedValue.ThereAfter(passed.Between)) ?? passed.Between;
        _newer = [_newest.InvokedAt, .. _overwriters.Select(call => call.InvokedAt)];
    }

    private Value Newest => PassedValue.ThereAfter(_newest)!;

    private bool IsAcknowledged => _overwriters.Length > 0;

    public static Reason? Find(RegisterExplanationContext evidence) =>
        PassedValue.Find(evidence) is { } passed ? new ReappearedValue(passed).Reason() : null;

    private Reason Reason()
    {
        var acknowledged = _overwriters.MinBy(call => call.CompletedAt);
        var (kind, consequence, named) = Class();
        return new Reason(kind, $"process {_culprit.Process} {_culprit.Describe()}, but {Passing()}{consequence}")
        {
            Named = [_named, .. named],
            LeastK = 1 + Math.Max(1, _overwriters.Select(call => call.Written()).Distinct().Count()),
            StaleMs = acknowledged is null ? null : Milliseconds.Between(acknowledged.Completion!, _culprit.Invocation) ?? 0,
        };
    }

    private (ViolationClass Kind, string Consequence, IEnumerable<Call> Named) Class()
    {
        if (_culprit.IsSuccessfulCas())
            return (ViolationClass.LostUpdate, "", []);
        if (IsGoneForGood(out var second))
        {
            if (WhyTwice() is { } twice)
                return (ViolationClass.DuplicateApply, $"; {_passed.Value.Shown()} {twice}", [_newest, .. second]);
            if (IsAcknowledged)
                return (ViolationClass.LostWrite, Loss(), [_newest, .. second]);
        }

        return (IsAcknowledged ? ViolationClass.StaleRead : ViolationClass.Inversion, "", []);
    }

    private string Passing()
    {
        var (value, newer) = (_passed.Value.Shown(), PassedValue.ThereAfter(_named)!.Shown());
        var earlier = Milliseconds.Before("earlier", Milliseconds.Between(_named.Completion!, _culprit.Invocation));
        if (!_overwriters.Contains(_named))
        {
            var reader = _named.Process == _culprit.Process ? "it" : $"process {_named.Process}";
            return $"{reader} had seen {newer} ({earlier}), which came after {value}";
        }

        var change = _passed.Value == _evidence.Initial ? $"{newer} had been written" : $"{value} had been overwritten by {newer}";
        return $"{change} (acknowledged {earlier})";
    }

    private string Loss() => (PassedValue.ThereAfter(_named) == Newest ? "" : $"; then {Newest.Shown()} was written")
        + $", and nobody found {Newest.Shown()} after that: it is lost";

    /// <summary>
    /// Whether the newer value is lost, and not merely missing on one lagging node. The culprit must have been able to find it, and nobody
    /// may have found it later. In addition, a cas must have succeeded on the old value, or other operations must confirm the loss.
    /// </summary>
    /// <param name="second">Another operation that found the old value.</param>
    private bool IsGoneForGood(out Call[] second)
    {
        second = [];
        if (_overwriters.Append(_newest).Any(IsFoundLater) || !_evidence.IsPossibleWith(call => call.InvokedAt == _culprit.InvokedAt ? call.AsRead(Newest) : call))
            return false;
        var replacedAt = _evidence.Calls.Where(IsLaterWrite).Select(call => call.InvokedAt).DefaultIfEmpty(Call.Never).Min();
        Call[] others = [.. _evidence.CallsThatSaw(_passed.Value)
            .Where(call => call.InvokedAt > _newest.CompletedAt && call.CompletedAt < replacedAt && call.InvokedAt != _culprit.InvokedAt)];
        var other = others.FirstOrDefault(RegisterCallExtensions.IsSuccessfulCas);
        if (other is null && _culprit.CompletedAt < replacedAt)
            other = LostWriteEvidence.Confirmation(
                _culprit,
                _evidence.OnlyWriter(Newest) is null ? [] : _evidence.CallsThatSaw(Newest).Where(call => call.Attempted() is null),
                others,
                isReplaced: replacedAt != Call.Never,
                _evidence.Calls);
        second = other is null ? [] : [other];
        return other is not null;
    }

    /// <summary>
    /// Whether an operation found the value of a write after the culprit, and before that value can have been written again.
    /// </summary>
    private bool IsFoundLater(Call write)
    {
        var value = PassedValue.ThereAfter(write)!;
        var anew = _evidence.PossibleWriters(value).Select(call => call.InvokedAt).Where(at => at > _culprit.CompletedAt).DefaultIfEmpty(Call.Never).Min();
        return _evidence.CallsThatSaw(value).Any(call => call.InvokedAt > _culprit.CompletedAt && call.CompletedAt < anew);
    }

    /// <summary>Whether a call may have replaced the newer value. An unknown write counts if somebody found its value.</summary>
    private bool IsLaterWrite(Call call) =>
        call.CompletedAt > _newest.InvokedAt
        && call.Outcome != EventType.Fail
        && call.Written() is { } written
        && !(written == _passed.Value && call.InvokedAt < _newest.InvokedAt)
        && !_newer.Contains(call.InvokedAt)
        && !(call.IsSuccessfulCas() && call.Expected() == _passed.Value)
        && (call.IsOk || _evidence.CallsThatSaw(written).Any(found => found.InvokedAt > _newest.CompletedAt));

    /// <summary>Why the write of the old value may have taken effect twice; null if there is no indication.</summary>
    private string? WhyTwice() => _evidence.OnlyWriter(_passed.Value) switch
    {
        // A cas can take effect again only if the key has returned to the value that it expects.
        { } writer when writer.Expected() is { } expected && expected != Newest => null,
        { IsUnknown: true, F: var f } => $"is back, as if its {f}, whose outcome is unknown, had taken effect twice",
        { IsOk: true } writer when writer.Expected() is not null =>
            $"is back, as if the cas {writer.Argument.Shown()} had taken effect twice",
        { IsOk: true, F: RegisterHistory.WriteF } writer when writer.CompletedAt > _newest.CompletedAt =>
            "is back, as if its write, which was still open then, had taken effect twice",
        _ => null,
    };
}

/// <summary>
/// The culprit saw an old value. All writes of it took effect before another operation that wrote or saw a different value and had returned
/// before the culprit was invoked.
/// </summary>
/// <param name="Value">The old value that the culprit saw.</param>
/// <param name="Between">The operation that shows that the value had been replaced.</param>
/// <param name="LatestEffect">The position in the history by which the value was last written.</param>
internal sealed record PassedValue(RegisterExplanationContext Evidence, Value Value, Call Between, int LatestEffect)
{
    /// <summary>The maximum number of successive cas to follow. A minimal core never has more.</summary>
    private const int LongestChain = 1_000;

    private Call Culprit => Evidence.Culprit;

    public static PassedValue? Find(RegisterExplanationContext evidence)
    {
        if (evidence.Culprit.Seen() is not { } value)
            return null;
        var latestEffect = LatestEffectOf(value, evidence);
        var between = evidence.Core
            .Where(call => call.CompletedAt < evidence.Culprit.InvokedAt && ThereAfter(call) is { } other && other != value)
            .Where(call => call.InvokedAt > latestEffect || ComesAfter(call, value, evidence))
            .OrderBy(call => call.IsOk && call.Written() is not null ? 0 : 1)
            .FirstOrDefault();
        return between is null ? null : new PassedValue(evidence, value, between, latestEffect);
    }

    /// <summary>Acknowledged writes of other values that lie entirely between the old value and the culprit.</summary>
    public IEnumerable<Call> Overwriters() => Evidence.Calls.Where(call =>
        call.IsOk
        && call.Written() is { } other
        && other != Value
        && call.CompletedAt < Culprit.InvokedAt
        && (call.InvokedAt > LatestEffect || call.InvokedAt == Between.InvokedAt));

    /// <summary>
    /// The position by which the value was last written. A write has taken effect when it returns, or when another operation has seen a
    /// value that only this write produced.
    /// </summary>
    private static int LatestEffectOf(Value value, RegisterExplanationContext evidence)
    {
        var culprit = evidence.Culprit;
        int[] ends = [.. evidence.PossibleWriters(value)
            .Where(call => call.InvokedAt < culprit.CompletedAt && call.InvokedAt != culprit.InvokedAt)
            .Select(call => call.CompletedAt)];
        if (ends is not [var end] || value == evidence.Initial)
            return ends.Append(-1).Max();
        return evidence.CallsThatSaw(value).Where(call => call.InvokedAt != culprit.InvokedAt).Select(call => call.CompletedAt).Append(end).Min();
    }

    /// <summary>
    /// Whether the value after a call resulted, through successive cas, from a value that was written once. It then came later than that
    /// value.
    /// </summary>
    private static bool ComesAfter(Call call, Value value, RegisterExplanationContext evidence)
    {
        if (!evidence.WasThereOnce(value))
            return false;
        var seen = call.Seen();
        for (var steps = 0; seen is not null && steps < LongestChain; steps++)
        {
            if (seen == value)
                return true;
            seen = evidence.OnlyWriter(seen)?.Expected();
        }

        return false;
    }

    /// <summary>The value that was certainly present when a call took effect: the one it wrote, otherwise the one it saw.</summary>
    public static Value? ThereAfter(Call call) => (call.IsOk ? call.Written() : null) ?? call.Seen();
}
