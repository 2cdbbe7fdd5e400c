using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Each waiver has a correct system that needs it: the system is not blamed, and the waiver is reported.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class WaiverTests
{
    private const string Undisturbed = "catch-up/behind", LongSilence = "walk/three: isolate second +99, writes leader +99, heal same +0";

    private static readonly MemorySystem Basic = Plain with { HasOperator = true };

    private static readonly Dictionary<Waiver, Case> Cases = new()
    {
        [Waivers.NoRing] = new(Plain with { FallsBackFromRing = true }),
        [Waivers.NoTerms] = new(Plain with { TermGaugeMs = 700 }),
        [Waivers.RoleLags] = new(Plain with { ClaimsToLeadAtNewTerm = true }, "walk/three: isolate third +9, new-leader leader +9")
        {
            Nodes = 5,
            Measured = Plain,
        },
        [Waivers.QuorumOff] = new(Basic.With("E10") with { ChecksMajority = false }, "walk/four"),
        [Waivers.QuorumUnknown] = new(Plain with { NonVoter = "n4" }) { Nodes = 4, Measured = Plain },
        [Waivers.QuorumShrank] = new(Basic with { RemovesAfterMs = 300 },
            $"{LongSilence}, isolate third +99, writes leader +99, writes leader +99")
        {
            Nodes = 5,
            Measured = Basic,
        },
        [Waivers.AppliedMayFall] = new(Plain with { ReportsLogLength = true, HasDigests = false }, "catch-up/deposed"),
        [Waivers.AppliedDips] = new(Plain with { AppliedDipsAtVote = true }, "election/deposed") { Measured = Plain },
        [Waivers.AppliedReset] = new(Plain with { FallsBackAsCandidate = true, RestartsAsCandidate = true },
            "catch-up/behind: timeouts at message 1")
        {
            Measured = Plain,
        },
        [Waivers.AnySuccessor] = new(Basic with { PicksSuccessor = true, ChecksSuccessor = false }, "transfer/equal"),
        [Waivers.TransferIsAsync] = new(Operated with { CommandDelayMs = 100 }, "transfer/equal"),
        [Waivers.SuccessorLost] = new(Basic with { QuietAfterStartMs = 300 },
            "walk/four second=restart third=restart: transfer fourth +99"),
        [Waivers.SuccessorIgnored] = new(Operated with { LosesTransferToRequests = true, IgnoresSuccessor = true }, "transfer/equal"),
        [Waivers.NonVoters] = new(Plain with { NonVoter = "n4", Voters = 3 }) { Nodes = 4, Measured = Plain },
        [Waivers.NoMajority] = new(Plain with { NonVoter = "n4" }) { Nodes = 4, Measured = Plain },
        [Waivers.VotersChanging] = new(Basic with { RemovesAfterMs = 1000 }, LongSilence) { Measured = Basic },
        [Waivers.PartialPartition] = new(Plain, "catch-up/behind: hold-both at message 1"),
        [Waivers.NoAppliedIndex] = new(Plain with { ReportsApplied = false }),
        [Waivers.DigestConstant] = new(Plain with { FalseDigest = _ => "" }),
        [Waivers.DigestsDiffer] = new(Plain with { DigestHasNodeName = true }),
        [Waivers.WitnessDigest] = new(Basic with { Witness = "n3" }),
        [Waivers.TransientStates] = new(Operated with { Damage = StateDamage.RestoresLate }, "install-snapshot/behind: power-cut at end"),
        [Waivers.NoMemberLists] = new(Plain with { ListsOnlyAsLeader = true }),
        [Waivers.MemberListsDiffer] = new(Plain with { ListsOnlyPeers = true }),
        [Waivers.ChangeMayBeUndone] = new(Basic with { RemovalPollMs = 12_000 }, "members/remove-fourth")
        {
            Measured = Basic,
            Learned = Commands.Remove,
            Vary = (system, seed) => system with { RemovalPollMs = 11_000 + (100 * seed) },
        },
        [Waivers.FollowersNeverRespond] = new(Plain with { HoldsRequestsAsFollower = true }),
        [Waivers.NeverLeads] = new(Basic with { Witness = "n3" }),
        [Waivers.NotElected] = new(Basic with { RemovesAfterMs = 1000 }, LongSilence) { Measured = Basic },
        [Waivers.CommandUnreliable] =
            new(Basic with { CommandPauseMs = 300_000 }, "catch-up/behind: snapshot at message 1") { Measured = Basic },
        [Waivers.CommandBlocked] = new(Operated with { JoinsOnlyWithAllMembers = true }, "walk/four: remove third +40, remove fourth +40"),
        [Waivers.ExitAfterDiskFault] = new(Plain, "catch-up/behind: disk-error at disk 1"),
        [Waivers.ExitAfterRemoval] = new(Basic with { RemovesAfterMs = 1000, ExitsWhenRemoved = true }, LongSilence) { Measured = Basic },
        [Waivers.ClockDrift] = new(Plain with { MaxClockSkewMs = 1000 }) { MeasuresItself = true },
        [Waivers.ClientsLockedOut] = new(Plain with { RefusesClientsAfter = (3_600_000, "401") }, "uptime/idle"),
        [Waivers.ClockJump] = new(Plain with { ExitsAfterPauseMs = 30_000 }, "uptime/idle"),
        [Waivers.KeysMayExpire] = new(Plain with { HasLostKey = (_, hours) => hours >= 24 }, "uptime/idle step=1800"),
        [Waivers.NoPowerCut] = new(Plain with { CanCutPower = false }, "catch-up/behind: power-cut at end"),
        [Waivers.HalfCommits] = new(Basic.WithHalfCommits(), CheckTests.HalfIsolated) { Measured = Basic },
        [Waivers.DiskFaultMissed] = new(Plain with { HasVisibleFlushes = false }),
    };

    private static IEnumerable<string> EachWaiver => Waivers.All.Select(waiver => waiver.Id);

    /// <remarks>
    /// Some waivers depend on the nodes' random timeouts, so seeds are tried until one triggers the waiver. No seed may fail.
    /// </remarks>
    [TestCaseSource(nameof(EachWaiver))]
    public void Each_waiver_is_used_by_some_correct_system(string id)
    {
        var known = Cases[Waivers.All.Single(waiver => waiver.Id == id)];
        var (system, episode) = known;

        Assert.That(Enumerable.Range(1, 30).Any(IsReported), Is.True);

        bool IsReported(int seed)
        {
            var plan = new Plan { Seed = 1, LivenessSeconds = 1, Episodes = [episode], Nodes = ["n1", "n2", "n3"] };
            var count = known.Nodes ?? Episode.NodesFor(plan).Length;
            plan = plan with { Nodes = [.. Enumerable.Range(1, count).Select(n => $"n{n}")] };
            var profile = known.MeasuresItself ? new SystemProfile() : (known.Measured ?? system).Measure();
            if (known.Learned is { } command)
                profile = profile with { CommandNs = profile.CommandNs.Add(command, SystemProfile.MsNs) };
            var cluster = new MemoryCluster(known.Vary(system, seed), plan.Nodes.Length, (ulong)seed);
            var trial = new EpisodeTrial(plan, cluster, profile);
            var verdict = cluster.Run(trial);
            Assert.That(verdict.Validity, Is.Not.EqualTo(Validity.Invalid), $"{verdict.Summary}\n{string.Join('\n', cluster.Story)}");
            return trial.SkippedChecks.Any(skipped => skipped.Waiver == id);
        }
    }

    [Test]
    public void A_plain_raft_needs_no_waiver_and_completes_every_check_that_can_be_abandoned()
    {
        var outcomes = RunEpisodes(Operated, Operated.Measure(), [Episode.Parse(Undisturbed), Episode.Parse("transfer/equal"),
            Episode.Parse("members/remove: lost at message 1")], seed: 2).Trial.CheckOutcomes
            .Union(RunEpisodes(Operated, "uptime/overflow").Trial.CheckOutcomes).ToList();

        var abandonable = Waivers.All.Where(waiver => waiver.Abandons).Select(waiver => waiver.Check.Id).Distinct();
        Assert.That(outcomes.OfType<TrialOutcome.Skipped>(), Is.Empty);
        Assert.That(outcomes.OfType<TrialOutcome.Checked>().Select(each => each.Check), Is.SupersetOf(abandonable));
    }

    private sealed record Case(MemorySystem System, string Episode = Undisturbed)
    {
        /// <summary>
        /// The system whose calibration is used instead, if this system's calibration would switch the check off before the episode.
        /// </summary>
        public MemorySystem? Measured { get; init; }

        public bool MeasuresItself { get; init; }

        public int? Nodes { get; init; }

        /// <summary>A command that has worked in an earlier test.</summary>
        public string? Learned { get; init; }

        public Func<MemorySystem, int, MemorySystem> Vary { get; init; } = (system, _) => system;
    }
}
