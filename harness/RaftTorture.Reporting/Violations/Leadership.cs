namespace RaftTorture.Reporting.Violations;

/// <summary>
/// Describes who was the leader at a moment of a run. That is known only from polls, so the text says what was seen, not when elections
/// ended.
/// </summary>
internal sealed class Leadership(RunSummary summary, long atNs)
{
    /// <summary>A node that lost the leadership longer ago, and was not paused since, answers like any follower.</summary>
    private const long RecentNs = 2_000_000_000;

    /// <summary>A new leader may have led for this long before a poll showed it.</summary>
    private const long PollDelayNs = 500_000_000;

    private readonly LeaderSeen[] _leaders = [.. summary.Record.Leaders.Where(leader => leader.TimeNs <= atNs && !leader.IsInferred)];

    /// <summary>Null if the run did not record claims.</summary>
    private readonly string[]? _claims = summary.Record.Claims.LastOrDefault(claims => claims.TimeNs <= atNs)?.Nodes.ToArray();

    /// <summary>The last leader that was seen; null if there was none.</summary>
    public string? Last => _leaders.LastOrDefault()?.Node;

    /// <summary>The last leader, and all nodes that claimed to lead.</summary>
    public IEnumerable<string> Nodes => (_claims ?? []).Append(Last).OfType<string>();

    /// <summary>The node with its role, and who else led, such as "n2, a follower; n3 was the leader".</summary>
    public string Describe(string node)
    {
        if (Role(node) is { } role)
            return node + role;
        return Last is null ? node
            : _claims is { Length: > 1 } ? $"{node}, a follower, while {Rivals()}"
            : $"{node}, a follower; {(IsLeading(Last) ? $"{Last} was the leader" : $"the last leader was {Last}")}";
    }

    /// <returns>What follows the name of the node; null for a follower, and if no leader was seen.</returns>
    public string? Role(string node)
    {
        if (_claims is { Length: > 1 } && _claims.Contains(node))
            return $", while {Rivals()}";
        if (node == Last)
            return IsLeading(node) ? ", the leader" : ", the last known leader";
        if (_claims?.Contains(node) is true)
            return ", which claimed to lead";
        var next = summary.Record.Leaders.ElementAtOrDefault(_leaders.Length);
        if (next is { IsInferred: false } && next.Node == node && next.TimeNs - atNs <= PollDelayNs)
            return $", which was seen to lead {Duration.Of(next.TimeNs - atNs)} later";
        var led = Array.FindLastIndex(_leaders, leader => leader.Node == node);
        return led >= 0 && MayStillLead(node, _leaders[led + 1].TimeNs)
            ? $", a former leader ({Last} was first seen to lead {Duration.Of(atNs - _leaders[^1].TimeNs)} earlier)"
            : null;
    }

    /// <summary>Lists the nodes that claimed to lead, with their terms, because leaders of different terms are normal.</summary>
    private string Rivals() =>
        $"{FaultWords.Listed([.. _claims!.Select(WithTerm)])} {(_claims!.Length == 2 ? "both" : "all")} claimed to lead";

    private string WithTerm(string node)
    {
        var reported = summary.Record.Statuses.LastOrDefault(span => span.Node == node && span.IsLeader && span.FirstNs <= atNs)?.Term;
        return (reported ?? _leaders.LastOrDefault(leader => leader.Node == node)?.Term) is > 0 and var term
            ? $"{node} (term {term})"
            : node;
    }

    private bool IsLeading(string node) => _claims?.Contains(node) ?? !summary.Faults.Any(fault =>
        fault.Kind is FaultKind.Kill or FaultKind.Power && fault.InForceNs <= atNs && fault.HealNs >= atNs && Hits(fault, node));

    /// <summary>Whether a node may not know yet that it was replaced.</summary>
    private bool MayStillLead(string node, long replacedNs) => _claims is null || atNs - replacedNs <= RecentNs
        || summary.Faults.Any(fault =>
            fault.Kind == FaultKind.Pause && Hits(fault, node) && fault.StartNs <= atNs && atNs - fault.EndNs <= RecentNs);

    private static bool Hits(FaultPeriod fault, string node) => fault.Nodes.Contains(node);
}
