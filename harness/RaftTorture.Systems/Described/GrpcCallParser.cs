using RaftTorture.Protobuf;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Systems.Described;

/// <summary>Parses the fields <c>proto</c> and <c>grpc</c> of a target file.</summary>
internal static class GrpcCallParser
{
    /// <summary>The fields that say where something is in a response.</summary>
    private static readonly string[] Locations =
        ["json", "value", "revision", "tag", "answered-by", "term", "applied", "snapshot", "voters", "learners"];

    /// <param name="here">The directory of the target file.</param>
    /// <returns>Null if the file names no schemas.</returns>
    /// <exception cref="PlanException">A file or a type is missing or invalid.</exception>
    public static ProtoFiles? ParseProto(YamlFieldReader fields, string here)
    {
        var (files, importPaths) = (Paths("proto"), Paths("proto-path"));
        if (files is [])
            return importPaths is [] ? null : throw fields.Refusal("proto-path", "requires 'proto': it locates the imports of those files");
        if (importPaths.Find(path => !Directory.Exists(path)) is { } missing)
            throw fields.Refusal("proto-path", $"has {missing}, which is not a directory");
        try
        {
            return ProtoFiles.Parse(files, importPaths);
        }
        catch (FormatException invalid)
        {
            throw fields.Refusal("proto", $"cannot be loaded: {invalid.Message}");
        }

        List<string> Paths(string name) =>
        [
            .. fields.Texts(name).Select(path => path.Contains("{here}") || path.Contains('\0')
                ? throw fields.Refusal(name, "must be plain paths without {here}; they are relative to the target file")
                : Path.GetFullPath(path, here)),
        ];
    }

    /// <summary>Parses the method of a request. If the file has schemas, it also checks the body and the pointers.</summary>
    /// <param name="own">The placeholders that only this request has.</param>
    /// <exception cref="PlanException">The request is invalid.</exception>
    public static GrpcCall Parse(YamlFieldReader fields, TargetFile target, TextTemplate? body, string[] own)
    {
        if (Array.Find(["request", "path"], fields.Has) is { } other)
            throw fields.Refusal(other, $"is for HTTP: write either '{other}' or 'grpc'");
        var name = fields.Demand("grpc");
        if (name.TrimStart('/').Split('/') is not [[_, ..] service, [_, ..] method])
            throw fields.Refusal("grpc", $"must be a service and a method, such as KV/Get, not '{name}'");
        var call = new GrpcCall(service, method)
        {
            Origin = fields.Refusal("grpc", name).Message,
            ExampleWords = ExampleWords(target, own),
            Body = body ?? "{}",
            Pointers = [.. FindPointers(fields)],
            Comparisons = [.. FindComparisons(fields)],
        };
        try
        {
            if (target.Proto is { } proto)
                call.Bind(proto.Link());
            return call;
        }
        catch (FormatException wrong)
        {
            throw new PlanException($"{call.Origin}: {wrong.Message}", wrong);
        }
    }

    /// <summary>
    /// Example values for checking the request. Values that the system supplies, such as a revision or a token, get one that is valid both
    /// as a number and as Base64.
    /// </summary>
    private static Dictionary<string, string> ExampleWords(TargetFile target, string[] own)
    {
        const string anyType = "1234";
        var words = TargetYaml.ExampleWords(target).ToDictionary(word => word.Key, word => word.Value == "" ? anyType : word.Value);
        foreach (var word in own)
        {
            words[word] = word switch
            {
                "key" or "value" or "expected" => "amber-otter-17",
                "member" or "member.ip" or "member.peer" => "n1",
                _ => anyType,
            };
        }

        return words;
    }

    private static IEnumerable<JsonPointer> FindPointers(YamlFieldReader request) => RulesOf(request).Append(request)
        .SelectMany(fields => Locations.Select(fields.Text).OfType<string>())
        .Select(JsonPointer.Parse).OfType<JsonPointer>();

    private static IEnumerable<(JsonPointer, string)> FindComparisons(YamlFieldReader request)
    {
        foreach (var rule in RulesOf(request))
        {
            if (rule.Text("is") is { } value && !value.Contains('{') && JsonPointer.Parse(rule.Text("json") ?? "") is { } pointer)
                yield return (pointer, value);
        }
    }

    private static IEnumerable<YamlFieldReader> RulesOf(YamlFieldReader request) =>
        request.List("answers").Concat(request.List("when")).OfType<YamlMappingNode>().Select(rule => request.FieldsOf(rule, "an answer"));
}
