namespace RaftTorture.Lockstep;

/// <summary>Records that a test has ended without an unexplained exit. The runner of the test reports crashes.</summary>
internal sealed class ExitCheck(Conductor c) : IClusterCheck
{
    public static readonly CheckDefinition Definition = new("exits", "why a node exited") { Create = c => new ExitCheck(c) };

    public void Observe(ClusterEvent clusterEvent)
    {
        if (clusterEvent is ClusterEvent.StateVerified)
            c.Checks.Complete(Definition);
    }
}
