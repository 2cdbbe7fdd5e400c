namespace RaftTorture.Systems.Described;

/// <summary>A target file's settings for existing containers: a vendor's image, or the services of a Compose file.</summary>
internal sealed record ContainerSettings
{
    /// <summary>The fields that say how to start a node. They are not allowed with a Compose file, which defines that itself.</summary>
    public static readonly string[] StartFields =
        ["command", "arguments", "join", "directory", "environment", "image", "files", "user", "config-files"];

    /// <summary>The user of the nodes, as <c>docker run --user</c> takes it; null for that of the image.</summary>
    public string? User { get; init; }

    /// <summary>The directory in which a node keeps its data, in its container; null if the file names none.</summary>
    public string? DataPath { get; init; }

    /// <summary>The Compose cluster; null if the harness creates the containers itself.</summary>
    public ComposeCluster? Compose { get; init; }

    /// <summary>Warnings about settings that a run ignores although the user may expect them to apply, each with its line.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <param name="fields">The fields of the whole file.</param>
    /// <param name="target">Has the ports and the directory of the file.</param>
    /// <exception cref="Scenarios.Plans.PlanException">A field is wrong. The message has its line.</exception>
    public static ContainerSettings Parse(YamlFieldReader fields, TargetFile target)
    {
        var compose = fields.Fields("compose")?.Only("file", "nodes", "ports", "allow-writes");
        if (compose is not null && Array.Find(StartFields, fields.Has) is { } field)
            throw fields.Refusal(field, "has no effect with 'compose': the Compose file says how nodes start");
        if (compose is null && target.Image is null && Array.Find(["user", "data"], fields.Has) is { } alone)
            throw fields.Refusal(alone, "requires 'image', because it applies only to containers of an existing image");
        var cluster = compose is null ? null : ParseCompose(compose, target);
        return new ContainerSettings
        {
            User = fields.Text("user") is "" ? throw fields.Refusal("user", "must not be empty; try 1000") : fields.Text("user"),
            DataPath = ParseDataPath(fields),
            Compose = cluster,
            Warnings = cluster is null ? [] : [.. FindOmissions(fields, cluster, target)],
        };
    }

    private static IEnumerable<string> FindOmissions(YamlFieldReader fields, ComposeCluster cluster, TargetFile target)
    {
        if (ComposeCluster.FindOverride(cluster.Files[0]) is { } file && !cluster.Files.Contains(file))
            yield return fields.Refusal("compose", $"leaves out {file}, which `docker compose up` reads: add it to 'file'").Message;
        if (target.StartsInOrder)
            yield return fields.Refusal("start", "has no effect with 'compose': order the services with depends_on").Message;
    }

    private static string? ParseDataPath(YamlFieldReader fields) => fields.Text("data")?.TrimEnd('/') switch
    {
        null => null,
        ['/', .. var rest] path when !rest.Split('/').Any(name => name is "" or "." or "..") => path,
        _ => throw fields.Refusal("data", "must be an absolute path below the root of the container, such as /var/lib/my-raft"),
    };

    private static ComposeCluster ParseCompose(YamlFieldReader fields, TargetFile target)
    {
        var (files, nodes, ports) = (fields.Texts("file"), fields.Texts("nodes"), fields.Fields("ports"));
        if (files.IsEmpty)
            throw fields.Refusal("compose needs a 'file', such as file: compose.yaml");
        if (nodes.IsEmpty)
            throw fields.Refusal("compose needs 'nodes': the services that are the members of the cluster");
        if (ports?.Names.Except(nodes).FirstOrDefault() is { } stranger)
            throw ports.Refusal(stranger, "is not listed in 'nodes'");
        return new ComposeCluster(
            [.. files.Select(file => Path.GetFullPath(file, target.Here))],
            nodes,
            nodes.Distinct().ToImmutableSortedDictionary(node => node, node => ParsePorts(ports?.Fields(node), target)))
        {
            AllowedWrites = [.. fields.Texts("allow-writes").Select(name => name == ""
                ? throw fields.Refusal("allow-writes", "has an empty name")
                : (name, Path.GetFullPath(name, target.Here)))],
        };
    }

    private static ImmutableSortedDictionary<int, int> ParsePorts(YamlFieldReader? own, TargetFile target)
    {
        var ports = target.Ports.Values.Distinct().ToImmutableSortedDictionary(port => port, port => port);
        foreach (var name in own?.Only([.. target.Ports.Keys]).Names ?? [])
        {
            var port = own!.Number(name) is > 0 and < 65536 and var number ? number : throw own.Refusal(name, "is not a port");
            ports = ports.SetItem(target.Ports[name], port);
        }

        return ports;
    }
}

/// <summary>A cluster that Docker Compose starts.</summary>
/// <param name="Files">The full paths of the Compose files. Later ones override earlier ones.</param>
/// <param name="Ports">By node: maps each port of the target file to the one on which that node listens.</param>
internal sealed record ComposeCluster(
    ImmutableArray<string> Files,
    ImmutableArray<string> Nodes,
    ImmutableSortedDictionary<string, ImmutableSortedDictionary<int, int>> Ports)
{
    private static readonly string[] DefaultNames = ["compose", "docker-compose"], Extensions = [".yml", ".yaml"];

    /// <summary>The persistent paths and volumes that services may write to. Each entry is kept as written and as a full path.</summary>
    public ImmutableArray<(string Name, string Path)> AllowedWrites { get; init; } = [];

    /// <summary>The file that Compose adds to this one when it is started without <c>--file</c>; null if there is none.</summary>
    public static string? FindOverride(string file) => !DefaultNames.Contains(Path.GetFileNameWithoutExtension(file)) ? null
        : DefaultNames.SelectMany(name => Extensions.Select(extension => $"{name}.override{extension}"))
            .Select(name => Path.Combine(Path.GetDirectoryName(file)!, name))
            .FirstOrDefault(File.Exists);
}
