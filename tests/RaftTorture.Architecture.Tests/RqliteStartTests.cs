namespace RaftTorture.Architecture.Tests;

/// <summary>The flags with which the script of the shipped rqlite target starts a node.</summary>
[Platform("Linux")]
public sealed class RqliteStartTests : ScriptFixture
{
    [TestCase("curl", "-raft-non-voter", false, "-raft-non-voter -bootstrap-expect 0 -join-attempts 1000000")]
    [TestCase("curl", "-raft-non-voter", true, "-raft-non-voter -raft-non-voter=false")]
    [TestCase("none", "-raft-non-voter", false, "-raft-non-voter -raft-non-voter=false")]
    [TestCase("curl", "-node-id", false, "-node-id")]
    public void Only_the_first_start_of_a_new_member_that_can_be_promoted_has_no_vote(
        string promote, string flag, bool hasData, string flags)
    {
        var data = Directory.CreateDirectory(PathOf("data")).FullName;
        File.WriteAllText(Path.Combine(data, hasData ? "raft.db" : "other"), "");
        var script = Path.Combine(Repository.Root.FullName, "harness/targets/rqlite/node.sh");

        Assert.That(Run("sh", script, data, promote, "echo", flag), Is.EqualTo((0, $"{flags} {data}\n")));
    }
}
