namespace RaftTorture.Lockstep;

/// <summary>Finds replicas whose states differ at the same position in the log.</summary>
internal static class DigestCheck
{
    public const string DiffersWithoutFault = "it differs at one position although nothing has disturbed the cluster";

    public static readonly Symptom Divergence = new("replicas", "Replicas have different data", Harm.WrongData, RuleOutcome.Replicas);

    public static readonly CheckDefinition Definition = new("digests", "whether the digest is the same on all nodes", Divergence);

    /// <returns>Whether all nodes that hold state have reported a digest of the same position.</returns>
    /// <exception cref="FindingException">Two digests of one position differ.</exception>
    public static bool Compare(Conductor c)
    {
        if (!c.Profile.HasDigests)
            return false;
        c.Awaited = "the digests of the nodes";
        var witnesses = c.Profile.Witnesses;
        var byPosition = c.Cluster.ReadDigests().Where(digest => !witnesses.Contains(digest.Node)).GroupBy(each => each.Position).ToList();
        if (byPosition.Find(same => same.DistinctBy(digest => digest.Value).Count() > 1) is { } differing)
        {
            var values = string.Join(", ", differing.Select(digest => $"{digest.Node} has {digest.Value}"));
            throw CreateFinding(c, differing.Key, values);
        }

        if (byPosition.Exists(same => same.Count() > 1))
            c.Checks.Complete(Definition);
        return byPosition is [var only] && only.Count() == c.All.Length - witnesses.Count;
    }

    public static FindingException CreateFinding(Conductor c, string position, string values) =>
        new(Divergence, $"the digests of the nodes differ at position {position}: {values}")
        {
            Investigate = c.IsSearching ? null : () => ReadEachNode(c),
        };

    /// <summary>
    /// Reads the keys on each node, so that the history shows which node differs. A search skips this, and its replay does it.
    /// </summary>
    private static void ReadEachNode(Conductor c)
    {
        var leader = c.Stabilize();
        LeaderReadCheck.Read(c, [leader, .. Voters.Among(c, c.Others(leader))], areDigestsEnough: true);
    }
}
