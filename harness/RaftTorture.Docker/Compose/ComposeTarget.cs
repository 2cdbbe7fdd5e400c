using System.Text.Json;
using RaftTorture.Systems.Described;

namespace RaftTorture.Docker.Compose;

/// <summary>Writes the start of a target file for a Compose file, for <c>target new --compose</c>.</summary>
internal static class ComposeTarget
{
    private const int PlaceholderPort = 8000;

    /// <summary>
    /// The fields that describe a local program or the layout of its files, in addition to <see cref="ContainerSettings.StartFields"/>.
    /// </summary>
    private static readonly string[] LocalFields = ["install", "version-command", "start", "ports", "data", "data-files", "trace"];

    /// <param name="composeFiles">As for <c>docker compose -f</c>. A single one also gets its override file.</param>
    /// <param name="targetFile">The path that the target file will have.</param>
    /// <param name="system">A shipped system that the services run; null if they run another one.</param>
    /// <exception cref="ClusterException">Compose is missing, or refuses the file.</exception>
    /// <returns>The file, and lines for the user that say what was guessed.</returns>
    public static async Task<(string Text, string[] Guess)> WriteAsync(
        string[] composeFiles, string targetFile, string? system, CancellationToken cancellation)
    {
        var program = await ComposeProgram.FindAsync(cancellation);
        var here = Path.GetDirectoryName(Path.GetFullPath(targetFile))!;
        var files = Array.ConvertAll(composeFiles, Path.GetFullPath);
        if (files is [var only] && ComposeCluster.FindOverride(only) is { } second)
            files = [only, second];
        var model = await program.ReadAsync(files, cancellation);
        return (Write(model, [.. files.Select(file => Path.GetRelativePath(here, file))], system), DescribeGuess(model, system));
    }

    /// <summary>Describes which nodes and ports <see cref="Write"/> guessed, and where to correct them.</summary>
    public static string[] DescribeGuess(ComposeModel model, string? system = null)
    {
        var nodes = ComposeGuess.FindNodes(model.Services);
        var others = model.Services.Select(service => service.Name).Except(nodes.Select(node => node.Name)).ToArray();
        var (ports, own, isShown) = PortsOf(nodes, system is null ? [] : PortsIn(TargetSkeleton.TextOf(system)));
        return
        [
            $"Guessed nodes: {string.Join(", ", nodes.Select(node => node.Name))}"
                + (others.Length == 0 ? "" : $" (not nodes: {string.Join(", ", others)})")
                + (nodes.Length < 3 ? "; a Raft group needs three to survive a fault" : ""),
            $"Guessed ports: {Mapping(ports)}"
                + (own.Length == 0 ? "" : $", except {string.Join(", ", own)}")
                + (isShown ? "" : "; the Compose file does not show them all"),
            "If that is wrong, change 'nodes' under 'compose' to the members of the Raft group, and 'ports' to their container ports.",
        ];
    }

    /// <exception cref="ClusterException">The file has no services.</exception>
    public static string Write(ComposeModel model, string[] files, string? system = null)
    {
        var nodes = ComposeGuess.FindNodes(model.Services) is [_, ..] found
            ? found
            : throw new ClusterException($"{files[0]} has no services");
        var others = model.Services.Select(service => service.Name).Except(nodes.Select(node => node.Name)).ToArray();
        var shipped = system is null ? null : TargetSkeleton.TextOf(system);
        var (ports, ownPorts, isShown) = PortsOf(nodes, shipped is null ? [] : PortsIn(shipped));
        var mounts = nodes[0].Mounts.Where(mount => !mount.IsReadOnly && !File.Exists(mount.Source)).ToArray();
        string?[] lines =
        [
            TargetSkeleton.Introduction.TrimEnd(),
            "",
            "# --- The cluster, as guessed from the Compose file: check it -------------------------------------------------------",
            "compose:",
            $"  file: {(files is [var single] ? Quote(single) : $"[{string.Join(", ", files.Select(Quote))}]")}",
            $"  nodes: [{string.Join(", ", nodes.Select(node => Quote(node.Name)))}]",
            others.Length == 0 ? null : $"  # These run too, and get no faults: {string.Join(", ", others)}",
            ownPorts.Length == 0 ? null : $"  ports: {{{string.Join(", ", ownPorts)}}}",
            "",
            "# The ports inside the containers. `client` serves reads and writes, and `peer` is for communication between nodes.",
            $"ports: {Mapping(ports)}{(isShown ? "" : "    # the Compose file does not show them all: check `client`, and add `peer`")}",
            "",
            "# Where a node keeps its data. It gets an empty disk there, which can lose power.",
            mounts is [var only] ? $"data: {Quote(only.Target)}" : "# data: /var/lib/my-raft",
            "",
            shipped is null ? TargetSkeleton.AfterStart : WithoutStart(shipped),
        ];
        return string.Join('\n', lines.OfType<string>());
    }

