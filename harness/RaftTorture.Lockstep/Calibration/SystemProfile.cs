using System.Text.Json;

namespace RaftTorture.Lockstep;

/// <summary>
/// A system's timing, and the behaviours in which correct Raft implementations differ. <see cref="Calibration"/> measures most of it once
/// per validation, and trials add what they observe. The property names are stored as JSON.
/// </summary>
internal sealed record SystemProfile
{
    /// <summary>
    /// Every node times out within this many election timeouts. The measured timeout may be the shortest of a random range.
    /// </summary>
    public const double LongestTimeout = 2.5;

    public const long MsNs = 1_000_000;

    /// <summary>False while the times are still the defaults.</summary>
    public bool IsMeasured { get; init; }

    /// <summary>Until it is measured, a system counts as cheap.</summary>
    public ClusterCost Cost { get; init; } = new(0, 0);

    /// <summary>The time between two messages of an idle leader to a follower.</summary>
    public long HeartbeatNs { get; init; }

    /// <summary>The time from the loss of a leader to the next term, or to the next leader if terms are not known.</summary>
    public long ElectionNs { get; init; } = 1000 * MsNs;

    /// <summary>How far one tick advances a clock: about one heartbeat interval.</summary>
    public long TickNs { get; init; } = 20 * MsNs;

    /// <summary>How far a node's clock advances after a delivery, for systems that poll their sockets or batch messages.</summary>
    public long ReactionNs { get; init; }

    /// <summary>
    /// The time that a leader needs to answer a write when no message is delayed, for example because it applies on a timer.
    /// </summary>
    public long ApplyNs { get; init; }

    /// <summary>The time that a leader and a follower need to reconnect.</summary>
    public long ReconnectNs { get; init; }

    /// <summary>The time after which a leader that hears nobody steps down; null if it never does.</summary>
    public long? StepDownNs { get; init; }

    /// <summary>Whether a leader steps down as soon as it loses its connections, so that setups must delay its messages.</summary>
    public bool StepsDownAtOnce { get; init; }

    /// <summary>
    /// Whether a node campaigns only while its peers keep their links alive, and have lost the leader too. Their clocks must run then.
    /// </summary>
    public bool NeedsKeepalives { get; init; }

    /// <summary>Whether a new leader reports its role only after it has committed an entry of its term.</summary>
    public bool ShowsRoleAfterCommit { get; init; }

    /// <summary>Whether a leader steps down by starting an election, so that its role and its term change together.</summary>
    public bool CampaignsAtStepDown { get; init; }

    /// <summary>
    /// Whether nodes report their current term at once. The term of the last applied entry, or a lagging gauge, proves nothing.
    /// </summary>
    public bool HasTerms { get; init; }

    /// <summary>
    /// The time within which a lagging status shows a new role or term; 0 if it does not lag, or if waiting does not help.
    /// </summary>
    public long StatusLagNs { get; init; }

    /// <summary>A measured status lag so long that a follower could time out during it; 0 if there is none.</summary>
    public long SlowStatusNs { get; init; }

    /// <summary>Why the terms that nodes report are not current; null if they are, or if none is reported.</summary>
    public string? TermProblem { get; init; }

    /// <summary>Evidence that leaders step down without any fault; null if they do not.</summary>
    public string? LeaderProblem { get; init; }

    /// <summary>Whether a node that times out keeps its term until others agree (thesis, section 9.6).</summary>
    public bool HasPreVotes { get; init; }

    /// <summary>Whether a leader never steps down, and refuses a candidate without taking its term (thesis, section 4.2.3).</summary>
    public bool LeaderIgnoresCandidates { get; init; }

    /// <summary>Whether a node that is still the leader may refuse every vote until it restarts.</summary>
    public bool LeaderMayRefuseVotes => HasPreVotes || LeaderIgnoresCandidates;

    /// <summary>Whether a node keeps its term after a PreVote reply from a later term; null until that is tested.</summary>
    public bool? PreVotesKeepTerm { get; init; }

    /// <summary>Whether each node campaigns only in terms of its own, as with the ballots of Paxos.</summary>
    public bool HasOwnTerms { get; init; }

    /// <summary>Whether nodes report their role, but no applied index.</summary>
    public bool LacksApplied { get; init; }

    /// <summary>Whether followers of an idle cluster stay behind the leader's applied index.</summary>
    public bool AppliedLags { get; init; }

