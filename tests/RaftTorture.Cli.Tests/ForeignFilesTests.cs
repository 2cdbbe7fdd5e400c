using RaftTorture.Cli.Tests.Recorded;
using RaftTorture.Running.Files;
using RaftTorture.TestKit;

namespace RaftTorture.Cli.Tests;

/// <summary>No command changes or deletes a file of the user's. In a command line, @ stands for the folder of the test.</summary>
public sealed class ForeignFilesTests
{
    private const string Campaign = "campaign @/c.yaml --out @/out", Merge = "merge @/shard --out @/out";
    private const string Run = "run --time-limit 1 --node-count 3 --nemesis none --out @/out", Validate = "validate reference --out @/out";

    private static readonly string[] Bystanders =
    [
        "notes.md", "findings/notes.md", "stories/mine.yaml", "reproducers/mine.yaml", "runs/case-0/notes.md", "runs/latest", "1/notes.md",
        "latest", "summary.md.draft", "report.html.draft", "campaign.json.draft", "trend.svg.draft", "target.schema.json",
        "small/mine/campaign.json",
    ];

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make()
    {
        _folder = Directory.CreateTempSubdirectory("raft-torture-foreign-");
        Write("c.yaml", "name: small\nseeds: 1");
        CopyRecorded("campaign", "shard");
        CopyRecorded("run", "run");
    }

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [TestCase($"{Campaign} --trend @/out/trend.jsonl", "out/summary.md")]
    [TestCase("campaign @/c.yaml --store @/out", "out/small/latest/summary.md")]
    [TestCase($"{Merge} --trend @/out/trend.jsonl", "out/trend.badge.svg")]
    [TestCase("check @/run --report @/out/page.html", "out/page.html")]
    [TestCase("replay 1 --trace @/out/trace --out @/out/page.html", "out/trace")]
    [SlowCase("shrink 2 --mutant D01 --out @/out/small.yaml", "out/small.yaml")]
    [SlowCase("cause 1 --mutant E01 --out @/out/page.html", "out/page.html")]
    public async Task A_command_can_be_repeated_into_a_folder_with_other_files(string line, string result)
    {
        var before = Fill();

        Invocation[] answers = [await RunAsync(line), await RunAsync(line)];

        Assert.That(answers.Select(each => each.ExitCode), Has.All.AnyOf(ExitCode.Valid, ExitCode.Invalid), answers[^1].Error);
        Assert.That(answers.Select(each => each.Error), Has.None.Contains("not replaced"));
        Assert.That(In(result), Does.Exist);
        Assert.That(Snapshot(), Is.SupersetOf(before));
    }

    [TestCase("target new @/out/my.yaml --from tiny-raft", "out/my.yaml")]
    [SlowCase(Run, "out/summary.md")]
    [SlowCase("run --time-limit 1 --node-count 3 --nemesis none --store @/out", "out/current/summary.md")]
    public async Task A_command_that_needs_a_new_name_leaves_the_other_files_alone(string line, string result)
    {
        var before = Fill();

        var answer = await RunAsync(line);

        Assert.That(In(result), Does.Exist, answer.Error);
        Assert.That(Snapshot(), Is.SupersetOf(before));
    }

