using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace RaftTorture.Raft.Tests;

/// <summary>The table in <c>scenarios.md</c> lists the tests of each Raft scenario: it must stay complete.</summary>
public sealed partial class ScenarioTableTests
{
    private const int Scenarios = 37;

    [Test]
    public void Every_scenario_is_in_the_table_once() =>
        Assert.That(Rows().Select(row => int.Parse(row.Groups["number"].Value)), Is.EqualTo(Enumerable.Range(1, Scenarios)));

    [Test]
    public void Every_test_that_the_table_names_exists()
    {
        var named = Rows().SelectMany(row => TestName().Matches(row.Groups["tests"].Value)).Select(match => match.Groups["name"].Value).ToArray();
        Assert.That(named, Has.Length.GreaterThanOrEqualTo(Scenarios));
        Assert.That(named.Where(name => !IsTest(name)), Is.Empty);
    }

    [Test]
    public void The_lookup_accepts_only_existing_test_methods()
    {
        Assert.That(IsTest($"{nameof(ScenarioTableTests)}.{nameof(The_lookup_accepts_only_existing_test_methods)}"));
        Assert.That(IsTest($"{nameof(ScenarioTableTests)}.{nameof(IsTest)}"), Is.False);
        Assert.That(IsTest("ElectionTests.A_test_that_does_not_exist"), Is.False);
    }

    private static bool IsTest(string name)
    {
        var (type, method) = (name.Split('.')[0], name.Split('.')[1]);
        return typeof(ScenarioTableTests).Assembly.GetType($"{typeof(ScenarioTableTests).Namespace}.{type}")?.GetMethod(method)
            ?.GetCustomAttributes(inherit: false).Any(attribute => attribute is TestAttribute or TestCaseAttribute) ?? false;
    }

    private static MatchCollection Rows() => Row().Matches(File.ReadAllText(PathOf("scenarios.md")));

    private static string PathOf(string file, [CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, file);

    [GeneratedRegex(@"^\| (?<number>\d+) \| [^|]+ \| (?<tests>.+) \|\r?$", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(@"`(?<name>\w+\.\w+)`")]
    private static partial Regex TestName();
}
