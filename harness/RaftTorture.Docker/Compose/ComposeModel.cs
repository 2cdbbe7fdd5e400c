using YamlDotNet.RepresentationModel;

namespace RaftTorture.Docker.Compose;

/// <summary>The output of <c>compose config</c>: one document in canonical form, in which Compose has resolved everything.</summary>
internal sealed class ComposeModel
{
    private readonly YamlStream _stream = [];

    public ComposeModel(string yaml) => _stream.Load(new StringReader(yaml));

    public YamlMappingNode Root => (YamlMappingNode)_stream.Documents[0].RootNode;

    /// <summary>The services, sorted by name.</summary>
    public IReadOnlyList<ComposeService> Services =>
    [
        .. Root.Entries("services").Select(each => new ComposeService(each.Name, each.Fields))
            .OrderBy(each => each.Name, StringComparer.Ordinal),
    ];

    /// <summary>Returns the settings of a network, and adds it if it is missing, because Compose 1 leaves out the default one.</summary>
    public YamlMappingNode Network(string name) => Root.Ensure("networks").Ensure(name);

    public override string ToString()
    {
        using var text = new StringWriter { NewLine = "\n" };
        _stream.Save(text, assignAnchors: false);
        return text.ToString();
    }
}

/// <summary>
/// A service of a <see cref="ComposeModel"/>. Compose 1 prints mounts and ports as the file has them, later versions in full.
/// </summary>
internal sealed record ComposeService(string Name, YamlMappingNode Fields)
{
    /// <summary>The names of its networks; empty if it has a <c>network_mode</c> instead.</summary>
    public IReadOnlyList<string> Networks =>
        Fields.Text("network_mode") is not null ? []
        : Fields.Entries("networks").Select(each => each.Name).ToArray() is [_, ..] named ? named
        : ["default"];

    public IReadOnlyList<ComposeMount> Mounts => [.. Fields.Items("volumes").Select(ParseMount)];

    public IReadOnlyList<(string Service, string Alias)> Links =>
        [.. Fields.Items("links").Select(link => $"{link}".Split(':')).Select(words => (words[0], words[^1]))];

    /// <summary>The ports in the container that it publishes or exposes.</summary>
    public IReadOnlyList<int> Ports =>
    [
        .. Fields.Items("ports").Concat(Fields.Items("expose"))
            .Select(port => (port as YamlMappingNode)?.Text("target") ?? $"{port}".Split(':')[^1].Split('/')[0])
            .Select(text => int.TryParse(text, out var port) ? port : 0)
            .Where(port => port > 0)
            .Distinct(),
    ];

    private static ComposeMount ParseMount(YamlNode mount) => mount is YamlMappingNode fields
        ? new ComposeMount(mount, fields.Text("source"), fields.Text("target") ?? "", fields.Text("read_only") == "true")
        : $"{mount}".Split(':') switch
        {
            [var source, var target, .. var mode] =>
                new ComposeMount(mount, source, target, mode.Any(each => each.Split(',').Contains("ro"))),
            var alone => new ComposeMount(mount, null, alone[0], IsReadOnly: false),
        };
}

/// <param name="Entry">The mount's node in the model.</param>
/// <param name="Source">The name of a volume or a path of the engine's machine; null for an anonymous volume or a tmpfs.</param>
internal sealed record ComposeMount(YamlNode Entry, string? Source, string Target, bool IsReadOnly)
{
    public bool IsAt(string? path) => Target.TrimEnd('/') == path;
}

/// <summary>Reads and changes the mappings of a <see cref="ComposeModel"/>. A missing field is like an empty one.</summary>
internal static class ComposeYaml
{
    extension(YamlMappingNode node)
    {
        /// <summary>Whether this network or volume exists outside the project.</summary>
        public bool IsExternal => node.Find("external") is not (null or YamlScalarNode { Value: "false" });

        public YamlNode? Find(string name) => node.Children.TryGetValue(name, out var value) ? value : null;

        public string? Text(string name) => (node.Find(name) as YamlScalarNode)?.Value;

        public IReadOnlyList<YamlNode> Items(string name) => [.. node.Find(name) as YamlSequenceNode ?? []];

        /// <summary>The mappings in a mapping, by name. An entry without a value gets an empty one.</summary>
        public IReadOnlyList<(string Name, YamlMappingNode Fields)> Entries(string name) => node.Find(name) is YamlMappingNode entries
            ? [.. entries.Children.Keys.ToArray().Select(key => ($"{key}", entries.Ensure($"{key}")))]
            : [];

        /// <summary>The mapping of a field, which is added if it is missing or null.</summary>
        public YamlMappingNode Ensure(string name) =>
            node.Find(name) as YamlMappingNode ?? (YamlMappingNode)(node.Children[name] = new YamlMappingNode());

        /// <summary>Sets a quoted string, so that it is not read as a number or a boolean.</summary>
        public void Set(string name, string text) => node.Children[name] = Quote(text);
    }

    public static YamlScalarNode Quote(string text) => new(text) { Style = YamlDotNet.Core.ScalarStyle.DoubleQuoted };
}
