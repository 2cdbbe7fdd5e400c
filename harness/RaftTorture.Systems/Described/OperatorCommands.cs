using System.Collections.Immutable;
using RaftTorture.Kv.Api;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems.Http;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Systems.Described;

/// <summary>A target file's admin commands: leadership transfer, snapshot and membership changes.</summary>
internal static class OperatorCommands
{
    public const string Transfer = "transfer";
    public const string Snapshot = "snapshot";
    public const string Add = "add";

    /// <summary>Not a command: the extra arguments of a node that rejoins as a new member.</summary>
    public const string Join = "join";

    /// <summary>Not a command: whether a removed member exits (<c>ends</c>) or keeps running (<c>runs</c>).</summary>
    private const string Removed = "removed";

    /// <summary>In place of a program, it leaves the command out. An option can then add a command that only some versions have.</summary>
    private const string None = "none";

    /// <summary>The field that holds a command sent as a line to the client program. It allows no other fields.</summary>
    private const string Client = "client";

    /// <summary>The field that holds a signal which makes a member leave. It allows no other fields.</summary>
    private const string Signal = "signal";

    /// <summary>A short liveness limit must not cut off a change that takes a few seconds by design.</summary>
    private const double MinPatienceSeconds = 10;

    private static readonly string[] Names = [Transfer, Snapshot, Add, MemberChange.Promote, MemberChange.Remove, Join];

    /// <summary>The placeholders for the member that a request is about.</summary>
    private static readonly string[] MemberWords = ["member", "member.ip", "member.number", "member.id", "member.index", "member.peer"];

    /// <exception cref="PlanException">There is no such request, or an unknown placeholder.</exception>
    public static ImmutableSortedDictionary<string, ImmutableArray<Argument>> Read(YamlFieldReader? fields, TemplateParser words) =>
        fields?.Only([.. Names, Removed]).Names.Where(Names.Contains)
            .Select(name => KeyValuePair.Create(name, Parse(fields, name, words)))
            .Where(command => command.Key == Join || command.Value is not [{ Words: [{ Text: None }] }, ..])
            .ToImmutableSortedDictionary()
        ?? ImmutableSortedDictionary<string, ImmutableArray<Argument>>.Empty;

    /// <summary>The names of the commands that are lines for the client program.</summary>
    public static ImmutableArray<string> ForClient(YamlFieldReader? fields) =>
        [.. Names.Where(name => name != Join && fields?.Find(name) is YamlMappingNode && fields.Fields(name)!.Has(Client))];

    /// <summary>The signal that is sent to a member in place of <c>remove</c>; null for none.</summary>
    public static string? LeaveSignal(YamlFieldReader? fields) => fields?.Find(MemberChange.Remove) is YamlMappingNode
        ? fields.Fields(MemberChange.Remove)!.Choice(Signal, [.. OperationSettings.StopSignals])
        : null;

    /// <summary>Parses the commands that are gRPC calls.</summary>
    public static ImmutableDictionary<string, OperationForm> ParseCalls(YamlFieldReader? fields, OperationFormParser forms) =>
        Names.Where(name => IsCall(fields, name)).ToImmutableDictionary(
            name => name,
            name => forms.Request(fields!.Fields(name)!, name == Snapshot ? [] : MemberWords));

    /// <summary>
    /// Guesses how membership changes work. A file only says what a removed member does and whether there is an <c>add</c>; the rest is
    /// detected during the run.
    /// </summary>
    public static MembershipBehavior BehaviorOf(TargetFile target, double livenessSeconds)
    {
        var hasAdd = target.Operator.ContainsKey(Add);
        return new(IsForGood: !target.RemovedMembersRun, TimeSpan.FromSeconds(Math.Max(MinPatienceSeconds, livenessSeconds)))
        {
            AddsBeforeStart = hasAdd && !target.RemovedMembersRun,
            IsGuessed = true,
            JoinsByItself = !hasAdd,
            PromotesByItself = !target.Operator.ContainsKey(MemberChange.Promote),
            LeaveSignal = target.LeaveSignal,
        };
    }

