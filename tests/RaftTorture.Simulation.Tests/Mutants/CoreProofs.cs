using RaftTorture.Raft;
using RaftTorture.Replica;
using RaftTorture.Simulation.Invariants;
using static RaftTorture.Simulation.Tests.Invariants.ByHand;
using static RaftTorture.Simulation.Tests.Mutants.KillProof;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Mutants;

/// <summary>
/// Scenarios for the mutants that a whole replica hides (see <see cref="Mutant.Equivalent"/>). Their bugs would show in another host of the
/// core.
/// </summary>
internal static class CoreProofs
{
    public static IReadOnlyList<KillProof> All =>
    [
        OfCore(Mutant.Of<CountsItselfUnflushed>(), nameof(CommittedIsDurable), AReplyArrivesBeforeTheFlush),
        OfCore(Mutant.Of<WritesVoteBeforeTerm>(), nameof(VoteOnce), ThePowerFailsBetweenTwoWrites),
        OfCore(Mutant.Of<LooksAtLeaseFirst>(), nameof(FreshRead), AProcessIsSuspendedBeforeItReads),
    ];

    private static void AReplyArrivesBeforeTheFlush(ReplicaHooks hooks)
    {
        var leader = Leader(hooks);
        leader.Step(new Input.Receive(Agreed(N2, leader.Term, match: 1) with { To = N1 }));
        new CommittedIsDurable().OnStep(NodeView.Of(leader, incarnation: 0), [Disk(N1), Disk(N2, 1), Disk(N3)]);
    }

    /// <summary>n1 has voted for n2 in term 1 and now votes for n3 in term 2. The power fails after the first write, and n3 asks for term 1.</summary>
    private static void ThePowerFailsBetweenTwoWrites(ReplicaHooks hooks)
    {
        var (disk, voteOnce) = (new DurableStateView(N1), new VoteOnce());
        Ask(N2, term: 1);
        Ask(N3, term: 2, powerFails: true);
        Ask(N3, term: 1);

        void Ask(NodeId candidate, int term, bool powerFails = false)
        {
            var effects = hooks.Effects(Start(hooks, disk).Step(new Input.Receive(Candidacy(candidate, term) with { To = N1 })));
            foreach (var persist in effects.OfType<Effect.Persist>().Take(powerFails ? 1 : int.MaxValue))
                disk.Flush(persist);
            foreach (var send in effects.OfType<Effect.Send>().Take(powerFails ? 0 : int.MaxValue))
                voteOnce.OnSend(send.Message, disk);
        }
    }

    /// <summary>n1 finds its lease valid, and is suspended until n2 leads and has committed a write.</summary>
    private static void AProcessIsSuspendedBeforeItReads(ReplicaHooks hooks)
    {
        var leader = Leader(hooks);
        leader.Step(new Input.Persisted(leader.LastIndex, leader.Term));
        leader.Step(new Input.Tick(leader.NowMs + 50));
        leader.Step(new Input.Receive(Agreed(N2, leader.Term, match: 1) with { To = N1, ReadRound = 1 }));
        var freshRead = new FreshRead();
        Show(freshRead, Invariants.ByHand.Leader(N2, term: 9, log: [1, 9], commit: 2));
        freshRead.OnReadAsked(7);
        var answer = hooks.Effects(leader.Step(new Input.Read([7]))).OfType<Effect.AnswerRead>().Single();
        if (answer.LeaseEndMs is null)
            freshRead.OnReadAnswered(7, answer.ReadIndex, applied: answer.ReadIndex);
    }

    /// <summary>n1 leads n2 and n3. Its first entry is not on its disk yet.</summary>
    private static RaftCore Leader(ReplicaHooks hooks)
    {
        var core = Start(hooks, new DurableStateView(N1));
        for (var nowMs = 0; core.Role != Role.Candidate; nowMs += 10)
            core.Step(new Input.Tick(nowMs));
        core.Step(new Input.Receive(Vote(N2, forCandidate: N1, term: 1)));
        return core;
    }

    private static RaftCore Start(ReplicaHooks hooks, DurableStateView disk)
    {
        var config = new RaftConfig { Id = N1, Members = [N1, N2, N3], Seed = 1, PreVote = false, ReadMode = ReadMode.Lease };
        return new RaftCore(config, hooks.Rules, disk.Recover(Configuration.Of(config.Members)));
    }
}
