using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Reporting.Tests.StoryTests;

namespace RaftTorture.Reporting.Tests.Messages;

public class MessageStoryTests
{
    private static readonly LockstepMove Step = new(MoveKind.Sentence) { Text = "A step." }, Decisive = Step with { IsDecisive = true };

    [Test]
    public void The_timeline_quotes_a_request_with_its_own_reply_and_keeps_its_step_numbers()
    {
        var connection = Samples.Grpc(Samples.Schema);
        connection.Moves.RemoveAt(1);

        var sentences = Story.Sentences(Trial([Step, .. connection.Decode(), Decisive]));

        Assert.That(sentences[1], Does.Contain("RequestVote term=4 last_log_index=0").And.Contain("term=4 granted=false"));
        Assert.That(sentences, Has.Count.EqualTo(Story.Sentences(Trial([Step, .. connection.Moves, Decisive])).Count));
    }

    [Test]
    public void An_arrow_in_the_diagram_shows_a_vote_among_many_heartbeats()
    {
        var beats = Enumerable.Repeat("beat", 20);
        var moves = Deliver([.. beats, "vote", .. beats]);

        Assert.That(HtmlReport.Render(Trial(moves)), Does.Contain("term=20").And.Contain("term=40 (+39)").And.Not.Contain("term=39"));
    }

    [Test]
    public void The_timeline_quotes_no_message_for_a_step_with_requests_of_several_kinds() =>
        Assert.That(Quoted(Trial([.. Deliver("hello", "append", "append", "echo"), Decisive])), Is.Null);

    [Test]
    public void A_rule_quotes_the_message_that_it_has_delayed()
    {
        var moves = Deliver("append", "append", "vote");

        Assert.That(Quoted(Trial([moves[0] with { Kind = MoveKind.Park }, Step, .. moves, Decisive])), Is.EqualTo("append term=0"));
    }

    [TestCase("granted", "granted term=2")]
    [TestCase("echo", null)]
    public void The_timeline_of_a_restart_quotes_the_previous_step_only_if_that_has_one_kind_of_message(string last, string? quoted)
    {
        var moves = Deliver("beat", "granted", last, "other");
        var trial = Trial([moves[0], Step, .. moves[1..3], Step, new(MoveKind.Restart, "n1"), moves[3], Decisive]);

        Assert.That(Quoted(trial), Is.EqualTo(quoted));
    }

    [TestCase(MoveKind.Lose, "append term=2")]
    [TestCase(MoveKind.Park, "append term=2")]
    [TestCase(MoveKind.Release, null)]
    public void An_episode_quotes_only_a_message_that_its_fault_has_hit(MoveKind atFault, string? quoted)
    {
        var moves = Deliver("append", "echo", "append", "late");
        var trial = Trial([.. moves[..2], Step, moves[2] with { Kind = atFault }, Decisive, moves[3], Step]);

        Assert.That(Quoted(trial with { Plan = trial.Plan with { Episodes = ["walk/three"] } }), Is.EqualTo(quoted));
    }

    [TestCase(false, "append term=2")]
    [TestCase(true, null)]
    public void A_crash_quotes_the_last_message_that_the_node_got_unless_it_did_not_start(bool isAtStart, string? quoted)
    {
        var trial = Trial([Decisive, .. Deliver("vote", "append", "append", "never-delivered")]);
        var crash = new Verdict("processes", Validity.Invalid, "n2 exited") { NodeFailures = [new("n2", 0, isAtStart) { ExitCode = 2 }] };

        Assert.That(Quoted(trial with { Verdict = trial.Verdict with { Parts = [crash] } }), Is.EqualTo(quoted));
    }

    [Test]
    public void Markup_in_a_payload_does_not_reach_the_page()
    {
        const string hostile = @"</pre><img>\u001b\u202e";
        var moves = new ScriptedConnection().Send($$"""{"type":"{{hostile}}","{{hostile}}":"{{hostile}}!"}""", "<img>").Decode();
        var trial = Trial(moves[0], Decisive, moves[1]);

        var page = HtmlReport.Render(trial);

        Assert.That(page, Does.Not.Contain("<img>"));
        Assert.That(string.Concat([page, .. Story.Sentences(trial)]).Intersect("\u001b\u202e"), Is.Empty);
    }

    private static string? Quoted(RunRecord trial) =>
        Story.Steps(trial).Select(step => step.Quoted).OfType<SentMessage>().SingleOrDefault()?.Message.Summary;

    /// <summary>One message of each type from n1 to n2, with its position as its term.</summary>
    private static LockstepMove[] Deliver(params string[] types) =>
        new ScriptedConnection().Send(types.Select((type, n) => $$"""{"type":"{{type}}","term":{{n}}}""").ToArray()).Decode();
}
