using System.Diagnostics;
using System.Text.Json;

namespace RaftTorture.Benchmarks.Loads;

/// <summary>Runs the native driver, <c>etcd/main.go</c>, and reads its results.</summary>
internal sealed class NativeEtcdLoad(string driver)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    public async Task<LoadResult> RunAsync(Load load, IEnumerable<Uri> members)
    {
        var result = await Process.RunAndCaptureTextAsync(driver, Arguments(load, members));
        return result.ExitStatus.ExitCode == 0
            ? JsonSerializer.Deserialize<LoadResult>(result.StandardOutput, Json)!
            : throw new BenchmarkException($"etcd's driver exited with code {result.ExitStatus.ExitCode}: {result.StandardError}");
    }

    private static string[] Arguments(Load load, IEnumerable<Uri> members) =>
    [
        "-operation", load.Kind.ToString().ToLowerInvariant(),
        "-clients", $"{load.Clients}",
        "-keys", $"{load.KeysPerClient}",
        "-value-bytes", $"{load.ValueBytes}",
        "-warm-up", $"{load.WarmUp.TotalMilliseconds}ms",
        "-duration", $"{load.Duration.TotalMilliseconds}ms",
        "-endpoints", string.Join(',', members.Select(member => member.GetLeftPart(UriPartial.Authority))),
    ];
}
