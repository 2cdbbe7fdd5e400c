using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Models;

/// <summary>
/// The sequential specification of an object, against which histories are checked. To add a model, write a readonly struct with
/// <see cref="Name"/>, <see cref="Initial"/> and <see cref="Step"/>, and add a line to <see cref="ModelCatalog"/>.
/// </summary>
/// <typeparam name="TState">Immutable, and equal if its content is. A check throws if it finds that this is not so.</typeparam>
public interface IModel<TState>
    where TState : notnull, IEquatable<TState>
{
    /// <summary>The name used in verdicts, e.g. <c>queue</c>.</summary>
    static abstract string Name { get; }

    /// <summary>Whether each key is a separate object that can be checked alone. False if an operation may use several keys.</summary>
    static virtual bool IsPerKey => true;

    /// <summary>
    /// Whether <see cref="Step"/> depends on <see cref="Call.Process"/>. If not, equal operations of different processes are computed once.
    /// </summary>
    static virtual bool LooksAtProcess => false;

    /// <param name="given">The initial state from the user; null for the default.</param>
    /// <exception cref="ArgumentException">The object cannot have this state.</exception>
    static abstract TState Initial(Value? given);

    /// <summary>
    /// Applies an operation. It may use only the argument, the process and the result of the call. An unknown call
    /// (<see cref="Call.IsUnknown"/>) has no result, and any result is possible.
    /// </summary>
    /// <param name="next">The state after the operation.</param>
    /// <returns>Whether this result is possible in this state.</returns>
    /// <exception cref="HistoryFormatException">
    /// The object does not have this operation, or its arguments are invalid, whatever the state.
    /// </exception>
    static abstract bool Step(TState state, Call call, out TState next);

    /// <summary>
    /// Whether the call never changes the state. The search does not branch on such calls, and throws if the claim is wrong.
    /// </summary>
    static virtual bool IsReadOnly(Call call) => false;

    /// <summary>
    /// Whether the result of a successful call depends on the state, which is true of a read but not of a write. A history without such
    /// calls tests nothing; see <see cref="Checkers.Verdict.UnknownIfUntested"/>.
    /// </summary>
    static virtual bool ShowsState(Call call) => true;

    /// <summary>
    /// Returns a function that tells which states can still influence a result, given all calls. States for which it returns false must be
    /// indistinguishable for these calls in any order, because the search merges them. Null if nothing is known.
    /// </summary>
    static virtual Predicate<TState>? CanBeSeen(IReadOnlyList<Call> calls) => null;

    /// <summary>Approximate size of a state in bytes, for the memory limit.</summary>
    static virtual long SizeOf(TState state) => 64;

    /// <summary>Decides a history of this object in polynomial time; null if it cannot, and the search decides.</summary>
    internal static virtual SearchResult? Decide(ModelHistory history, TState initial, SearchBudget budget) => null;

    /// <summary>
    /// Rules for omitting operations from a counterexample of this object. By default, every omitted operation may matter.
    /// </summary>
    internal static virtual IOmissionRules MemoryOf(IReadOnlyList<Call> known, TState initial) => new GenericOmissionRules(known);

    /// <summary>A specific reason for a violation that holds for the core, or null.</summary>
    internal static virtual Reason? FindReason(ModelExplanationContext evidence, TState initial) => null;
}