    /// <summary>Whether a removed member keeps running and can be added again with its data.</summary>
    public static bool RemovedMembersRun(YamlFieldReader? fields) => fields?.Choice(Removed, "ends", "runs") == "runs";

    /// <summary>Which fields are missing for running the commands and confirming their effects; null if none is.</summary>
    public static string? WhyIncomplete(TargetFile target) => target.Operator switch
    {
        _ when target.ClientCommands is [var line, ..] && target.Client.IsEmpty =>
            $"{line} is a line for the client program, but the file has no 'client'",
        var commands when commands.ContainsKey(Add) && !commands.ContainsKey(MemberChange.Remove) =>
            $"needs both '{Add}' and '{MemberChange.Remove}': a member must leave before it can return",
        var commands when commands.ContainsKey(MemberChange.Remove) && !commands.ContainsKey(Add) && !commands.ContainsKey(Join)
            && target.Join.IsEmpty =>
            $"needs both '{Add}' and '{MemberChange.Remove}', or '{Join}' arguments: a removed member must be able to rejoin",
        _ when target is { LeaveSignal: not null, RemovedMembersRun: true } =>
            $"has a '{Signal}' that shuts a member down, so '{Removed}' cannot be 'runs'",
        _ when target.ClientTellsLeader => null, // What a client program reports is known only at run time.
        var commands when commands.ContainsKey(Transfer) && target.Leader is null =>
            "transfer needs a status request under 'leader', so that the new leader can be confirmed",
        var commands when commands.ContainsKey(Snapshot) && target.Leader is not { Snapshot: not null, Applied: not null } =>
            "snapshot needs 'snapshot' and 'applied' of 'leader', so that the snapshot can be confirmed",
        var commands when commands.ContainsKey(MemberChange.Remove) && target.Leader?.Voters is null =>
            $"{MemberChange.Remove} needs 'voters' of 'leader', so that the change can be confirmed",
        _ => null,
    };

    /// <summary>Whether the file has the command that this kind of fault needs.</summary>
    public static bool Has(TargetFile target, FaultKind kind) => kind switch
    {
        FaultKind.Transfer => target.Operator.ContainsKey(Transfer),
        FaultKind.Snapshot => target.Operator.ContainsKey(Snapshot),
        FaultKind.Membership => target.Operator.ContainsKey(MemberChange.Remove),
        _ => false,
    };

    private static bool IsCall(YamlFieldReader? fields, string name) =>
        name != Join && fields?.Find(name) is YamlMappingNode && fields.Fields(name)!.Has("grpc");

    private static ImmutableArray<Argument> Parse(YamlFieldReader fields, string name, TemplateParser words)
    {
        var more = name is Snapshot or Join ? [] : MemberWords;
        if (name == Join || fields.Find(name) is not YamlMappingNode)
            return words.Arguments(fields, name, more);
        var line = fields.Fields(name)!.Only(Client, Signal, "grpc", "port", "headers", "body");
        if (line.Has(Signal) && (name != MemberChange.Remove || line.Names.Count() > 1))
            throw line.Refusal(Signal, $"is only for '{MemberChange.Remove}', and cannot be combined with other fields");
        if (line.Has(Client) && line.Names.FirstOrDefault(field => field != Client) is { } other)
            throw line.Refusal(other, $"is for a gRPC call, and cannot be combined with '{Client}'");
        if (IsCall(fields, name) || line.Has(Signal))
            return [];
        return [new Argument([words.Template(line, Client, line.Demand(Client), more)], IsForEachOther: false)];
    }
}

