using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Lockstep;

/// <summary>Every reason to skip a check. Each waiver that applies to a test is reported with that test.</summary>
/// <remarks>
/// If a bug could cause a waiver, the waiver <see cref="Waiver.Abandons"/> its check. The verdict is unknown if such a check never
/// completes, so only the target file can switch it off. <c>WaiverTests</c> has a correct system for each waiver.
/// </remarks>
internal static class Waivers
{
    private static readonly List<Waiver> Table = [];

    public static readonly Waiver
        NoTerms = Add(new("no-terms", OneLeaderCheck.Definition, "the nodes report no term")
        {
            Applies = c => !c.Profile.HasTerms && !c.StatusLag.WasAwaited,
            Explain = c => c.Abilities.ChecksOneLeader ? c.Profile.TermProblem : "'one-leader' is off",
            Question = "whether a term has two leaders, and whether elections and leadership transfers end as they should",
        }),
        RoleLags = Add(new("role-lags", OneLeaderCheck.Definition, "two nodes reported leading one term, but only for a moment")
        {
            Abandons = true,
        }),

        QuorumOff = Add(new("quorum-off", QuorumCheck.Definition, "'majority' or 'voters' in the target file allows smaller quorums")
        {
            Applies = c => c.RunsEpisodes && QuorumCheck.IsSwitchedOff(c),
        }),
        QuorumUnknown = Add(new("quorum-unknown", QuorumCheck.Definition, "some nodes may have no vote (set 'voters' if so)")
        {
            Applies = c => c.RunsEpisodes && !QuorumCheck.IsSwitchedOff(c) && !QuorumCheck.IsOn(c),
            Abandons = true,
        }),
        HalfCommits = Add(new("half-commits", QuorumCheck.Definition,
            "half of the voters commit, which is unsafe with single-server membership changes (set 'majority: false' for joint consensus)")
        {
            IsPermanent = true,
        }),
        QuorumShrank = Add(new("quorum-shrank", QuorumCheck.Definition, "the system may have demoted or removed voters by itself")),

        AppliedMayFall = Add(new("applied-may-fall", AppliedIndexCheck.Definition,
            "it counts uncommitted entries, or 'rising-applied' is off")
        {
            Applies = c => c.RunsEpisodes && c.Profile is { IsAppliedComparable: true, AppliedOnlyRises: false },
        }),
        AppliedDips = Add(new("applied-dips", AppliedIndexCheck.Definition, "it decreased, but only for a moment") { Abandons = true }),
        AppliedReset = Add(new("applied-reset", AppliedIndexCheck.Definition,
            "a supervisor had restarted the node, its disk had failed, or a custom fault had run")),

        AnySuccessor = Add(new("any-successor", TransferCheck.Definition, "'named-successor' is off")
        {
            Applies = c => c.RunsEpisodes && c.Abilities is { CanTransfer: true, ChecksSuccessor: false },
        }),
        TransferIsAsync = Add(new("transfer-is-async", TransferCheck.Definition, "the leader answers before it has heard from any node")),
        SuccessorLost = Add(new("successor-lost", TransferCheck.Definition,
            "a successor campaigned and lost, which correct voters may cause")
        {
            Abandons = true,
        }),
        SuccessorIgnored = Add(new(
            "successor-ignored", TransferCheck.Definition,
            "transfers elect another node even without faults "
            + "(set 'named-successor: false' under 'status-checks' if the system picks it)")),

        NonVoters = Add(new("non-voters", AvailabilityCheck.Definition, "'voters' in the target file is below the number of nodes")
        {
            Applies = c => c.QuorumProblem is not null && c.Abilities.Voters < c.All.Length,
        }),
        NoMajority = Add(new("no-majority", AvailabilityCheck.Definition, "the cluster was not seen to commit with exactly a majority")
        {
            Applies = c => c.QuorumProblem is not null && !(c.Abilities.Voters < c.All.Length),
            Abandons = true,
        }),
        VotersChanging = Add(new("voters-changing", AvailabilityCheck.Definition, "the set of voters was changing") { Abandons = true }),
        PartialPartition = Add(new(
            "partial-partition", AvailabilityCheck.Definition, "that needs PreVote, CheckQuorum and a fixed set of voters")
        {
            Question = "whether the cluster accepts writes while one link is blocked and all nodes run",
        }),

        NoAppliedIndex = Add(new("no-applied-index", CatchUpCheck.Definition,
            "the followers report no applied index that reaches the leader's")
        {
            Applies = c => !c.Profile.IsAppliedComparable,
        }),

        DigestConstant = Add(new("digest-constant", DigestCheck.Definition, "it does not change with each write")
        {
            Applies = c => c.Profile.DigestProblem is not (null or DigestCheck.DiffersWithoutFault),
        }),
        DigestsDiffer = Add(new("digests-differ", DigestCheck.Definition, DigestCheck.DiffersWithoutFault)
        {
            Applies = c => c.Profile.DigestProblem is DigestCheck.DiffersWithoutFault,
            IsPermanent = true,
        }),
        WitnessDigest = Add(new("witness-digest", DigestCheck.Definition, "it never leads and its digest never changes")
        {
            Applies = c => c.Profile.HasDigests && !c.Profile.Witnesses.IsEmpty,
            Question = "the state of a witness",
        }),

