namespace RaftTorture.Kv;

/// <summary>The open sessions by number, with a queue of their expiry times.</summary>
internal sealed class SessionTable
{
    private const int MaxEntriesPerSession = 4;

    private readonly ImmutableSortedDictionary<long, Session>.Builder _sessions = ImmutableSortedDictionary.CreateBuilder<long, Session>();

    /// <summary>Sessions by the earliest log time at which they can expire. A session that was used since is checked again later.</summary>
    /// <remarks>Derived from the sessions. It is not part of the state, and is rebuilt from a snapshot.</remarks>
    private readonly PriorityQueue<long, long> _expiries = new();

    public ulong Hash { get; private set; }

    public Session? Find(long number) => _sessions.GetValueOrDefault(number);

    /// <summary>Adds or replaces a session. Its expiry time never decreases.</summary>
    public void Set(Session session)
    {
        if (Find(session.Number) is { } old)
            Hash = unchecked(Hash - old.Hash);
        else
            _expiries.Enqueue(session.Number, session.ExpiresAtMs);
        _sessions[session.Number] = session;
        Hash = unchecked(Hash + session.Hash);
    }

    /// <summary>Returns false if there is no such session.</summary>
    public bool Remove(long number)
    {
        if (Find(number) is not { } session)
            return false;
        Hash = unchecked(Hash - session.Hash);
        _sessions.Remove(number);
        if (_expiries.Count > MaxEntriesPerSession * (_sessions.Count + 1))
            RebuildExpiries();
        return true;
    }

    /// <summary>Removes expired sessions. Checks only those whose queued time has come.</summary>
    public void Expire(long nowMs)
    {
        while (_expiries.TryPeek(out var number, out var atMs) && atMs <= nowMs)
        {
            _expiries.Dequeue();
            if (Find(number) is not { } session)
                continue; // It was closed before.
            if (session.ExpiresAtMs <= nowMs)
                Remove(number);
            else
                _expiries.Enqueue(number, session.ExpiresAtMs);
        }
    }

    public ImmutableSortedDictionary<long, Session> Freeze() => _sessions.ToImmutable();

    /// <summary>A closed session stays in the queue, possibly for years, so the queue is rebuilt when it gets too long.</summary>
    private void RebuildExpiries()
    {
        _expiries.Clear();
        _expiries.EnqueueRange(_sessions.Values.Select(session => (session.Number, session.ExpiresAtMs)));
    }
}
