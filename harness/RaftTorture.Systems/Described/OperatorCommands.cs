using RaftTorture.Kv.Api;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Faults;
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
    public static ImmutableDictionary<string, OperatorCommand> Parse(
        YamlFieldReader? fields, TemplateParser words, OperationFormParser forms) =>
        (fields?.Only([.. Names, Removed]).Names ?? []).Where(Names.Contains)
            .Select(name => KeyValuePair.Create(name, Parse(fields!, name, words, forms)))
            .Where(each => each.Key == Join || each.Value.Arguments is not [{ Words: [{ Text: None }] }, ..])
            .ToImmutableDictionary();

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
            LeaveSignal = target.Operator.GetValueOrDefault(MemberChange.Remove)?.Signal,
        };
    }

    /// <summary>Whether a removed member keeps running and can be added again with its data.</summary>
    public static bool RemovedMembersRun(YamlFieldReader? fields) => fields?.Choice(Removed, "ends", "runs") == "runs";

    /// <summary>Which fields are missing for running the commands and confirming their effects; null if none is.</summary>
    public static string? WhyIncomplete(TargetFile target)
    {
        var commands = target.Operator;
        var (adds, remove) = (commands.ContainsKey(Add), commands.GetValueOrDefault(MemberChange.Remove));
        if (target.Client.IsEmpty && Array.Find(Names, name => commands.GetValueOrDefault(name) is { IsClientLine: true }) is { } line)
            return $"{line} is a line for the client program, but the file has no 'client'";
        if (adds && remove is null)
            return $"needs both '{Add}' and '{MemberChange.Remove}': a member must leave before it can return";
        if (remove is not null && !adds && !commands.ContainsKey(Join) && target.Join.IsEmpty)
            return $"needs both '{Add}' and '{MemberChange.Remove}', or '{Join}' arguments: a removed member must be able to rejoin";
        if (remove?.Signal is not null && target.RemovedMembersRun)
            return $"has a '{Signal}' that shuts a member down, so '{Removed}' cannot be 'runs'";
        if (target.ClientHas("leader"))
            return null; // What a client program reports is known only at run time.
        if (commands.ContainsKey(Transfer) && target.Leader is null)
            return "transfer needs a status request under 'leader', so that the new leader can be confirmed";
        if (commands.ContainsKey(Snapshot) && target.Leader is not { Snapshot: not null, Applied: not null })
            return "snapshot needs 'snapshot' and 'applied' of 'leader', so that the snapshot can be confirmed";
        if (remove is not null && target.Leader?.Voters is null)
            return $"{MemberChange.Remove} needs 'voters' of 'leader', so that the change can be confirmed";
        return null;
    }

    public static bool Has(TargetFile target, FaultKind kind) => kind switch
    {
        FaultKind.Transfer => target.Operator.ContainsKey(Transfer),
        FaultKind.Snapshot => target.Operator.ContainsKey(Snapshot),
        FaultKind.Membership => target.Operator.ContainsKey(MemberChange.Remove),
        _ => false,
    };

    /// <param name="more">The placeholders that it may have besides those of a node.</param>
    public static OperatorCommand ParseClientLine(YamlFieldReader line, TemplateParser words, string[] more) =>
        new([new Argument([words.Template(line, Client, line.Demand(Client), more)], IsForEachOther: false)], IsClientLine: true);

    private static OperatorCommand Parse(YamlFieldReader fields, string name, TemplateParser words, OperationFormParser forms)
    {
        var more = name is Snapshot or Join ? [] : MemberWords;
        if (name == Join || fields.Find(name) is not YamlMappingNode)
            return new(words.Arguments(fields, name, more));
        var line = fields.Fields(name)!.Only(Client, Signal, "grpc", "port", "headers", "body");
        if (line.Has(Signal) && (name != MemberChange.Remove || line.Names.Count() > 1))
            throw line.Refusal(Signal, $"is only for '{MemberChange.Remove}', and cannot be combined with other fields");
        if (line.Has(Client) && line.Names.FirstOrDefault(field => field != Client) is { } other)
            throw line.Refusal(other, $"is for a gRPC call, and cannot be combined with '{Client}'");
        if (line.Has(Signal))
            return new([], Signal: line.Choice(Signal, [.. OperationSettings.StopSignals]));
        if (line.Has("grpc"))
            return new([], Call: forms.Request(line, more));
        return ParseClientLine(line, words, more);
    }
}

/// <summary>A field of <c>operator</c>: a command line, a line for the client program, a gRPC call, or a signal to the member.</summary>
/// <param name="Arguments">Empty for a call or a signal.</param>
internal sealed record OperatorCommand(
    ImmutableArray<Argument> Arguments, bool IsClientLine = false, OperationForm? Call = null, string? Signal = null);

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

    /// <returns>Null if the command has succeeded, or else the reason.</returns>
    public async Task<string?> RunAsync(OperatorCommand command, string member, CancellationToken cancellation)
    {
        var words = NodeWords.ForMember(member, target, endpoint, all);
        string[] line = [.. command.Arguments.SelectMany(argument => argument.Words).Select(word => word.Fill(words))];
        using var limit = StepClock.WithTimeout(Timeout, cancellation);
        var why = command switch
        {
            { Call: { } call } => await WhyCallFailedAsync(call, words, limit.Token),
            { IsClientLine: true } => await WhyRefusedAsync(line[0], limit.Token),
            _ => (await RunWords.TryRunAsync(line, Timeout, cancellation)).WhyFailed,
        };
        cancellation.ThrowIfCancellationRequested();
        return why;
    }

    private async Task<AdminReply> AskAsync(string name, string member, CancellationToken cancellation)
    {
        if (!target.Operator.TryGetValue(name, out var command))
            return new AdminReply.Refused($"'operator' has no '{name}'");
        var why = await RunAsync(command, member, cancellation);
        if (why is null && name == OperatorCommands.Snapshot)
            Monitor?.RecordSnapshotCommand();
        return why is null ? new AdminReply.Ok() : new AdminReply.Unknown($"'{name}' of 'operator': {why}");
    }

    /// <returns>Null if the status is OK.</returns>
    private async Task<string?> WhyCallFailedAsync(OperationForm call, Dictionary<string, string> words, CancellationToken deadline)
    {
        var outcome = await call.Grpc!.SendAsync(call.GrpcClientFor(endpoint, words), words, deadline);
        return outcome is HttpOutcome.Answered { Status: GrpcStatus.Ok } ? null : outcome.Describe();
    }

    /// <summary>Sends a command to a new instance of the client program, because the command may block until it commits.</summary>
    /// <returns>Null if the program answers <c>OK</c>.</returns>
    private async Task<string?> WhyRefusedAsync(string line, CancellationToken deadline)
    {
        ImmutableArray<string> command = [.. NodeWords.Fill(target.Client, target, endpoint, all, ("process", "operator"))];
        await using var program = new ClientProgram(command, errors);
        var (answer, why, _) = await program.AskAsync(line, deadline);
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