    [TestCase(Campaign, "summary.md")]
    [TestCase(Campaign, "results.json")]
    [TestCase(Campaign, "campaign.json")]
    [TestCase(Campaign, "cases.jsonl")]
    [TestCase(Campaign, "runs")]
    [TestCase(Campaign, "report.html/index.html", "report.html")]
    [TestCase(Validate, "junit.xml")]
    [TestCase(Validate, "findings")]
    [TestCase(Merge, "results.sarif")]
    [TestCase(Run, "plan.yaml")]
    [TestCase(Run, "repro.sh")]
    [TestCase(Run, "raft-torture.log")]
    [TestCase(Run, "nodes/n1/data/wal", "nodes")]
    [TestCase($"{Campaign} --trend @/out/notes.txt", "notes.txt")]
    [TestCase($"{Campaign} --trend @/out/logo.jsonl", "logo.svg")]
    [TestCase($"{Merge} --trend @/out/logo.jsonl", "logo.badge.svg")]
    [TestCase("campaign @/c.yaml --store @/out", "small/trend.svg")]
    [TestCase("check @/run --report @/out/index.html", "index.html")]
    [TestCase("replay 1 --out @/out/index.html", "index.html")]
    [TestCase("replay 1 --trace @/out/trace", "trace")]
    [TestCase("replay --scenario secret-lives --out @/out/index.html", "index.html")]
    [TestCase("cause 1 --mutant E01 --out @/out/index.html", "index.html")]
    [TestCase("shrink 2 --mutant D01 --out @/out/my.yaml", "my.yaml")]
    [TestCase("shrink @/run --out @/out/my.yaml", "my.yaml")]
    [TestCase("shrink @/run", "../run/shrunk.yaml")]
    [TestCase("target new @/out/my.yaml", "my.yaml")]
    public async Task A_file_with_a_name_that_the_command_needs_is_refused_before_anything_is_written(
        string line, string file, string? named = null)
    {
        Write($"out/{file}", "mine");
        var before = Snapshot();

        var answer = await RunAsync(line);

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments), answer.Error);
        Assert.That(answer.Error, Does.Contain(In($"out/{named ?? file}")));
        Assert.That(Snapshot(), Is.EquivalentTo(before));
    }

    [TestCase("{\"at\":\"noon\",\"event\":\"lunch\"}")]
    [TestCase("{\"event\":\"lunch\"}\n")]
    [TestCase("[1, 2")]
    [TestCase("lunch")]
    public async Task A_trend_path_with_other_content_is_named_and_never_written(string content)
    {
        Write("events.jsonl", content);

        var answer = await RunAsync($"{Merge} --trend @/events.jsonl");

        Assert.That(answer.Error, Does.Contain(In("events.jsonl")));
        Assert.That(File.ReadAllText(In("events.jsonl")), Is.EqualTo(content));
    }

    [TestCase("report @/run", "run", false)]
    [TestCase("report @/run", "run", true)]
    [TestCase("check @/run", "run", true)]
    [TestCase("report @/shard", "shard", false)]
    [TestCase(Merge, "out", true)]
    public async Task A_report_that_the_user_has_written_or_edited_is_kept(string line, string folder, bool hasRunBefore)
    {
        if (hasRunBefore)
            await RunAsync(line);
        File.AppendAllText(In($"{folder}/report.html"), "mine");

        var answer = await RunAsync(line);

        Assert.That(answer.Error, Does.Contain(In($"{folder}/report.html")));
        Assert.That(File.ReadAllText(In($"{folder}/report.html")), Does.EndWith("mine"));
    }

    [TestCase("report @/run", "run")]
    [TestCase($"{Merge} --trend @/trend.jsonl", "out")]
    public async Task Results_without_a_list_of_our_files_are_replaced_as_those_of_earlier_releases(string line, string folder)
    {
        await RunAsync(line);
        File.Delete(In($"{folder}/.raft-torture-files"));
        string[] results = ["report.html", "summary.md", "junit.xml", "results.sarif"];
        foreach (var name in results)
            File.AppendAllText(In($"{folder}/{name}"), "outdated");

        var answer = await RunAsync(line);

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Valid), answer.Error);
        Assert.That(results.Select(name => File.ReadAllText(In($"{folder}/{name}"))), Has.None.EndsWith("outdated"));
    }

    [Test]
    public async Task A_new_campaign_does_not_take_the_results_of_a_merge_for_its_own()
    {
        await RunAsync(Merge);

        Assert.That((await RunAsync(Campaign)).ExitCode, Is.EqualTo(ExitCode.BadArguments));
    }

    [Test]
    public async Task A_merge_does_not_make_an_unfinished_shard_look_finished()
    {
        File.Delete(In("shard/results.json"));

        var answer = await RunAsync("merge @/shard --out @/shard");

        Assert.That((answer.ExitCode, File.Exists(In("shard/results.json"))), Is.EqualTo((ExitCode.BadArguments, false)));
    }

    [Platform(Exclude = "Win")]
    [TestCase(Run, "out/.raft-torture-files")]
    [TestCase(Merge, "out/.raft-torture-files")]
    [TestCase("report @/shard", "shard/.raft-torture-files")]
    [TestCase(Campaign, "out/cases.jsonl")]
    [TestCase($"{Merge} --trend @/out/trend.jsonl", "out/trend.badge.svg")]
    public async Task Nothing_is_written_through_a_link_that_has_one_of_our_names(string line, string link)
    {
        Write("mine", "");
        Directory.CreateDirectory(In("out"));
        File.CreateSymbolicLink(In(link), In("mine"));

        var answer = await RunAsync(line);

        Assert.That((answer.ExitCode > ExitCode.Unknown, File.ReadAllText(In("mine"))), Is.EqualTo((true, "")));
    }

    [Test, Platform(Exclude = "Win")]
    public async Task A_link_in_the_place_of_a_result_is_refused([Values("../c.yaml", "../missing")] string target)
    {
        Directory.CreateDirectory(In("out"));
        File.CreateSymbolicLink(In("out/summary.md"), target);

        var answer = await RunAsync(Merge);

        Assert.That((answer.ExitCode, new FileInfo(In("out/summary.md")).LinkTarget), Is.EqualTo((ExitCode.BadArguments, target)));
    }

    [Test, Platform(Exclude = "Win")]
    public void A_store_replaces_its_own_links_but_not_those_of_the_user_or_of_Jepsen()
    {
        const string ofJepsen = "etcd/20200101T000000.000Z";
        Write($"store/{ofJepsen}/jepsen.log", "theirs");
        Directory.CreateSymbolicLink(In("store/latest"), ofJepsen);
        Directory.CreateSymbolicLink(In("store/current"), "../run");
        RunDirectory.CreateNext(In("store"), "mine");

        var newest = RunDirectory.CreateNext(In("store"), "mine");

        string[] links = ["latest", "current", "mine/latest"];
        Assert.That(
            links.Select(link => new FileInfo(In($"store/{link}")).LinkTarget),
            Is.EqualTo([ofJepsen, "../run", Path.GetFileName(newest.Path)]));
    }

    private Task<Invocation> RunAsync(string line) =>
        Invocation.OfAsync([.. line.Split(' ').Select(word => word.Replace("@", _folder.FullName))]);

    private List<(string Path, string Text)> Fill()
    {
        foreach (var name in Bystanders)
            Write($"out/{name}", $"my {name}");
        return Snapshot().FindAll(file => file.Path.StartsWith(In("out"), StringComparison.Ordinal));
    }

    private List<(string Path, string Text)> Snapshot() =>
        [.. _folder.GetFiles("*", SearchOption.AllDirectories).Select(file => (file.FullName, File.ReadAllText(file.FullName)))];

    private void CopyRecorded(string recorded, string folder)
    {
        foreach (var file in Directory.GetFiles(RecordedFiles.PathOf(recorded)))
            Write($"{folder}/{Path.GetFileName(file)}", File.ReadAllText(file));
    }

    private void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(In(name))!);
        File.WriteAllText(In(name), text);
    }

    private string In(string name) => Path.GetFullPath(Path.Combine(_folder.FullName, name));
}
