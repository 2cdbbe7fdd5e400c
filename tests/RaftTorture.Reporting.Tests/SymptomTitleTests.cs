using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Tests;

public class SymptomTitleTests
{
    [TestCase("n2", 5, "Two leaders in one term")]
    [TestCase("n1", 2, "Former leader returns to an earlier term")]
    public void A_conflict_between_reported_terms_is_titled_by_its_kind(string leader, int term, string title)
    {
        var run = new ScriptedRun().Leads("n1", term: 5, from: 0, until: 10).Write("n1", "k", 1, at: 5).Reports("n1", 0, 0, 12)
            .Leads(leader, term, from: 20).Write(leader, "k", 2, at: 25);

        var status = run.Diagnosed().Verdict.Parts.Single(part => part is { Checker: StatusVerdict.Name, Validity: Validity.Invalid });

        Assert.That(FindingTitle.SymptomOf(status, violation: null), Is.EqualTo(title));
    }

    [TestCase("liveness", "a node stays behind", "stuck-replication", "Follower never catches up")]
    [TestCase("liveness", "no leader", "no-election", "No leader is elected")]
    [TestCase("liveness", "a leader does not serve", "stuck-leader", "Leader stops accepting writes")]
    [TestCase("liveness", "a command no longer works", "stuck-command", "Operator command stops working")]
    [TestCase("liveness", "a failed transfer reports success", "false-transfer", "Failed leadership transfer reported as a success")]
    [TestCase("liveness", "dead-connection", "dead-connection", "A follower stayed behind until its silent connection was closed")]
    [TestCase("liveness", null, "the-cluster-did-not-recover", "Cluster does not recover when the faults are healed")]
    [TestCase("replicas", "lists of members differ", "lost-members", "Nodes disagree about the membership")]
    [TestCase("replicas", "an applied index goes back", "applied-falls", "Applied index goes backwards")]
    [TestCase("replicas", "a write without a majority", "minority-commit", "Write acknowledged before a majority had received it")]
    [TestCase("replicas", null, "replicas", "Replicas have different data")]
    [TestCase("elections", "a leader without a majority", "minority-leader", "Leader elected before a majority had heard from it")]
    [TestCase("elections", null, "second-vote", "Two leaders in one term")]
    [TestCase("resources", null, "a-node-used-more-than-its-bounds", "The check 'resources' fails")]
    public void A_stored_symptom_keeps_its_id_and_title(string checker, string? stored, string id, string title)
    {
        var part = new Verdict(checker, Validity.Invalid, "") { Facts = stored is null ? [] : [new("symptom", stored)] };

        var failure = TrialFailure.AllIn(Verdict.Compose("run", [part]), episode: null).Single();

        Assert.That((failure.Id, FindingTitle.SymptomOf(part, violation: null)), Is.EqualTo((id, title)));
    }
}
