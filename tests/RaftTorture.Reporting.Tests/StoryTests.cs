using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Tests;

/// <summary>A timeline has the decisive event, and claims only what was observed.</summary>
public class StoryTests
{
    [Test]
    public void A_wrong_response_during_the_final_checks_is_marked_as_the_decisive_step()
    {
        var trial = Trial(Say("No answer.", 2.001), At(new(MoveKind.Audit), 2.002), Say("Healed.", 2.003), Say("All are asked.", 3));

        Assert.That(
            Story.Sentences(trial).SkipLast(1),
            Is.EqualTo(["No answer.", "Healed.", "A client was still waiting. n1 has now answered a read of key x with null."]));
        Assert.That(HtmlReport.Render(trial), Does.Contain("""<li id="decisive"><p><b>3</b>"""));
    }

    [Test]
    public void An_episode_names_the_node_that_gave_a_wrong_response()
    {
        var trial = Trial(Say("n1 gets a read.", 2.001), At(new(MoveKind.Audit), 4));

        Assert.That(
            Story.Sentences(trial with { Plan = trial.Plan with { Episodes = ["walk/three"] } })[1],
            Is.EqualTo("By then n1 has answered a read of key x with null."));
    }

    [TestCase(1.5, new[] { "1 earlier test runs on this cluster (steps not shown): 'transfer/equal'.", "Second." })]
    [TestCase(3, new[] { "First.", "Healed." }, Description = "the wrong read at 2 s is in the first episode")]
    public void A_timeline_has_only_the_steps_of_the_episode_that_failed(double secondStart, string[] sentences)
    {
        var trial = Trial(
            Say("First.", 1.1), At(new(MoveKind.Audit), 1.2), Say("Healed.", 1.3),
            At(new(MoveKind.Scenario), secondStart), Say("Second.", secondStart), At(new(MoveKind.Audit), secondStart));

        var timeline = Story.Sentences(trial with { Plan = trial.Plan with { Episodes = ["transfer/equal", "walk/three"] } });

        Assert.That(timeline.SkipLast(1), Is.EqualTo(sentences));
    }

    [Test]
    public void The_diagram_shows_the_message_of_a_log_line_after_a_long_prefix()
    {
        var line = $"n1: INFO [{new string('x', 150)}] LOOKING";

        var page = HtmlReport.Render(Trial(At(new(MoveKind.Tick, "n1") { Log = [line] }, 1), Say("Calm.", 1)));

        Assert.That(page, Does.Contain($"<span>{line}</span>"));
    }

    [Test]
    public void Equal_reads_of_a_node_are_counted_unless_another_result_came_between()
    {
        var reads = new[] { "n1 absent", "n2 7", "n1 absent", "n1 7", "n1 absent" }.Select(read => read.Split(' '))
            .Select(read => At(new(MoveKind.Answer, read[0]) { Operation = "read", Key = "x", Result = read[1] }, 1.5));

        var timeline = Story.Sentences(Trial([At(new(MoveKind.Audit), 1.2), .. reads]));

        Assert.That(timeline[^2], Does.EndWith(": absent from n1 (2 times), 7 from n2, 7 from n1, absent from n1."));
    }

    [Test]
    public void The_diagram_opens_at_the_first_fault() => Assert.That(
        HtmlReport.Render(Trial(Say("Calm.", 1), Say("Fault.", 1) with { IsDecisive = true }, Say("More.", 1) with { IsDecisive = true })),
        Does.Contain("""<li id="decisive"><p><b>2</b> Fault."""));

    [Test]
    public void The_diagram_of_a_rule_opens_at_the_wrong_response_and_lists_no_final_reads()
    {
        var trial = Trial(
            Say("Paused.", 1.5) with { IsDecisive = true }, At(new(MoveKind.Request, "n1") { Text = "read x" }, 2), Say("Asked.", 2.5),
            At(new(MoveKind.Answer, "n1") { Operation = "read", Key = "x", Result = "1" }, 3), At(new(MoveKind.Audit), 4));

        Assert.That(HtmlReport.Render(trial), Does.Contain("""<li id="decisive"><p><b>2</b> Asked.""").And.Not.Contain("The reads of"));
    }

    [Test]
    public void Heartbeats_and_their_log_lines_are_folded_and_hide_no_other_line()
    {
        var beats = Enumerable.Range(0, 10).SelectMany(n => new LockstepMove[]
        {
            new(MoveKind.Release, "n1") { To = "n2", Amount = 30, Log = [n < 9 ? $"n2: beat {n}" : "n2: truncated"] },
            new(MoveKind.Release, "n2") { To = "n1", Amount = 10 },
        });

        var page = HtmlReport.Render(Trial([.. beats, Say("Time passes.", 1)]));

        Assert.That(page, Does.Contain(", 400 B").And.Contain("n2: truncated").And.Contain("and 8 more lines").And.Not.Contain("beat 1"));
    }

    [Test]
    public void The_power_cut_between_a_write_and_its_read_is_in_the_timeline_however_old_it_is()
    {
        var run = new ScriptedRun().Write("n1", "x", 1, 2).Fault(FaultKind.Power, "n1 n2 n3", 5, 6).Isolated("n3", 19, 21)
            .Read("n2", "x", null, 20).Fault(FaultKind.Power, "n1 n2 n3", 40, 41);

        Assert.That(run.Diagnosed().Incidents[0].Story.Single(sentence => sentence.Contains("without power")), Does.StartWith("At 5."));
    }

    [TestCase(false, true)]
    [TestCase(true, false)]
    public void An_unchanged_term_is_evidence_only_if_followers_report_their_terms(bool knowsOnlyLeaders, bool isEvidence)
    {
        var run = new ScriptedRun().Leads("n1", 1, 1, until: 5).Reports("n2", 0, 0, 7).Write("n1", "x", 1, 2)
            .Fault(FaultKind.Kill, "n1 n2 n3", 5, 6).Leads("n2", 2, 7).Read("n2", "x", null, 7.5).Recorded();

        var cause = Diagnosis.Add(run with { Environment = knowsOnlyLeaders ? [RunRecord.OnlyLeaders] : [] }).Incidents[0].Cause;

        Assert.That($"{cause?.Evidence}".Contains("heard from no leader"), Is.EqualTo(isEvidence));
    }

    /// <summary>n1 gets a read at 2 s, and misses an earlier write 10 ms later.</summary>
    internal static RunRecord Trial(params LockstepMove[] moves) =>
        new ScriptedRun().Write("n2", "x", 1, 1).Read("n1", "x", null, 2).Recorded() with { Moves = [new(MoveKind.Scenario), .. moves] };

    private static LockstepMove Say(string sentence, double seconds) => At(new(MoveKind.Sentence) { Text = sentence }, seconds);

    private static LockstepMove At(LockstepMove move, double seconds) => move with { TimeNs = (long)(seconds * 1e9) };
}
