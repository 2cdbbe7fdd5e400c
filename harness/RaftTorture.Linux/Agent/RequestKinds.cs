using System.Collections.Frozen;
using System.Text.Json;

namespace RaftTorture.Linux.Agent;

/// <summary>All request types, found by scanning the assembly.</summary>
internal static class RequestKinds
{
    public static readonly FrozenDictionary<string, Type> All = typeof(KernelRequest).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(KernelRequest)) && !type.IsAbstract)
        .ToFrozenDictionary(type => type.Name);

    /// <exception cref="KernelException">The request type is unknown, or the JSON does not match it.</exception>
    public static KernelRequest Read(ToAgent.Ask ask)
    {
        if (!All.TryGetValue(ask.Name, out var type))
            throw new KernelException($"the agent does not know the request {ask.Name}: its version differs from that of the harness");
        try
        {
            return (KernelRequest)ask.Request.Deserialize(type, AgentJson.Options)!;
        }
        catch (JsonException malformed)
        {
            throw new KernelException($"invalid request {ask.Name}: {malformed.Message}", malformed);
        }
    }
}
