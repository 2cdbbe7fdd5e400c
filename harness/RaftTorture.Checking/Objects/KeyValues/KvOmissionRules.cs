using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Models;

namespace RaftTorture.Checking.Objects.KeyValues;

/// <summary>
/// Rules for omitting operations on a key that holds text. An omitted write matters only if its text appears in the result of an included
/// get.
/// </summary>
/// <remarks>
/// The text of a put or append stays until the next put or delete. If no included get returned that text, no such get happened in between,
/// so the order is also valid without that write. A delete counts as a put of the empty text.
/// </remarks>
/// <param name="known">All calls up to the culprit's completion, in order of invocation.</param>
internal sealed class KvOmissionRules(IReadOnlyList<Call> known) : IOmissionRules
{
    /// <summary>
    /// Beyond this many characters, scanning a result for each write's text takes longer than searching with all operations.
    /// </summary>
    private const long MostCharacters = 10_000_000;

    // Only for lookup, never enumerated.
    private readonly Dictionary<int, Call[]?> _shownBy = [];

    public IReadOnlyList<Call> MayMatter(IReadOnlyList<Call> included)
    {
        var taken = included.Select(call => call.InvokedAt).ToHashSet();
        var chosen = new List<Call>();
        foreach (var get in included)
        {
            if (get is not { F: "get", IsOk: true })
                continue;
            if (ShownBy(get) is not { } shown)
                return new GenericOmissionRules(known).MayMatter(included);
            foreach (var write in shown)
            {
                if (taken.Add(write.InvokedAt))
                    chosen.Add(write);
            }
        }

        return chosen;
    }

    public bool IsRead(Call call) => call.F == "get";

    /// <returns>The operations whose text is in the result of a get; null if it takes too long to tell.</returns>
    private Call[]? ShownBy(Call get)
    {
        if (_shownBy.TryGetValue(get.InvokedAt, out var shown))
            return shown;
        var text = KvState.TextOf(get.Result);
        if ((long)text.Length * known.Count <= MostCharacters)
            shown = [.. known.Where(call => call.F != "get" && text.Contains(TextOf(call), StringComparison.Ordinal))];
        return _shownBy[get.InvokedAt] = shown;
    }

    private static string TextOf(Call write) => write.F == "delete" ? "" : KvState.TextOf(write.Argument);
}
