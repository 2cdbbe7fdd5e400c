using System.Reflection;
using RaftTorture.Checking.Histories;

namespace RaftTorture.NUnit;

/// <summary>A call that has started. Report its end once. A call without an end has an unknown result.</summary>
public sealed class RecordedCall
{
    private readonly Recording _recording;
    private readonly HistoryEvent _invocation;
    private readonly Action<HistoryEvent> _ended;
    private int _isOver;

    internal RecordedCall(Recording recording, HistoryEvent invocation, Action<HistoryEvent> ended)
    {
        _recording = recording;
        _invocation = invocation;
        _ended = ended;
    }

    /// <summary>The call succeeded and returned nothing.</summary>
    public void Ok() => End(_invocation with { Type = EventType.Ok });

    /// <summary>The call succeeded.</summary>
    /// <param name="answer">Its result, see <see cref="ValueOf.Any"/>.</param>
    public void Ok(object? answer) => End(_invocation with { Type = EventType.Ok, Value = ValueOf.Any(answer) });

    /// <summary>The call did not happen and never will. Use <see cref="Unknown"/> if that is not certain.</summary>
    public void Fail(string reason) => End(_invocation with { Type = EventType.Fail, Error = reason });

    /// <summary>A compare-and-set found a different value than expected.</summary>
    public void Miss() => End(_invocation with { Type = EventType.Fail, Error = HistoryEvent.CasMiss });

    /// <summary>A compare-and-set found a different value than expected and returned it. That value is checked like a read.</summary>
    public void Miss(object? observed) =>
        End(_invocation with { Type = EventType.Fail, Error = HistoryEvent.CasMiss, Observed = ValueOf.Any(observed) });

    /// <summary>The result is unknown: the call may have happened, may still happen, or may never happen.</summary>
    public void Unknown(string reason) => End(_invocation with { Type = EventType.Info, Error = reason });

    internal void EndCas(object? result)
    {
        if (result is not bool succeeded)
            throw new ArgumentException($"a compare-and-set must return a bool, not {result?.GetType().Name ?? "null"}");
        if (succeeded)
            Ok();
        else
            Miss();
    }

    /// <summary>Runs the operation, and ends the call when it returns, or when the task that it returns completes.</summary>
    /// <param name="end">Ends the call with its result; null if the result does not matter.</param>
    internal T Run<T>(Func<T> operation, Action<object?>? end)
    {
        T result;
        try
        {
            result = operation();
        }
        catch (Exception thrown)
        {
            Unknown(thrown.Message);
            throw;
        }

        var type = typeof(T);
        if (end is null && result is Task task && type == typeof(Task))
            return (T)(object)AwaitAsync(task);
        if (end is null && result is ValueTask valueTask)
            return (T)(object)new ValueTask(AwaitAsync(valueTask.AsTask()));
        if (ValueOf.IsMadeFrom(type, typeof(Task<>)))
            return Invoke(nameof(AwaitResultAsync));
        if (ValueOf.IsMadeFrom(type, typeof(ValueTask<>)))
            return Invoke(nameof(AwaitValueAsync));
        EndWith(result, end);
        return result;

        // Reflection is needed, because the type of the task's result is not a type parameter here.
        T Invoke(string method) => (T)typeof(RecordedCall).GetMethod(method, BindingFlags.Instance | BindingFlags.NonPublic)!
            .MakeGenericMethod(type.GenericTypeArguments).Invoke(this, [result, end])!;
    }

    private async Task AwaitAsync(Task task)
    {
        try
        {
            await task.ConfigureAwait(false);
        }
        catch (Exception thrown)
        {
            Unknown(thrown.Message);
            throw;
        }

        Ok();
    }

    private Task<T> AwaitResultAsync<T>(Task<T> task, Action<object?>? end) => AwaitValueAsync(new ValueTask<T>(task), end).AsTask();

    private async ValueTask<T> AwaitValueAsync<T>(ValueTask<T> task, Action<object?>? end)
    {
        T result;
        try
        {
            result = await task.ConfigureAwait(false);
        }
        catch (Exception thrown)
        {
            Unknown(thrown.Message);
            throw;
        }

        EndWith(result, end);
        return result;
    }

    private void EndWith(object? result, Action<object?>? end)
    {
        if (result?.GetType().GetMethod(nameof(Task.GetAwaiter), Type.EmptyTypes) is not null)
        {
            throw new ArgumentException(
                $"the {_invocation.F} returned a {result.GetType().Name}: await it in an async lambda, and return its result");
        }

        if (end is null)
            Ok();
        else
            end(result);
    }

    private void End(HistoryEvent completion)
    {
        if (Interlocked.Exchange(ref _isOver, 1) != 0)
            throw new InvalidOperationException($"the {_invocation.F} by process {_invocation.Process} has already ended: end it once");
        _recording.Complete(completion, _ended);
    }
}
