using RaftTorture.Checking.Histories;

namespace RaftTorture.Checking.Tests.Formats;

internal sealed class JsonLinesFormatTests
{
    private const string Invoke = """{"process":1,"type":"invoke","f":"write","key":"k1","value":1234567}""" + "\n";
    private const string Ok = """{"process":1,"type":"ok","f":"write","key":"k1","value":1234567}""" + "\n";

    [Test]
    public void Repeated_strings_and_values_share_one_instance()
    {
        var events = Reading.Of(Invoke + Ok).Events;
        Assert.That(events[1].F, Is.SameAs(events[0].F));
        Assert.That(events[1].Key, Is.SameAs(events[0].Key));
        Assert.That(events[1].Value, Is.SameAs(events[0].Value));
    }

    [Test]
    public void A_key_is_the_same_as_a_number_and_as_a_text() =>
        Assert.That(
            Reading.Of("""{"process":1,"type":"invoke","f":"read","key":7}""" + "\n" + """{"process":1,"type":"ok","f":"read","key":"7","value":1}""").Events,
            Has.All.Property("Key").EqualTo("7"));

    [Test]
    public void A_line_of_forty_megabytes_is_an_error_and_not_read_to_its_end() =>
        Assert.That(
            () => Reading.Of(Invoke + "{\"f\":\"" + new string('x', 40_000_000) + "\"}\n"),
            Throws.TypeOf<HistoryFormatException>()
                .With.Message.EqualTo("history line 2: the line is longer than the limit of 32 MiB"));

    [TestCase("""{"process":1,"type":"invoke","f":"write","val":5}""", "the event has no \"value\" (\"val\" is unknown)")]
    [TestCase("""{"process":1,"type":"invoke","f":"enqueue"}""", "the event has no \"value\": write null if there is none")]
    [TestCase("""{"process":1,"type":"invoke","f":"write","Value":5}""", "\"Value\" is unknown: write \"value\"")]
    [TestCase("""{"process":1,"type":"invoke","f":"read","Key":"a","value":null}""", "\"Key\" is unknown: write \"key\"")]
    [TestCase(" {", "each event must be a JSON object on one line: convert with `jq -c . FILE`")]
    [TestCase("{ \"process\": 1,", "each event must be a JSON object on one line: convert with `jq -c . FILE`")]
    public void A_missing_or_misspelled_field_or_a_split_line_is_an_error(string line, string message) =>
        Assert.That(() => Reading.Of(Invoke + Ok + line + "\n"), Throws.TypeOf<HistoryFormatException>().With.Message.StartsWith($"history line 3: {message}"));

    [Test]
    public void A_completion_without_a_value_is_an_error_for_a_read_but_not_for_a_write()
    {
        var written = Reading.Of(Invoke + """{"process":1,"type":"ok","f":"write"}""" + "\n");
        Assert.That(written.Events, Has.Count.EqualTo(2));
        Assert.That(
            () => Reading.Of("""{"process":1,"type":"invoke","f":"read"}""" + "\n" + """{"process":1,"type":"ok","f":"read"}""" + "\n"),
            Throws.TypeOf<HistoryFormatException>().With.Message.Contains("line 2: the event has no \"value\""));
    }

    [Test]
    public void Unknown_fields_are_listed_in_the_assumptions() =>
        Assert.That(Reading.Of(Invoke.Replace("{", "{\"ky\":1,\"ms\":{\"a\":[]},") + Ok).Assumptions, Is.EqualTo(["unknown fields were ignored: \"ky\", \"ms\""]));

    [Test]
    public void Fields_that_are_not_checked_may_hold_any_JSON()
    {
        var file = Reading.Of("""
            {"type":"info","f":null,"value":{"n2":[1.5,true]},"process":"nemesis","node":["n1"]}
            {"process":3,"type":"invoke","f":"read","value":null}
            {"process":3,"type":"info","f":"read","value":{"code":14},"error":["timeout",{"ms":9}]}

            """);
        Assert.That(file.Events.Select(e => (e.Value.ToString(), e.Error)), Is.EqualTo(new (string, string?)[]
        {
            ("[[n2 [1.5 true]]]", null), ("null", null), ("[[code 14]]", "[timeout [[ms 9]]]"),
        }));
    }

