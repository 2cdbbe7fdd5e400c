using RaftTorture.Kv.Api;

namespace RaftTorture.Worlds.Faults;

/// <summary>The status reports of all nodes that answer, taken at about the same time.</summary>
internal sealed class ClusterStatus(IReadOnlyList<NodeStatusDto> answers)
{
    public static async Task<ClusterStatus> TakeAsync(IEnumerable<INode> nodes, CancellationToken cancellation)
    {
        var answers = await Task.WhenAll(nodes.Select(node => node.Api.StatusAsync(cancellation)));
        return new ClusterStatus([.. answers.OfType<NodeStatusDto>()]);
    }

    /// <summary>
    /// The leader with the highest term (Raft, section 5.1). A deposed leader that is cut off still reports itself as leader for a while.
    /// </summary>
    public NodeStatusDto? Leader { get; } = answers.Where(answer => answer.Role == "leader").MaxBy(answer => answer.Term);

    public bool HasAnswers => answers.Count > 0;

    public long HighestCommit => answers.Select(answer => answer.Commit).DefaultIfEmpty().Max();

    /// <summary>The follower that answers and has applied most; null if there is none.</summary>
    public string? Successor => answers.Where(answer => answer.Role != "leader" && Leader?.Learners.Contains(answer.Id) is not true)
        .MaxBy(answer => answer.Applied)?.Id;

    public NodeStatusDto? Of(string node) => answers.FirstOrDefault(answer => answer.Id == node);

    /// <summary>
    /// Returns the voters whose member lists show a change. Null if the leader's list does not show it, or if they are not a majority.
    /// </summary>
    /// <remarks>
    /// In some systems only the leader lists members. A follower with an empty list is not returned, but it counts towards the majority if
    /// it is in the leader's term and <paramref name="keepsUp"/>.
    /// </remarks>
    /// <param name="shows">Whether the lists of a status show the change.</param>
    /// <param name="keepsUp">A further condition for each voter, whether it lists members or not.</param>
    public IReadOnlyList<string>? Majority(Func<NodeStatusDto, bool> shows, Func<NodeStatusDto, bool>? keepsUp = null)
    {
        if (Leader is not { } leader || !ListsMembers(leader) || !shows(leader))
            return null;
        var agreed = answers
            .Where(answer => leader.Voters.Contains(answer.Id) && keepsUp?.Invoke(answer) is not false)
            .Where(answer => ListsMembers(answer) ? shows(answer) : answer.Term == leader.Term)
            .ToList();
        return agreed.Count > leader.Voters.Count / 2 ? [.. agreed.Where(ListsMembers).Select(answer => answer.Id)] : null;
    }

    /// <summary>
    /// Whether a status includes the members. Every cluster has a voter, so an empty list means that they are not reported.
    /// </summary>
    public static bool ListsMembers(NodeStatusDto status) => status.Voters.Count > 0;

    /// <summary>Whether a status includes the applied index. Without it, a node counts as up to date.</summary>
    public static bool HasApplied(NodeStatusDto status) => status.Applied != long.MaxValue;

    /// <summary>A clause for the evidence of a fault; empty without an applied index.</summary>
    public static string DescribeProgress(NodeStatusDto status, long target) =>
        HasApplied(status) ? $", and has applied {status.Applied} of {target}" : "";
}
