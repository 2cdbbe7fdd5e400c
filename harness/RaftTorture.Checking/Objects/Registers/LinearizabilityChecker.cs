using RaftTorture.Checking.Objects.Registers;
using RaftTorture.Checking.Objects.Registers.Explanations;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Checkers;

/// <summary>
/// Checks registers for linearizability: every <c>read</c>, <c>write</c> and <c>cas</c> must appear to take effect at one instant between
/// its invocation and its completion (Herlihy and Wing 1990). Each key is a separate register.
/// </summary>
/// <param name="initial">Value of each key before the first write.</param>
/// <remarks>
/// A <c>fail</c> had no effect. The exception is a failed cas, which counts as a read: of the observed value if it is recorded, otherwise
/// of any value except the expected one. An <c>info</c> may have taken effect at any time after its invocation, or never.
/// </remarks>
public sealed class LinearizabilityChecker(Value initial) : IChecker
{
    /// <summary>For keys that are absent at first.</summary>
    public LinearizabilityChecker()
        : this(Value.Absent)
    {
    }

    public string Name => "linearizable";

    /// <exception cref="HistoryFormatException">The history contains operations that a register does not have.</exception>
    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits) => KeyVerdicts.InTime(Name, history, () =>
    {
        var deadline = new Deadline(limits.IsExpired, limits.ForEach);
        var keys = KeyCalls.Of(history, deadline);
        RegisterHistory[] registers = [.. keys.Select(key => RegisterHistory.Of(key.Calls, initial, deadline))];
        var verdict = new SearchVerdictBuilder(Name, limits)
        {
            FindFlaw = (key, order, time) => LinearizationVerifier.FindFlaw(key.Calls, order, initial, key.OkCount, time),
            ShowsState = RegisterHistory.ShowsState,
            Explain = (key, impossible) => RegisterExplainer.Of(key, initial, limits, impossible),
        };
        return verdict.Of(
            keys,
            RegisterSolver.Run(registers, limits),
            i => (registers[i].Calls, registers[i].CertainCount),
            "the history is linearizable");
    });
}
