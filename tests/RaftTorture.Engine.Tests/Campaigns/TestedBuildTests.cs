using System.Diagnostics;
using RaftTorture.Engine.Methods;
using RaftTorture.TestKit;

namespace RaftTorture.Engine.Tests.Campaigns;

/// <summary>Tests which builds count as one, in a repository whose program is built into an ignored file.</summary>
[Platform("Linux"), FullTier]
public sealed class TestedBuildTests
{
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Create()
    {
        BeyondSdk.Need(() => File.Exists("/usr/bin/git"), "Git", "install git");
        _folder = Directory.CreateTempSubdirectory("raft-torture-build-");
        Run("git init -q && echo node > .gitignore && echo 1 | tee node source > untracked && git add .gitignore source && commit");
    }

    [TearDown]
    public void Remove() => _folder?.Delete(recursive: true);

    [TestCase("touch node", true, true)]
    [TestCase("echo 2 > node", false, true)]
    [TestCase("echo 2 > untracked", false, false)]
    [TestCase("echo 2 | tee node > source", false, false)]
    [TestCase("echo 2 | tee node > source && commit -a", false, false)]
    public void Builds_of_one_clean_commit_have_one_id_and_each_its_own_hash(string change, bool hasSameHash, bool hasSameId)
    {
        var before = Build();

        Run(change);

        Assert.That((Build().Hash == before.Hash, Build().Id == before.Id), Is.EqualTo((hasSameHash, hasSameId)));
        Assert.That(before.HasChanged(), Is.EqualTo(!hasSameHash));
    }

    [Test]
    public void A_commit_is_before_its_descendants_only()
    {
        var first = SourceCommit.Of(_folder.FullName)!;

        Run("commit --allow-empty");

        var second = SourceCommit.Of(_folder.FullName)!;
        Assert.That(
            (first.IsBefore(second.Hash), second.IsBefore(first.Hash), first.IsBefore(first.Hash)), Is.EqualTo((true, false, false)));
    }

    [Test, NonParallelizable]
    public void The_commit_of_a_pull_request_is_its_head_and_not_the_merge()
    {
        Run("git checkout -qb feature && commit --allow-empty");
        var head = SourceCommit.Of(_folder.FullName)!.Hash;
        Run("git checkout -q - && git -c user.name=a -c user.email=a@example.invalid merge -q --no-ff -m merge feature");
        var merge = SourceCommit.Of(_folder.FullName)!;
        var (branch, hash) = (Environment.GetEnvironmentVariable("GITHUB_REF"), Environment.GetEnvironmentVariable("GITHUB_SHA"));

        string[] commits = [PublicHashOn("refs/pull/7/merge"), PublicHashOn("refs/heads/main")];

        Set(branch, hash);
        Assert.That(commits, Is.EqualTo([head, merge.Hash]));

        string PublicHashOn(string name)
        {
            Set(name, merge.Hash);
            return merge.PublicHash;
        }

        static void Set(string? name, string? commit)
        {
            Environment.SetEnvironmentVariable("GITHUB_REF", name);
            Environment.SetEnvironmentVariable("GITHUB_SHA", commit);
        }
    }

    private TestedBuild Build() =>
        new([Path.Combine(_folder.FullName, "node"), Path.Combine(_folder.FullName, "untracked")], [], SourceCommit.Of(_folder.FullName));

    private void Run(string script)
    {
        const string commit = "commit() { git -c user.name=a -c user.email=a@example.invalid commit -qm change \"$@\"; }";
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", $"{commit}; {script}"]) { WorkingDirectory = _folder.FullName })!;
        shell.WaitForExit();
        Assert.That(shell.ExitCode, Is.Zero, script);
    }
}
