using System.Reflection;
using System.Text.Json;
using RaftTorture.Raft;
using RaftTorture.Replica.Tracing;

namespace RaftTorture.Replica.Tests.Tracing;

/// <summary>Checks the trace format against what its readers expect: etcd raft's checker, and the examples in the manual.</summary>
public sealed class TraceFormatTests
{
    /// <summary>The fields of etcd raft's TracingEvent, and the applied index, which its model also reads.</summary>
    private static readonly string[] EtcdsFields = ["name", "nid", "state", "role", "log", "applied", "conf"];

    private static readonly string[] EtcdsMessageFields =
        ["type", "term", "from", "to", "entries", "logTerm", "index", "commit", "vote", "reject", "rejectHint"];

    private static readonly IReadOnlyList<TraceEvent> Kinds =
        [.. typeof(TraceEvent).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => (TraceEvent)field.GetValue(null)!)];

    private static IEnumerable<JsonElement> Events =>
        TraceExamples.Lines().Skip(1).Select(line => JsonElement.Parse(line));

    [Test]
    public void The_examples_show_every_kind_of_event() =>
        Assert.That(Events.Select(NameOf).Distinct(), Is.EquivalentTo(Kinds.Select(kind => kind.Name)));

    [Test]
    public void Exactly_the_events_that_etcd_knows_are_tagged_for_its_checker()
    {
        var etcds = Events.Where(line => line.GetProperty("tag").ValueEquals("trace")).Select(NameOf).Distinct();

        Assert.That(etcds, Is.EquivalentTo(Kinds.Where(kind => kind.IsEtcds).Select(kind => kind.Name)));
    }

    [Test]
    public void A_trace_event_has_only_the_fields_of_etcd_and_keeps_all_others_under_extra()
    {
        foreach (var line in Events)
        {
            Assert.That(NamesIn(line), Is.EqualTo(new[] { "tag", "ts", "event", "extra" }));
            Assert.That(NamesIn(line.GetProperty("event")).Except(["msg", "prop"]), Is.EqualTo(EtcdsFields));
            if (line.GetProperty("event").TryGetProperty("msg", out var message))
                Assert.That(NamesIn(message), Is.EqualTo(EtcdsMessageFields));
        }
    }

    [Test]
    public void The_manual_shows_an_exact_example_of_every_kind_of_line()
    {
        var guide = File.ReadAllLines(Path.Combine(Repository(), "docs", "histories", "trace-events.ndjson"));

        var missing = TraceExamples.Lines().GroupBy(NameIn).Where(kind => !kind.Intersect(guide).Any()).Select(kind => kind.First());

        Assert.That(missing, Is.Empty);
    }

    [Test]
    public void The_hash_of_an_entry_is_stable_and_detects_a_flipped_bit()
    {
        var hash = HashOf(new Entry(new LogIndex(1), new Term(2), EntryKind.Command, new byte[] { 3, 4 }));

        Assert.That(hash, Is.EqualTo("0e07fc090ec800c2"), "FNV-1a of 1 as 8 bytes, 2 as 8 bytes, 1, 3, 4");
        Assert.That(HashOf(new Entry(new LogIndex(1), new Term(2), EntryKind.Command, new byte[] { 3, 5 })), Is.Not.EqualTo(hash));
        Assert.That(HashOf(new Entry(new LogIndex(1), new Term(3), EntryKind.Command, new byte[] { 3, 4 })), Is.Not.EqualTo(hash));
    }

    private static string HashOf(Entry entry)
    {
        var sink = new CollectingSink();
        var tracer = new Tracer(new TraceHeader("test", new NodeId(1), 0), sink, () => 0);
        tracer.Stepped(new Input.Tick(0), [new Effect.Persist(null, [entry])], default);
        return JsonElement.Parse(sink.Lines.Single()).GetProperty("extra").GetProperty("entries")[0].GetProperty("hash").GetString()!;
    }

    private static string NameOf(JsonElement line) => line.GetProperty("event").GetProperty("name").GetString()!;

    private static string NameIn(string line) =>
        JsonElement.Parse(line) is var parsed && parsed.TryGetProperty("event", out _) ? NameOf(parsed) : "header";

    private static IEnumerable<string> NamesIn(JsonElement element) => element.EnumerateObject().Select(field => field.Name);

    private static string Repository()
    {
        var directory = new DirectoryInfo(TestContext.CurrentContext.TestDirectory);
        while (!File.Exists(Path.Combine(directory.FullName, "RaftTorture.sln")))
            directory = directory.Parent ?? throw new DirectoryNotFoundException("the tests do not run inside the repository");
        return directory.FullName;
    }
}
