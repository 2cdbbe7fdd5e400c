using System.Text.Json;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Tells a <see cref="TrendFile"/> and its images from other files that have their names.</summary>
public static class TrendPath
{
    private const string LineStart = "{\"at\":";

    /// <summary>Refuses a path at which the trend or one of its images would change a file of the user's.</summary>
    /// <remarks>A damaged trend is accepted, because a bad CI cache must not stop the tests. It is reported, and never written.</remarks>
    /// <exception cref="PlanException">A file is not ours.</exception>
    public static void Demand(string path)
    {
        if (!IsTrendOrDamaged(path))
            throw new PlanException($"{path} is not a trend file: move it, or give another file with --trend");
        OutputFile.Chart.Demand(ChartOf(path));
        OutputFile.Chart.Demand(BadgeOf(path));
    }

    internal static string ChartOf(string path) => Path.ChangeExtension(path, ".svg");

    internal static string BadgeOf(string path) => Path.ChangeExtension(path, ".badge.svg");

    /// <summary>Whether the file is missing or empty, has campaigns, or has only the beginning of a line that a kill has cut off.</summary>
    /// <exception cref="JsonException">A line is not a campaign.</exception>
    internal static bool IsTrend(string path)
    {
        var head = OutputFile.HeadOf(OutputFile.Resolve(path)).Trim();
        return head == "" || JsonLines.Read<TrendPoint>(path, notice: null).Count > 0
            || head.StartsWith(LineStart, StringComparison.Ordinal) || LineStart.StartsWith(head, StringComparison.Ordinal);
    }

    private static bool IsTrendOrDamaged(string path)
    {
        try
        {
            return IsTrend(path);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return true;
        }
        catch (JsonException)
        {
            // JSON of another shape is the file of another program.
            var head = OutputFile.HeadOf(OutputFile.Resolve(path));
            return head.StartsWith(LineStart, StringComparison.Ordinal) || (Path.GetExtension(path) == ".jsonl" && !head.StartsWith('{'));
        }
    }
}
