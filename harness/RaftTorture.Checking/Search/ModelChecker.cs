using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Checkers;

/// <summary>
/// Checks objects of any model for linearizability: every operation must appear to take effect at one instant between its invocation and
/// its completion (Herlihy and Wing 1990). Each key is a separate object, unless the model's operations span several keys.
/// </summary>
/// <param name="given">The initial state of each object; null for the model's default.</param>
/// <exception cref="ArgumentException">The object cannot have this state.</exception>
/// <remarks>A <c>fail</c> had no effect. An <c>info</c> may have taken effect at any time after its invocation, or never.</remarks>
public sealed class ModelChecker<TModel, TState>(Value? given = null) : IChecker
    where TModel : struct, IModel<TState>
    where TState : notnull, IEquatable<TState>
{
    /// <summary>
    /// Steps for each search for the operation that made a history impossible. If they are not enough, a later operation is reported.
    /// </summary>
    private const long MaxSteps = 20_000;

    /// <summary>
    /// The step limit of each search while a counterexample is minimised. If it is reached, the counterexample stays larger than necessary.
    /// There are dozens of these searches, and those that need more steps rarely finish at all.
    /// </summary>
    private const long MaxStepsToMinimise = 10_000;

    private readonly TState _initial = TModel.Initial(given);

    public string Name => TModel.Name;

    /// <exception cref="HistoryFormatException">The history contains operations that the model does not have.</exception>
    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits) => KeyVerdicts.InTime(Name, history, () =>
    {
        var deadline = new Deadline(limits.IsExpired, limits.ForEach);
        IReadOnlyList<KeyCalls> keys = TModel.IsPerKey ? KeyCalls.Of(history, deadline) : [KeyCalls.OfOneObject(history, deadline)];
        foreach (var key in keys)
            Read(key.Calls, limits, deadline);
        ModelHistory[] histories = [.. keys.Select(key => HistoryOf(key.Calls, deadline))];
        var verdict = new SearchVerdictBuilder(Name, limits)
        {
            FindFlaw = (key, order, time) => LinearizationVerifier.FindFlaw(key.Calls, order, _initial, TModel.Step, key.OkCount, time),
            ShowsState = TModel.ShowsState,
            Explain = (key, impossible) => ViolationOf(key, impossible, limits),
        };
        return verdict.Of(
            keys,
            ModelSolver.Run<TModel, TState>(histories, _initial, limits),
            i => (histories[i].Calls, histories[i].CertainCount),
            "the operations are linearizable");
    });

    private static ModelHistory HistoryOf(IReadOnlyList<Call> calls, Deadline deadline) => new(calls, TModel.IsReadOnly, TModel.LooksAtProcess, deadline);

    /// <summary>
    /// Checks first that the model supports every call. Otherwise it would depend on the search whether an error in the file is reported.
    /// </summary>
    private void Read(IReadOnlyList<Call> calls, CheckLimits limits, Deadline deadline)
    {
        foreach (var call in deadline.Watch(calls))
        {
            if (!limits.IsExpired())
                TModel.Step(_initial, call.WithoutEnd(), out _);
        }
    }

    private Violation ViolationOf(KeyCalls key, OrderSearchResult.Impossible impossible, CheckLimits limits)
    {
        var example = CounterExample.Find(
            key,
            calls => OrderOf(calls, limits, MaxSteps),
            (known, _) => TModel.MemoryOf(known, _initial),
            limits.IsExpired,
            impossible,
            findReduced: calls => OrderOf(calls, limits, MaxStepsToMinimise));
        return ModelExplainer.Of(key, example, limits.IsExpired, evidence => TModel.FindReason(evidence, _initial));
    }

    private OrderSearchResult OrderOf(IReadOnlyList<Call> calls, CheckLimits limits, long maxSteps)
    {
        if (limits.IsExpired())
            return new OrderSearchResult.Undecided();
        try
        {
            var history = HistoryOf(calls, new Deadline(limits.IsExpired));
            return OrderSearchResult.Of(ModelSolver.Run<TModel, TState>([history], _initial, limits, maxSteps)[0], history.Calls);
        }
        catch (DeadlineException)
        {
            return new OrderSearchResult.Undecided();
        }
    }
}
