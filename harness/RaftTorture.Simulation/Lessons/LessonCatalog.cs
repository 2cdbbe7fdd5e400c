using RaftTorture.Simulation.Runs;


namespace RaftTorture.Simulation.Lessons;

/// <summary>The lessons in order. They follow section 5 of the Raft paper; the idea of animating it comes from thesecretlivesofdata.com.</summary>
public static class LessonCatalog
{
    public static readonly IReadOnlyList<Lesson> All =
    [
        new("Election", Servers: 3, Election),
        new("Log replication", Servers: 3, Replication),
        new("Split vote", Servers: 4, SplitVote),
        new("Partition and heal", Servers: 5, Partition),
    ];

    private static void Election(LessonCluster lesson)
    {
        lesson.Say("Three servers without a leader. Each waits for its election timeout; the ring around it shows the time left.");
        lesson.UntilCandidates(1);
        lesson.Say("The first timeout ends. This server becomes a candidate: it starts a new term, votes for itself, and requests votes from the others.");
        lesson.UntilLeader();
        lesson.Say("Each server has one vote per term. With two of three votes the candidate becomes leader. "
            + "Its heartbeats reset the timeouts of the others.");
        lesson.Wait(180);
        lesson.Say("What if the leader dies?");
        var old = lesson.Leader;
        lesson.Kill(old);
        lesson.Wait(60);
        lesson.Say("Without heartbeats, the other timeouts run out. The first server whose timeout ends becomes a candidate.");
        lesson.UntilLeader();
        lesson.Say("A new term with a new leader. Two of three servers are still a majority.");
        lesson.Wait(80);
        lesson.Start(old);
        lesson.Say("The old leader restarts. It learns of the newer term and becomes a follower.");
        lesson.Wait(160);
    }

    private static void Replication(LessonCluster lesson)
    {
        lesson.UntilLeader();
        lesson.Wait(70);
        lesson.Say("Every write goes through the leader. A client sends it one.");
        lesson.Write(lesson.Leader);
        lesson.Say("The leader appends an entry to its log and sends it to the followers. The entry is not committed yet, so it could still be lost.");
        lesson.UntilCommitted();
        lesson.Say("A majority has the entry, so it is committed. The client gets its answer, and the next message tells the followers.");
        lesson.UntilAgreed();
        lesson.Wait(30);
        var absent = lesson.Followers[0];
        lesson.Say($"{absent} fails, and the clients keep writing. Two of three servers are enough.");
        lesson.Kill(absent);
        for (var n = 0; n < 4; n++)
        {
            lesson.Write(lesson.Leader);
            lesson.Wait(35);
        }

        lesson.Start(absent);
        lesson.Say($"{absent} restarts. The leader finds the last entry that both logs share, and sends the missing ones.");
        lesson.UntilAgreed();
        lesson.Say("Now all logs have the same entries in the same order, with the same terms.");
        lesson.Wait(80);
    }

    private static void SplitVote(LessonCluster lesson)
    {
        lesson.Say("With four servers, a leader needs three votes. What if two timeouts end at the same time?");
        lesson.UntilCandidates(2);
        lesson.Say("Two servers are candidates in the same term. Each votes for itself and requests votes from the others.");
        lesson.Wait(45);
        lesson.ExpectSplitVote();
        lesson.Say("Each has two votes, so this term has no leader. All servers wait again, each for a new random timeout.");
        lesson.UntilLeader();
        lesson.Say("This time one timeout ends well before the others, and the next term has a leader.");
        lesson.Wait(130);
    }

    private static void Partition(LessonCluster lesson)
    {
        lesson.UntilLeader();
        lesson.Write(lesson.Leader);
        lesson.UntilAgreed();
        var old = lesson.Leader;
        var companion = lesson.NeighbourOf(old);
        lesson.Say($"Five servers have the same log, and {old} leads. Then the network is partitioned.");
        lesson.Wait(40);
        lesson.Partition(old, companion);
        lesson.Say($"{old} reaches only {companion}. It still believes that it leads, and accepts writes from clients.");
        lesson.Write(old);
        lesson.Wait(30);
        lesson.Write(old);
        lesson.Wait(30);
        lesson.Say("But two of five servers are not a majority, so nothing on this side is committed.");
        lesson.UntilLeader();
        var successor = lesson.Leader;
        lesson.Say($"On the other side, three servers get no heartbeats and elect {successor} in a higher term.");
        lesson.Wait(50);
        foreach (var _ in Enumerable.Range(0, 3))
        {
            lesson.Write(successor);
            lesson.Wait(35);
        }

        lesson.Say("Three of five servers are a majority. Here entries are committed, and clients get answers.");
        lesson.UntilCommitted();
        lesson.Wait(20);
        lesson.Heal(old, companion);
        lesson.Say($"The partition heals. {old} learns of the higher term and steps down.");
        lesson.UntilAgreed();
        lesson.Say("The uncommitted entries were replaced by the committed ones. All five logs are equal again, and no acknowledged write was lost.");
        lesson.Wait(110);
    }
}

/// <summary>A scripted demonstration of one aspect of Raft, run by production replicas.</summary>
/// <param name="Tell">The script. Each caption waits until what it describes has happened.</param>
public sealed record Lesson(string Title, int Servers, Action<LessonCluster> Tell)
{
    private const int MaxSeeds = 500;

    /// <summary>
    /// Runs the lesson with successive seeds, until one shows everything that the script waits for. The result is the same each time.
    /// </summary>
    /// <returns>Lines in the format of <c>docs/histories/trace-format.md</c>, with captions.</returns>
    /// <exception cref="InvalidOperationException">No seed works, so the protocol does not behave as the lesson says.</exception>
    public IReadOnlyList<byte[]> Play()
    {
        for (ulong seed = 1; seed <= MaxSeeds; seed++)
        {
            var trace = new RunTrace();
            try
            {
                Tell(new LessonCluster(Servers, seed, trace));
                return [.. trace.Lines];
            }
            catch (NotObservedException)
            {
                // It did not happen with this seed; the next one may show it.
            }
        }

        throw new InvalidOperationException($"none of {MaxSeeds} seeds shows what the lesson '{Title}' describes");
    }
}

/// <summary>An event that a lesson waits for did not happen.</summary>
internal sealed class NotObservedException : Exception;
