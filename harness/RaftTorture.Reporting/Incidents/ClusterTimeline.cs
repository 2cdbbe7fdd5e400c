namespace RaftTorture.Reporting.Incidents;

/// <summary>The time in which a node claimed to lead, from the first poll that showed it until a poll or a crash ended it.</summary>
/// <param name="Term">0 if the system reports none.</param>
internal sealed record LeaderPeriod(string Node, long Term, long StartNs, long EndNs)
{
    /// <summary>The earliest time at which it may have been elected: after the last poll that showed it in another role or term.</summary>
    public long EarliestNs { get; init; } = StartNs - ClusterTimeline.PollDelayNs;

    /// <summary>The last time at which it was certainly the leader.</summary>
    public long LastSeenNs { get; init; } = EndNs;

    /// <summary>Such as " in term 4"; empty without terms.</summary>
    public string InTerm => Term > 0 ? $" in term {Term}" : "";
}

/// <summary>Who led, and who could reach whom, at any moment of a recorded run.</summary>
internal sealed class ClusterTimeline
{
    public const long SecondNs = 1_000_000_000;

    /// <summary>A new leader may have led for this long before a poll showed it.</summary>
    public const long PollDelayNs = 300_000_000;

    /// <summary>A follower that hears from its leader for this long has had the time to catch up.</summary>
    public const long CatchUpNs = 300_000_000;

    private const long StepNs = 10_000_000;

    private readonly RunRecord _run;
    private readonly int _voters;
    private readonly ILookup<string, FaultPeriod> _stops;
    private readonly ILookup<Link, FaultPeriod> _cuts;
    private readonly HashSet<(string Node, long Term)> _terms;

    public ClusterTimeline(RunSummary summary)
    {
        _run = summary.Record;
        _voters = _run.VoterCount;
        _terms = [.. _run.Statuses.Select(span => (span.Node, span.Term))];
        var confirmed = summary.Faults.Where(fault => fault.IsConfirmed).ToList();
        Crashes = confirmed.FindAll(fault => fault.Kind is FaultKind.Kill or FaultKind.Power);
        _stops = Crashes.Concat(confirmed.Where(fault => fault.Kind == FaultKind.Pause))
            .SelectMany(fault => fault.Nodes.Select(node => (node, fault))).ToLookup(each => each.node, each => each.fault);
        _cuts = confirmed.SelectMany(fault => fault.Links.Select(link => (link, fault))).ToLookup(each => each.link, each => each.fault);
        Leaders = [.. (_run.Statuses.IsEmpty ? FromLeaders() : FromStatuses()).Select(UntilCrash).OrderBy(period => period.StartNs)];
    }

    /// <summary>The periods of leadership, in the order of their start.</summary>
    public List<LeaderPeriod> Leaders { get; }

    /// <summary>Kills and power cuts, in the order of time.</summary>
    public List<FaultPeriod> Crashes { get; }

    /// <summary>The last leader that had been seen by then.</summary>
    public LeaderPeriod? LeaderAt(long atNs) => Leaders.FindLast(period => period.StartNs <= atNs);

    /// <summary>Returns the period of leadership in which a node received or answered a request; null if it was a follower.</summary>
    public LeaderPeriod? PeriodOf(string? node, long startNs, long endNs) =>
        Leaders.FindLast(period => period.Node == node && period.EarliestNs <= endNs && period.EndNs >= startNs)
        ?? (IsOnlyVoter(node) ? Leaders.Find(period => period.EndNs >= startNs) : null);

    /// <summary>Whether a node is the only one that votes. It is never a follower, even if no poll saw it lead at that moment.</summary>
    public bool IsOnlyVoter(string? node) => _voters == 1 && Leaders.Exists(period => period.Node == node);

    /// <summary>Whether a node has led since its last crash, and the system would not have reported that it stepped down.</summary>
    public bool MayStillLead(string node, long atNs) => IsOnlyVoter(node) || (_run.KnowsOnlyLeaders
        && Leaders.FindLast(period => period.Node == node && period.StartNs <= atNs) is { } led
        && !Crashes.Exists(crash => crash.Nodes.Contains(node) && crash.InForceNs > led.StartNs && crash.InForceNs <= atNs));

    /// <summary>The first other node that was seen to lead after a leader, and by the given time.</summary>
    public LeaderPeriod? SuccessorOf(LeaderPeriod old, long byNs) =>
        Leaders.Find(next => next.StartNs > old.StartNs && next.StartNs <= byNs && next.Node != old.Node && next.Term >= old.Term);

    /// <summary>Whether one of two nodes was stopped, or a link between them was cut, throughout an interval.</summary>
    /// <remarks>
    /// The recorded time of a fault includes the probes before and after it, so the fault is assumed to begin in the middle.
    /// </remarks>
    public bool WereApart(string one, string other, long startNs, long endNs) =>
        Between(one, other).Any(fault => (fault.StartNs + fault.InForceNs) / 2 <= startNs && fault.HealNs >= endNs);

    /// <summary>The number of nodes that a node could reach during an interval, including itself.</summary>
    public int Reach(string node, long startNs, long endNs) =>
        _run.Plan.Nodes.Count(other => other == node || !WereApart(node, other, startNs, endNs));