    /// <summary>Whether followers reach the leader's applied index, at least after further writes.</summary>
    public bool IsAppliedComparable { get; init; }

    /// <summary>Evidence that the commit quorum is not exactly a majority; null if it is.</summary>
    public string? MajorityProblem { get; init; }

    /// <inheritdoc cref="QuorumProblem" path="/param[@name='IsTooSmall']"/>
    public bool IsQuorumTooSmall { get; init; }

    /// <summary>The nodes that do not stay the leader even without faults.</summary>
    public ImmutableSortedSet<string> NonLeaders { get; init; } = [];

    /// <summary>The <see cref="NonLeaders"/> that hold no state.</summary>
    public ImmutableSortedSet<string> Witnesses { get; init; } = [];

    /// <summary>The ids of the checks that have warned. Later tests do not wait for the same warning again.</summary>
    public ImmutableSortedSet<string> Warnings { get; init; } = [];

    /// <summary>The symptom ids of the stalls that have failed a test. <see cref="StallCheck"/> waits less for the next one.</summary>
    public ImmutableSortedSet<string> Stalls { get; init; } = [];

    /// <summary>Whether calibration never saw a commit quorum of exactly a majority. Later clusters then do not wait for one.</summary>
    public bool IsNeverWhole => MajorityProblem is not null;

    /// <summary>Why a test that needs terms cannot run, if the nodes report no usable terms.</summary>
    public string NeedOfTerms =>
        TermProblem is { } why ? $"needs the current term of each node, but {why}" : "needs 'term' under 'leader' in the target file";

    /// <summary>The size of the largest burst during a reconnection, such as a TLS handshake.</summary>
    public int GreetingBytes { get; init; }

    /// <summary>Whether digests were seen to change with each write, and to agree at each position. Otherwise none is compared.</summary>
    public bool HasDigests { get; init; }

    /// <summary>Why the digests that nodes report prove nothing; null if they work, or if there are none.</summary>
    public string? DigestProblem { get; init; }

    /// <summary>Whether a node's state has differed from the others at the same position, but only until it had caught up.</summary>
    public bool HasTransientStates { get; init; }

    /// <summary>Whether several nodes list the members, and agree on them while nothing happens.</summary>
    public bool AreMembersComparable { get; init; }

    /// <summary>Whether the member lists of the nodes differ even in an idle cluster.</summary>
    public bool DoMembersDiffer { get; init; }

    /// <summary>How the nodes respond to clients without faults. It is measured only if they report their roles.</summary>
    public ClientResponses Responses { get; init; } = new();

    /// <summary>Whether followers forward writes; null before that was tried. Only for a system that reports no roles.</summary>
    public bool? FollowersForward { get; init; }

    /// <summary>Whether an election was won only after the voters' clocks had advanced too.</summary>
    public bool VotersNeedTime { get; init; }

    /// <summary>Whether a leader appends a write only after it has committed the previous one.</summary>
    public bool AppendsOneWriteAtATime { get; init; }

    /// <summary>Whether a leader that steps down discards the uncommitted entries of its own term.</summary>
    public bool DropsEntriesWhenDeposed { get; init; }

    /// <summary>For how long a node refuses all candidates after a vote or a start, as a lease requires (thesis, section 6.4.1).</summary>
    public long VoterWaitNs { get; init; }

    /// <summary>
    /// How many missed writes make a node catch up from a snapshot; 0 if even many did not, and null until that is tested.
    /// </summary>
    public int? SnapshotEntries { get; init; }

    /// <summary>Whether writes alone caused no snapshot, so that a node is also restarted and elected again to cause one.</summary>
    public bool SnapshotsNeedRestart { get; init; }

    /// <summary>The bytes that a node needed to catch up from a snapshot of a tiny state; 0 until that is tested.</summary>
    public long SnapshotBytes { get; init; }

    /// <summary>Null until a test needs to recognize a snapshot.</summary>
    public CatchUpCost? CatchUpCost { get; init; }

    /// <summary>
    /// Whether a node did not start after a power cut, although the files of its first start were synced. Later trials kill nodes, so that
    /// this hides no other finding.
    /// </summary>
    public bool FailsAfterPowerCut { get; init; }

    /// <summary>Whether the applied index counts only committed entries, and was never seen to dip. If so, a decrease is a bug.</summary>
    public bool AppliedOnlyRises { get; init; }

