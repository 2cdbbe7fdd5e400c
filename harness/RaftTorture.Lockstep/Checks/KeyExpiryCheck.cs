using RaftTorture.Checking.Histories;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>Lets the keys of an aged cluster expire, and finds those that do although the target file does not say so.</summary>
/// <remarks>
/// The history gets a delete with an unknown outcome for each such key. The key may therefore vanish once, on all nodes. A key that only
/// some nodes have lost is read again after it was absent, which is still a violation.
/// </remarks>
internal sealed class KeyExpiryCheck(Conductor c)
{
    public static readonly CheckDefinition Definition = CheckDefinition.Optional(
        "expired-keys", "whether keys outlast a long uptime", "Keys vanish as the cluster ages", Harm.WrongData, RuleOutcome.Replicas);

    /// <summary>A key this close to its TTL may expire during the final checks.</summary>
    private const long MarginSeconds = 600;

    private readonly Dictionary<string, long> _writtenAtNs = [];
    private string[] _expirable = [];

    private long NowNs => c.All.Max(node => node.ClockNs);

    /// <summary>Notes the age of the keys that were written since the last call.</summary>
    public void NoteWrites()
    {
        foreach (var key in c.Chains.Keys.Concat(c.Clients.Keys))
            _writtenAtNs.TryAdd(key, NowNs);
    }

    /// <summary>Call it after the ageing, and before the keys are read.</summary>
    public void AllowExpiry()
    {
        var ttlNs = ((c.Abilities.KeyTtlSeconds ?? 0) - MarginSeconds) * 1000 * MsNs;
        _expirable = [.. _writtenAtNs.Where(written => NowNs - written.Value >= ttlNs).Select(written => written.Key)];
        foreach (var key in _expirable)
            c.Cluster.RecordPossibleExpiry(key);
    }

    /// <summary>Call it after the keys were read on all nodes.</summary>
    /// <param name="age">Such as "25 hours".</param>
    /// <returns>Null unless keys are gone on all nodes, and the target file has no TTL.</returns>
    public string? FindLoss(string age)
    {
        var reads = c.Cluster.History.Where(e => e is { Type: EventType.Ok, F: Functions.Read }).ToLookup(e => e.Key, e => e.Value);
        var gone = _expirable.Count(key => reads[key].Any(value => value is not Value.Nil) && reads[key].Last() is Value.Nil);
        return gone == 0 || c.Abilities.KeyTtlSeconds is not null || LeaderReadCheck.HasViolation(c) ? null
            : $"after the cluster had aged by {age}, {gone} of {_expirable.Length} keys were gone on all nodes";
    }
}
