using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>The <c>netns</c> world for a user who is not root: the one who runs the tests, or <c>nobody</c> if that is root.</summary>
/// <remarks>
/// Root without capabilities is no substitute, because it still owns the files in /proc. The harness and the runtime are copied, because
/// <c>nobody</c> may not be able to read them where they are.
/// </remarks>
[Platform("Linux", Reason = "user namespaces"), FullTier]
[Parallelizable]
public class OrdinaryUserTests
{
    private const string CopyPrograms = """
        set -e
        mkdir -p home dotnet/shared
        cp -RL "$1" harness
        cp -RL "$2/dotnet" "$2/host" dotnet
        for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
            mkdir "dotnet/shared/$framework"
            cp -RL "$2/shared/$framework/$3".* "dotnet/shared/$framework"
        done
        chmod -R a+rX .
        chmod a+w home
        """;

    private DirectoryInfo? _place;

    [OneTimeSetUp]
    public async Task CopyTheHarness()
    {
        Need.Namespaces();
        _place = Directory.CreateTempSubdirectory("raft-torture-user-");
        var dotnet = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());
        string[] arguments = ["-c", CopyPrograms, "sh", AppContext.BaseDirectory, dotnet, $"{Environment.Version.Major}"];
        var (exitCode, output) = await RunAsync(new ProcessStartInfo("sh", arguments) { WorkingDirectory = _place.FullName });
        Assert.That(exitCode, Is.Zero, output);
    }

    [OneTimeTearDown]
    public void DeleteTheCopy() => _place?.Delete(recursive: true);

    [Test]
    public async Task A_run_without_root_confirms_partitions_packet_faults_kills_and_pauses()
    {
        var (exitCode, output) = await AsUserAsync(
            "run", "--world", "netns", "--nemesis", "partition,packet,kill,pause", "--node-count", "3", "--db-node-targets", "one",
            "--rate", "50", "--nemesis-interval", "2", "--nemesis-stable-period", "15", "--time-limit", "15", "--seed", "5", "--no-report");

        Assert.That(exitCode, Is.Zero, output);
        var confirmed = File.ReadLines(In("home/store/latest/faults.jsonl"))
            .Select(line => JsonElement.Parse(line))
            .Where(receipt => receipt.GetProperty("confirmed").GetBoolean())
            .Select(receipt => receipt.GetProperty("kind").GetString());
        Assert.That(confirmed.Distinct(), Is.EquivalentTo(new[] { "partition", "packet", "kill", "pause" }));
    }

    [Test]
    public async Task Corrupted_packets_arrive_and_do_no_harm()
    {
        var (exitCode, output) = await AsUserAsync(
            "run", "--world", "netns", "--nemesis", "packet", "--packet-behaviors", "corrupt", "--node-count", "3", "--rate", "50",
            "--nemesis-interval", "1", "--nemesis-stable-period", "3", "--time-limit", "3", "--seed", "5", "--no-report");

        Assert.That(exitCode, Is.Zero, output);
        Assert.That(File.ReadAllText(In("home/store/latest/faults.jsonl")), Does.Match(@"\d+ corrupt \("));
    }

    [Test]
    public async Task Doctor_and_run_agree_that_power_cuts_need_root()
    {
        var works = await AsUserAsync("doctor", "--require", "netns/partition,netns/packet,netns/kill,netns/pause", "--json");
        var refused = await AsUserAsync("run", "--world", "netns", "--nemesis", "power", "--store", "refused");

        Assert.That(works.ExitCode, Is.Zero, works.Output);
        var faults = JsonElement.Parse(works.Output).GetProperty("netns").GetProperty("faults");
        var power = faults.GetProperty("power");
        Assert.That(faults.GetProperty("point").GetProperty("words").GetString(), Does.Contain("no power cuts"));
        Assert.That(power.GetProperty("works").GetBoolean(), Is.False);
        Assert.That(refused.ExitCode, Is.EqualTo(ExitCode.BadArguments), refused.Output);
        Assert.That(refused.Output, Does.Contain(power.GetProperty("remedy").GetString()).And.Contain("need root"));
        Assert.That(In("home/refused"), Does.Not.Exist);
    }

    [Test]
    public async Task A_sweep_of_points_that_would_cut_power_is_refused_before_it_records()
    {
        var (exitCode, output) = await AsUserAsync("points", "--world", "netns", "--store", "sweep");
        Assert.That(exitCode, Is.EqualTo(ExitCode.BadArguments), output);
        Assert.That(output, Does.Contain("need root").And.Contain("points --world local").And.Not.Contain("strikes;"));
    }

    /// <summary>Runs the harness with the PATH that Debian gives its users, which lacks /usr/sbin.</summary>
    private Task<(int ExitCode, string Output)> AsUserAsync(params string[] arguments)
    {
        string[] asUser = Environment.IsPrivilegedProcess ? ["setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups"] : [];
        string[] environment = [$"PATH={In("dotnet")}:/usr/bin:/bin", $"DOTNET_ROOT={In("dotnet")}", $"HOME={In("home")}"];
        string[] command = ["-i", .. environment, .. asUser, "dotnet", In("harness/raft-torture.dll"), .. arguments];
        return RunAsync(new ProcessStartInfo("env", command) { WorkingDirectory = In("home") });
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(ProcessStartInfo start)
    {
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);
        using var process = Process.Start(start)!;
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        await using var stop = timeout.Token.Register(() => process.Kill(entireProcessTree: true));
        var streams = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return (process.ExitCode, process.ExitCode == 0 ? streams[0] : string.Concat(streams));
    }

    private string In(string path) => Path.Combine(_place!.FullName, path);
}
