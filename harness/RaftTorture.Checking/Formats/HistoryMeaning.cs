namespace RaftTorture.Checking.Formats;

/// <summary>The meaning of a read that returned null.</summary>
public enum NullRead
{
    /// <summary>The key was absent.</summary>
    Absent,

    /// <summary>The result of the read is unknown, as in Knossos' test data.</summary>
    Unknown,
}

/// <summary>The meaning of a failed cas without a reason.</summary>
public enum CasFail
{
    /// <summary>It found another value than expected and does not report it, as in Porcupine's etcd logs.</summary>
    Miss,

    /// <summary>It had no effect and proves nothing, because it may have been rejected, as in Knossos.</summary>
    Never,
}

/// <summary>
/// How to interpret events that tools record differently. Each choice can change the verdict: a cas that found another value constrains the
/// state, a rejected cas does not. RaftTorture's own histories use <c>cas-miss</c> and are unambiguous.
/// </summary>
public sealed record HistoryMeaning(NullRead NullRead, CasFail CasFail)
{
    /// <summary>The meaning of RaftTorture's own histories.</summary>
    public static readonly HistoryMeaning Default = new(NullRead.Absent, CasFail.Never);

    /// <summary>A description for the output, which is shown with every verdict.</summary>
    public string Words =>
        $"null reads mean {(NullRead == NullRead.Absent ? "absent" : "unknown")}, "
        + $"failed cas without {HistoryEvent.CasMiss} {(CasFail == CasFail.Miss ? "counts as rejected" : "never happened")}"
        + (this == Default ? " (defaults)" : "");

    /// <remarks>A versioned register reads [null, null] for null.</remarks>
    /// <returns>The events with this interpretation made explicit, in the same number and order.</returns>
    public IReadOnlyList<HistoryEvent> Apply(IReadOnlyList<HistoryEvent> events) => this == Default ? events : [.. events.Select(Spell)];

    private HistoryEvent Spell(HistoryEvent e) => e switch
    {
        { Type: EventType.Ok, F: "read" or "get" or Spellings.FinalRead, Value: Value.Nil or Value.Items { Span: [Value.Nil, Value.Nil] } }
            when NullRead == NullRead.Unknown => e with { Type = EventType.Info, Error = "null-read" },
        { Type: EventType.Fail, F: "cas", Error: null } when CasFail == CasFail.Miss => e with { Error = HistoryEvent.CasMiss },
        _ => e,
    };
}
