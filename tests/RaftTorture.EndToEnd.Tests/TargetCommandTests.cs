using System.Text.RegularExpressions;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>
/// Tests <c>target check</c> on real third-party systems with their shipped target files, in a world that needs no privileges.
/// </summary>
[Platform("Linux", Reason = "each node needs an address of its own on loopback")]
[Parallelizable]
public sealed class TargetCommandTests
{
    /// <summary>A node only listens, and marks its id as started. The clients share one database, which n1 always leads.</summary>
    private const string StoreInOneFile = """
        import json, os, socket, sqlite3, sys, time
        shared, own = sys.argv[1:3]
        if sys.argv[3:]:
            os.makedirs(f"{shared}/{own}", exist_ok=True)
            server = socket.create_server((sys.argv[3], 18731))
            while True:
                server.accept()[0].close()
        db = sqlite3.connect(f"{shared}/db", isolation_level=None)
        db.execute("create table if not exists log (entry)")
        for line in sys.stdin:
            log = [json.loads(row[0]) for row in db.execute("select entry from log")]
            ids = {kind: [entry[1] for entry in log if entry[0] == kind] for kind in ("ADD", "REMOVE")}
            voters = ",".join(sorted({"1", "2", "3", *ids["ADD"]} - {*ids["REMOVE"]}))
            match line.split():
                case ["R", key]: answer = (["NIL"] + [f"OK {e[2]}" for e in log if e[:2] == ["W", key]])[-1]
                case ["L"]: answer = f"{'LEADER' if own == '1' else 'FOLLOWER'} 1 {len(log) + 1} voters={voters}"
                case ["DIGEST"]: answer = f"OK {len(log) + 1} h{len(log)}"
                case ["CLOCK"]: answer = f"OK {time.time()}"
                case ["ADD", id] if id in ids["REMOVE"]: answer = f"FAIL {id} was used"
                case ["ADD", id] if not os.path.exists(f"{shared}/{id}"): answer = f"FAIL {id} does not run"
                case entry: answer = db.execute("insert into log values (?)", [json.dumps(entry)]) and "OK"
            print(answer, flush=True)
        """;

    private static readonly string Targets = Path.Combine(AppContext.BaseDirectory, "targets");

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make() => _folder = Directory.CreateTempSubdirectory("raft-torture-target-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [FullTier]
    [TestCase("etcd", "etcd")]
    [TestCase("dqlite-demo", "dqlite")]
    [TestCase("python3", "tiny-raft/tiny-raft.yaml")]
    public async Task A_shipped_system_passes_target_check(string program, string system)
    {
        Need.Program(program);
        var (exitCode, output) = await CheckAsync(system.EndsWith(".yaml", StringComparison.Ordinal) ? Path.Combine(Targets, system) : system);

        Assert.That(exitCode, Is.Zero, output);
        Assert.That(output, Does.Contain("read of the last write").And.Contain("The target file works. "));
    }

    [Test, FullTier]
    public async Task A_mistake_in_a_target_file_is_reported_with_the_actual_response()
    {
        Need.Program("python3");
        var right = File.ReadAllText(Path.Combine(Targets, "tiny-raft", "tiny-raft.yaml"));
        var file = Path.Combine(_folder.FullName, "wrong.yaml");
        File.WriteAllText(file, right.Replace("{here}", Path.Combine(Targets, "tiny-raft")).Replace("{status: 409, then: miss, value: /found}", "{status: 410, then: miss}"));

        var (exitCode, output) = await CheckAsync(file);

        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output);
        Assert.That(output, Does.Contain("""WRONG  cas that expects something else, through n1: unknown: no rule for the answer 409 {"found": "2-blue"}; it must be a miss"""));
        var logs = output[output.LastIndexOf(Path.GetTempPath(), StringComparison.Ordinal)..].TrimEnd('.', '\n');
        Assert.That(File.ReadAllText(Path.Combine(logs, "n1", "node.log")), Is.Not.Empty, "what the message points to is still there");
        Assert.That(Directory.GetParent(logs)!.UnixFileMode.HasFlag(UnixFileMode.OtherExecute), "a node may work as another user");
        Directory.GetParent(logs)!.Delete(recursive: true);
    }

