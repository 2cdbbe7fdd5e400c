using System.Text.RegularExpressions;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Docker.Compose;

/// <summary>Guesses the nodes of a Compose file and their ports, from the commands and the environments of its services.</summary>
internal static partial class ComposeGuess
{
    /// <summary>
    /// Nodes have the same image and entry point, and name each other. Clients may have that image too, and name the nodes, but nobody
    /// names a client.
    /// </summary>
    /// <returns>Empty if there are no services.</returns>
    public static ComposeService[] FindNodes(IReadOnlyList<ComposeService> services) => services
        .GroupBy(service => $"{service.Fields.Find("image") ?? service.Fields.Find("build")} {service.Fields.Find("entrypoint")}")
        .Select(group => WithoutClients([.. group]))
        .OrderByDescending(group => Named(group).Length > 0)
        .ThenByDescending(group => !group.All(HasClientName))
        .ThenByDescending(group => group.Length)
        .FirstOrDefault() ?? [];

    /// <summary>The ports of a node for clients and for peers; null for one that the file does not show.</summary>
    /// <param name="defaults">The ports that the system has by default, if it is known.</param>
    public static (int? Client, int? Peer) FindPorts(ComposeService node, ComposeService[] nodes, (int? Client, int? Peer) defaults)
    {
        // A list of members has the ports of all nodes. Those of the others count only if the node's own is not to be found.
        var others = nodes.Where(other => other != node).SelectMany(HostsOf).ToHashSet();
        var ports = SettingsOf(node).SelectMany(PortsIn).OrderBy(port => others.Contains(port.Host)).ToArray();
        int[] ofClients = [.. ports.Where(port => ClientSetting().IsMatch(port.Setting)).Select(port => port.Number)];
        int[] ofPeers = [.. ports.Where(port => PeerSetting().IsMatch(port.Setting)).Select(port => port.Number).Except(ofClients)];
        int[] ofOthers = [.. ports.Where(port => others.Contains(port.Host)).Select(port => port.Number).Except(ofClients)];
        int[] own = [.. node.Ports, .. ports.Where(port => !others.Contains(port.Host)).Select(port => port.Number)];
        var peer = First([.. own.Where(port => port == defaults.Peer), .. ofPeers]) ?? defaults.Peer ?? First(ofOthers);
        int[] free = [.. own.Where(port => port != peer)];
        var client = First([.. free.Where(port => port == defaults.Client), .. ofClients.Intersect(node.Ports)])
            ?? (defaults.Client is { } known ? First(ofClients) ?? First(free.Intersect(node.Ports)) ?? known : (int?)null)
            ?? First([.. free.Intersect(node.Ports), .. ofClients, .. free])
            ?? peer;
        return (client, peer ?? First(node.Ports.Where(port => port != client)));

        static int? First(IEnumerable<int> numbers) => numbers.Cast<int?>().FirstOrDefault();
    }

    /// <summary>A node that only joins is named by nobody either. It runs the same program as the others, with ports or data.</summary>
    private static ComposeService[] WithoutClients(ComposeService[] group)
    {
        var named = Named(group);
        var nodes = Array.FindAll(group, service => named.Contains(service) || !(HasClientName(service) || DiffersFromAll(service)));
        return nodes.Length > 0 ? nodes : group;

        bool DiffersFromAll(ComposeService service) => named.Length > 0
            && named.All(node => ProgramOf(node) != ProgramOf(service) || (HasPortsOrData(node) && !HasPortsOrData(service)));

        static bool HasPortsOrData(ComposeService service) => service.Ports.Count + service.Mounts.Count > 0;
    }

    /// <summary>The services whose host name is in the settings of another one of them.</summary>
    private static ComposeService[] Named(ComposeService[] group) => Array.FindAll(group, service => group
        .Where(other => other != service)
        .SelectMany(SettingsOf)
        .Any(setting => Word().Matches(setting.Value).Any(word => HostsOf(service).Contains(word.Value))));

    private static bool HasClientName(ComposeService service) => ClientName().IsMatch(service.Name);

    private static IEnumerable<string> HostsOf(ComposeService service) => service.Fields.Entries("networks")
        .SelectMany(network => network.Fields.Items("aliases").Select(alias => $"{alias}").Append(network.Fields.Text("ipv4_address")))
        .Concat([service.Name, service.Fields.Text("container_name"), service.Fields.Text("hostname")])
        .OfType<string>();

    /// <summary>The first word of its command, and the script that follows, if any.</summary>
    private static string ProgramOf(ComposeService service) => string.Join(' ', WordsOf(service, "command")
        .TakeWhile((word, index) => !word.StartsWith('-') && (index == 0 || (index == 1 && Script().IsMatch(word)))));

    private static IEnumerable<string> WordsOf(ComposeService service, string field) =>
        (service.Fields.Text(field) is { } line ? [line] : service.Fields.Items(field).Select(word => $"{word}"))
        .SelectMany(words => words.Split([' ', '\n', '\t', '"', '\''], StringSplitOptions.RemoveEmptyEntries));

    /// <summary>Its environment variables, and each argument with the flag before it.</summary>
    private static IEnumerable<(string Name, string Value)> SettingsOf(ComposeService service)
    {
        var variables = service.Fields.Find("environment") is YamlMappingNode mapping
            ? mapping.Children.Select(variable => $"{variable.Key}={variable.Value}")
            : service.Fields.Items("environment").Select(variable => $"{variable}");
        foreach (var variable in variables.Select(variable => variable.Split('=', 2)))
            yield return (variable[0], variable[^1]);
        var flag = "";
        foreach (var word in WordsOf(service, "entrypoint").Concat(WordsOf(service, "command")))
        {
            flag = word.StartsWith('-') ? word.Split('=')[0] : flag;
            if (word != flag)
                yield return (flag, word.StartsWith('-') ? word[(flag.Length + 1)..] : word);
        }
    }

    private static IEnumerable<(string Setting, string Host, int Number)> PortsIn((string Name, string Value) setting) =>
        Address().Matches(PortSetting().IsMatch(setting.Name) && setting.Value.All(char.IsAsciiDigit) ? $":{setting.Value}" : setting.Value)
            .Select(address => (setting.Name, address.Groups["host"].Value, Number: int.Parse(address.Groups["port"].ValueSpan)))
            .Where(port => port.Number is > 0 and < 65536);

    [GeneratedRegex(@"(?<host>[\w.-]*):(?<port>[0-9]{2,5})\b")]
    private static partial Regex Address();

    [GeneratedRegex(@"[\w.-]+")]
    private static partial Regex Word();

    [GeneratedRegex(@"\.(py|js|ts|rb|sh|jar|dll)$")]
    private static partial Regex Script();

    [GeneratedRegex("port$", RegexOptions.IgnoreCase)]
    private static partial Regex PortSetting();

    [GeneratedRegex("client|http|api", RegexOptions.IgnoreCase)]
    private static partial Regex ClientSetting();

    [GeneratedRegex("peer|cluster|transport|raft[-_.]?(addr|adv|port|bind|listen|url|$)|^-+raft", RegexOptions.IgnoreCase)]
    private static partial Regex PeerSetting();

    [GeneratedRegex(@"client|ctl|bench|loadgen|(^|[-_.])(cli|load|tester|init|setup|proxy|gateway|ui)([-_.\d]|$)", RegexOptions.IgnoreCase)]
    private static partial Regex ClientName();
}
