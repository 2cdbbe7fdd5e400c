using System.Diagnostics;
using System.Text.Json;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>One <c>raft-torture run</c> as a process of its own, on a store that is gone after the test.</summary>
internal sealed class TortureRun : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly DirectoryInfo _store = Directory.CreateTempSubdirectory("raft-torture-run-");
    private readonly Process _process;
    private readonly Task<string> _output;
    private readonly Task<string> _error;

    private TortureRun(string? mutant, string[] flags, string[]? under = null, string command = "run", string? store = null)
    {
        // It gets its own session, as in a terminal, so its process group has the harness and its nodes but not the tests.
        string[] words = command == "target" ? [command, "check", "--logs"] : [.. command.Split(' '), "--store"];
        string[] harness = ["dotnet", Beside("raft-torture.dll"), .. words, store ?? _store.FullName, .. flags];
        var start = new ProcessStartInfo("setsid", [.. DefaultSignals.Prefix, .. under ?? [], .. harness])
        {
            RedirectStandardInput = flags.Contains("--pause-at"),
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["DOTNET_EnableDiagnostics"] = "0" }, // A killed harness would leave its files for debuggers.
        };
        if (mutant is not null)
        {
            start.Environment["RAFTTORTURE_MUTANT"] = mutant;
            start.ArgumentList.Add("--node-binary");
            start.ArgumentList.Add(Beside("RaftTorture.MutantNode.dll"));
        }

        _process = Process.Start(start)!;
        _output = ReadOutputAsync();
        _error = _process.StandardError.ReadToEndAsync();
    }

    public Process Process => _process;

    /// <summary>What it has printed so far.</summary>
    public string OutputSoFar { get; private set; } = "";

    /// <summary>Where its runs are kept.</summary>
    public string Store => _store.FullName;

    /// <summary>The name of the run directory, with which the run's id begins.</summary>
    public string Name => Path.GetFileName(File.ResolveLinkTarget(RunDirectory, returnFinalTarget: true)!.FullName);

    /// <summary>The newest run directory.</summary>
    public string RunDirectory => Path.Combine(_store.FullName, "latest");

    /// <summary>The disk space that the newest run uses, which may be more than the lengths of its files.</summary>
    public int KilobytesOnDisk() => int.Parse(Process.RunAndCaptureText("du", ["-sk", $"{RunDirectory}/"]).StandardOutput.Split('\t')[0]);

    public static TortureRun Start(params string[] flags) => new(null, flags);

    /// <summary>Starts <c>run</c> through a wrapper program, such as <c>setpriv</c>.</summary>
    public static TortureRun StartUnder(string[] program, params string[] flags) => new(null, flags, program);

    public static TortureRun StartRules(string[] under, params string[] flags) => new(null, flags, under, "rules");

    public static TortureRun StartCheck(string system) => new(null, [system], null, "target");

    public static TortureRun StartValidate(params string[] flags) => new(null, flags, null, "validate");

    public static TortureRun StartValidateUnder(string[] program, params string[] flags) => new(null, flags, program, "validate");

    public static TortureRun StartRetest(params string[] flags) => new(null, flags, null, "retest");

    public static TortureRun StartRetestUnder(string[] program, params string[] flags) => new(null, flags, program, "retest");

    /// <summary>Starts <c>retest</c> with the store of this run.</summary>
    public TortureRun StartRetestHere(params string[] flags) => new(null, flags, null, "retest", Store);

    public static TortureRun StartBlackBox(params string[] flags) => new(null, flags, null, "mutants black-box");

    public static TortureRun StartFuzz(string[] under, params string[] flags) => new(null, flags, under, "fuzz");

    /// <summary>Starts <c>run</c> with nodes that are a mutant.</summary>
    /// <param name="mutant">The id of the mutant.</param>
    /// <param name="flags">The same flags as for the correct node.</param>
    public static TortureRun StartBroken(string mutant, params string[] flags) => new(mutant, flags);

    /// <summary>Waits until the process exits, and returns the output that a user would have seen.</summary>
    /// <param name="budget">The expected duration, if that is several minutes.</param>
    public async Task<(int ExitCode, string Output, string Error)> EndAsync(TimeSpan budget = default)
    {
        using var late = new CancellationTokenSource(Limit + budget);
        await _process.WaitForExitAsync(late.Token);
        return (_process.ExitCode, await _output, await _error);
    }

    /// <summary>The whole lines of a file; while the run goes on, the last one may be half written.</summary>
    public IReadOnlyList<JsonElement> Lines(string file)
    {
        var text = File.ReadAllText(Path.Combine(RunDirectory, file));
        var lines = text[..(text.LastIndexOf('\n') + 1)].Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. lines.Select(line => JsonElement.Parse(line))];
    }

    public JsonElement Results() => JsonElement.Parse(File.ReadAllText(Path.Combine(RunDirectory, "results.json")));

    /// <summary>The verdict of one checker.</summary>
    public string? Part(string checker) => Parts().Single(part => part.Checker == checker).Validity;

    /// <summary>The verdict of each checker that ran.</summary>
    public IEnumerable<(string? Checker, string? Validity)> Parts() =>
        Results().GetProperty("verdict").GetProperty("parts").EnumerateArray()
            .Select(part => (part.GetProperty("checker").GetString(), part.GetProperty("validity").GetString()));

    /// <summary>The ids of this run's node processes, from the command lines of all that run.</summary>
    public IReadOnlyList<int> NodeProcesses() => ProcessesWith("--peer-port", _store.FullName);

    /// <summary>The ids of all processes whose command lines contain these words.</summary>
    public static IReadOnlyList<int> ProcessesWith(params string[] words) =>
        [.. Directory.GetDirectories("/proc")
            .Select(Path.GetFileName)
            .Where(name => int.TryParse(name, out _))
            .Where(pid => CommandLine(pid!) is var line && words.All(line.Contains))
            .Select(pid => int.Parse(pid!))];

    /// <summary>Whether the last fault of a family was confirmed, and has not been healed.</summary>
    public bool IsInForce(string kind) =>
        File.Exists(Path.Combine(RunDirectory, "faults.jsonl"))
        && Lines("faults.jsonl").LastOrDefault(line => line.GetProperty("kind").GetString() == kind) is { ValueKind: JsonValueKind.Object } last
        && last.GetProperty("confirmed").GetBoolean() && !last.GetProperty("isHeal").GetBoolean();

    /// <summary>Kills only the harness, with SIGKILL.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <inheritdoc cref="EndAsync" path="/param"/>
    public async Task UntilAsync(Func<bool> condition, string what, TimeSpan budget = default)
    {
        var since = Stopwatch.StartNew();
        while (!condition())
        {
            if (since.Elapsed > Limit + budget || (_process.HasExited && !condition() && since.Elapsed > TimeSpan.FromSeconds(10)))
                Assert.Fail($"{what} never came; the run printed:\n{(_process.HasExited ? await _output + await _error : "(it still runs)")}");
            await Task.Delay(20);
        }
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
            _process.WaitForExit();
        }

        _process.Dispose();
        _store.Delete(recursive: true);
    }

    private async Task<string> ReadOutputAsync()
    {
        var buffer = new char[1 << 16];
        while (await _process.StandardOutput.ReadAsync(buffer) is > 0 and var count)
            OutputSoFar += new string(buffer, 0, count);
        return OutputSoFar;
    }

    private static string Beside(string file) => Path.Combine(AppContext.BaseDirectory, file);

    private static string CommandLine(string pid)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/cmdline");
        }
        catch (IOException)
        {
            return ""; // The process has exited meanwhile.
        }
    }
}
