using System.Collections.Immutable;
using RaftTorture.Kv.Api;
using RaftTorture.Running;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Systems.Described;

/// <summary>The commands of a target file by which an operator asks a node for a transfer, a snapshot or a change of members.</summary>
internal static class OperatorCommands
{
    public const string Transfer = "transfer";
    public const string Snapshot = "snapshot";
    public const string Add = "add";

    /// <summary>No command, but the additional arguments of a node that returns as a new member.</summary>
    public const string Join = "join";

    /// <summary>No command, but what a removed member does: <c>ends</c>, or <c>runs</c>.</summary>
    private const string Removed = "removed";

    private static readonly string[] Names = [Transfer, Snapshot, Add, MemberChange.Promote, MemberChange.Remove, Join];

    /// <summary>The placeholders for the member that a request is about.</summary>
    private static readonly string[] MemberWords = ["member", "member.ip", "member.number", "member.index", "member.peer"];

    /// <exception cref="Scenarios.Plans.PlanException">There is no such request, or an unknown placeholder.</exception>
    public static ImmutableSortedDictionary<string, ImmutableArray<Argument>> Read(YamlFieldReader? fields, TemplateParser words) =>
        fields?.Only([.. Names, Removed]).Names.Where(Names.Contains).ToImmutableSortedDictionary(name => name, name => words.Arguments(fields, name, name is Snapshot or Join ? [] : MemberWords))
        ?? ImmutableSortedDictionary<string, ImmutableArray<Argument>>.Empty;

    /// <summary>Whether a removed member runs on and can be added again with its data.</summary>
    public static bool RemovedMembersRun(YamlFieldReader? fields) => fields?.Choice(Removed, "ends", "runs") == "runs";

    /// <summary>What the file must also say, so that the effect of its commands can be seen; null if nothing is missing.</summary>
    public static string? WhyIncomplete(TargetFile target) => target.Operator switch
    {
        var commands when commands.ContainsKey(Transfer) && target.Leader?.Term is null => "transfer needs the 'term' of 'leader': a later one shows the effect",
        var commands when commands.ContainsKey(Snapshot) && target.Leader is not { Snapshot: not null, Applied: not null } =>
            "snapshot needs 'snapshot' and 'applied' of 'leader': they show the effect",
        var commands when commands.ContainsKey(Add) != commands.ContainsKey(MemberChange.Remove) =>
            $"needs both '{Add}' and '{MemberChange.Remove}': a member that left must return",
        var commands when commands.ContainsKey(MemberChange.Remove) && target.Leader is not { Voters: not null, Applied: not null } =>
            $"{MemberChange.Remove} needs 'voters' and 'applied' of 'leader': they show the effect",
        _ => null,
    };

    /// <summary>Whether the file has what a family of requests needs.</summary>
    public static bool Has(TargetFile target, FaultKind kind) => kind switch
    {
        FaultKind.Transfer => target.Operator.ContainsKey(Transfer),
        FaultKind.Snapshot => target.Operator.ContainsKey(Snapshot),
        FaultKind.Membership => target.Operator.ContainsKey(MemberChange.Remove),
        _ => false,
    };

    /// <summary>Runs a command of the user to its end.</summary>
    /// <returns>Null if it exited with 0, or else the reason, with the last line that it wrote.</returns>
    public static async Task<string?> WhyFailedAsync(ImmutableArray<string> command, TimeSpan patience, CancellationToken cancellation) =>
        (await ExternalProgram.TryRunAsync(command, patience, cancellation)).WhyFailed;
}

/// <summary>Asks a node by the commands of its target file.</summary>
internal sealed class CommandAdminApi(TargetFile target, NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all) : IAdminApi
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <remarks>Commands need a successor, so one is chosen if none is given.</remarks>
    public Task<AdminReply> TransferAsync(string? to, CancellationToken cancellation) =>
        AskAsync(OperatorCommands.Transfer, to ?? all[(all.Index().First(each => each.Item.Node == endpoint.Node).Index + 1) % all.Count].Node, cancellation);

    public async Task<AdminReply> ChangeMembersAsync(string change, string node, CancellationToken cancellation)
    {
        var name = change == MemberChange.AddLearner ? OperatorCommands.Add : change;
        return target.Operator.ContainsKey(name) ? await AskAsync(name, node, cancellation) : new AdminReply.Refused("the target file has no command for it");
    }

    public Task<AdminReply> SnapshotAsync(CancellationToken cancellation) => AskAsync(OperatorCommands.Snapshot, endpoint.Node, cancellation);

    private async Task<AdminReply> AskAsync(string name, string member, CancellationToken cancellation)
    {
        string[] command = [.. NodeWords.FillFor(member, target.Operator[name], target, endpoint, all)];
        return await OperatorCommands.WhyFailedAsync([.. command], Patience, cancellation) is { } why ? new AdminReply.Unknown(why) : new AdminReply.Ok();
    }
}

/// <summary>The status of a node in the format of the reference node, as far as its target file says where to find it.</summary>
internal sealed class DescribedNodeApi(DescribedSystem system, NodeEndpoint endpoint) : INodeApi
{
    public Task<bool> IsHealthyAsync(CancellationToken cancellation) => system.IsReadyAsync(endpoint, cancellation);

    public async Task<NodeStatusDto?> StatusAsync(CancellationToken cancellation)
    {
        if (await system.AskStatusAsync(endpoint, cancellation) is not var (status, members, form, answer))
            return null;
        var snapshot = Math.Max(0, ReportedNumber.Parse(form.Snapshot?.From(answer)) ?? 0);
        return new NodeStatusDto(endpoint.Node, status.Term, status.IsLeader ? "leader" : "follower", status.CommitIndex, status.AppliedIndex, null, 0)
        {
            Voters = members?.Voters ?? [],
            Learners = members?.Learners ?? [],
            Snapshot = snapshot,
            FirstIndex = snapshot + 1,
        };
    }
}