/// <summary>Sends admin requests to a node with the commands of its target file.</summary>
/// <param name="errors">Receives what the client program writes to its standard error.</param>
internal sealed class CommandAdminApi(TargetFile target, NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, ClientErrorOutput errors)
    : IAdminApi
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public DescriptionMonitor? Monitor { get; init; }

    public bool NeedsSuccessor => true;

    public Task<AdminReply> TransferAsync(string? to, CancellationToken cancellation) => to is null
        ? Task.FromResult<AdminReply>(new AdminReply.Refused("no follower answers"))
        : AskAsync(OperatorCommands.Transfer, to, cancellation);

    public Task<AdminReply> ChangeMembersAsync(string change, string node, CancellationToken cancellation) =>
        AskAsync(change == MemberChange.AddLearner ? OperatorCommands.Add : change, node, cancellation);

    public Task<AdminReply> SnapshotAsync(CancellationToken cancellation) => AskAsync(OperatorCommands.Snapshot, endpoint.Node, cancellation);

    public void RenewId() => target.Run.Replacements.AddOrUpdate(endpoint.Node, 1, (_, count) => count + 1);

    private async Task<AdminReply> AskAsync(string name, string member, CancellationToken cancellation)
    {
        if (!target.Operator.TryGetValue(name, out var arguments))
            return new AdminReply.Refused($"'operator' has no '{name}'");
        string[] command = [.. NodeWords.FillFor(member, arguments, target, endpoint, all)];
        var why = target.OperatorCalls.TryGetValue(name, out var call) ? await WhyCallFailedAsync(call, member, cancellation)
            : target.ClientCommands.Contains(name) ? await WhyRefusedAsync(command[0], cancellation)
            : (await RunWords.TryRunAsync(command, Timeout, cancellation)).WhyFailed;
        if (why is null && name == OperatorCommands.Snapshot)
            Monitor?.RecordSnapshotCommand();
        return why is null ? new AdminReply.Ok() : new AdminReply.Unknown($"'{name}' of 'operator': {why}");
    }

    /// <returns>Null if the status is OK.</returns>
    private async Task<string?> WhyCallFailedAsync(OperationForm call, string member, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Timeout);
        var words = NodeWords.ForMember(member, target, endpoint, all);
        var outcome = await call.Grpc!.SendAsync(call.GrpcClientFor(endpoint, words), words, limit.Token);
        cancellation.ThrowIfCancellationRequested();
        return outcome is HttpOutcome.Answered { Status: GrpcStatus.Ok } ? null : outcome.Describe();
    }

    /// <summary>Sends a command to a new instance of the client program, because the command may block until it commits.</summary>
    /// <returns>Null if the program answers <c>OK</c>.</returns>
    private async Task<string?> WhyRefusedAsync(string line, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Timeout);
        ImmutableArray<string> command = [.. NodeWords.Fill(target.Client, target, endpoint, all, ("process", "operator"))];
        await using var program = new ClientProgram(command, errors);
        var (answer, why, _) = await program.AskAsync(line, limit.Token);
        cancellation.ThrowIfCancellationRequested();
        return answer is null ? why : ClientProgramProtocol.ResultOf(answer) is null ? $"the client program answered '{answer}'" : null;
    }
}

/// <summary>The status of a node in the format of the reference node, as far as its target file says where to find it.</summary>
internal sealed class DescribedNodeApi(DescribedSystem system, NodeEndpoint endpoint) : INodeApi
{
    public Task<bool> IsHealthyAsync(CancellationToken cancellation) => system.IsReadyAsync(endpoint, cancellation);

    public async Task<NodeStatusDto?> StatusAsync(CancellationToken cancellation)
    {
        if (await system.AskStatusAsync(endpoint, cancellation) is not var (status, members))
            return null;
        var snapshot = Math.Max(0, status.SnapshotIndex ?? 0);
        return new NodeStatusDto(endpoint.Node, status.Term, status.IsLeader ? "leader" : "follower", status.CommitIndex, status.AppliedIndex, null, 0)
        {
            Voters = members?.Voters ?? [],
            Learners = members?.Learners ?? [],
            Snapshot = snapshot,
            FirstIndex = snapshot + 1,
        };
    }
}
