using Google.Protobuf.Reflection;
using RaftTorture.Protobuf;

namespace RaftTorture.Systems.Described;

/// <summary>A unary gRPC method that a target file names. It takes and returns JSON, so that the rules for HTTP apply to it too.</summary>
/// <param name="service">With or without its package.</param>
internal sealed class GrpcCall(string service, string method)
{
    /// <summary>Null until there is a schema.</summary>
    private volatile MethodDescriptor? _descriptor;

    /// <summary>The file, the line and the method, with which an error message begins.</summary>
    public required string Origin { get; init; }

    /// <summary>A value for each placeholder of the request.</summary>
    public required IReadOnlyDictionary<string, string> ExampleWords { get; init; }

    public required TextTemplate Body { get; init; }

    /// <summary>The places in a response that the file refers to.</summary>
    public required ImmutableArray<JsonPointer> Pointers { get; init; }

    /// <summary>
    /// Each <c>is</c> condition without placeholders. They are checked against the schema, because one that can never match would silently
    /// let a later rule decide.
    /// </summary>
    public required ImmutableArray<(JsonPointer Pointer, string Value)> Comparisons { get; init; }

    /// <summary>Looks the method up, and checks the body, the pointers and the compared values against its types.</summary>
    /// <exception cref="FormatException">They do not fit. The message names the method or the field.</exception>
    public MethodDescriptor Bind(ProtoSchema schema)
    {
        var found = schema.FindUnaryMethod(service, method);
        ProtoEncoder.Encode(found.InputType, Body.Fill(ExampleWords));
        foreach (var pointer in Pointers)
            ProtoField.Find(found.OutputType, pointer.Steps.AsSpan());
        foreach (var (pointer, value) in Comparisons)
            ProtoField.Find(found.OutputType, pointer.Steps.AsSpan())?.Validate(value);
        return _descriptor = found;
    }

    /// <summary>Binds the method through server reflection, unless it is already bound.</summary>
    /// <exception cref="IOException">The node does not answer.</exception>
    /// <exception cref="FormatException">The node has no reflection, or its schema does not fit the file.</exception>
    public async Task<MethodDescriptor> BindAsync(SingleSendGrpc node, CancellationToken deadline) =>
        _descriptor ?? Bind(await new ReflectionClient(node).LoadAsync(service, deadline));

    /// <param name="words">The values of the placeholders.</param>
    /// <param name="deadline">Ends the wait for a response. The result is then an outcome, not an exception.</param>
    public async Task<HttpOutcome> SendAsync(SingleSendGrpc node, IReadOnlyDictionary<string, string> words, CancellationToken deadline)
    {
        MethodDescriptor bound;
        byte[] request;
        try
        {
            bound = await BindAsync(node, deadline);
            request = ProtoEncoder.Encode(bound.InputType, Body.Fill(words));
        }
        catch (Exception unusable) when (unusable is FormatException or IOException)
        {
            return new HttpOutcome.NotSent($"{Origin}: {unusable.Message}");
        }

        var (outcome, response) = await node.CallAsync(bound.Service.FullName, bound.Name, request, deadline);
        if (response is null)
            return outcome;
        try
        {
            return (HttpOutcome.Answered)outcome with { Body = ProtoDecoder.Decode(bound.OutputType, response), Type = bound.OutputType };
        }
        catch (FormatException invalid)
        {
            return new HttpOutcome.NoAnswer($"the response is not a valid {bound.OutputType.FullName}: {invalid.Message}");
        }
    }
}
