using System.Diagnostics;

namespace RaftTorture.Scenarios.Faults.Paced;

/// <summary>
/// Runs actions one after the other, as a mutable generator of faults. The actions come from iterators, so a script reads like a procedure,
/// and each step can depend on the result of the previous one.
/// </summary>
/// <param name="limitNs">No fault begins later than this after the first call.</param>
internal sealed class Script(Scene scene, IEnumerable<Move> moves, long limitNs = long.MaxValue) : IGenerator<Fault>
{
    private const long PollNs = 5_000_000;

    private readonly Stack<IEnumerator<Move>> _calls = new([moves.GetEnumerator()]);
    private (Move.Wait Move, long SinceNs)? _waiting;
    private long? _startNs;

    public Step<Fault> Next(Context context)
    {
        scene.Update(context);
        var isOver = context.NowNs - (_startNs ??= context.NowNs) >= limitNs && !scene.IsAwaitingService;
        while (!isOver && _calls.TryPeek(out var call))
        {
            if (_waiting is var (wait, sinceNs) && context.NowNs - sinceNs < wait.LimitNs && !wait.Until())
                return new Step<Fault>.Pending(context.NowNs + PollNs, this);
            _waiting = null;
            switch (call.MoveNext() ? call.Current : null)
            {
                case null:
                    _calls.Pop().Dispose();
                    break;
                case Move.Apply apply:
                    return new Step<Fault>.Emit(apply.Fault, context.Free[0], this) { Cause = scene.Applying(apply.Fault) };
                case Move.Wait next:
                    _waiting = (next, context.NowNs);
                    break;
                case Move.Call inner:
                    _calls.Push(inner.Moves.GetEnumerator());
                    break;
                default:
                    throw new UnreachableException();
            }
        }

        scene.EndScript();
        return new Step<Fault>.Done();
    }
}

/// <summary>One step of a <see cref="Script"/>.</summary>
internal closed record Move
{
    public static implicit operator Move(Fault fault) => new Apply(fault);

    /// <summary>Applies a fault or a heal. The script continues when the result of its confirmation is known.</summary>
    public sealed record Apply(Fault Fault) : Move;

    /// <summary>Waits for a condition, but no longer than the limit.</summary>
    public sealed record Wait(Func<bool> Until, long LimitNs) : Move;

    /// <summary>Runs a nested sequence of actions.</summary>
    public sealed record Call(IEnumerable<Move> Moves) : Move;
}
