using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Locks;

/// <summary>Rules for omitting operations of a lock whose operations have no results.</summary>
/// <remarks>
/// An omitted operation may have happened within its original interval, or never. If it could happen later, an old release could free the
/// lock at any time, and a core would need all releases of a process. An omitted operation affects only how long its process must have held
/// the lock: from an included acquire until the next release, and from the previous acquire until an included release. That release and
/// that acquire are searched along with the included operations. All others can be removed, because nobody else held the lock between an
/// acquire and its release.
/// </remarks>
internal sealed class LockOmissionRules(IReadOnlyList<Call> known) : IOmissionRules
{
    public const string AcquireF = "acquire";
    public const string ReleaseF = "release";

    private readonly ILookup<ProcessId, Call> _byProcess = known.ToLookup(call => call.Process);

    /// <param name="known">All calls up to the culprit's completion, in order of invocation.</param>
    public static IOmissionRules Of(IReadOnlyList<Call> known)
    {
        var rules = new LockOmissionRules(known);
        return rules._byProcess.All(AreSequential) ? rules : new GenericOmissionRules(known);
    }

    public IReadOnlyList<Call> MayMatter(IReadOnlyList<Call> included) => [];

    public IReadOnlyList<Call> StillRelevant(IReadOnlyList<Call> included)
    {
        var isIncluded = included.Select(call => call.InvokedAt).ToHashSet();
        return [.. included.Select(call => call.Process).Distinct().SelectMany(process => StillRelevant(_byProcess[process], isIncluded))];
    }

    public bool IsRead(Call call) => false;

    private static bool AreSequential(IEnumerable<Call> calls)
    {
        var end = -1;
        foreach (var call in calls)
        {
            if (call.InvokedAt < end)
                return false;
            end = call.CompletedAt;
        }

        return true;
    }

    private static IEnumerable<Call> StillRelevant(IEnumerable<Call> calls, HashSet<int> isIncluded)
    {
        var isHeld = false;
        var (release, acquire) = ((Call?)null, (Call?)null);
        foreach (var call in calls)
        {
            var isRelease = call.F == ReleaseF;
            if (!isIncluded.Contains(call.InvokedAt))
            {
                if (!isRelease)
                    acquire = call;
                else if (isHeld)
                    release ??= call;
                continue;
            }

            // If the holder acquired the lock again, it must have released it in between.
            if (release is not null && (!isRelease || acquire is not null))
                yield return release;
            if (acquire is not null && isRelease && (release is not null || !isHeld))
                yield return acquire;
            yield return call;
            (isHeld, release, acquire) = (!isRelease, null, null);
        }

        if (release is not null)
            yield return release;
    }
}
