using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;

namespace RaftTorture.Campaigns.Tests;

/// <summary>The findings and reproducers of a validation share their folders with the user's files.</summary>
public sealed class ValidationFolderTests : ValidationFixture
{
    [Test]
    public async Task Only_outdated_findings_that_we_wrote_and_nobody_edited_are_deleted()
    {
        await SaveAsync("one-vote", "durable-vote");
        File.Copy(In("findings/one-vote.md"), In("findings/copy.md"));
        File.WriteAllText(In("findings/notes.md"), "mine");
        File.AppendAllText(In("findings/durable-vote.md"), "mine");

        var warnings = await SaveAsync();

        Assert.That(warnings, Is.Empty);
        var left = Directory.GetFiles(In("findings")).Select(Path.GetFileName);
        Assert.That(left, Is.EquivalentTo(["copy.md", "notes.md", "durable-vote.md"]));
    }

    [Test]
    public async Task A_file_with_the_name_of_a_finding_is_kept_and_the_other_findings_are_written(
        [Values("findings/one-vote.md", "reproducers/one-vote.yaml")] string name)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(In(name))!);
        File.WriteAllText(In(name), "mine");

        var warnings = await SaveAsync("one-vote", "durable-vote");

        Assert.That(warnings, Has.Count.EqualTo(1).And.All.Contains(In(name)));
        Assert.That(File.ReadAllText(In(name)), Is.EqualTo("mine"));
        Assert.That(In(name.Replace("one-vote", "durable-vote")), Does.Exist);
    }

    [Test]
    public async Task The_files_of_a_release_that_wrote_no_list_are_accepted()
    {
        await SaveAsync("one-vote");
        File.Delete(In(".raft-torture-files"));

        CampaignOutput.DemandRoom(In(""), Campaign);

        Assert.That(await SaveAsync("one-vote"), Is.Empty);
    }

    /// <returns>The warnings.</returns>
    private async Task<List<string>> SaveAsync(params string[] brokenRules)
    {
        Occurrence[] failures = [.. brokenRules.Select(rule => Broken(rule, "n1 votes twice"))];
        var outcome = await PlayAsync(
            each => each.Method == Method.Rules && failures is not [] ? Found(each, failures) : null, name: $"journal-{failures.Length}");
        var warnings = new List<string>();
        CampaignOutput.Save(outcome, In(""), Path.Combine(Folder.FullName, "trend.jsonl"), warnings.Add);
        return warnings;
    }

    private string In(string name) => Path.Combine(Folder.FullName, "out", name);
}
