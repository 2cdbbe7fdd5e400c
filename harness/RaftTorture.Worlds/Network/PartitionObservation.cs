using RaftTorture.Linux.LinkProbes;

namespace RaftTorture.Worlds.Network;

/// <summary>The effects of a partition, as measured by probes.</summary>
/// <param name="Before">Datagrams on the links to cut, before the cut. Excludes links that were already cut.</param>
/// <param name="Answered">Connections on the same links before the cut. Empty unless connections are cut.</param>
/// <param name="Cut">Datagrams on the cut links, after the cut.</param>
/// <param name="Unanswered">Connections on the cut links, after the cut. Empty unless connections are cut.</param>
/// <param name="Others">Datagrams on the links that stay open.</param>
internal sealed record PartitionObservation(
    Fault.Partition Partition, ProbeReport Before, ConnectionReport Answered, ProbeReport Cut, ConnectionReport Unanswered, ProbeReport Others)
{
    /// <summary>True if the requested links were open before and are cut now, and all others are still open.</summary>
    public bool IsSeen => !Cut.Links.IsEmpty && IsOpen(Before) && IsOpen(Others) && Partition.Mode switch
    {
        CutMode.Blackhole => IsSilent(Cut),
        CutMode.Reset => IsSilent(Cut) && AnyTry(ConnectionOutcome.Refused) && !AnyTry(ConnectionOutcome.Connected),
        // Datagrams must still pass on these links. They are among Others, which IsOpen checks.
        CutMode.Requests => Answered.IsAnsweredOnAll && !Unanswered.Tries.IsEmpty
            && Unanswered.Tries.All(seen => seen.Outcome == ConnectionOutcome.Silent),
        _ => throw new UnreachableException(),
    };

    public static bool IsOpen(ProbeReport report) => report.Links.All(link => link.Arrivals.Received > 0);

    /// <summary>A summary for users: what arrived, which links delivered nothing, and which nodes could not be probed.</summary>
    public static string Words(ProbeReport report)
    {
        var dark = report.Links.Where(link => link.Arrivals.Received == 0).Select(link => link.Link).ToArray();
        return (report.Links.IsEmpty ? "no link could be probed" : $"{report.Total}")
            + (dark.Length > 0 && dark.Length < report.Links.Length ? $", nothing on {string.Join(' ', dark)}" : "")
            + (report.Absent.IsEmpty ? "" : $" ({string.Join(' ', report.Absent)} without a network, left out)");
    }

    public override string ToString() =>
        $"{Cut.Links.Length} cut links: {Words(Cut)}"
        + (Unanswered.Tries.IsEmpty ? "" : $", connections to the peer port {Unanswered}")
        + $"; {Others.Links.Length} open links: {Words(Others)}; before: {Words(Before)}"
        + (Answered.Tries.IsEmpty ? "" : $", connections {Answered}");

    private static bool IsSilent(ProbeReport report) => report.Links.All(link => link.Arrivals is { Received: 0, Corrupt: 0 });

    private bool AnyTry(ConnectionOutcome outcome) => Unanswered.Tries.Any(seen => seen.Outcome == outcome);
}
