using System.Net;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.WorldKit;

namespace RaftTorture.Systems.Tests.Described;

public sealed class OptionPlaceholderTests
{
    private const string Target = """
        command: ["raft", "--sync={option:sync=later|always}", "--also={option:sync=later|always}"]
        ports: {client: 80}
        read: {request: GET /, answers: [{status: 200, then: ok}]}
        write: {request: PUT /, body: "{value}", answers: [{status: 200, then: ok}]}
        """;

    [Test]
    public void An_option_has_its_first_value_unless_the_plan_sets_another()
    {
        Assert.That(ArgumentsOf(Target), Is.EqualTo(new[] { "--sync=later", "--also=later" }));
        Assert.That(ArgumentsOf(Target, "sync=always"), Is.EqualTo(new[] { "--sync=always", "--also=always" }));
    }

    [Test]
    public void An_option_that_the_file_does_not_have_is_refused()
    {
        Assert.That(() => ArgumentsOf(Target, "sync=never"), Throws.TypeOf<PlanException>().With.Message.Contains("write sync=later|always"));
        Assert.That(
            () => ArgumentsOf(Target, "reads=stale"),
            Throws.TypeOf<PlanException>().With.Message.Contains("choose from sync=later|always"));
        Assert.That(() => ArgumentsOf(Target.Replace("also={option:sync=later", "also={option:sync=soon")), Throws.TypeOf<PlanException>().With.Message.Contains("the same values"));
    }

    [Platform(Exclude = "Win")]
    [TestCase("raft v2.9.10", ExpectedResult = "--sync=later")]
    [TestCase("raft v2.10.0 go1.2", ExpectedResult = "--sync=always")]
    [TestCase("raft v2.10.0", "sync=later", ExpectedResult = "--sync=later")]
    [TestCase("unknown", ExpectedResult = "--sync=later")]
    public string A_value_is_the_default_from_its_version_on(string printed, params string[] options)
    {
        var installed = Target.Replace("\"raft\"", "sh").Replace("|always", "|always since 2.10");
        return ArgumentsOf($"{installed}\nversion-command: [echo, {printed}]", options)[0];
    }

    [TestCase("transfer=none", ExpectedResult = false)]
    [TestCase("transfer=curl", ExpectedResult = true)]
    public bool An_option_can_leave_out_an_operator_command(string option)
    {
        using var directory = new TemporaryDirectory();
        var file = Path.Combine(directory.Path, "mine.yaml");
        File.WriteAllText(file, Target + """

            leader: {path: /status, when: {json: /role, is: leader}}
            operator: {transfer: ["{option:transfer=none|curl}", "{member}"]}
            """);
        var plan = new Plan { Seed = 1, System = file, SystemOptions = [option] };
        return SystemCatalog.Of(plan).Ask(plan, system => ((IOperatedSystem)system).Takes(FaultKind.Transfer));
    }

    private static string[] ArgumentsOf(string target, params string[] options)
    {
        using var directory = new TemporaryDirectory();
        var file = Path.Combine(directory.Path, "mine.yaml");
        File.WriteAllText(file, target);
        var plan = new Plan { Seed = 1, System = file, SystemOptions = [.. options] };
        var kind = SystemCatalog.Of(plan);
        kind.Demand(plan);
        NodeEndpoint[] endpoints = [new("n1", IPAddress.Parse("10.0.0.1"), "/data")];
        return [.. kind.Make(new SystemContext(plan)).LaunchOf(endpoints[0], endpoints).Arguments];
    }
}
