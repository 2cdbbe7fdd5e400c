using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Locks;

/// <summary>
/// Explains a violation of a lock: it was held twice, released by a process that did not hold it, or a token did not increase.
/// </summary>
internal static class LockReasons
{
    private const string AcquireF = LockOmissionRules.AcquireF;
    private const string ReleaseF = LockOmissionRules.ReleaseF;

    /// <param name="lastToken">The initial token; null for a lock without tokens.</param>
    public static Reason? Find(ModelExplanationContext evidence, long? lastToken) =>
        HeldTwice(evidence) ?? NotHeld(evidence) ?? (lastToken is { } last ? StaleToken(evidence, last) : null);

    private static Reason? HeldTwice(ModelExplanationContext evidence)
    {
        LockHold[] holds = [.. evidence.Core.Where(call => call is { F: AcquireF, IsOk: true }).Select(call => HoldOf(call, evidence)).OfType<LockHold>()];
        var ordered = holds.Where(hold => hold.From < hold.Until).OrderBy(hold => hold.From).ToArray();
        foreach (var (first, second) in ordered.Zip(ordered.Skip(1)))
        {
            if (second.From >= first.Until)
                continue;
            var (holder, other) = (first.Acquire.Process, second.Acquire.Process);
            return new Reason(
                ViolationClass.DoubleAcquire,
                $"process {other} acquired the lock, but {(holder == other ? "it" : $"process {holder}")} held it{Since(first, second)}");
        }

        return null;
    }

    private static string Since(LockHold first, LockHold second)
    {
        var earlier = Milliseconds.Before("earlier", Milliseconds.Between(first.Acquire.Completion!, second.Acquire.Completion!));
        return $": it had acquired it {earlier} and {(first.Release is null ? "not released it" : "released it later")}";
    }

    /// <returns>Null if the holder may have released it at once, because the outcome of an earlier release is unknown.</returns>
    private static LockHold? HoldOf(Call acquire, ModelExplanationContext evidence)
    {
        var release = evidence.Known
            .Where(call => call.F == ReleaseF && call.Process == acquire.Process && call.CompletedAt > acquire.CompletedAt)
            .MinBy(call => call.InvokedAt);
        return release?.InvokedAt < acquire.CompletedAt ? null : new LockHold(acquire, release);
    }

    private static Reason? NotHeld(ModelExplanationContext evidence)
    {
        var culprit = evidence.Culprit;
        if (culprit.F != ReleaseF)
            return null;
        var releases = evidence.Known.Count(call => call is { F: ReleaseF, IsOk: true } && call.Process == culprit.Process);
        var acquires = evidence.Known.Count(call => call.F == AcquireF && call.Process == culprit.Process);
        if (releases <= acquires)
            return null;
        var why = acquires switch
        {
            0 => "it had never acquired it",
            1 => "it had released it before, and acquired it only once",
            _ => $"it had released it before, and acquired it only {acquires} times",
        };
        return new Reason(ViolationClass.UnheldRelease, $"process {culprit.Process} released the lock, but {why}");
    }

    private static Reason? StaleToken(ModelExplanationContext evidence, long lastToken)
    {
        Call[] acquires = [.. evidence.Core.Where(call => call is { F: AcquireF, IsOk: true, Result: Value.Number })];
        foreach (var later in acquires)
        {
            var said = $"process {later.Process} was handed the token {later.Result.Shown()}";
            if (Token(later) <= lastToken)
                return new Reason(ViolationClass.StaleToken, $"{said}, but the last one had been {lastToken}");
            if (acquires.FirstOrDefault(earlier => earlier.CompletedAt < later.InvokedAt && Token(earlier) >= Token(later)) is { } earlier)
                return new Reason(ViolationClass.StaleToken, $"{said}, but process {earlier.Process} had been handed {earlier.Result.Shown()} before");
            if (acquires.FirstOrDefault(other => other.InvokedAt < later.InvokedAt && Token(other) == Token(later)) is { } twin)
                return new Reason(ViolationClass.StaleToken, $"{said}, but so was process {twin.Process}");
            if (evidence.Core.FirstOrDefault(call => ReleasedBefore(call, later)) is { } release)
            {
                return new Reason(
                    ViolationClass.StaleToken,
                    $"{said}, but process {release.Process} released {release.Argument.Shown()}, which was handed out before");
            }
        }

        return null;
    }

    /// <summary>
    /// Whether a release proves that this token or a higher one was issued earlier. A core may contain the release instead of its acquire.
    /// </summary>
    private static bool ReleasedBefore(Call call, Call acquire) =>
        call is { F: ReleaseF, IsOk: true, Argument: Value.Number token }
        && token.Content >= Token(acquire)
        && call.InvokedAt < (token.Content == Token(acquire) ? acquire.CompletedAt : acquire.InvokedAt);

    private static long Token(Call acquire) => ((Value.Number)acquire.Result).Content;

    /// <summary>
    /// The lock is certainly held from the completion of an acquire to the invocation of the next release by the same process.
    /// </summary>
    private sealed record LockHold(Call Acquire, Call? Release)
    {
        public int From => Acquire.CompletedAt;

        public int Until => Release?.InvokedAt ?? Call.Never;
    }
}
