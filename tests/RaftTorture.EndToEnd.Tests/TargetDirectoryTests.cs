using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>A system that keeps its data in a file with a relative path, as many do that were written for one machine.</summary>
[Platform("Linux", Reason = "each node needs an address of its own on loopback"), FullTier]
[Parallelizable]
public sealed class TargetDirectoryTests
{
    private const string Program = """
        import http.server, json, os, sys
        data = json.load(open("store.json")) if os.path.exists("store.json") else {}
        class Store(http.server.BaseHTTPRequestHandler):
            def reply(self, status, text=""):
                self.send_response(status); self.send_header("Content-Length", str(len(text))); self.end_headers(); self.wfile.write(text.encode())
            def do_GET(self):
                self.reply(200, data[self.path]) if self.path in data else self.reply(404)
            def do_PUT(self):
                data[self.path] = self.rfile.read(int(self.headers["Content-Length"])).decode()
                json.dump(data, open("store.json", "w")); self.reply(200)
            def log_message(self, *words): pass
        http.server.HTTPServer((sys.argv[1], 8000), Store).serve_forever()
        """;

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make() => _folder = Directory.CreateTempSubdirectory("raft-torture-target-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [TestCase("directory: \"{data}\"", false)]
    [TestCase("", true)]
    public async Task A_file_that_a_node_writes_outside_its_data_directory_is_reported(string directory, bool isLeft)
    {
        Need.Program("python3");
        File.WriteAllText(Path.Combine(_folder.FullName, "store.py"), Program);
        File.WriteAllText(Path.Combine(_folder.FullName, "store.yaml"), $$"""
            command: [python3, "{here}/store.py", "{ip}"]
            {{directory}}
            ports: {client: 8000}
            read: {request: "GET /{key}", answers: [{status: 200, then: ok, value: body}, {status: 404, then: absent}]}
            write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}]}
            """);
        using var run = TortureRun.StartUnder(
            ["env", "-C", _folder.FullName],
            "--system", "store.yaml", "--world", "local", "--node-count", "1", "--nemesis", "none", "--time-limit", "1", "--rate", "50", "--seed", "1");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(output + error, isLeft ? Does.Contain($"store.json was written in {_folder.FullName} during the run") : Does.Not.Contain("store.json"));
        Assert.That(File.Exists(Path.Combine(isLeft ? _folder.FullName : Path.Combine(run.RunDirectory, "nodes", "n1", "data"), "store.json")));
    }
}
