using System.Collections.Concurrent;
using System.Net;
using RaftTorture.Running;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Systems.Described;

/// <summary>The values of <c>{placeholders}</c> in target files.</summary>
internal static class NodeWords
{
    /// <summary>Each replacement of a node adds this to its <c>{id}</c>, so the id modulo this step is still the node's number.</summary>
    public const int IdStep = 100;

    private const string Peer = "peer";

    /// <summary>Stands in for a node when a file is examined without a cluster.</summary>
    public static readonly NodeEndpoint ExampleNode = new("n1", IPAddress.Loopback, "/data");

    /// <summary>The values for a node, including <c>{peers}</c> and <c>{others}</c>.</summary>
    public static IReadOnlyDictionary<string, string> Of(TargetFile target, NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all)
    {
        var words = AsSeenBy(endpoint, target, endpoint, all);
        words["peers"] = Joined(all);
        words["others"] = Joined(all.Where(other => other.Node != endpoint.Node));
        words["first.node"] = all[0].Node;
        words["first.ip"] = $"{all[0].Address}";
        words["count"] = $"{all.Count}";
        words["workload"] = target.Run.Workload;
        words["shared"] = target.Run.SharedDirectory ?? "/shared";
        words["config"] = $"{words["shared"]}/config/{endpoint.Node}";
        foreach (var name in target.Saved.Keys)
            words[$"saved.{name}"] = target.Run.Saved.GetValueOrDefault(name, "");
        return words;

        string Joined(IEnumerable<NodeEndpoint> members) =>
            string.Join(target.PeerSeparator, members.Select(member => Written(endpoint, target, member, all)));
    }

    /// <summary>
    /// Substitutes the placeholders in arguments. An argument marked <c>IsForEachOther</c> is repeated for every other node.
    /// </summary>
    /// <param name="more">The values of further placeholders.</param>
    public static IEnumerable<string> Fill(
        IEnumerable<Argument> arguments,
        TargetFile target,
        NodeEndpoint endpoint,
        IReadOnlyList<NodeEndpoint> all,
        params (string Name, string Value)[] more)
    {
        var words = more.Aggregate(Of(target, endpoint, all), (known, each) => With(known, each.Name, each.Value));
        var others = all.Where(other => other.Node != endpoint.Node)
            .Select(other => WithPeer(words, other, target, endpoint, all)).ToArray();
        return arguments.SelectMany(argument => argument.IsForEachOther
            ? others.SelectMany(other => argument.Words.Select(word => word.Fill(other)))
            : argument.Words.Select(word => word.Fill(words)));
    }

    /// <summary>The placeholders of the node that is asked, and those of the member that the request is about.</summary>
    public static Dictionary<string, string> ForMember(
        string member, TargetFile target, NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all)
    {
        var site = all.Single(each => each.Node == member);
        var own = AsSeenBy(endpoint, target, site, all);
        return new Dictionary<string, string>(Of(target, endpoint, all))
        {
            ["member"] = member,
            ["member.ip"] = own["ip"],
            ["member.number"] = own["number"],
            ["member.id"] = own["id"],
            ["member.index"] = own["index"],
            ["member.peer"] = Written(endpoint, target, site, all),
        };
    }

    /// <summary>Adds <c>{peer}</c> and its parts, such as <c>{peer.ip}</c>, to the values of the node that views that peer.</summary>
    public static IReadOnlyDictionary<string, string> WithPeer(
        IReadOnlyDictionary<string, string> words, NodeEndpoint peer, TargetFile target, NodeEndpoint viewer,
        IReadOnlyList<NodeEndpoint> all)
    {
        var result = new Dictionary<string, string>(words) { [Peer] = Written(viewer, target, peer, all) };
        foreach (var (name, value) in AsSeenBy(viewer, target, peer, all).Where(each => each.Key is not ("data" or "here")))
            result[$"{Peer}.{name}"] = value;
        return result;
    }

    /// <summary>A copy with one more value.</summary>
    public static IReadOnlyDictionary<string, string> With(IReadOnlyDictionary<string, string> words, string name, string value) =>
        new Dictionary<string, string>(words) { [name] = value };

    private static string Written(NodeEndpoint viewer, TargetFile target, NodeEndpoint member, IReadOnlyList<NodeEndpoint> all) =>
        target.Peer.Fill(AsSeenBy(viewer, target, member, all));

    /// <summary>The values of a node as another one needs them, because it may reach the peer port through a proxy.</summary>
    private static Dictionary<string, string> AsSeenBy(NodeEndpoint viewer, TargetFile target, NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all)
    {
        var index = all.TakeWhile(other => other.Node != endpoint.Node).Count();
        var words = new Dictionary<string, string>
        {
            ["node"] = endpoint.Node,
            ["number"] = $"{index + 1}",
            ["index"] = $"{index}",
            ["id"] = $"{index + 1 + (IdStep * target.Run.Replacements.GetValueOrDefault(endpoint.Node))}",
            ["ip"] = $"{endpoint.Address}",
            ["data"] = endpoint.DataDirectory,
            ["here"] = target.Here,
        };
        foreach (var (name, port) in target.Ports)
            words[$"port.{name}"] = port == target.Ports[TargetFile.PeerPort] ? viewer.PeerAddressOf(endpoint, port).Split(':')[^1] : $"{endpoint.ListenPortOf(port)}";
        return words;
    }
}

/// <summary>The values of placeholders that belong to a run and not to a node. A copy shares those that change.</summary>
internal sealed record RunWords
{
    public string Workload { get; init; } = "";

    /// <summary>The directory that all nodes and commands share; null if the system is only asked for its properties.</summary>
    public string? SharedDirectory { get; init; }

    /// <summary>The values saved so far from the output of <c>after-start</c> commands, by name.</summary>
    public ConcurrentDictionary<string, string> Saved { get; } = new();

    /// <summary>How often each node was replaced by an empty one.</summary>
    public ConcurrentDictionary<string, int> Replacements { get; } = new();

    /// <summary>The last <c>{request}</c> number of each process. One counter covers the process's clients for all nodes.</summary>
    public ConcurrentDictionary<ProcessId, long> Requests { get; } = new();

    public ResponseSecrets Responses { get; } = new();

    /// <summary>Runs a command of the target file. If it fails, the reason has no secrets.</summary>
    public static async Task<CommandResult> TryRunAsync(
        IReadOnlyList<string> command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        Secrets.Known.Learn(command);
        var result = await ExternalProgram.TryRunAsync(command, timeout, cancellationToken).ConfigureAwait(false);
        return result.WhyFailed is { } why ? result with { WhyFailed = Secrets.Known.OmitFrom(why) } : result;
    }
}