    [Test, FullTier]
    public async Task A_short_target_file_passes_once_the_proposed_lines_are_added()
    {
        Need.Program("python3");
        var file = Path.Combine(_folder.FullName, "short.yaml");
        var start = File.ReadLines(Path.Combine(Targets, "tiny-raft", "tiny-raft.yaml"))
            .Where(line => line.Split(':')[0] is "command" or "peer" or "directory" or "ports")
            .Select(line => line.Replace("{here}", Path.Combine(Targets, "tiny-raft"))).ToList();
        string[] requests = ["read: {request: 'GET /keys/{key}'}", "write: {request: 'PUT /keys/{key}', body: '{value}'}"];
        File.WriteAllLines(file, [.. start, "leader: {path: /status}", .. requests]);

        var (exitCode, output) = await CheckAsync(file, "--logs", _folder.FullName);

        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output);
        Assert.That(output, Does.Contain("term: /term").And.Contain("applied: /applied").And.Contain("{status: 307, then: redirect}"));
        Assert.That(output, Does.Contain("no leader could be deposed"), "this world has no partitions");
        var proposal = output.Split('\n').SkipWhile(line => !line.StartsWith('#')).TakeWhile(line => line.Length > 0);
        File.WriteAllLines(file, [.. start, .. proposal]);
        Assert.That((await CheckAsync(file)).Output, Does.Contain("The target file works. "));
    }

    [FullTier]
    [TestCase(2, false, true)]
    [TestCase(3, false, false)]
    [TestCase(3, true, false)]
    public async Task A_cluster_has_started_only_when_its_leader_lists_as_many_voters_as_the_target_file_says(
        int voters, bool stepsDownAtFirstRead, bool starts)
    {
        Need.Program("python3");
        var store = StoreInOneFile.Replace("\"2\", \"3\"", "\"3\"");
        if (stepsDownAtFirstRead)
        {
            store = store.Replace("""["R", key]:""", """["R", key]: os.makedirs(f"{shared}/read", exist_ok=True);""")
                .Replace("own == '1'", "own == '1' and not os.path.exists(shared + '/read')");
        }

        File.WriteAllText(Path.Combine(_folder.FullName, "store.py"), store);
        var file = Path.Combine(_folder.FullName, "store.yaml");
        File.WriteAllText(file, $$"""
            command: [python3, "{here}/store.py", "{shared}", "{id}", "{ip}"]
            client: [python3, "{here}/store.py", "{shared}", "{id}"]
            ports: {client: 18731}
            ready: {port: client, within: 5}
            cas: {keys: none}
            leader: client
            voters: {{voters}}
            """);

        var answer = await Invocation.OfAsync(
            "run", "--system", file, "--world", "local", "--node-count", "3", "--nemesis", "none", "--workload", "reads",
            "--time-limit", "1", "--store", _folder.FullName);

        Assert.That(answer.ExitCode == 0, Is.EqualTo(starts), answer.Output + answer.Error);
        Assert.That(answer.Error.Contains("listed 3 voters", StringComparison.Ordinal), Is.Not.EqualTo(starts), answer.Error);
    }

    [FullTier]
    [TestCase("{member.id}", true)]
    [TestCase("{member.number}", false)]
    public async Task Target_check_can_remove_and_add_a_node_through_a_client_program_only_with_a_new_member_id(string id, bool isRight)
    {
        Need.Program("python3");
        File.WriteAllText(Path.Combine(_folder.FullName, "store.py"), StoreInOneFile);
        var file = Path.Combine(_folder.FullName, "store.yaml");
        File.WriteAllText(file, $$"""
            command: [python3, "{here}/store.py", "{shared}", "{id}", "{ip}"]
            client: [python3, "{here}/store.py", "{shared}", "{id}"]
            ports: {client: 18731}
            cas: {keys: none}
            leader: client
            digest: client
            clock: client
            operator: {remove: {client: "REMOVE {{id}}"}, add: {client: "ADD {{id}}"} }
            """);

        var (exitCode, output) = await CheckAsync(file, "--logs", _folder.FullName);

        Assert.That(exitCode, Is.EqualTo(isRight ? 0 : ExitCode.Invalid), output);
        Assert.That(output, Does.Match("ok +digest"));
        Assert.That(output, Does.Match(isRight ? "ok +'remove' and 'add'" : "'add' of 'operator': .*FAIL 3 was used"));
    }

    [Test]
    public async Task Target_new_does_not_overwrite_an_existing_file()
    {
        var file = Path.Combine(_folder.FullName, "my-raft.yaml");

        Assert.That((await Invocation.OfAsync("target", "new", file)).ExitCode, Is.Zero);
        Assert.That(File.ReadAllText(file), Does.Contain("raft-torture target check"));
        Assert.That((await Invocation.OfAsync("target", "new", file)).Error, Does.Contain("already exists"));
    }

    [Test, FullTier]
    public async Task A_new_target_file_has_the_services_of_all_Compose_files()
    {
        Need.Compose();
        var (app, raft, target) = (In("app.yaml"), In("raft.yaml"), In("new.yaml"));
        File.WriteAllText(app, "services: {web: {image: shop}}");
        File.WriteAllText(raft, "services: {web: {environment: {A: a}}, a: {image: store}, b: {image: store}, c: {image: store}}");

        var answer = await Invocation.OfAsync("target", "new", target, "--compose", app, "--compose", raft);

        Assert.That(answer.ExitCode, Is.Zero, answer.Error);
        Assert.That(File.ReadAllText(target), Does.Contain("""["app.yaml", "raft.yaml"]""").And.Contain("""["a", "b", "c"]"""));

        string In(string name) => Path.Combine(_folder.FullName, name);
    }

    [Test, Slow, FullTier]
    public async Task The_answers_of_a_cas_are_found_by_experiment_and_then_pass_the_check()
    {
        Need.Program("python3");
        var file = Path.Combine(_folder.FullName, "tiny.yaml");
        await Invocation.OfAsync("target", "new", file, "--from", "tiny-raft");
        var text = File.ReadAllText(file);
        File.WriteAllText(file, Regex.Replace(text, @"(?<=\ncas:\n.*\n.*\n)  answers:\n(    .*\n)+", ""));

        var (_, proposal) = await CheckAsync(file);
        var cas = Regex.Match(proposal.ReplaceLineEndings("\n"), @"\ncas:\n(  .*\n)+").Value;
        File.WriteAllText(file, Regex.Replace(text, @"\ncas:\n(  .*\n)+", _ => cas));
        var (exitCode, output) = await CheckAsync(file);

        Assert.That(cas, Does.Contain("then: ok").And.Contain("then: miss"), proposal);
        Assert.That(exitCode, Is.Zero, output);
    }

    private static async Task<(int ExitCode, string Output)> CheckAsync(string system, params string[] more)
    {
        var answer = await Invocation.OfAsync(["target", "check", system, "--world", "local", .. more]);
        return (answer.ExitCode, answer.Output + answer.Error);
    }
}