    /// <param name="defaults">The ports of the system by name; empty if it is not known.</param>
    /// <returns>The ports of the first node, an entry for each node that differs, and whether all ports were found in the Compose
    /// files.</returns>
    private static (Dictionary<string, int> Ports, string[] Own, bool IsShown) PortsOf(
        ComposeService[] nodes, Dictionary<string, int> defaults)
    {
        var known = defaults.TryGetValue(TargetFile.ClientPort, out var client)
            ? (client, defaults.GetValueOrDefault(TargetFile.PeerPort, client))
            : ((int?)null, (int?)null);
        var guesses = Array.ConvertAll(nodes, node => ComposeGuess.FindPorts(node, nodes, known));

        // Often only one node publishes its client port. The nodes that show none are assumed to use the same one.
        var shown = guesses.OrderByDescending(HasClientPort).First();
        foreach (var (index, node) in nodes.Index().Where(each => HasClientPort(shown) && !HasClientPort(guesses[each.Index])))
            guesses[index] = node.Ports.Count > 0 ? guesses[index] : (shown.Client, guesses[index].Peer ?? shown.Peer);
        var ports = new Dictionary<string, int>(defaults) { [TargetFile.ClientPort] = guesses[0].Client ?? PlaceholderPort };
        if (guesses[0].Peer is { } peer)
            ports[TargetFile.PeerPort] = peer;
        var own = nodes.Zip(guesses, (node, guess) => (node.Name, Ports: Differences(guess).ToDictionary()))
            .Where(node => node.Ports.Count > 0)
            .Select(node => $"{Quote(node.Name)}: {Mapping(node.Ports)}");
        return (ports, [.. own], guesses[0] is (not null, not null));

        static bool HasClientPort((int? Client, int? Peer) guess) => guess.Client is not null && guess.Client != guess.Peer;

        IEnumerable<(string, int)> Differences((int? Client, int? Peer) guess) =>
            from port in new[] { (Name: TargetFile.ClientPort, Number: guess.Client), (Name: TargetFile.PeerPort, Number: guess.Peer) }
            where port.Number is not null && ports.TryGetValue(port.Name, out var common) && common != port.Number
            select (port.Name, port.Number!.Value);
    }

    private static Dictionary<string, int> PortsIn(string shipped) => new ComposeModel(shipped).Root.Ensure("ports").Children
        .ToDictionary(port => $"{port.Key}", port => int.Parse($"{port.Value}"));

    /// <summary>Removes the fields that the Compose file replaces, each with the comment above it. The rest stays as written.</summary>
    private static string WithoutStart(string shipped)
    {
        var (kept, comments, isKept) = (new List<string>(), new List<string>(), true);
        foreach (var line in shipped.ReplaceLineEndings("\n").Split('\n'))
        {
            comments.Add(line);
            if (line is "" or ['#', ..])
                continue;
            if (char.IsAsciiLetter(line[0]))
                isKept = !ContainerSettings.StartFields.Concat(LocalFields).Contains(line.Split(':')[0]);
            kept.AddRange(isKept ? comments : []);
            comments.Clear();
        }

        return $"{string.Join('\n', kept).Trim()}\n";
    }

    private static string Mapping(Dictionary<string, int> ports) =>
        $"{{{string.Join(", ", ports.Select(port => $"{port.Key}: {port.Value}"))}}}";

    /// <summary>Quotes a string for YAML, in which every JSON string is valid.</summary>
    private static string Quote(string text) => JsonSerializer.Serialize(text);
}
