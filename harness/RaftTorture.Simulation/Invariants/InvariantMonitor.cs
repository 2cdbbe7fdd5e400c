using System.Collections.Concurrent;

namespace RaftTorture.Simulation.Invariants;

/// <summary>The enabled invariants of a cluster.</summary>
/// <remarks>Most invariants handle few kinds of events. So each frequent event has a list of those that override its method.</remarks>
internal sealed class InvariantMonitor(Invariant[] all)
{
    /// <summary>A cache, because reflection is slow and the answer is the same in every run.</summary>
    private static readonly ConcurrentDictionary<(Type Invariant, string Method), bool> Overridden = [];

    public readonly Invariant[] OfSteps = Overriding(all, nameof(Invariant.OnStep));
    public readonly Invariant[] OfFlushes = Overriding(all, nameof(Invariant.OnFlush));
    public readonly Invariant[] OfMessages = Overriding(all, nameof(Invariant.OnSend));
    public readonly Invariant[] OfEntries = Overriding(all, nameof(Invariant.OnApply));
    public readonly Invariant[] OfData = Overriding(all, nameof(Invariant.OnDataChanged));
    public readonly Invariant[] OfQuestions = Overriding(all, nameof(Invariant.OnReadAsked));
    public readonly Invariant[] OfReads = Overriding(all, nameof(Invariant.OnReadAnswered));
    public readonly Invariant[] OfWrites = Overriding(all, nameof(Invariant.OnWriteAnswered));
    public readonly Invariant[] OfValues = Overriding(all, nameof(Invariant.OnValueAnswered));
    public readonly Invariant[] OfResults = Overriding(all, nameof(Invariant.OnResultAnswered));
    public readonly Invariant[] OfCommands = Overriding(all, nameof(Invariant.OnCommandAnswered));

    public Invariant[] All => all;

    private static Invariant[] Overriding(Invariant[] all, string method) =>
        Array.FindAll(all, invariant => Overridden.GetOrAdd((invariant.GetType(), method), IsOverridden));

    private static bool IsOverridden((Type Invariant, string Method) key) =>
        key.Invariant.GetMethod(key.Method)!.DeclaringType != typeof(Invariant);
}
