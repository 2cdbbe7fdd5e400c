using System.Collections.Immutable;
using DotNet.Testcontainers.Builders;
using RaftTorture.Checking.Histories;
using RaftTorture.Running;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems;
using RaftTorture.Systems.Described;

namespace RaftTorture.Testing;

/// <summary>The user's own Raft system in a test: a node program, and C# functions that read and write.</summary>
/// <remarks>A <see cref="TargetFile"/> can add any other setting of a target file.</remarks>
/// <param name="command">The program and its arguments; with a <see cref="Container"/> only the arguments for the image's entry point. <c>{node}</c> is replaced
/// by the node's name (n1), <c>{ip}</c> by its address, <c>{port.client}</c> and <c>{port.peer}</c> by its ports, <c>{data}</c> by a directory that survives
/// restarts, <c>{peers}</c> by all nodes, <c>n1=ip:port,n2=ip:port</c>, and <c>{others}</c> by all other nodes.</param>
public sealed class ProgramSystem(params ImmutableArray<string> command) : ISystem, IDisposable
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);

    private DescribedSystem? _nodes;

    /// <summary>
    /// The path of a target file with further fields, such as <c>after-start</c>, <c>config-files</c>, <c>data-files</c>, <c>clock</c> or
    /// <c>faults</c>; null for none. It may leave out the command, the ports and the operations that are given here.
    /// </summary>
    public string? TargetFile { get; init; }

    /// <summary>Runs each node in a container that this builder describes, such as <c>new ContainerBuilder("my-raft:dev")</c>. Null for plain processes.</summary>
    public ContainerBuilder? Container { get; init; }

    /// <summary>The port for clients. Containers use it as it is, while processes that share a machine get other ports instead.</summary>
    public int ClientPort { get; init; } = 8000;

    /// <summary>The port for other nodes. Set it to <see cref="ClientPort"/> if nodes have one port for both.</summary>
    public int PeerPort { get; init; } = 8001;

    /// <summary>How <c>{peer}</c>, <c>{peers}</c> and <c>{others}</c> denote a node.</summary>
    public string Peer { get; init; } = "{node}={ip}:{port.peer}";

    /// <summary>
    /// Arguments that are repeated for each other node, with <c>{peer}</c> replaced by its <c>n2=ip:port</c>. Example: <c>["--peer", "{peer}"]</c>.
    /// </summary>
    public ImmutableArray<string> ForEachOther { get; init; } = [];

    /// <summary>Environment variables, with the same placeholders.</summary>
    public ImmutableSortedDictionary<string, string> Environment { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Reads a key. Returns null if it is absent.</summary>
    public Func<NodePlace, string, CancellationToken, Task<string?>> Read { get; init; } = NoRead;

    /// <summary>Writes a value to a key. If it throws anything but a <see cref="RefusedException"/>, the outcome is unknown.</summary>
    /// <remarks>It must not retry by itself, because a write that happens twice looks like a violation.</remarks>
    public Func<NodePlace, string, string, CancellationToken, Task> Write { get; init; } = NoWrite;

    /// <summary>
    /// Sets a key if it has the expected value, where null means absent, and returns whether it did. Null if the system has no such operation.
    /// </summary>
    public Func<NodePlace, string, string?, string, CancellationToken, Task<bool>>? Cas { get; init; }

    /// <summary>
    /// Performs the operations that have no dedicated function: those in <see cref="Operations"/>, and those of a custom workload.
    /// If it throws, the outcome counts as unknown. It must not retry by itself.
    /// </summary>
    public Func<NodePlace, Operation, CancellationToken, Task<Completion>>? Perform { get; init; }

    /// <summary>The operations of built-in workloads that <see cref="Perform"/> supports, as named in <see cref="Functions"/>.</summary>
    public ImmutableArray<string> Operations { get; init; } = [];

    /// <summary>
    /// Whether a node claims to lead. It lets faults target the leader, and lets the run read each replica. If it throws, or takes more
    /// than a second, the node has not responded. Null if nodes do not report their role.
    /// </summary>
    public Func<NodePlace, CancellationToken, Task<bool>>? IsLeader { get; init; }

    /// <summary>
    /// Like <see cref="IsLeader"/>, which it replaces, but with the node's term and applied index. The voting rules need the term.
    /// </summary>
    public Func<NodePlace, CancellationToken, Task<RaftStatus>>? Status { get; init; }

    public string Name => command.IsEmpty && TargetFile is not null ? Path.GetFileNameWithoutExtension(TargetFile)
        : Container is not null || command.IsEmpty ? "raft"
        : Path.GetFileNameWithoutExtension(command.FirstOrDefault(word => word.EndsWith(".dll", StringComparison.Ordinal)) ?? command[0]);

    int ISystem.PeerPort => Nodes.PeerPort;

    ImmutableArray<int> ISystem.ServedPorts => Nodes.ServedPorts;

    bool ISystem.CanShareAddress => true;

    ImmutableArray<string> ISystem.Operations => Nodes.Operations;

    bool ISystem.TellsStatus => Nodes.TellsStatus;

    bool ISystem.AnswersWhenReady => Nodes.AnswersWhenReady;

    /// <summary>Whether its target file has only an image.</summary>
    internal bool NeedsImages => Container is null && DescribedSystem.NeedsImages(Described(null));

    internal bool HasRead => Read != NoRead;

    internal bool HasWrite => Write != NoWrite;

    /// <summary>
    /// Implements <see cref="ISystem"/> for a test's own system that delegates to this one. A run uses <see cref="ToFactory"/>.
    /// </summary>
    private DescribedSystem Nodes => _nodes ??= Create(Described(null), new SystemContext(new Plan { Seed = 0 }));

    NodeLaunch ISystem.LaunchOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all, bool joins) => Nodes.LaunchOf(endpoint, all, joins);

    Task<bool> ISystem.IsReadyAsync(NodeEndpoint endpoint, CancellationToken cancellation) => Nodes.IsReadyAsync(endpoint, cancellation);

    string ISystem.ReadyAddressOf(NodeEndpoint endpoint) => Nodes.ReadyAddressOf(endpoint);

    Task<NodeStatus?> ISystem.ObserveAsync(NodeEndpoint endpoint, CancellationToken cancellation) =>
        Nodes.ObserveAsync(endpoint, cancellation);

    bool ISystem.DelaysFsync => Nodes.DelaysFsync;

    string? ISystem.WhyStatusIsLate(NodeEndpoint endpoint) => Nodes.WhyStatusIsLate(endpoint);

    IReadOnlyList<string> ISystem.UnreadableFields => Nodes.UnreadableFields;

    IReadOnlyList<string> ISystem.IgnoredAnswers => Nodes.IgnoredAnswers;

    IReadOnlyList<string> ISystem.Notices => Nodes.Notices;

    IClient ISystem.OpenClient(ProcessId process, string node, IReadOnlyList<NodeEndpoint> all) => Nodes.OpenClient(process, node, all);

    public void Dispose() => _nodes?.Dispose();

    /// <summary>Creates the factory that a run uses: that of a target file, with this system's functions added.</summary>
    /// <exception cref="PlanException">
    /// The target file or a placeholder is wrong, or the plan sets an option that the file lacks.
    /// </exception>
    internal SystemFactory ToFactory(Plan plan)
    {
        var target = Described(plan);
        var factory = DescribedSystem.FactoryOf(Name, target, _ => target, Create) with
        {
            Options = TargetFile is null ? [] : new TargetSource(TargetFile, null).ReadOptions(),
            NeedsImages = NeedsImages,
        };
        if (TargetFile is not null)
            factory.Demand(plan);
        return factory;
    }

    private static Task<string?> NoRead(NodePlace node, string key, CancellationToken cancellationToken) =>
        throw new NotSupportedException("the system has no Read");

    private static Task NoWrite(NodePlace node, string key, string value, CancellationToken cancellationToken) =>
        throw new NotSupportedException("the system has no Write");

    private DescribedSystem Create(TargetFile target, SystemContext context)
    {
        string?[] functions = [HasRead ? Functions.Read : null, HasWrite ? Functions.Write : null, Cas is null ? null : Functions.Cas];
        var hasClient = Perform is not null || functions.Any(f => f is not null);
        var system =
            DescribedSystem.Create(hasClient ? target with { Client = [], Operations = target.Operations.Clear() } : target, context);
        system.Hooks = new CodeHooks(
            [.. functions.OfType<string>(), .. Operations],
            hasClient ? (home, all) => new ProgramClient(this, PlaceOf(home, all)) : null,
            Status is null && IsLeader is null ? null : ObserveAsync);
        return system;

        NodePlace PlaceOf(NodeEndpoint home, IReadOnlyList<NodeEndpoint> all)
        {
            var port = target.Ports[Systems.Described.TargetFile.ClientPort];
            return new NodePlace(home.Node, home.ReachOf(port), all.ToDictionary(each => each.Node, each => each.ReachOf(port)));
        }

        async Task<NodeStatus?> ObserveAsync(NodeEndpoint node, IReadOnlyList<NodeEndpoint> all, CancellationToken cancellationToken)
        {
            using var timeout = cancellationToken.WithTimeout(StatusTimeout);
            try
            {
                var status = await AskStatusAsync(PlaceOf(node, all), timeout.Token).WaitAsync(timeout.Token);
                return new NodeStatus(node.Node, status.Term, status.IsLeader, CommitIndex: 1, status.Applied ?? long.MaxValue);
            }
            catch (Exception) when (!cancellationToken.IsCancellationRequested) // A user's function may throw anything.
            {
                return null;
            }
        }
    }

    private async Task<RaftStatus> AskStatusAsync(NodePlace node, CancellationToken cancellationToken) =>
        Status is null ? new(await IsLeader!(node, cancellationToken), term: 0) : await Status(node, cancellationToken);

    /// <param name="plan">Sets the options of the target file; null for their defaults.</param>
    private TargetFile Described(Plan? plan)
    {
        var inCode = new TargetFile
        {
            Name = Name,
            Here = System.Environment.CurrentDirectory,
            Ports = ImmutableSortedDictionary<string, int>.Empty
                .Add(Systems.Described.TargetFile.ClientPort, ClientPort)
                .Add(Systems.Described.TargetFile.PeerPort, PeerPort),
            Peer = Peer,
            Ready = new ReadyForm(ClientPort, null, ReadyForm.UsualPatience),
        };
        var target = TargetFile is null ? inCode : new TargetSource(TargetFile, null).Read(plan, inCode);
        ImmutableArray<Argument> words =
        [
            .. command.Select(word => new Argument([word], IsForEachOther: false)),
            new Argument([.. ForEachOther.Select(word => new TextTemplate(word))], IsForEachOther: true),
        ];
        var environment = Environment.ToImmutableSortedDictionary(each => each.Key, each => new TextTemplate(each.Value));
        var templates = words.SelectMany(argument => argument.Words).Concat(environment.Values).ToList();
        var known = TargetYaml.ExampleWords(target);
        if (templates.Select(word => word.Unknown(known)).FirstOrDefault(word => word is not null) is { } unknown)
            throw new PlanException(
                $"the placeholder {{{unknown}}} is unknown: choose from "
                + string.Join(' ', known.Keys.Order(StringComparer.Ordinal).Select(word => $"{{{word}}}")));
        target = target with
        {
            Name = Name,
            Environment = target.Environment.SetItems(environment),
            UsesSharedDirectory = target.UsesSharedDirectory || templates.Any(word => word.Uses("shared")),
        };
        if (command.IsEmpty && TargetFile is not null)
            return target;
        return Container is null ? target with { Command = words, Arguments = [] } : target with { Command = [], Arguments = words };
    }
}