    [Test]
    public void The_observed_value_of_a_failed_cas_must_be_exact() =>
        Assert.That(
            () => Reading.Of("""
                {"process":1,"type":"invoke","f":"cas","value":[1,2]}
                {"process":1,"type":"fail","f":"cas","value":[1,2],"error":"cas-miss","observed":2.5}

                """),
            Throws.TypeOf<HistoryFormatException>().With.Message.Contains("\"observed\" must be a whole number"));

    [Test]
    public void Pairs_in_every_value_are_independent_keys_as_in_EDN()
    {
        const string pairs = """
            {"process":0,"type":"invoke","f":"write","value":["left",4]}
            {"process":1,"type":"invoke","f":"cas","value":[8,[1,2]]}
            {"process":0,"type":"ok","f":"write","value":["left",4]}

            """;
        Assert.That(Reading.Of(pairs).Events.Select(e => (e.Key, e.Value.ToString())), Is.EqualTo([("left", "4"), ("8", "[1 2]"), ("left", "4")]));
        Assert.That(Reading.Of(pairs).Assumptions, Has.Count.EqualTo(1));
        Assert.That(Reading.Of(pairs.Replace("\"f\"", "\"key\":null,\"f\"", StringComparison.Ordinal)).Events[0].Value.ToString(), Is.EqualTo("[left 4]"));
    }

    [Test]
    public void Events_may_lack_an_index_between_others_that_have_one()
    {
        static string Line(string index, string type) => $$"""{{{index}}"process":1,"type":"{{type}}","f":"write","value":1}""" + "\n";
        var file = Reading.Of(Line("\"index\":30,", "invoke") + Line("", "ok") + Line("\"index\":31,", "invoke") + Line("\"index\":32,", "ok"));
        Assert.That(file.Events.Select(e => e.Index), Is.Ordered.And.Unique);
        Assert.That(file.Locate(new HistoryFormatException(file.Events[2].Index + 1, "odd")).LineNumber, Is.EqualTo(3));
    }

    [Test]
    public void Times_that_go_backwards_are_raised_and_reported()
    {
        static string Line(string type, int time) => $$"""{"process":1,"type":"{{type}}","f":"write","value":1,"time":{{time}}}""" + "\n";
        var file = Reading.Of(Line("invoke", 70) + Line("ok", 50) + Line("invoke", 90) + Line("ok", 95));
        Assert.That(file.Events.Select(e => e.TimeNs), Is.EqualTo([70, 70, 90, 95]));
        Assert.That(file.Assumptions.Single(), Does.StartWith("times go backwards, first in line 2"));
    }

    [TestCase("NaN", "not a JSON object")]
    [TestCase("1e999", "\"value\" must be a whole number")]
    [TestCase("1.5", "\"value\" must be a whole number")]
    public void A_number_that_is_not_a_64_bit_integer_is_an_error(string number, string message) =>
        Assert.That(
            () => Reading.Of(Invoke + Ok + Invoke.Replace("1234567", number, StringComparison.Ordinal)),
            Throws.TypeOf<HistoryFormatException>().With.Message.StartsWith("history line 3: ").And.Message.Contains(message));

    [Test]
    public void Deeply_nested_brackets_are_an_error() =>
        Assert.That(() => Reading.Of(Invoke.Replace("1234567", new string('[', 100_000), StringComparison.Ordinal)), Throws.TypeOf<HistoryFormatException>());

    [Test]
    public void Lines_are_found_wherever_a_buffer_ends()
    {
        var text = string.Concat(Enumerable.Repeat(Invoke + Ok, 3000));
        Assert.That(Reading.Of(text).Events, Has.Count.EqualTo(6000));
    }

    [Test]
    public void A_checker_error_is_mapped_to_its_line_in_the_file()
    {
        var file = Reading.Of(Invoke + "\n" + Ok.Replace("{", "{\"index\":70,", StringComparison.Ordinal));
        Assert.That(file.Locate(new HistoryFormatException(1, "odd")).LineNumber, Is.EqualTo(1));
        Assert.That(file.Locate(new HistoryFormatException(71, "odd")).LineNumber, Is.EqualTo(3));
    }
}
