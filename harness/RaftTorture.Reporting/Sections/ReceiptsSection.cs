using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Sections;

/// <summary>All faults and heals, with the measured proof of each.</summary>
internal static class ReceiptsSection
{
    public static Html Render(RunSummary summary)
    {
        var table = Table(null, ["time", "took", "action", "target", "confirmation", "evidence"], summary.Record.Receipts.Select(Row));
        var content = summary.Record.Receipts.IsEmpty ? Paragraph("No fault was injected.") : Scrolling("Fault confirmations", table);
        return Section("faults", "Faults", content);
    }

    private static Html Row(Receipt receipt) => Html.Of(
        $"""
        <tr class="{(receipt.IsHeal ? "heal" : "harm")}">
          <td>{Duration.Moment(receipt.StartNs)}</td>
          <td>{Duration.Of(receipt.EndNs - receipt.StartNs)}</td>
          <td><span class="key fault {receipt.Kind.Word()}"></span>{receipt.F}</td>
          <td>{LinkWords.Shorten(receipt.Description, receipt.Links)}</td>
          <td class="{(receipt.Confirmed ? "confirmed" : "unconfirmed")}">{(receipt.Confirmed ? "✓ confirmed" : "✗ not confirmed")}</td>
          <td>{receipt.Evidence}</td>
        </tr>

        """);
}