    /// <summary>
    /// The longest time that a node has needed to catch up without faults, for example from a snapshot in many small chunks.
    /// </summary>
    public long CatchUpNs { get; init; }

    /// <summary>
    /// For each of the <see cref="Commands"/> that was tried twice without faults, the longest time until it took effect, or null if it
    /// never did. <see cref="Commands.Remove"/> stands for all steps of replacing a member.
    /// </summary>
    public ImmutableDictionary<string, long?> CommandNs { get; init; } = ImmutableDictionary<string, long?>.Empty;

    /// <summary>Whether a new member was added before it started; null until one has joined.</summary>
    public bool? AddsBeforeStart { get; init; }

    /// <summary>Whether a leader lists a removal only when it is committed, and not as soon as it is in its log.</summary>
    public bool ListsCommittedRemovals { get; init; }

    /// <summary>Whether a majority has stalled because the system was demoting one of its nodes.</summary>
    public bool DropsVoters { get; init; }

    /// <summary>Whether an undisturbed cluster has shrunk to one voter, and has grown again; null before that was tried.</summary>
    public bool? ShrinksToOne { get; init; }

    /// <summary>Why the system needs the kernel's scheduler; empty if its runs repeat exactly, and null until that is tested.</summary>
    public string? ReplayProblem { get; init; }

    /// <summary>The measured times and behaviours, formatted for the report.</summary>
    public string Times => string.Join(", ", new[]
    {
        $"heartbeat {HeartbeatNs / 1e6:0} ms",
        $"election timeout {ElectionNs / 1e6:0} ms",
        ReactionNs > 0 ? $"{ReactionNs / 1e6:0} ms to act on a message" : null,
        ApplyNs > 0 ? $"{ApplyNs / 1e6:0} ms to answer a write" : null,
        StepDownNs is { } ns ? $"a leader without a majority steps down after {ns / 1e6:0} ms" : null,
        ReconnectNs > ElectionNs ? $"{ReconnectNs / 1e6:0} ms to reconnect (a shorter delay would let more rules be tested)" : null,
        StatusLagNs > 0 ? $"a status that is up to {StatusLagNs / 1e6:0} ms old" : null,
        HasPreVotes ? "PreVote is enabled" : null,
        StepsDownAtOnce ? "a leader steps down as soon as its connections close" : null,
        NeedsKeepalives ? "elections need keepalives" : null,
        Cost.StartSeconds > 0
            ? $"{Cost.StartSeconds:0.00} s of CPU time per node start and {Cost.StepSeconds * 1e3:0.0} ms per step"
            : null,
    }.OfType<string>());

    /// <summary>Says that a setup has failed, with a guess at the setting that would let it work.</summary>
    public string DescribeFailedSetup(string why, Audience audience)
    {
        var guess = ReconnectNs > ElectionNs ? "A shorter delay before nodes reconnect may help"
            : NeedsKeepalives ? "A timeout for idle links that is longer than the election timeout may help"
            : StepsDownAtOnce || StepDownNs < ElectionNs ? "A leader that waits longer before it steps down may help"
            : audience.Edit("If the system's design prevents it, list it under 'expected.gaps'");
        return guess is null ? $"its setup failed: {why}" : $"its setup failed: {why}. {guess}";
    }

    /// <summary>Unlike <c>Equals</c>, it compares the contents of the collections.</summary>
    public bool HasSameValues(SystemProfile other) => JsonSerializer.Serialize(this) == JsonSerializer.Serialize(other);

    public int Ticks(double elections) => (int)Math.Ceiling(elections * ElectionNs / TickNs);

    /// <summary>How long to wait for the effect of a command, in election timeouts.</summary>
    public double ElectionsFor(string command) => Math.Max(LongestTimeout, 1.5 * (CommandNs.GetValueOrDefault(command) ?? 0) / ElectionNs);

    /// <summary>
    /// Returns the length of the next tick of a wait. Before calibration ticks grow, because timeouts may be many seconds.
    /// </summary>
    public long TickAfter(long waitedNs) => IsMeasured ? TickNs : Math.Clamp(waitedNs / 20, Math.Min(TickNs, 50 * MsNs), 2000 * MsNs);