        TransientStates = Add(new("transient-states", RestartCheck.Definition, "it differed during an activity, but not afterwards")
        {
            Applies = c => c.RunsEpisodes && c.Profile.HasTransientStates,
        }),
        NoMemberLists = Add(new("no-member-lists", MemberListCheck.Definition, "at most one node reports its members")
        {
            Applies = c => c.Profile is { AreMembersComparable: false, DoMembersDiffer: false },
        }),
        MemberListsDiffer = Add(new("member-lists-differ", MemberListCheck.Definition, "the lists differ without any fault")
        {
            Applies = c => c.Profile.DoMembersDiffer,
            IsPermanent = true,
        }),
        ChangeMayBeUndone = Add(new("change-may-be-undone", MemberListCheck.Definition, "a correct system may have undone it")
        {
            Question = "whether a committed membership change is kept",
        }),

        FollowersNeverRespond = Add(new("followers-never-respond", ClientServiceCheck.Definition,
            "followers were not seen to respond to clients without faults")
        {
            Applies = c => c.Profile.Responses is { FollowerWrite: ClientResponse.None, FollowerRead: ClientResponse.None },
        }),

        NeverLeads = Add(new("never-leads", LeaderReadCheck.Definition, "a node does not stay the leader even without faults")),
        NotElected = Add(new("not-elected", LeaderReadCheck.Definition, "a node had been demoted, or was not elected")
        {
            Abandons = true,
        }),

        CommandUnreliable = Add(new("command-unreliable", CommandCheck.Definition, "it was not seen to work repeatedly without faults")),
        CommandBlocked = Add(new("command-blocked", CommandCheck.Definition, "the cluster had lost a member") { Abandons = true }),

        ExitAfterDiskFault = Add(new("exit-after-disk-fault", ExitCheck.Definition, "its disk had failed or was stalled")),
        ExitAfterRemoval = Add(new("exit-after-removal", ExitCheck.Definition, "it was being removed from the cluster")),
        ClockDrift = Add(new("clock-drift", ExitCheck.Definition, "the drift of the wall clocks may explain it") { IsPermanent = true }),

        ClockJump = Add(new("clock-jump", Uptime.Definition,
            "the jump itself may explain a failure, as when a token expires (set 'max-clock-jump-seconds' to what the nodes must survive)")
        {
            IsPermanent = true,
        }),
        ClientsLockedOut = Add(new("clients-locked-out", Uptime.Definition, "the clients' credentials may have expired")
        {
            IsPermanent = true,
        }),

        KeysMayExpire = Add(new("keys-may-expire", KeyExpiryCheck.Definition, "keys may expire by design (set 'key-ttl-seconds' if so)")
        {
            IsPermanent = true,
        }),

        NoPowerCut = Add(new("no-power-cut", PowerCutCheck.Definition, "no power cut hit data that the nodes wrote")
        {
            Abandons = true,
        }),

        NoRing = Add(new("no-io-uring", new(RingVerdict.Name, "whether the nodes are correct with io_uring"),
            "lockstep refuses io_uring, so the nodes were tested on their fallback")
        {
            Applies = c => c.Cluster.Nodes.HasReplacedRing,
        }),

        DiskFaultMissed = Add(new("disk-fault-missed", DiskFaults, "the fault could not be injected"));

    public static ImmutableArray<Waiver> All { get; } = [.. Table];

    /// <summary>Disk faults are checked through the history. Their waivers say what could not be injected.</summary>
    private static CheckDefinition DiskFaults => new("disk-faults", "whether a node survives a disk fault");

    private static Waiver Add(Waiver waiver)
    {
        Table.Add(waiver);
        return waiver;
    }
}

/// <summary>A reason to skip a check.</summary>
/// <param name="Reason">Worded to follow "because".</param>
internal sealed record Waiver(string Id, CheckDefinition Check, string Reason)
{
    /// <summary>Decides from the profile and the target file whether it applies; null if a check invokes the waiver itself.</summary>
    public Func<Conductor, bool>? Applies { get; init; }

    /// <summary>Whether the check applied but had to be given up. If false, it does not apply to this system or to this test.</summary>
    public bool Abandons { get => field || IsPermanent; init; }

    /// <summary>Whether the check stays abandoned even if another cluster completes it, because this may be an intermittent bug.</summary>
    public bool IsPermanent { get; init; }

    /// <summary>The part of the check that is skipped; null for all of it.</summary>
    public string? Question { get; init; }

    /// <summary>Gives a more exact reason, or null.</summary>
    public Func<Conductor, string?>? Explain { get; init; }

    public bool AppliesTo(Conductor c) => Applies?.Invoke(c) is true;

    public TrialOutcome.Skipped ToOutcome(Conductor c, string? detail = null) =>
        new(Question ?? Check.Question, $"{Explain?.Invoke(c) ?? Reason}{(detail is null ? "" : $": {detail}")}")
        {
            Waiver = Id,
            AbandonedCheck = Abandons ? Check.Id : null,
        };
}
