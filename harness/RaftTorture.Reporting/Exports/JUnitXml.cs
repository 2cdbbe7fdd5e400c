using System.Globalization;
using System.Xml.Linq;

namespace RaftTorture.Reporting.Exports;

/// <summary>
/// JUnit's XML, which every CI server shows. An invalid result is a failure, an unknown one is an error.
/// </summary>
public static class JUnitXml
{
    public static string Render(string name, IReadOnlyList<Trial> trials, IEnumerable<KeyValuePair<string, string>> properties)
    {
        var skipped = trials.Count(trial => trial.IsSkipped);
        var entries = properties.Select(each => new XElement("property", Attribute("name", each.Key), Attribute("value", each.Value)));
        var suite = new XElement(
            "testsuite",
            Attribute("name", name),
            new XAttribute("tests", trials.Count),
            new XAttribute("failures", trials.Count(trial => trial.Validity == Validity.Invalid)),
            new XAttribute("errors", trials.Count(trial => trial is { Validity: Validity.Unknown, IsSkipped: false })),
            skipped > 0 ? new XAttribute("skipped", skipped) : null,
            Time(trials.Sum(trial => trial.Seconds)),
            new XElement("properties", entries),
            trials.Select(TestCase));
        return $"<?xml version=\"1.0\" encoding=\"utf-8\"?>\n{new XElement("testsuites", suite)}".Replace("\r\n", "\n");
    }

    private static XElement TestCase(Trial trial) =>
        new("testcase", Attribute("classname", trial.Group), Attribute("name", trial.Name), Time(trial.Seconds), Result(trial));

    private static XElement? Result(Trial trial)
    {
        var (message, details) = (Attribute("message", trial.Message), string.Join('\n', trial.Details.Split('\n').Select(Legal)));
        return trial switch
        {
            { IsSkipped: true } => new("skipped", message),
            { Validity: Validity.Invalid } => new("failure", Attribute("type", trial.Rule), message, details),
            { Validity: Validity.Unknown } => new("error", Attribute("type", "unknown"), message, details),
            _ => null,
        };
    }

    private static XAttribute Attribute(string name, string value) => new(name, Legal(value));

    /// <summary>XML cannot contain all characters, not even escaped. Control characters become visible codes; the two others that XML forbids are replaced.</summary>
    private static string Legal(string text) => VisibleText.Of(text).Replace('\ufffe', '\ufffd').Replace('\uffff', '\ufffd');

    private static XAttribute Time(double seconds) => new("time", seconds.ToString("0.###", CultureInfo.InvariantCulture));
}
