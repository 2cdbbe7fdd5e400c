namespace RaftTorture.Running;

/// <summary>Waits with a time limit.</summary>
public static class Waits
{
    /// <summary>Returns a source that is cancelled with the token, or after the timeout.</summary>
    public static CancellationTokenSource WithTimeout(this CancellationToken cancellation, TimeSpan timeout)
    {
        var source = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        source.CancelAfter(timeout);
        return source;
    }

    /// <summary>Waits for a task to end in any way, without throwing its exception.</summary>
    /// <returns>False if it is still running after the timeout.</returns>
    public static async Task<bool> EndsWithinAsync(this Task task, TimeSpan timeout)
    {
        await task.WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    /// <summary>Polls a condition, at least once.</summary>
    /// <returns>False if it is still false after the timeout.</returns>
    public static async Task<bool> UntilAsync(Func<Task<bool>> isMet, TimeSpan timeout, TimeSpan interval, CancellationToken cancellation)
    {
        for (var start = Stopwatch.GetTimestamp(); !await isMet(); await Task.Delay(interval, cancellation))
        {
            if (Stopwatch.GetElapsedTime(start) > timeout)
                return false;
        }

        return true;
    }

    /// <inheritdoc cref="UntilAsync(Func{Task{bool}}, TimeSpan, TimeSpan, CancellationToken)"/>
    public static Task<bool> UntilAsync(Func<bool> isMet, TimeSpan timeout, TimeSpan interval, CancellationToken cancellation) =>
        UntilAsync(() => Task.FromResult(isMet()), timeout, interval, cancellation);
}
