using System.Diagnostics;

namespace RaftTorture.Scenarios.Plans;

/// <summary>The messages that can be shown during a run in the <c>maelstrom</c> world, as named by Maelstrom's flags after <c>--log-</c>.</summary>
public static class MessageLogKinds
{
    /// <summary>Every message when it is sent.</summary>
    public const string Sent = "net-send";

    /// <summary>Every message when it arrives.</summary>
    public const string Received = "net-recv";

    /// <summary>The standard error of nodes, which is also in their logs.</summary>
    public const string Errors = "stderr";

    public static ImmutableArray<string> Names { get; } = [Errors, Sent, Received];

    /// <summary>A description for users.</summary>
    public static string Words(string name) => name switch
    {
        Errors => "what nodes write to their standard error",
        Sent => "every message as it is sent",
        Received => "every message as it arrives",
        _ => throw new UnreachableException(name),
    };
}
