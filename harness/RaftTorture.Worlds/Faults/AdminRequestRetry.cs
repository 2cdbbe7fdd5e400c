using RaftTorture.Kv.Api;
using RaftTorture.Running.Lockstep;

namespace RaftTorture.Worlds.Faults;

/// <summary>Repeats an administrative request until its effect is observed, and records the replies as evidence.</summary>
/// <remarks>
/// A cluster may have no leader at the moment, or be busy with another change, so the request is repeated as long as there is progress. It
/// is abandoned when progress stops, because no other fault starts or heals meanwhile, and the request may depend on a heal.
/// </remarks>
internal sealed class AdminRequestRetry
{
    private static readonly TimeSpan DefaultStallTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MinTotalTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly TimeSpan _stallTimeout;
    private readonly TimeSpan _start = StepClock.Now;
    private readonly List<(string Words, int Times)> _replies = [];
    private TimeSpan _lastProgress = StepClock.Now;
    private object? _state;
    private string? _missing;

    private AdminRequestRetry(TimeSpan stallTimeout) => _stallTimeout = stallTimeout;

    /// <summary>Repeats an attempt until it returns an effect or there is no more progress.</summary>
    /// <param name="stallTimeout">How long there may be no progress; 2 s by default.</param>
    public static async Task<FaultEffect> RunAsync(Func<AdminRequestRetry, Task<FaultEffect?>> tryAsync, CancellationToken cancellation, TimeSpan? stallTimeout = null)
    {
        var retry = new AdminRequestRetry(stallTimeout ?? DefaultStallTimeout);
        while (true)
        {
            var effect = await tryAsync(retry);
            if (effect is null && retry.HasStalled)
                effect = new FaultEffect(
                    false, $"not confirmed within {retry.ElapsedMs:0} ms{(retry._missing is null ? "" : $": {retry._missing}")}");
            if (effect is not null)
                return effect with { Evidence = retry.WithReplies(effect.Evidence) };
            await StepClock.DelayAsync(Pause, cancellation);
        }
    }

    public double ElapsedMs => (StepClock.Now - _start).TotalMilliseconds;

    private bool HasStalled => StepClock.Now - _lastProgress > _stallTimeout
        || (StepClock.Now - _start is var elapsed && elapsed > MinTotalTimeout && elapsed > 1.5 * _stallTimeout);

    /// <summary>Reports the current state of the request. A state that differs from the last one counts as progress.</summary>
    /// <param name="lack">What is still missing in this state. It appears in the evidence if the request is abandoned.</param>
    public void ReportProgress(object state, string? lack = null)
    {
        _missing = lack;
        if (!state.Equals(_state))
            _lastProgress = StepClock.Now;
        _state = state;
    }

    public void Record(string words)
    {
        if (_replies is [.., var (last, times)] && last == words)
            _replies[^1] = (last, times + 1);
        else
            _replies.Add((words, 1));
    }

    public void Record(string node, string request, AdminReply reply) => Record($"{node} on {request}: {Words(reply)}");

    private static string Words(AdminReply reply) => reply switch
    {
        AdminReply.Ok => "ok",
        AdminReply.NotLeader notLeader => $"not the leader, which is {notLeader.Leader ?? "unknown"}",
        AdminReply.Refused refused => $"refused, {refused.Reason}",
        AdminReply.BadRequest bad => $"bad request, {bad.Reason}",
        AdminReply.Unknown unknown => $"unknown, {unknown.Reason}",
    };

    private string WithReplies(string evidence) =>
        string.Join("; ", _replies.Select(reply => reply.Times == 1 ? reply.Words : $"{reply.Words} ({reply.Times} times)").Prepend(evidence));
}

/// <summary>
/// Waits for the effect of an accepted request, and learns from earlier requests how long to wait. The wait must be short, because no other
/// fault starts meanwhile.
/// </summary>
/// <param name="usual">The shortest wait.</param>
/// <param name="max">The wait for the first requests, while nothing is known.</param>
internal sealed class EffectDelay(TimeSpan usual, TimeSpan max)
{
    private const int MaxLongWaits = 2;

    private readonly Lock _gate = new();
    private TimeSpan? _longest;
    private int _misses;

    /// <summary>Polls until the effect is observed or the wait times out.</summary>
    /// <returns>The effect; null if it was not observed.</returns>
    public async Task<T?> AwaitAsync<T>(Func<Task<T?>> seekAsync, CancellationToken cancellation) where T : class
    {
        var start = StepClock.Now;
        var limit = 2 * _longest ?? (_misses < MaxLongWaits ? max : usual);
        limit = limit > usual ? limit : usual;
        T? effect;
        while ((effect = await seekAsync()) is null && StepClock.Now - start is var waited && waited < limit)
            await StepClock.DelayAsync(TimeSpan.FromMilliseconds(10) + (waited / 20), cancellation);
        lock (_gate)
        {
            if (effect is null)
                _misses++;
            else if (!(StepClock.Now - start < _longest))
                _longest = StepClock.Now - start;
        }

        return effect;
    }
}
