using System.Diagnostics;
using RaftTorture.Campaigns;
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

    [TestCase("touch node", true)]
    [TestCase("commit --allow-empty", true)]
    [TestCase("echo 2 > node", false)]
    [TestCase("echo 2 > untracked", false)]
    public void The_fingerprint_depends_on_the_contents_of_the_files_and_not_on_the_commit(string change, bool isSame)
    {
        var before = Build();

        Run(change);

        Assert.That((Build().Hash == before.Hash, before.FindChangedFile() is null), Is.EqualTo((isSame, isSame)));
    }

    [Test]
    public void A_link_that_leads_to_another_release_changes_the_build()
    {
        Run("mkdir a b && cp -p node a && cp -p node b && ln -s a current");
        var node = Path.Combine(_folder.FullName, "current", "node");
        var build = new TestedBuild([node], []);

        Run("ln -sfn b current");

        Assert.That(build.FindChangedFile(), Is.EqualTo(node));
    }

    [TestCase("touch source", true)]
    [TestCase("echo 2 > source", false)]
    public void A_fix_in_a_module_that_loads_late_makes_another_build(string change, bool hasFailed)
    {
        var build = Build();
        var late = build.AddLateFiles([Path.Combine(_folder.FullName, "source"), Path.Combine(_folder.FullName, "node")]);
        var plan = new CampaignPlan { Build = build.Hash, Known = [new("one-vote", 1) { FailedOn = build.Hash, FailedWith = late }] };

        Run(change);

        Assert.That((late!.Count, TestedBuild.WithoutOutdatedFailures(plan).Known![0].FailedOn is not null), Is.EqualTo((1, hasFailed)));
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
        new([Path.Combine(_folder.FullName, "node"), Path.Combine(_folder.FullName, "untracked")], []);

    private void Run(string script)
    {
        const string commit = "commit() { git -c user.name=a -c user.email=a@example.invalid commit -qm change \"$@\"; }";
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", $"{commit}; {script}"]) { WorkingDirectory = _folder.FullName })!;
        shell.WaitForExit();
        Assert.That(shell.ExitCode, Is.Zero, script);
    }
}
