using System.Text;

namespace RaftTorture.Checking.Formats.Edn;

/// <summary>
/// Writes <c>history.edn</c> like Jepsen, one map per line, for Knossos, Elle and other tools. Reading it back gives the same history.
/// </summary>
/// <remarks>
/// Histories with several keys use the format of Jepsen's <c>independent</c> tests, where each value is a pair of key and value. If that
/// would be ambiguous, the key is written beside the value, as in Porcupine's logs.
/// </remarks>
public static class HistoryEdn
{
    /// <returns>The lines, without newlines.</returns>
    public static IEnumerable<string> Lines(IReadOnlyList<HistoryEvent> history)
    {
        var hasTuples = IndependentKeys.CanBeUsed(history);
        return history.Select(e => Line(e, hasTuples));
    }

    private static string Line(HistoryEvent e, bool hasTuples)
    {
        var isTuple = hasTuples && !e.Process.IsNemesis;
        var line = new StringBuilder()
            .Append($"{{:index {e.Index}, :time {e.TimeNs}, :type :{e.Type.ToString().ToLowerInvariant()}, ")
            .Append($":process {(e.Process.IsNemesis ? ":nemesis" : e.Process.ToString())}, :f {EdnPrinter.Name(e.F)}, ")
            .Append($":value {(isTuple ? $"[{EdnPrinter.Text(e.Key!)} {EdnPrinter.Of(e.Value)}]" : EdnPrinter.Of(e.Value))}");
        if (!isTuple && (!hasTuples || e.Key is not null))
            line.Append($", :key {(e.Key is null ? "nil" : EdnPrinter.Text(e.Key))}");
        if (e.Node is not null)
            line.Append($", :node {EdnPrinter.Text(e.Node)}");
        if (e.Error is not null)
            line.Append($", :error {EdnPrinter.Name(e.Error)}");
        if (e.Observed is not null)
            line.Append($", :observed {EdnPrinter.Of(e.Observed)}");
        return line.Append('}').ToString();
    }
}
