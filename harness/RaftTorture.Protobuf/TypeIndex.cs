using Google.Protobuf.Reflection;
using FieldKind = Google.Protobuf.Reflection.FieldDescriptorProto.Types.Type;

namespace RaftTorture.Protobuf;

/// <summary>Resolves type names as <c>protoc</c> does, to repair descriptors that other programs have written.</summary>
internal sealed class TypeIndex
{
    private readonly Dictionary<string, Definition> _types = [];

    public TypeIndex(IEnumerable<FileDescriptorProto> files)
    {
        foreach (var file in files)
        {
            AddEnums(file, ScopeOf(file), file.EnumType);
            foreach (var (name, message) in Messages(ScopeOf(file), file.MessageType))
            {
                _types.TryAdd(name, new(name, FieldKind.Message, file.Name));
                AddEnums(file, name, message.EnumType);
            }
        }
    }

    /// <summary>The other files that define the types which a file uses.</summary>
    public IEnumerable<string> ImportsOf(FileDescriptorProto file) =>
        References(file).Select(reference => Resolve(reference)?.File).OfType<string>().Except([file.Name]);

    /// <summary>Corrects each reference that the parser has resolved to a type whose name differs in case.</summary>
    /// <param name="written">The same file before its names were resolved.</param>
    /// <exception cref="FormatException">There is no type with exactly the name that was written.</exception>
    public void CorrectCase(FileDescriptorProto file, FileDescriptorProto written)
    {
        foreach (var (resolved, meant) in References(file).Zip(References(written)))
        {
            if (!resolved.Name.EndsWith(meant.Name, StringComparison.Ordinal))
                resolved.Set(Resolve(meant) ?? throw new FormatException($"{file.Name}: type not found: '{meant.Name}'"));
        }
    }

    /// <summary>Searches the innermost scope first. A name that begins with a dot is complete.</summary>
    private Definition? Resolve(Reference reference)
    {
        for (var scope = reference.Name.StartsWith('.') ? "" : reference.Scope; ; scope = scope[..scope.LastIndexOf('.')])
        {
            if (_types.TryGetValue($"{scope}.{reference.Name.TrimStart('.')}", out var found) || scope == "")
                return found;
        }
    }

    private void AddEnums(FileDescriptorProto file, string scope, IEnumerable<EnumDescriptorProto> enums)
    {
        foreach (var name in enums.Select(type => $"{scope}.{type.Name}"))
            _types.TryAdd(name, new(name, FieldKind.Enum, file.Name));
    }

    private static IEnumerable<Reference> References(FileDescriptorProto file)
    {
        foreach (var (scope, message) in Messages(ScopeOf(file), file.MessageType))
        {
            foreach (var field in message.Field.Where(field => field.TypeName != ""))
                yield return new(scope, field.TypeName, type => (field.TypeName, field.Type) = (type.FullName, type.Kind));
        }

        foreach (var method in file.Service.SelectMany(service => service.Method))
        {
            yield return new(ScopeOf(file), method.InputType, type => method.InputType = type.FullName);
            yield return new(ScopeOf(file), method.OutputType, type => method.OutputType = type.FullName);
        }
    }

    private static IEnumerable<(string FullName, DescriptorProto Message)> Messages(string scope, IEnumerable<DescriptorProto> messages) =>
        messages.SelectMany(each => Messages($"{scope}.{each.Name}", each.NestedType).Prepend(($"{scope}.{each.Name}", each)));

    private static string ScopeOf(FileDescriptorProto file) => file.Package == "" ? "" : $".{file.Package}";

    private sealed record Definition(string FullName, FieldKind Kind, string File);

    private sealed record Reference(string Scope, string Name, Action<Definition> Set);
}
