namespace RaftTorture.Lockstep;

/// <summary>Finds a follower that stays behind although all traffic is delivered.</summary>
internal static class CatchUpCheck
{
    public static readonly Symptom StuckFollower = new(
        "stuck-replication", "Follower never catches up", Harm.Stall, LivenessVerdict.Name, "a node stays behind")
    {
        MayFollowLostConnection = true,
    };

    public static readonly CheckDefinition Definition = new("applied-entries", "whether each node applies all entries", StuckFollower);

    /// <exception cref="FindingException">A follower does not catch up.</exception>
    public static void Require(Conductor c, Member leader)
    {
        if (!Waivers.NoAppliedIndex.AppliesTo(c))
        {
            c.AwaitApplied(leader.Applied);
        }
        else if (c.All.Length == 3)
        {
            // Without an applied index, a follower has caught up when the leader commits with it alone.
            foreach (var follower in c.Others(leader))
                c.TryAwaitWrite([leader, follower]);
            c.Stabilize();
        }
    }
}
