using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Tests.Schemas;

/// <summary>Learns what a reader accepts from how it refuses: its answer to an unknown field or name lists the known ones.</summary>
internal static partial class Refusals
{
    /// <summary>So far from every real name that no reader answers "did you mean".</summary>
    public const string Nonsense = "zzzzzzzzzzzzzzzzzzzz";

    /// <summary>The message with which a reader refuses; null if it accepts.</summary>
    public static string? Catch(Action read)
    {
        try
        {
            read();
            return null;
        }
        catch (PlanException refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>The names that the refusal of <see cref="Nonsense"/> offers instead; empty if it offers none.</summary>
    public static string[] Offered(string? message) => message?.Split('\n').FirstOrDefault(line => line.Contains(Nonsense)) is { } line
        ? NameList().Match(line).Groups["names"].Value.Split(", ", StringSplitOptions.RemoveEmptyEntries)
        : [];

    [GeneratedRegex($"(one of|choose from|there are) (?<names>[A-Za-z0-9, -]+?)(, not {Nonsense})?$")]
    private static partial Regex NameList();
}
