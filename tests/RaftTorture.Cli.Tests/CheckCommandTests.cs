using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Cli.Tests;

public class CheckCommandTests
{
    private const string WriteOne = """
        {"index":0,"time":10,"process":0,"type":"invoke","f":"write","key":"k","value":1}
        {"index":1,"time":20,"process":0,"type":"ok","f":"write","key":"k","value":1}
        {"index":2,"time":30,"process":1,"type":"invoke","f":"read","key":"k","value":null}

        """;

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make() => _folder = Directory.CreateTempSubdirectory("raft-torture-cli-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [TestCase(1, ExitCode.Valid, "Everything looks good!")]
    [TestCase(2, ExitCode.Invalid, "Analysis invalid!")]
    public async Task The_exit_code_gives_the_verdict_on_a_history(int seen, int exitCode, string lastLine)
    {
        File.WriteAllText(History, WriteOne + Read(seen));

        var answer = await Invocation.OfAsync("check", History, "--workload", "register");

        Assert.That(answer.ExitCode, Is.EqualTo(exitCode), answer.Error);
        Assert.That(answer.Output.TrimEnd(), Does.EndWith(lastLine));
    }

    [TestCase(ExitCode.Invalid, "model bank-total", "--model", "bank")]
    [TestCase(ExitCode.Invalid, "model bank,", "--model", "bank", "--initial", "{\"0\": 10}")]
    [TestCase(ExitCode.Valid, "model bank-overdraft", "-m", "bank", "--allow-negative-balances", "--plot-format", "svg")]
    [TestCase(ExitCode.Invalid, "but the total is 11", "-m", "bank", "-n", "--total-amount", "11")]
    public async Task A_bank_is_checked_by_its_total_with_the_flags_of_elle_cli(int exitCode, string words, params string[] flags)
    {
        File.WriteAllText(History, "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value {0 12, 1 -2}}\n");

        var answer = await Invocation.OfAsync(["check", History, .. flags]);

        Assert.That(answer.ExitCode, Is.EqualTo(exitCode), answer.Error);
        Assert.That(answer.Output, Does.Contain(words).And.Not.Contain("0 ns"));
    }

    [TestCase("check has no option --consistancy: did you mean --consistency?", "--consistancy", "serializable")]
    [TestCase("the consistency level 'prefix' is not supported", "--consistency", "prefix")]
    [TestCase("none of the levels", "--consistency-models", "serializable,strong-snapshot-isolation")]
    [TestCase("Must be one of: 'miss', 'never'", "--cas-fail", "drop")]
    [TestCase("[1 2] is not JSON", "--initial", "[1 2]")]
    [TestCase("not a 64-bit integer", "--initial", "18446744073709551616")]
    [TestCase("--min-ok must be from 0 to 100", "--min-ok", "101")]
    public async Task A_wrong_flag_is_rejected_before_anything_is_checked(string words, params string[] flags)
    {
        File.WriteAllText(History, WriteOne + Read(1));

        var answer = await Invocation.OfAsync(["check", History, .. flags]);

        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((ExitCode.BadArguments, "")));
        Assert.That(answer.Error, Does.Contain(words));
    }

    [Test]
    public async Task One_client_file_of_an_etcd_report_selects_the_whole_report()
    {
        const string put = """{"Type": "txn", "Txn": {"OperationsOnSuccess": [{"Type": "put-operation", "Put": {"Key": "a"} }] } }""";
        string[] files =
            [.. Enumerable.Range(1, 2).Select(client => Path.Combine($"{History}.report", $"client-{client}", "operations.json"))];
        foreach (var (client, file) in files.Index())
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, $$"""
                {"ClientId": {{client}}, "Input": {{put}}, "Call": 1, "Return": 2,
                 "Output": {"Txn": {"Results": [{}]}, "Revision": {{client + 2}} } }
                """);
        }

        var answer = await Invocation.OfAsync(["check", .. files]);

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Valid), answer.Error);
        Assert.That(answer.Output, Does.StartWith("etcd, 2 operations"));
    }

    [TestCase(1, ExitCode.Unknown)]
    [TestCase(2, ExitCode.Invalid)]
    public async Task A_history_with_an_incomplete_last_line_is_never_valid(int seen, int exitCode)
    {
        File.WriteAllText(History, WriteOne + Read(seen) + "{\"index\":4,\"ti");

        var answer = await Invocation.OfAsync("check", History, "--workload", "register");

        Assert.That(answer.ExitCode, Is.EqualTo(exitCode));
        Assert.That(answer.Error, Does.Contain("the last line is incomplete"));
    }

    [Test]
    public async Task A_run_that_was_killed_before_its_check_can_be_checked_and_reported_later()
    {
        File.WriteAllText(Path.Combine(_folder.FullName, "plan.yaml"), PlanYaml.Write(new Plan { Seed = 5 }));
        File.WriteAllText(History, WriteOne + Read(2));

        var check = await Invocation.OfAsync("check", _folder.FullName);
        var report = await Invocation.OfAsync("report", _folder.FullName);

        Assert.That((check.ExitCode, report.ExitCode), Is.EqualTo((ExitCode.Invalid, ExitCode.Valid)), check.Error + report.Error);
        Assert.That(File.ReadAllText(report.Output.Trim()), Does.Contain("</span> invalid</h1>"));
    }

    private string History => Path.Combine(_folder.FullName, "history.jsonl");

    private static string Read(int seen) => $$"""
        {"index":3,"time":40,"process":1,"type":"ok","f":"read","key":"k","value":{{seen}}}

        """;
}
