using System.Collections.Immutable;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Faults.Triggers;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Scenarios.Tests.Faults;

public sealed class SystemCallPointTests
{
    private static readonly Plan Plan = new() { Seed = 1, World = "netns" };

    [TestCase("member/wal/0000000000000001-000000000000a3f2.wal", "/member/wal/*.wal")]
    [TestCase("snapshot-7-42", "/snapshot-*")]
    [TestCase("snapshot-draft.part", "/snapshot-draft.part")]
    [TestCase("metadata2", "/metadata*")]
    [TestCase("feed/cafe", "/feed/cafe")]
    public void What_differs_between_two_runs_is_not_part_of_a_name(string path, string file) =>
        Assert.That(SystemCallPoint.Of(SystemCallKind.Flush, path).Name, Is.EqualTo($"flush {file}"));

    [TestCase("flush wal", true)]
    [TestCase("flush /wal/*.wal", true)]
    [TestCase("flush /wal", false)]
    [TestCase("rename wal", false)]
    public void A_name_with_its_first_slash_is_exact_and_without_it_a_part(string text, bool isMeant) =>
        Assert.That(SystemCallPoint.Of(SystemCallKind.Flush, "wal/7.wal").IsMeantBy(SystemCallPoint.Parse(text)!), Is.EqualTo(isMeant));

    [TestCase("kill before flush wal")]
    [TestCase("kill primary after rename /snapshot-*")]
    [TestCase("power all before flush /wal/*.wal 2 during restart")]
    [TestCase("lose all before flush wal and all later")]
    [TestCase("kill after rename /snapshot-* 2 during restart and all later")]
    public void A_strike_is_read_as_it_is_written(string text)
    {
        var trigger = TriggerText.Parse(text);

        Assert.That(trigger.Strike!.TextFor(trigger.Target), Is.EqualTo(text));
    }

    [TestCase("kill before flush", "is not of the form STRIKE [TARGET] before|after POINT [N] [during STEP]")]
    [TestCase("pause before flush wal", "strikes with 'pause': choose from kill, power,")]
    [TestCase("wipe after send peers", "strikes with 'wipe': choose from kill, power, lose, eio, enospc, shorten, stall")]
    [TestCase("kill bridge before flush wal", "strikes 'bridge': choose from one, minority,")]
    [TestCase("kill before read wal", "names the point 'read wal': write what the node does, one of flush, truncate,")]
    [TestCase("kill before flush wal 0", "waits for the point '0' times: write a number from 1")]
    [TestCase("kill before flush wal during lunch", "names the step 'lunch': choose from load, start, election,")]
    [TestCase("eio after flush wal", "lets a call eio after it was executed: write before")]
    [TestCase("stall before flush wal and all later", "does not end a node with stall, so leave out 'and all later'")]
    [TestCase("shorten before flush wal", "can only shorten a write: name a point such as write wal")]
    public void What_is_no_strike_is_refused_with_what_is_possible_there(string text, string why) =>
        Assert.That(PlanValidation.Problems(Plan with { Triggers = [text] }).Single(), Does.StartWith($"the trigger '{text}' {why}"));

    [Test]
    public void Each_point_is_struck_once_and_a_loss_of_power_under_load_comes_first()
    {
        ActivityPoints[] steps = [Step(ClusterActivity.Start, "create /wal", "flush /wal 2"), Step(ClusterActivity.Load, "flush /wal 90"), Step(ClusterActivity.Snapshot, "flush /wal 9", "rename /snap")];

        Assert.That(PointTestCases.TrialsOf(steps, canCutPower: true).Select(trial => trial.Trigger), Is.EqualTo(new[]
        {
            "power all before flush /wal and all later",
            "lose all before flush /wal and all later",
            "kill before flush /wal and all later",
            "power all before flush /wal during start and all later",
            "power all after rename /snap during snapshot and all later",
            "power all after create /wal during start and all later",
            "kill before flush /wal during start and all later",
            "kill before rename /snap during snapshot and all later",
            "kill before create /wal during start and all later",
            "power all before flush /wal 2 during start and all later",
            "kill before flush /wal 2 during start and all later",
        }));
    }

    [Test]
    public void Points_belong_to_the_step_in_which_a_node_passed_them()
    {
        var before = new Dictionary<string, ImmutableArray<PointCount>> { ["n1"] = [Count("flush /wal 5")] };
        var after = new Dictionary<string, ImmutableArray<PointCount>> { ["n1"] = [Count("flush /wal 5"), Count("rename /snap")], ["n2"] = [Count("rename /snap 3")] };

        Assert.That(ActivityPoints.Between(ClusterActivity.Snapshot, before, after).Points, Is.EqualTo(new[] { Count("rename /snap 3") }));
    }

    private static ActivityPoints Step(ClusterActivity step, params string[] points) => new(step, [.. points.Select(Count)]);

    private static PointCount Count(string text) =>
        text.Split(' ') is [var action, var file, var count] ? new(SystemCallPoint.Parse($"{action} {file}")!, int.Parse(count)) : new(SystemCallPoint.Parse(text)!, 1);
}
