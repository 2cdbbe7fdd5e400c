using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Queues;

/// <summary>
/// Explains a violation of a queue. The four kinds are from Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability proofs",
/// CONCUR 2013.
/// </summary>
internal static class QueueReasons
{
    public static Reason? Find(QueueExplanationContext evidence, bool isOrdered) =>
        NeverEnqueued(evidence) ?? DequeuedTwice(evidence) ?? (HoldsNull(evidence) ? null : Misplaced(evidence, isOrdered));

    /// <summary>Whether null is an element. A dequeue that returned null then does not prove that the queue was empty.</summary>
    private static bool HoldsNull(QueueExplanationContext evidence) =>
        evidence.IsInitial(Value.Absent) || evidence.Enqueued.Contains(Value.Absent);

    private static Reason? Misplaced(QueueExplanationContext evidence, bool isOrdered) =>
        NotEmpty(evidence) ?? (isOrdered ? Overtaken(evidence) : null);

    private static Reason? NeverEnqueued(QueueExplanationContext evidence) =>
        evidence.Culprit.Taken() is { } value && !evidence.IsInitial(value)
            ? new ImpossibleValue(ViolationClass.PhantomElement, "enqueued", "enqueued")
                .Find(evidence.Culprit, $"dequeued {value.Shown()}", value, evidence.Enqueuers(value), evidence.Enqueued)
            : null;

    private static Reason? DequeuedTwice(QueueExplanationContext evidence)
    {
        if (evidence.Culprit.Taken() is not { } value || evidence.IsInitial(value))
            return null;
        var (takers, enqueues) = evidence.Takings(value);
        if (takers.Count <= enqueues)
            return null;
        var processes = takers.Select(call => $"process {call.Process}").Distinct().ToArray();
        var by = processes.Length == 1 ? $"always by {processes[0]}" : $"by {string.Join(" and ", processes)}";
        return new Reason(
            ViolationClass.DuplicateElement,
            $"{value.Shown()} was enqueued {(enqueues == 1 ? "once" : $"{enqueues} times")}, but dequeued {takers.Count} times, {by}");
    }

    private static Reason? NotEmpty(QueueExplanationContext evidence)
    {
        foreach (var look in evidence.Core.Where(QueueCallExtensions.FoundNothing))
        {
            var held = Holding(evidence, look);
            if (held.Count == 0)
                continue;
            var lost = evidence.GivesLater(look) ? null : held.FirstOrDefault(presence => presence.From < look.InvokedAt && evidence.IsGone(presence.Value));
            var words = string.Join(" and then ", held.Select(presence => presence.Value.Shown()));
            return lost is null
                ? new Reason(ViolationClass.FalseEmpty, $"process {look.Process} found the queue empty, but {words} was in it all that time")
                : new Reason(
                    ViolationClass.LostElement,
                    $"process {look.Process} found the queue empty, but {lost.Value.Shown()} had been enqueued before and was never dequeued");
        }

        return null;
    }

    /// <summary>
    /// Values that together were in the queue during a whole dequeue; empty if the queue may have been empty at some moment.
    /// </summary>
    private static List<Presence> Holding(QueueExplanationContext evidence, Call look)
    {
        var held = new List<Presence>();
        for (var reached = look.InvokedAt; reached < look.CompletedAt; reached = held[^1].Until)
        {
            var next = evidence.InFor.Where(presence => presence.From <= reached && presence.Until > reached).MaxBy(presence => presence.Until);
            if (next is null)
                return [];
            held.Add(next);
        }

        return held;
    }

    private static Reason? Overtaken(QueueExplanationContext evidence)
    {
        foreach (var later in evidence.Core.Where(call => call.Taken() is not null))
        {
            var entry = evidence.Core.FirstOrDefault(call => call.F == QueueCallExtensions.EnqueueF && call.Argument == later.Taken());
            if (entry is null || evidence.Takings(entry.Argument) is not { Takers.Count: 1, Enqueues: 1 } || evidence.IsInitial(entry.Argument))
                continue;
            if (evidence.InFor.FirstOrDefault(first => first.From < entry.InvokedAt && first.Until > later.CompletedAt) is { } overtaken)
                return Overtaken(evidence, overtaken, later);
        }

        return null;
    }

    private static Reason Overtaken(QueueExplanationContext evidence, Presence first, Call later)
    {
        var deed = $"process {later.Process} dequeued {later.Taken()!.Shown()}, but {first.Value.Shown()} had been enqueued before it";
        return evidence.IsGone(first.Value)
            ? new Reason(ViolationClass.LostElement, $"{deed} and was never dequeued")
            : new Reason(ViolationClass.OutOfOrder, $"{deed} and was still in the queue");
    }
}
