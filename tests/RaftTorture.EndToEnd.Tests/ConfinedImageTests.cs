using System.Text.RegularExpressions;
using RaftTorture.TestKit;
using Tool = RaftTorture.EndToEnd.Tests.Machine.Program;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Tests what the nodes of <c>confined-compose.yaml</c> see in a lockstep test.</summary>
[UsesDockerEngine, FullTier]
[Parallelizable]
public sealed class ConfinedImageTests
{
    private const string MakeImage = """
        root=$(mktemp -d); trap 'rm -r "$root"' EXIT; chmod 755 "$root"; cd "$root"; mkdir bin etc
        cp -L /bin/sh /bin/cat /usr/bin/unshare bin; cp /bin/cat bin/capable-cat
        cp -L --parents $(ldd bin/* | grep -o '/[^ :]*\.so[^ :]*' | sort -u) .
        cp "$(dirname "$(ldd bin/cat | grep -o '/[^ ]*libc.so.6')")/libm.so.6" only-in-image.so
        python3 -c "import os, struct; os.setxattr('bin/capable-cat', 'security.capability', struct.pack('5I', 2 << 24, 1 << 13, 0, 0, 0))"
        echo app:x:1000:1000::/:/ > etc/passwd; echo staff:x:50:app > etc/group
        tar -c --xattrs --xattrs-include='security.*' . | docker import - "$0"
        """;

    private const string Target = """
        data: /data
        ports: {client: 80}
        leader: {path: /status, when: {matches: leader}}
        read: {request: "GET /{key}", answers: [{status: 200, then: ok, value: body}, {status: 404, then: absent}]}
        write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}]}
        """;

    private Dictionary<string, string> _logs = [];
    private string _error = "";

    [OneTimeSetUp]
    public async Task RunTrial()
    {
        Need.Engine();
        Need.LoopDisks();
        Need.Compose();
        var (image, target) = ($"rafttorture-tests-confined:{Guid.NewGuid():n}", $"{Path.GetTempPath()}{Guid.NewGuid():n}.yaml");
        var compose = Path.Combine(AppContext.BaseDirectory, "test-targets", "confined-compose.yaml");
        Assert.That((await Tool.RunAsync("sh", "-ec", MakeImage, image)).Code, Is.Zero);
        try
        {
            File.WriteAllText(target, $"compose: {{file: '{compose}', nodes: [strict, named, preloaded]}}\n{Target}");
            using var run = TortureRun.StartRules(["env", $"IMAGE={image}"], "--system", target, "--rule", "durable-vote", "--trial", "0");
            _error = (await run.EndAsync()).Error;
            Assert.That($"{run.RunDirectory}/nodes", Does.Exist, _error);
            _logs = new DirectoryInfo($"{run.RunDirectory}/nodes").GetDirectories()
                .ToDictionary(node => node.Name, node => File.ReadAllText($"{node.FullName}/node.log"));
        }
        finally
        {
            File.Delete(target);
            await Tool.RunAsync("docker", "rmi", image);
        }
    }

    [TestCase("strict", @"CapBnd:\s+0{16}")]
    [TestCase("strict", @"NoNewPrivs:\s+1")]
    [TestCase("strict", " / / ro,nodev")]
    [TestCase("strict", " /probe.sh ro,")]
    [TestCase("strict", " / /run rw,nosuid,nodev,noexec.* tmpfs ", Description = "a new tmpfs at each start, not a directory that stays")]
    [TestCase("strict", "127.0.0.2 seed")]
    [TestCase("strict", "token secret-value")]
    [TestCase("named", "host two.raft.test")]
    [TestCase("named", " strict first")]
    [TestCase("named", @"Groups:\s+50 1000")]
    [TestCase("named", "low ports from 0, backlog 77")]
    [TestCase("named", "with a file capability CapPrm: 0+2000")]
    [TestCase("preloaded", "pid 2,")]
    [TestCase("preloaded", " /proc/irq ro,")]
    [TestCase("preloaded", "unshare failed: Operation not permitted")]
    public void A_node_has_the_settings_of_its_container(string node, string pattern) => Assert.That(_logs[node], Does.Match(pattern));

    [TestCase("strict", "process 1 has: .*secret-value")]
    [TestCase("preloaded", "cannot be preloaded", Description = "what the machine's programs would say")]
    [TestCase("preloaded", " - cgroup2? ")]
    public void A_node_is_isolated_from_the_host(string node, string pattern) =>
        Assert.That(_logs[node], Does.Contain("process 1 has").And.Not.Match(pattern));

    [Test]
    public void A_node_has_no_default_route_and_localhost_is_only_IPv4()
    {
        Assert.That(_logs["named"], Does.Match(@"eth0\s+[0-9A-F]{8}").And.Not.Match(@"eth0\s+0{8}"));
        Assert.That(_logs["named"], Does.Contain("127.0.0.1 localhost").And.Not.Match(@"(?m)^::1\s"));
    }

    [Test]
    public void A_volume_inside_the_data_is_on_the_same_disk()
    {
        var devices = Regex.Matches(_logs["named"], @"(\d+:\d+) \S+ /data(/wal)? rw").Select(mount => mount.Groups[1].Value).ToArray();

        Assert.That(devices, Has.Length.EqualTo(2).And.All.EqualTo(devices[0]));
    }

    [Test]
    public void An_ignored_setting_is_reported_even_if_no_node_starts() => Assert.That(_error, Does.Contain("mem_limit (strict)"));
}
