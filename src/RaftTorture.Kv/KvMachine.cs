namespace RaftTorture.Kv;

/// <summary>
/// The replicated state machine: the keys, and the last reply of each session. Servers that apply the same commands in the same order have
/// the same state and the same <see cref="StateHash"/>.
/// </summary>
public sealed class KvMachine
{
    private const byte TimeKind = 3;

    private readonly KeyTable _keys;
    private readonly SessionTable _sessions;

    public KvMachine()
        : this(new KeyTable(), new SessionTable(), timeMs: 0)
    {
    }

    internal KvMachine(KeyTable keys, SessionTable sessions, long timeMs)
    {
        _keys = keys;
        _sessions = sessions;
        TimeMs = timeMs;
    }

    /// <summary>Log time in milliseconds: the latest timestamp of any applied command.</summary>
    public long TimeMs { get; private set; }

    /// <summary>A hash of keys, sessions and time. It is the same on every platform; see <see cref="ItemHash"/>.</summary>
    public ulong StateHash
    {
        get
        {
            var time = new ItemHash(TimeKind);
            time.Add(TimeMs);
            return unchecked(_keys.Hash + _sessions.Hash + time.Value);
        }
    }

    /// <summary>A hash of the keys alone, without sessions and time.</summary>
    public ulong DataHash => _keys.Hash;

    /// <summary>Restores the state from a snapshot.</summary>
    /// <param name="blocks">The bytes from <see cref="KvSnapshot.Blocks"/>, split in any way.</param>
    /// <exception cref="FormatException">The bytes are not exactly one snapshot. The message says where and why.</exception>
    public static KvMachine Restore(IEnumerable<ReadOnlyMemory<byte>> blocks) => SnapshotReader.Read(blocks);

    /// <summary>Applies a committed command. A command in a session is executed once; retries get the stored reply.</summary>
    /// <param name="index">Index of the log entry.</param>
    /// <param name="timeMs">The leader's timestamp in the entry. Log time never decreases, whatever a leader's clock says.</param>
    public KvResult Apply(long index, long timeMs, LogCommand command)
    {
        TimeMs = Math.Max(TimeMs, timeMs);
        _sessions.Expire(TimeMs);
        return command switch
        {
            LogCommand.InSession inSession => ApplyInSession(inSession),
            LogCommand.Once once => KvExecution.Execute(once.Command, _keys),
            LogCommand.OpenSession open => OpenSession(index, open.TtlMs),
            LogCommand.CloseSession close => _sessions.Remove(close.Session) ? new KvResult.Done(null) : new KvResult.SessionExpired(),
        };
    }

    /// <summary>
    /// The value of a key, or null if it is absent. The caller must make sure that the state is recent enough (ReadIndex).
    /// </summary>
    public string? Read(string key) => _keys.Get(key);

    /// <summary>
    /// An immutable copy of the current state. It costs time for each key written since the last copy, and nothing for later writes.
    /// </summary>
    public KvSnapshot Freeze() => new(TimeMs, _sessions.Freeze(), _keys.Freeze(), StateHash);

    private KvResult.SessionOpened OpenSession(long index, long ttlMs)
    {
        _sessions.Set(Session.Opened(index, ttlMs, TimeMs));
        return new KvResult.SessionOpened(index);
    }

    private KvResult ApplyInSession(LogCommand.InSession command)
    {
        if (_sessions.Find(command.Session) is not { } session)
            return new KvResult.SessionExpired();
        if (command.Sequence <= session.LastSequence)
        {
            _sessions.Set(session.Used(TimeMs));
            return command.Sequence == session.LastSequence && session.LastReply is { } reply ? reply : new KvResult.StaleSequence(session.LastSequence);
        }

        var result = KvExecution.Execute(command.Command, _keys);
        _sessions.Set(session.Answered(TimeMs, command.Sequence, result));
        return result;
    }
}