/// <summary>The node that a client uses.</summary>
/// <param name="Node">Its name, such as <c>n1</c>.</param>
/// <param name="Address">Its address for clients, <c>host:port</c>.</param>
/// <param name="All">The addresses of all nodes by name, for clients that follow redirects.</param>
public sealed record NodePlace(string Node, string Address, IReadOnlyDictionary<string, string> All);

/// <summary>What a node says about itself. Take all values from one response, or a role may be paired with a later term.</summary>
/// <param name="isLeader">Whether it claims to lead.</param>
/// <param name="term">Its current term.</param>
/// <param name="applied">The index of the last entry that it has applied; null if that is not known.</param>
public sealed class RaftStatus(bool isLeader, long term, long? applied = null)
{
    internal bool IsLeader => isLeader;

    internal long Term => term;

    internal long? Applied => applied;
}

/// <summary>
/// Thrown by a function of a <see cref="ProgramSystem"/> if the operation certainly did not happen and never will, for example because the
/// node answered that it is not the leader. The client then turns to other nodes.
/// </summary>
public sealed class RefusedException(string message) : Exception(message);

/// <summary>A client that calls the functions of a <see cref="ProgramSystem"/>.</summary>
/// <remarks>
/// An exception does not show whether the node received the operation, not even a refused connection, because client libraries retry by themselves. So the
/// client first checks that the node listens. If it does not, the operation certainly did not happen.
/// </remarks>
internal sealed class ProgramClient(ProgramSystem system, NodePlace place) : IClient
{
    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline)
    {
        if (!await NodeConnector.IsListeningAsync(place.Address, deadline))
            return new Completion.Fail($"no process listens on {place.Address}");
        try
        {
            return await PerformAsync(operation, deadline);
        }
        catch (RefusedException refused)
        {
            return new Completion.Fail(refused.Message);
        }
        catch (Exception thrown)
        {
            return OperationSyntax.Unclear(operation, thrown.Message);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task<Completion> PerformAsync(Operation operation, CancellationToken deadline)
    {
        switch (operation)
        {
            case { F: Functions.Read } when system.HasRead && !system.Operations.Contains(Functions.Read):
                return new Completion.Ok(ValueText.Read(await system.Read(place, operation.Key, deadline), ValueShape.Scalar));
            case { F: Functions.Write } when system.HasWrite:
                await system.Write(place, operation.Key, ValueText.Scalar(operation.Value), deadline);
                return new Completion.Ok(operation.Value);
            case { F: Functions.Cas, Value: Value.Items { Content: [var expected, var next] } } when system.Cas is { } cas:
                var isDone = await cas(place, operation.Key, expected is Value.Nil ? null : ValueText.Scalar(expected), ValueText.Scalar(next), deadline);
                return isDone ? new Completion.Ok(operation.Value) : new Completion.Fail(HistoryEvent.CasMiss);
            default:
                return system.Perform is { } perform
                    ? await perform(place, operation, deadline)
                    : throw new ArgumentException($"{system.Name} has no operation {operation}");
        }
    }
}
