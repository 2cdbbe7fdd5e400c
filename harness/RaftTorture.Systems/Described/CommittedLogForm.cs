using System.Text.Json;
using RaftTorture.Checking.Checkers.Logs;

namespace RaftTorture.Systems.Described;

/// <summary>How to read the committed log of a node.</summary>
/// <param name="Entries">Where the answer has the list of entries; null if the answer is the list.</param>
/// <param name="Index">Where an entry has its index; null if entries are counted from 1.</param>
/// <param name="Key">Where an entry has its key.</param>
/// <param name="Value">Where an entry has the new value. Entries without a key or value change nothing that clients see.</param>
internal sealed record CommittedLogForm(int Port, TextTemplate Path, JsonPointer? Entries, Extraction? Index, Extraction Key, Extraction Value)
{
    /// <summary>Parses a node's answer. The result contains either the entries or the reason why there are none.</summary>
    /// <param name="answer">Null if none arrived in time.</param>
    public CommittedLog Read(string node, HttpOutcome.Answered? answer) =>
        answer is null ? new CommittedLog(node, [], $"no answer at {Path.Text}")
        : answer.UndecodedCoding is not null ? new CommittedLog(node, [], $"{Path.Text} was answered with {answer.Quote()}")
        : answer.Status != 200 ? new CommittedLog(node, [], $"{Path.Text} was answered with {answer.Status}")
        : List(answer.Body) is not { } texts
            ? new CommittedLog(node, [], $"there is no list {(Entries is null ? "" : "at 'entries' ")}in the answer at {Path.Text}")
        : Read(node, texts);

    private CommittedLog Read(string node, string[] texts)
    {
        var entries = new CommittedEntry[texts.Length];
        for (var i = 0; i < entries.Length; i++)
        {
            if (NumberOf(texts[i], i + 1) is not { } index)
                return new CommittedLog(node, [], $"entry {i + 1} of the list has no index");
            entries[i] = new CommittedEntry(index, Key.From(texts[i]), Value.From(texts[i]));
        }

        return new CommittedLog(node, entries);
    }

    private long? NumberOf(string entry, long counted) => Index is null ? counted : ReportedNumber.Parse(Index.From(entry));

    /// <summary>Each entry as a text: its JSON, or the content of a string without quotes.</summary>
    private string[]? List(string body) => JsonText.Read(
        Entries is null ? body : Entries.In(body) ?? "null",
        list => list.ValueKind == JsonValueKind.Array ? list.EnumerateArray().Select(JsonPointer.Text).ToArray() : null);
}
