using System.Text.Json;

namespace RaftTorture.Cli.Tests.Checks;

/// <summary>Everything in a folder is checked, refused or named. Each folder begins with a valid history.</summary>
public sealed class CheckFolderTests
{
    private HistoryFolder _folder = null!;

    [SetUp]
    public void Make()
    {
        _folder = new HistoryFolder();
        _folder.Write("given/history.edn", HistoryFolder.Bad.Replace(":value 2", ":value 1", StringComparison.Ordinal));
    }

    [TearDown]
    public void Remove() => _folder.Dispose();

    [Test]
    public async Task A_history_is_checked_whatever_its_name(
        [Values("stale.json", "STALE.JSONL", "stale.edn.1", "stale", ".stale", "history.txt", "a/b/stale.dat")] string name)
    {
        _folder.Write($"given/{name}", HistoryFolder.Bad);

        Assert.That((await CheckAsync()).ExitCode, Is.EqualTo(ExitCode.Invalid));
    }

    [Test]
    public async Task A_history_with_the_name_of_a_file_that_is_usually_skipped_is_checked(
        [Values("stale.yaml", "README-stale.edn", ".github/stale.edn", "stale.txt", "n1/stale.log")] string name)
    {
        _folder.Write("given/jepsen.log", "no history");
        _folder.Write($"given/{name}", HistoryFolder.Bad);

        Assert.That((await CheckAsync()).ExitCode, Is.EqualTo(ExitCode.Invalid));
    }

    [TestCase("runs.zip", "PK\u0003\u0004")]
    [TestCase("stale.csv", "process,type,f,value\n")]
    [TestCase("empty", "")]
    public async Task A_file_that_cannot_be_read_is_named_and_fails_the_check(string name, string content)
    {
        var path = _folder.Write($"given/{name}", content);

        var answer = await CheckAsync();

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.BadArguments));
        Assert.That(answer.Error, Does.Contain(path));
    }

    [Test]
    public async Task Documents_and_the_other_files_of_a_Jepsen_test_are_named_as_skipped()
    {
        string[] names = ["README.md", "history.txt", "jepsen.log", "results.edn", "n1/etcd.log"];
        string[] paths = [.. names.Select(name => Path.GetFullPath(_folder.Write($"given/{name}", "no history")))];

        var answer = await CheckAsync("--json");

        var skipped = JsonElement.Parse(answer.Output).GetProperty("skipped").EnumerateArray();
        Assert.That(skipped.Select(each => each.GetProperty("file").GetString()), Is.EquivalentTo(paths));
        Assert.That(answer.Error, Does.Contain(paths[0]));
        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Valid));
    }

    [TestCase("net-journal/0.fressian", "\u00ef\u00de\0\u0001")]
    [TestCase("independent/1/history.edn", "{:type :invoke, :process 0, :f :write, :value 3}\n")]
    [TestCase("n1/config.json", "{\n  \"port\": 80\n}\n")]
    [TestCase("n1/stdout", "")]
    [TestCase("n1/data.tar.gz", "\u001f\0")]
    public async Task The_folder_of_a_Jepsen_run_is_one_history(string name, string content)
    {
        _folder.Write("given/results.edn", "{:valid? true}");
        _folder.Write($"given/{name}", content);

        var answer = await CheckAsync("--json");

        var count = JsonElement.Parse(answer.Output).GetProperty("files").GetArrayLength();
        Assert.That((answer.ExitCode, count), Is.EqualTo((ExitCode.Valid, 1)));
    }

    [TestCase("history.edn", "")]
    [TestCase("history.edn", "{:type :invoke, :process ]\n{:type :ok}\n")]
    [TestCase("rerun/history.edn", "\0\0")]
    [TestCase("second.edn", "{:type :invoke, :process 0, :f :write, :value 3}\n{:type :ok, :process ]\n")]
    public async Task A_damaged_history_in_the_folder_of_a_Jepsen_run_is_an_error(string name, string content)
    {
        _folder.Write("given/jepsen.log", "INFO jepsen.core: Run complete");
        _folder.Write($"given/{name}", content);

        Assert.That((await CheckAsync()).ExitCode, Is.EqualTo(ExitCode.BadArguments));
    }

    [TestCase("../other/stale.edn", ExitCode.Invalid, 2)]
    [TestCase("../other", ExitCode.Invalid, 2)]
    [TestCase("..", ExitCode.Invalid, 2)]
    [TestCase("history.edn", ExitCode.Valid, 1)]
    [TestCase(".", ExitCode.Valid, 1)]
    [TestCase("missing", ExitCode.BadArguments, 2)]
    [Platform(Exclude = "Win", Reason = "links need a privilege")]
    public async Task A_link_is_followed_and_each_history_is_checked_once(string target, int exitCode, int files)
    {
        _folder.Write("other/stale.edn", HistoryFolder.Bad);
        File.CreateSymbolicLink(_folder.In("given/link"), target);

        var answer = await CheckAsync("--json");

        var count = JsonElement.Parse(answer.Output).GetProperty("files").GetArrayLength();
        Assert.That((answer.ExitCode, count), Is.EqualTo((exitCode, files)));
    }

    private Task<Invocation> CheckAsync(params string[] flags) => Invocation.OfAsync(["check", _folder.In("given"), .. flags]);
}