    /// <summary>Whether a node could not reach a majority during an interval, even if all the nodes that it reached are voters.</summary>
    public bool LackedMajority(string node, long startNs, long endNs) => !MayBeMajority(Reach(node, startNs, endNs));

    /// <summary>Whether a node reached a majority during an interval, whichever nodes are the voters.</summary>
    public bool ReachedMajority(string node, long startNs, long endNs) => IsMajority(Reach(node, startNs, endNs));

    /// <summary>Whether a node reached a majority at a moment, counting even the faults that were still being applied.</summary>
    public bool HadMajority(string node, long atNs) => IsMajority(Undisturbed(node, atNs));

    /// <summary>Like <see cref="HadMajority"/>, but assumes that the nodes that it reached are voters.</summary>
    public bool MayHaveHadMajority(string node, long atNs) => MayBeMajority(Undisturbed(node, atNs));

    /// <summary>How long a node could hear from another node that was the leader, up to <see cref="CatchUpNs"/>.</summary>
    public long ContactNs(string node, long startNs, long endNs)
    {
        var contactNs = 0L;
        for (var atNs = startNs; atNs < endNs && contactNs < CatchUpNs; atNs += StepNs)
        {
            var leader = LeaderAt(atNs);
            if (leader?.EndNs >= atNs && leader.Node != node && MayHaveFollowed(node, leader) && !CannotHear(leader.Node, atNs))
                contactNs += StepNs;
        }

        return contactNs;

        bool CannotHear(string leader, long atNs) => _stops[node].Concat(_stops[leader]).Concat(_cuts[new(leader, node)])
            .Any(fault => fault.StartNs <= atNs && atNs <= fault.HealNs);
    }

    /// <summary>Whether a node certainly had enough time to catch up with another node that was the leader.</summary>
    public bool HasFollowed(string node, long startNs, long endNs) => Leaders.Exists(leader => leader.Node != node
        && ContactNs(node, Math.Max(startNs, leader.StartNs), Math.Min(endNs, leader.LastSeenNs)) >= CatchUpNs);

    /// <summary>
    /// Whether this many nodes are certainly a majority. A run records only the number of voters, so all non-voters may be among them.
    /// </summary>
    private bool IsMajority(int nodes) => MayBeMajority(nodes - (_run.Plan.Nodes.Length - _voters));

    private bool MayBeMajority(int nodes) => 2 * nodes > _voters;

    private int Undisturbed(string node, long atNs) => _run.Plan.Nodes.Count(
        other => other == node || !Between(node, other).Any(fault => fault.StartNs <= atNs && atNs <= fault.HealNs));

    /// <summary>
    /// Whether a node may have followed a leader. An open link proves no contact: a node that reported only earlier terms has not.
    /// </summary>
    private bool MayHaveFollowed(string node, LeaderPeriod leader) => _run.KnowsOnlyLeaders || _terms.Contains((node, leader.Term))
        || !_run.Statuses.Any(span => span.Node == node && span.Term < leader.Term && span.LastNs >= leader.StartNs);

    private IEnumerable<FaultPeriod> Between(string one, string other) =>
        _stops[one].Concat(_stops[other]).Concat(_cuts[new(one, other)]).Concat(_cuts[new(other, one)]);

    private IEnumerable<LeaderPeriod> FromStatuses() =>
        from spans in _run.Statuses.GroupBy(span => span.Node, (_, spans) => spans.ToList())
        from each in spans.Index()
        let span = each.Item
        where span.IsLeader
        select new LeaderPeriod(span.Node, span.Term, span.FirstNs, spans.ElementAtOrDefault(each.Index + 1)?.FirstNs ?? long.MaxValue)
        {
            EarliestNs = Math.Clamp(
                spans.ElementAtOrDefault(each.Index - 1)?.LastNs ?? span.FirstNs, span.FirstNs - SecondNs, span.FirstNs - PollDelayNs),
            LastSeenNs = span.LastNs,
        };

    /// <summary>
    /// Derives the periods for runs of earlier versions, which recorded only new leaders and who claimed to lead. A paused node claims
    /// nothing, but may still be the leader.
    /// </summary>
    private IEnumerable<LeaderPeriod> FromLeaders() => _run.Leaders.Where(leader => !leader.IsInferred)
        .Select((leader, i) => new LeaderPeriod(
            leader.Node,
            leader.Term,
            leader.TimeNs,
            _run.Claims.IsEmpty ? _run.Leaders.ElementAtOrDefault(i + 1)?.TimeNs ?? long.MaxValue : EndOfClaim(leader)));

    private long EndOfClaim(LeaderSeen leader)
    {
        var endNs = _run.Claims.FirstOrDefault(claims => claims.TimeNs > leader.TimeNs && !claims.Nodes.Contains(leader.Node))?.TimeNs;
        var pause =
            _stops[leader.Node].FirstOrDefault(fault => fault.Kind == FaultKind.Pause && fault.StartNs <= endNs && endNs <= fault.EndNs);
        return pause?.EndNs + PollDelayNs ?? endNs ?? long.MaxValue;
    }

    private LeaderPeriod UntilCrash(LeaderPeriod period) =>
        _stops[period.Node].FirstOrDefault(fault => fault.Kind != FaultKind.Pause && fault.InForceNs > period.StartNs) is { } crash
            ? period with { EndNs = Math.Min(period.EndNs, crash.InForceNs) }
            : period;
}
