namespace RaftTorture.Systems.Described;

/// <summary>
/// Tracks which fields of a target file can be read from the responses of a run, so that one that never works is reported.
/// </summary>
/// <remarks>
/// One answer without a field proves nothing: the node may be starting, a follower may only point to its leader, and some encoders leave
/// out a zero. Called from many threads.
/// </remarks>
internal sealed class DescriptionMonitor
{
    /// <summary>
    /// A leader that omits a field in this many consecutive responses makes it unreadable, even if other responses had it.
    /// </summary>
    private const int MaxMisses = 3;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _readWhereRequired = [], _readElsewhere = [];
    private readonly Dictionary<(string Field, string Node), (int Count, string Why)> _misses = [];
    private bool _hasServed, _hasFollowedRedirect, _hasAskedForSnapshot, _hasReadSnapshot;
    private string? _lostRedirect, _selfRedirect, _ignoredAnswer, _missingSnapshot;

    /// <summary>A sentence for each field that cannot be read, with an answer that should have it.</summary>
    public IReadOnlyList<string> UnreadableFields
    {
        get
        {
            lock (_gate)
            {
                return
                [
                    .. _misses.Where(miss => miss.Value.Count >= MaxMisses || !_readWhereRequired.Contains(miss.Key.Field))
                        .DistinctBy(miss => miss.Key.Field)
                        .Select(miss => miss.Value.Why)
                        .Order(StringComparer.Ordinal),
                ];
            }
        }
    }

    /// <inheritdoc cref="ICluster.IgnoredAnswers"/>
    public IReadOnlyList<string> IgnoredAnswers
    {
        get
        {
            lock (_gate)
                return [.. new[] { _ignoredAnswer, _missingSnapshot }.OfType<string>()];
        }
    }

    /// <summary>Says that a node redirected to itself, or that no redirect could be followed; otherwise null.</summary>
    public string? RedirectNotice
    {
        get
        {
            lock (_gate)
            {
                if (_selfRedirect is not null)
                {
                    return $"some outcomes are unknown, because {_selfRedirect}. If that response means success, put the 'ok' rule "
                        + "first. If the system numbers its nodes from 0, add 'decode: index'";
                }

                return _hasFollowedRedirect || _lostRedirect is null
                    ? null
                    : $"no redirect could be followed, so redirects count as failures: {_lostRedirect}. The 'value' of the rule, or "
                        + "else the Location header, must contain a node's URL, address, name or number "
                        + "(or its index, with 'decode: index')";
            }
        }
    }

    /// <summary>Records whether an answer has a field.</summary>
    /// <param name="field">As messages name it, such as <c>'term' of 'leader'</c>.</param>
    /// <param name="isRequired">Whether this answer must have it, as that of a leader must.</param>
    /// <param name="quote">The answer, for messages.</param>
    /// <returns>A message about the missing field, if it is required or similar responses have had it before; otherwise null.</returns>
    public string? Record(string field, string node, bool isRead, bool isRequired, Func<string> quote)
    {
        lock (_gate)
        {
            if (isRead)
            {
                (isRequired ? _readWhereRequired : _readElsewhere).Add(field);
                if (_readWhereRequired.Contains(field))
                    _misses.Remove((field, node));
                return null;
            }

            if (!isRequired && !_readElsewhere.Contains(field))
                return null;
            var why = Describe(field, node, quote());
            if (isRequired)
                _misses[(field, node)] = (_misses.GetValueOrDefault((field, node)).Count + 1, why);
            return why;
        }
    }

    /// <summary>Records a field that nodes may lack for a time, so that it is unreadable only if no answer ever has it.</summary>
    public void RecordUntilRead(string field, string node, bool isRead, Func<string> quote)
    {
        lock (_gate)
        {
            if (_readWhereRequired.Contains(field))
                return;
            Record(field, node, isRead, isRequired: true, quote);
            foreach (var key in isRead ? _misses.Keys.Where(key => key.Field == field).ToArray() : [])
                _misses.Remove(key);
        }
    }

    /// <summary>Records the first answer that was ignored because it does not give the status of the queried node.</summary>
    public void RecordIgnoredAnswer(string why)
    {
        lock (_gate)
            _ignoredAnswer ??= why;
    }

    /// <summary>Records that a node has accepted a snapshot command. Until then, a status may omit the snapshot index.</summary>
    public void RecordSnapshotCommand()
    {
        lock (_gate)
            _hasAskedForSnapshot = true;
    }

    /// <inheritdoc cref="Record" path="/param"/>
    public void RecordSnapshotField(string field, NodeStatus status, Func<string> quote)
    {
        lock (_gate)
        {
            _hasReadSnapshot |= status.SnapshotIndex is not null;
            _missingSnapshot = _hasReadSnapshot || !_hasAskedForSnapshot ? null : _missingSnapshot ?? Describe(field, status.Node, quote());
        }
    }

    /// <summary>
    /// Records that an operation has succeeded. Until then there may be no leader, so a redirect that names no node is excused.
    /// </summary>
    public void RecordSuccess()
    {
        lock (_gate)
            _hasServed = true;
    }

    /// <param name="whyLost">Null if the redirect names a node.</param>
    public void RecordRedirect(string? whyLost)
    {
        lock (_gate)
        {
            _hasFollowedRedirect |= whyLost is null;
            _lostRedirect ??= _hasServed ? whyLost : null;
        }
    }

    public void RecordSelfRedirect(string why)
    {
        lock (_gate)
            _selfRedirect ??= why;
    }

    public static string Describe(string field, string node, string answer) =>
        $"{field} cannot be read in the answer of {node}: {answer}";
}
