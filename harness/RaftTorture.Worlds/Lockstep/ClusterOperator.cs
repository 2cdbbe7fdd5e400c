using RaftTorture.Kv.Api;
using RaftTorture.Linux.Processes;
using RaftTorture.Lockstep;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Lockstep;
using RaftTorture.Systems;
using RaftTorture.Worlds.Faults;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Lockstep;

/// <summary>Carries out operator actions on the nodes of a world.</summary>
internal sealed class ClusterOperator(
    Func<string, INode> nodeOf, Func<NodeEndpoint, INodeDisk> diskOf, IStarter starter, MembershipBehavior members) : IClusterOperator
{
    private readonly HashSet<string> _wiped = [];

    /// <summary>Whether the nodes run under the tracer.</summary>
    public bool IsTraced { get; init; }

    /// <summary>The signal that asks a node to shut down.</summary>
    public required string StopSignal { get; init; }

    /// <summary>Only the tracer tells at which step a node has exited.</summary>
    public bool CanShutDown => IsTraced && members.LeaveSignal != StopSignal;

    /// <summary>The system's own faults.</summary>
    public required IReadOnlyList<CustomFault> Faults { get; init; }

    public required Func<string, FaultedNode> FaultedNodeOf { get; init; }

    public IReadOnlyDictionary<string, bool> OwnCommands => Faults.ToDictionary(fault => fault.Name, fault => fault.Heal is not null);

    public bool AddsBeforeStart => members.AddsBeforeStart;

    public bool IsOrderGuessed => members is { IsGuessed: true, JoinsByItself: false };

    public bool JoinsByItself => members.JoinsByItself;

    public bool LeavesByItself => members.LeaveSignal is not null;

    public bool PromotesByItself => members.PromotesByItself;

    public bool RemovedNodesExit => members.IsForGood;

    public async Task<string?> RunAsync(string node, string command, string member, CancellationToken cancellationToken)
    {
        if (Faults.FirstOrDefault(each => command == Commands.Inject + each.Name || command == Commands.Heal + each.Name) is { } own)
            return await RunAsync(command == Commands.Inject + own.Name ? own.Inject : own.Heal!, node, cancellationToken);
        var admin = nodeOf(node).Admin;
        var reply = await (command switch
        {
            Commands.Transfer => admin.TransferAsync(member, cancellationToken),
            Commands.Snapshot => admin.SnapshotAsync(cancellationToken),
            Commands.Shutdown => nodeOf(node).LeaveAsync(Signals.Parse(StopSignal), IsTraced, cancellationToken),
            Commands.Remove when members.LeaveSignal is { } signal =>
                nodeOf(member).LeaveAsync(Signals.Parse(signal), IsTraced, cancellationToken),
            _ => admin.ChangeMembersAsync(command, member, cancellationToken),
        });
        return reply switch
        {
            AdminReply.Ok => null,
            AdminReply.Refused refused => refused.Reason,
            AdminReply.Unknown unknown => unknown.Reason,
            AdminReply.NotLeader => "not the leader",
            _ => $"{reply}",
        };
    }

    public async Task<MemberList?> ReadMembersAsync(string node, CancellationToken cancellationToken)
    {
        if (await nodeOf(node).Api.StatusAsync(cancellationToken) is not { Voters.Count: > 0 } status)
            return null;
        long? applied = ClusterStatus.HasApplied(status) ? status.Applied : null;
        return new(applied, [.. status.Voters.Order(StringComparer.Ordinal)], [.. status.Learners.Order(StringComparer.Ordinal)]);
    }

    public async Task WipeAsync(string node, CancellationToken cancellationToken)
    {
        await nodeOf(node).KillAsync(cancellationToken);
        await diskOf(nodeOf(node).Endpoint).WipeAsync(cancellationToken);
        nodeOf(node).Admin.RenewId();
        _wiped.Add(node);
    }

    public Task JoinAsync(string node, CancellationToken cancellationToken)
    {
        _wiped.Remove(node);
        var how = new StartHow(Joins: true) { Unnamed = members.JoinsWithExactMembers ? [.. _wiped] : [] };
        return starter.StartAsync(nodeOf(node), how, cancellationToken);
    }

    private async Task<string?> RunAsync(
        Func<FaultedNode, CancellationToken, Task> command, string node, CancellationToken cancellationToken)
    {
        try
        {
            await command(FaultedNodeOf(node), cancellationToken);
            return null;
        }
        catch (ClusterException failed)
        {
            return failed.Message;
        }
    }
}
