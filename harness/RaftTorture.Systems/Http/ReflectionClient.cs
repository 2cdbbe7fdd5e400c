using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Reflection.V1;
using RaftTorture.Protobuf;

namespace RaftTorture.Systems.Http;

/// <summary>Loads the schema of a service from a running node, by gRPC server reflection.</summary>
internal sealed class ReflectionClient(SingleSendGrpc node)
{
    private const int MaxFiles = 1000;

    /// <summary>Both versions have the same messages, and many servers offer only one.</summary>
    private static readonly string[] Versions = ["grpc.reflection.v1.ServerReflection", "grpc.reflection.v1alpha.ServerReflection"];

    /// <exception cref="IOException">The node does not answer.</exception>
    /// <exception cref="FormatException">It has no reflection, or no such service.</exception>
    public async Task<ProtoSchema> LoadAsync(string service, CancellationToken cancellationToken)
    {
        var listed = (await AskAsync(new() { ListServices = "*" }, cancellationToken)).ListServicesResponse?.Service ?? [];
        var fullName = ProtoSchema.ResolveService(service, [.. listed.Select(each => each.Name)]);
        var files = ParseFiles(await AskAsync(new() { FileContainingSymbol = fullName }, cancellationToken));
        if (files is [])
            throw new FormatException($"server reflection has no schema for {fullName}: name its .proto file in 'proto'");

        // Some servers send the imports only on request.
        var asked = new List<string>();
        while (asked.Count < MaxFiles && MissingImports(files).Except(asked).FirstOrDefault() is { } import)
        {
            asked.Add(import);
            files.AddRange(ParseFiles(await AskAsync(new() { FileByFilename = import }, cancellationToken)));
        }

        return Link(files);
    }

    /// <summary>Links the files. Missing imports are inferred first, because the Node.js server omits them.</summary>
    private static ProtoSchema Link(List<FileDescriptorProto> files)
    {
        var types = new TypeIndex(files);
        foreach (var file in files.Where(file => file.Dependency.Count == 0))
            file.Dependency.AddRange(types.ImportsOf(file));
        try
        {
            return new ProtoSchema(files);
        }
        catch (FormatException invalid)
        {
            throw new FormatException($"name the .proto files in 'proto', because with server reflection {invalid.Message}", invalid);
        }
    }

    private static IEnumerable<string> MissingImports(List<FileDescriptorProto> files) =>
        files.SelectMany(file => file.Dependency).Except(files.Select(file => file.Name));

    private static List<FileDescriptorProto> ParseFiles(ServerReflectionResponse response) =>
        [.. (response.FileDescriptorResponse?.FileDescriptorProto ?? []).Select(FileDescriptorProto.Parser.ParseFrom)];

    /// <remarks>The method streams, but a stream of one request and one response is a unary call on the wire.</remarks>
    private async Task<ServerReflectionResponse> AskAsync(ServerReflectionRequest request, CancellationToken cancellationToken)
    {
        foreach (var version in Versions)
        {
            switch (await node.CallAsync(version, "ServerReflectionInfo", request.ToByteArray(), cancellationToken))
            {
                case (_, { } response):
                    return ServerReflectionResponse.Parser.ParseFrom(response);
                case (not HttpOutcome.Answered { Status: GrpcStatus.Unimplemented } and var failure, _):
                    throw new IOException($"server reflection failed: {failure.Describe()}");
            }
        }

        throw new FormatException("the node does not offer server reflection: name its .proto files in 'proto'");
    }
}
