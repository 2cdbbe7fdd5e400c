using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Registers;

/// <summary>What an event of another object means for a register.</summary>
/// <param name="F">The function of the register.</param>
/// <param name="Value">The argument or the result.</param>
internal sealed record RegisterEvent(string F, Value Value)
{
    /// <summary>The part of the object that the operation uses. Each part is a register of its own. Null if the object is one register.</summary>
    public Value? Part { get; init; }
}

/// <summary>
/// Checks a history as registers if it uses the object only as registers, which is much faster than the general search. A violation is
/// reported with the object's original operations.
/// </summary>
/// <param name="otherwise">Checks all other histories of the object.</param>
/// <param name="initial">The initial value of each register.</param>
/// <param name="translate">
/// Translates an event, given its operation's invocation and the initial value. It returns null if a register has no such operation.
/// </param>
internal sealed class RegisterReduction(IChecker otherwise, Value initial, Func<HistoryEvent, HistoryEvent, Value, RegisterEvent?> translate) : IChecker
{
    public string Name => otherwise.Name;

    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits) => KeyVerdicts.InTime(Name, history, () =>
    {
        return Translate(history, new Deadline(limits.IsExpired)) is { } registers
            ? new OriginalEvents(Name, history).Of(new LinearizabilityChecker(initial).Check(registers, limits))
            : otherwise.Check(history, limits);
    });

    /// <returns>The history as register events, at the same positions; null if an event cannot be translated.</returns>
    private HistoryEvent[]? Translate(IReadOnlyList<HistoryEvent> history, Deadline deadline)
    {
        var registers = new HistoryEvent[history.Count];
        var (invocations, names) = (new Dictionary<ProcessId, HistoryEvent>(), new PartNames());
        for (var i = 0; i < registers.Length; i++)
        {
            deadline.Tick();
            registers[i] = history[i];
            var (e, process) = (history[i], history[i].Process);
            if (process.IsNemesis)
                continue;
            if (e.Type == EventType.Invoke)
                invocations[process] = e;
            if (!invocations.TryGetValue(process, out var invocation) || e.F != invocation.F || translate(invocation, e, initial) is not { } register)
                return null;
            registers[i] = e with { F = register.F, Value = register.Value, Key = register.Part is null ? e.Key : names.Of(invocation.Key, register.Part) };
        }

        return registers;
    }

    /// <summary>Gives each part of each object a key of its own.</summary>
    private sealed class PartNames
    {
        private readonly Dictionary<(string? Key, Value Part), string> _names = [];
        private readonly HashSet<string> _used = [];

        public string Of(string? key, Value part)
        {
            if (_names.TryGetValue((key, part), out var name))
                return name;
            name = key is null ? $"{part}" : $"{part} in {key}";
            while (!_used.Add(name))
                name += "'";
            return _names[(key, part)] = name;
        }
    }
}

/// <summary>Replaces the register events in a verdict with the object's original events.</summary>
/// <param name="history">The events, in order of their index.</param>
internal sealed class OriginalEvents(string name, IReadOnlyList<HistoryEvent> history)
{
    public Verdict Of(Verdict verdict) => verdict with
    {
        Checker = name,
        Parts = [.. verdict.Parts.Select(Of)],
        Evidence = [.. verdict.Evidence.Select(Of)],
        Violation = verdict.Violation is { } violation ? Of(violation) : null,
    };

    private Violation Of(Violation violation) => violation with
    {
        FirstImpossible = Of(violation.FirstImpossible),
        Core = [.. violation.Core.Select(Of)],
        Named = [.. violation.Named.Select(Of)],
        Forced = [.. violation.Forced.Select(interval => interval with { From = interval.From is { } from ? Of(from) : null, Until = Of(interval.Until) })],
    };

    private CoreOperation Of(CoreOperation operation) =>
        operation with { Invocation = Of(operation.Invocation), Completion = operation.Completion is { } completion ? Of(completion) : null };

    private HistoryEvent Of(HistoryEvent e) => history[history.CountBelow(e.Index, each => each.Index)];
}
