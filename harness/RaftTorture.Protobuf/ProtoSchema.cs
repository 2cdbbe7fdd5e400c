using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace RaftTorture.Protobuf;

/// <summary>The services of some .proto files, with the types of their messages resolved.</summary>
internal sealed class ProtoSchema
{
    private readonly List<ServiceDescriptor> _services;

    /// <param name="files">In any order. An import may be missing if it only declares options, as servers often leave those out.</param>
    /// <exception cref="FormatException">The files are inconsistent, or lack a type.</exception>
    public ProtoSchema(IEnumerable<FileDescriptorProto> files)
    {
        try
        {
            var linked = FileDescriptor.BuildFromByteStrings(ImportsFirst(files).Select(file => file.ToByteString()));
            _services = [.. linked.SelectMany(file => file.Services).DistinctBy(service => service.FullName)];
        }
        catch (Exception invalid) when (invalid is DescriptorValidationException or ArgumentException or InvalidOperationException)
        {
            throw new FormatException($"the schema is invalid: {invalid.Message}", invalid);
        }
    }

    /// <summary>Finds the full name of a service. Its package may be left out if only one service has that name.</summary>
    /// <exception cref="FormatException">There is no such service, or more than one.</exception>
    public static string ResolveService(string name, IReadOnlyList<string> services) =>
        services.Where(service => service.EndsWith($".{name}", StringComparison.Ordinal)).ToList() switch
        {
            _ when services.Contains(name) => name,
            [var only] => only,
            [] => throw new FormatException($"there is no service '{name}' ({Choices(services)})"),
            var several => throw new FormatException($"the service '{name}' is ambiguous ({Choices(several)})"),
        };

    /// <summary>Lists the valid names, for an error message.</summary>
    public static string Choices(IEnumerable<string> names) =>
        string.Join(", ", names) is [_, ..] list ? $"choose from {list}" : "there are none";

    /// <exception cref="FormatException">There is no such method, or it streams.</exception>
    public MethodDescriptor FindUnaryMethod(string serviceName, string name)
    {
        var fullName = ResolveService(serviceName, _services.ConvertAll(each => each.FullName));
        var service = _services.First(each => each.FullName == fullName);
        var method = service.FindMethodByName(name)
            ?? throw new FormatException($"{fullName} has no method '{name}' ({Choices(service.Methods.Select(each => each.Name))})");
        return method.IsClientStreaming || method.IsServerStreaming
            ? throw new FormatException($"{fullName}/{name} is a streaming method: use a unary one, or write a client program")
            : method;
    }

    /// <param name="path">Such as <c>/raft.Raft/RequestVote</c>.</param>
    /// <returns>Null if there is no such method.</returns>
    public MethodDescriptor? FindMethodAt(string? path) =>
        path?.Split('/') is ["", var service, var name] ? _services.Find(each => each.FullName == service)?.FindMethodByName(name) : null;

    private static List<FileDescriptorProto> ImportsFirst(IEnumerable<FileDescriptorProto> files)
    {
        var byName = files.DistinctBy(file => file.Name).ToDictionary(file => file.Name);
        var (ordered, seen) = (new List<FileDescriptorProto>(), new HashSet<string>());
        foreach (var name in byName.Keys.Order(StringComparer.Ordinal))
            Visit(name);
        return ordered;

        void Visit(string name)
        {
            if (!seen.Add(name))
                return;
            var file = byName.GetValueOrDefault(name) ?? new FileDescriptorProto { Name = name };
            foreach (var import in file.Dependency)
                Visit(import);
            ordered.Add(file);
        }
    }
}