    /// <summary>
    /// Adds what a trial has learned. Trials run concurrently, so it may have started from an older profile than this one.
    /// </summary>
    public SystemProfile Merge(SystemProfile before, SystemProfile after) => !after.IsMeasured ? this : !IsMeasured ? after : this with
    {
        HasTerms = HasTerms && after.HasTerms,
        StatusLagNs = Math.Min(StatusLagNs, after.StatusLagNs),
        TermProblem = after.TermProblem == before.TermProblem ? TermProblem : after.TermProblem,
        ShowsRoleAfterCommit = ShowsRoleAfterCommit || after.ShowsRoleAfterCommit,
        HasOwnTerms = HasOwnTerms || after.HasOwnTerms,
        VotersNeedTime = VotersNeedTime || after.VotersNeedTime,
        AppendsOneWriteAtATime = AppendsOneWriteAtATime || after.AppendsOneWriteAtATime,
        DropsEntriesWhenDeposed = DropsEntriesWhenDeposed || after.DropsEntriesWhenDeposed,
        VoterWaitNs = after.VoterWaitNs == before.VoterWaitNs ? VoterWaitNs : after.VoterWaitNs,
        SnapshotEntries = SnapshotEntries > after.SnapshotEntries ? SnapshotEntries : after.SnapshotEntries ?? SnapshotEntries,
        SnapshotsNeedRestart = SnapshotsNeedRestart || after.SnapshotsNeedRestart,
        SnapshotBytes = Math.Max(SnapshotBytes, after.SnapshotBytes),
        CatchUpCost = CatchUpCost?.File is null ? after.CatchUpCost ?? CatchUpCost : CatchUpCost,
        FailsAfterPowerCut = FailsAfterPowerCut || after.FailsAfterPowerCut,
        AppliedOnlyRises = AppliedOnlyRises && after.AppliedOnlyRises,
        CatchUpNs = Math.Max(CatchUpNs, after.CatchUpNs),
        CommandNs = CommandNs.SetItems(after.CommandNs.Where(each => CommandNs.GetValueOrDefault(each.Key) is null)),
        PreVotesKeepTerm = PreVotesKeepTerm ?? after.PreVotesKeepTerm,
        AddsBeforeStart = AddsBeforeStart ?? after.AddsBeforeStart,
        ListsCommittedRemovals = ListsCommittedRemovals || after.ListsCommittedRemovals,
        HasTransientStates = HasTransientStates || after.HasTransientStates,
        DropsVoters = DropsVoters || after.DropsVoters,
        ShrinksToOne = ShrinksToOne ?? after.ShrinksToOne,
        Warnings = Warnings.Union(after.Warnings),
        Stalls = Stalls.Union(after.Stalls),
    };

    /// <summary>Returns the profile with which a baseline that has this one is compared with the tested build.</summary>
    /// <remarks>
    /// Two calibrations of one program measure different times, and that can hide a bug in every replay. So builds with similar timeouts
    /// share the tested one's. Each keeps its behaviours, because checks hold a cluster to those.
    /// </remarks>
    public SystemProfile ForComparisonWith(SystemProfile? tested)
    {
        if (!IsMeasured || tested is not { IsMeasured: true })
            return this;
        if (!IsNear(ElectionNs, tested.ElectionNs) || !IsNear(HeartbeatNs, tested.HeartbeatNs))
            return this;
        return this with
        {
            HeartbeatNs = tested.HeartbeatNs,
            ElectionNs = tested.ElectionNs,
            TickNs = tested.TickNs,
            ReconnectNs = IsNear(ReconnectNs, tested.ReconnectNs) ? tested.ReconnectNs : ReconnectNs,
            StepDownNs = StepDownNs is null ? null : tested.StepDownNs ?? StepDownNs,
            VoterWaitNs = tested.VoterWaitNs,
        };

        static bool IsNear(long one, long other) => Math.Max(one, other) <= 1.5 * Math.Min(one, other);
    }

    /// <summary>Returns the profile with which a later sweep of the same system starts. Whatever failed is tested again.</summary>
    /// <remarks>Rules and episodes write values of different sizes, so only the absence of snapshots holds for both.</remarks>
    public SystemProfile ForNextSweep() => IsNeverWhole ? new() : this with
    {
        SnapshotEntries = SnapshotEntries == 0 ? 0 : null,
        FailsAfterPowerCut = false,
        HasTransientStates = false,
        Stalls = [],
        CommandNs = CommandNs.RemoveRange(CommandNs.Where(each => each.Value is null).Select(each => each.Key)),
        ShrinksToOne = ShrinksToOne is true ? true : null,
    };
}
