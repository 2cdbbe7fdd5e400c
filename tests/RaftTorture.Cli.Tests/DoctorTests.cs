using System.Collections.Immutable;
using System.Text.Json;
using RaftTorture.Cli.Doctor;
using RaftTorture.Linux;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;

namespace RaftTorture.Cli.Tests;

public sealed class DoctorTests
{
    private static readonly ImmutableArray<WorldHealth> Machine =
    [
        new("local", new Ability(true, "processes"), Faults((FaultKind.Kill, new Ability(true, "signals")))),
        new("netns", new Ability(true, "namespaces"), Faults((FaultKind.Kill, new Ability(true, "signals")), (FaultKind.Power, Ability.Missing("no loop devices", "sudo")))),
        WorldHealth.Absent("docker", "no engine answers", "apt-get install docker.io"),
    ];

    [TestCase("local", true)]
    [TestCase("netns/kill, local", true)]
    [TestCase("netns/power", false)]
    [TestCase("docker", false)]
    [TestCase("docker/kill", false)]
    [TestCase(null, true)]
    public void A_requirement_is_met_if_all_its_worlds_and_faults_work(string? required, bool isMet) =>
        Assert.That(RequiredWorld.Parse(required).All(each => each.IsMet(Machine)), Is.EqualTo(isMet));

    [TestCase("mars", "unknown world mars")]
    [TestCase("local/meteor", "unknown fault meteor")]
    public void An_unknown_requirement_is_rejected_with_the_valid_choices(string required, string problem) =>
        Assert.That(() => RequiredWorld.Parse(required), Throws.TypeOf<PlanException>().With.Message.Contains(problem));

    [Test]
    public void Each_missing_feature_is_listed_with_its_remedy() =>
        Assert.That(DoctorTable.Remedies(Machine), Is.EqualTo(new[]
        {
            "netns power: no loop devices; sudo",
            "docker: no engine answers; apt-get install docker.io",
        }));

    /// <summary>Probes this machine for real, but requires nothing besides the SDK.</summary>
    [Test, UsesDockerEngine]
    [Slow]
    public async Task The_JSON_output_shows_that_the_local_world_works_on_any_machine()
    {
        var answer = await Invocation.OfAsync("doctor", "--json", "--require", "local/partition");
        Assert.That(answer.ExitCode, Is.Zero, answer.Error);
        var worlds = JsonElement.Parse(answer.Output);
        Assert.That(worlds.EnumerateObject().Select(world => world.Name), Is.EqualTo(new[] { "local", "netns", "docker", "maelstrom" }));
        Assert.That(worlds.GetProperty("local").GetProperty("faults").GetProperty("partition").GetProperty("works").GetBoolean(), Is.True);
    }

    private static ImmutableSortedDictionary<FaultKind, Ability> Faults(params (FaultKind Kind, Ability Ability)[] faults) =>
        faults.ToImmutableSortedDictionary(fault => fault.Kind, fault => fault.Ability);
}
