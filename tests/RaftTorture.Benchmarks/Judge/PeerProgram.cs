using System.Buffers;
using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using RaftTorture.Benchmarks.Machine;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Benchmarks.Judge;

/// <summary>Runs another checker on the same histories. This project's README describes its arguments and its output.</summary>
/// <param name="program">The path of the executable.</param>
/// <param name="limitSeconds">Its time limit for one history.</param>
internal sealed class PeerProgram(string program, WorkDirectory work, double limitSeconds)
{
    private const long MaxMemoryMb = 4_000;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { RespectRequiredConstructorParameters = true };

    /// <summary>What the program prints.</summary>
    private sealed record Answer(string Verdict, double Ms, double? Mb = null);

    /// <exception cref="BenchmarkException">The program fails, or contradicts a known verdict.</exception>
    public async Task<PeerResult> RunAsync(JudgedCase judged)
    {
        var path = work.Child("history.jsonl");
        Write(path, judged.Load());
        var model = judged.Group == CaseGroup.KeyValue ? "kv" : "register";
        string[] flags = ["-model", model, "-limit", $"{limitSeconds}s", "-memory-mb", $"{MaxMemoryMb}", "-initial", $"{judged.Initial}"];
        var answer = await AskAsync([.. flags, path], judged.Name);
        bool? isLinearizable = answer.Verdict switch
        {
            "valid" => true,
            "invalid" => false,
            "unknown" => null,
            var other =>
                throw new BenchmarkException($"{program} returned '{other}' for {judged.Name}; expected valid, invalid or unknown"),
        };
        return isLinearizable is { } said && said == !judged.IsLinearizable
            ? throw new BenchmarkException($"{program} returned {answer.Verdict} for {judged.Name}: the program or the index is wrong")
            : new PeerResult(answer.Ms, answer.Mb, IsAtLeast: isLinearizable is null);
    }

    private async Task<Answer> AskAsync(string[] arguments, string history)
    {
        try
        {
            var result = await Process.RunAndCaptureTextAsync(program, arguments);
            var code = result.ExitStatus.ExitCode;
            return code == 0
                ? JsonSerializer.Deserialize<Answer>(result.StandardOutput, Json) ?? throw new JsonException("it printed null")
                : throw new BenchmarkException($"{program} exited with code {code} on {history}: {result.StandardError}");
        }
        catch (Exception failure) when (failure is Win32Exception or JsonException)
        {
            throw new BenchmarkException($"{program} gave no answer on {history}: {failure.Message}");
        }
    }

    private static void Write(string path, IReadOnlyList<HistoryEvent> history)
    {
        using var file = File.Create(path);
        var lines = new ArrayBufferWriter<byte>();
        foreach (var e in history)
        {
            HistoryJson.WriteLine(lines, e);
            if (lines.WrittenCount < 1 << 20)
                continue;
            file.Write(lines.WrittenSpan);
            lines.ResetWrittenCount();
        }

        file.Write(lines.WrittenSpan);
    }
}
