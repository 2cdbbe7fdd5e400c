using System.Text.Json;

namespace RaftTorture.Replica.Tracing;

/// <summary>Writes single values as etcd raft does: node ids are numbers in strings, and "0" means none.</summary>
public static class TraceJson
{
    public static void WriteNode(this Utf8JsonWriter json, string name, NodeId? node) => json.WriteString(name, $"{node?.Value ?? 0}");

    public static void WriteNodes(this Utf8JsonWriter json, IEnumerable<NodeId> nodes)
    {
        json.WriteStartArray();
        foreach (var node in nodes)
            json.WriteStringValue($"{node.Value}");
        json.WriteEndArray();
    }

    public static void WriteNodes(this Utf8JsonWriter json, string name, IEnumerable<NodeId> nodes)
    {
        json.WritePropertyName(name);
        json.WriteNodes(nodes);
    }

    public static void WriteLearners(this Utf8JsonWriter json, Configuration configuration) =>
        json.WriteNodes("learners", configuration.Members.Where(member => !member.IsVoter).Select(member => member.Id));

    /// <summary>A string of 16 hexadecimal digits, because most JSON readers would round such a large number.</summary>
    public static void WriteHash(this Utf8JsonWriter json, string name, ulong hash) => json.WriteString(name, hash.ToString("x16"));

    public static void WritePosition(this Utf8JsonWriter json, string name, LogIndex index, Term term)
    {
        json.WriteStartObject(name);
        json.WriteNumber("index", index.Value);
        json.WriteNumber("term", term.Value);
        json.WriteEndObject();
    }

    public static void WriteEntries(this Utf8JsonWriter json, ImmutableArray<Entry> entries)
    {
        json.WriteStartArray("entries");
        foreach (var entry in entries)
        {
            json.WriteStartObject();
            json.WriteNumber("index", entry.Index.Value);
            json.WriteNumber("term", entry.Term.Value);
            json.WriteString("kind", entry.Kind.ToString());
            json.WriteHash("hash", TraceHash.Of(entry));
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
