using System.Text.RegularExpressions;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

public class ValidationDiagramTests : ValidationFixture
{
    private static readonly RunRecord Test = new(new Plan { Seed = 1 }, [], [], [], [], new Verdict("run", Validity.Invalid, "other"), [])
    {
        Moves = [new(MoveKind.Scenario), new(MoveKind.Release, "n1") { To = "n2", Amount = 52 }, new(MoveKind.Sentence) { Text = "<b>" }],
    };

    [Test]
    public async Task A_lockstep_finding_has_its_diagram_if_its_files_exist([Values] bool hasFiles)
    {
        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Found(each, Broken("one-vote", "Finding: two lead.")) : null);

        var page = CampaignPage.Render(outcome, new(), directory => hasFiles && directory == "one-vote" ? Test : null);

        Assert.That(Regex.Count(page, "<line "), Is.EqualTo(hasFiles ? 1 : 0));
        Assert.That(Regex.Count(page, "&lt;b&gt;"), Is.EqualTo(hasFiles ? 1 : 0));
        Assert.That(page, Does.Contain("Finding: two lead.").And.Not.Contain("Finding: other"));
    }
}
