using System.Diagnostics;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Processes;
using RaftTorture.Systems;
using RaftTorture.TestKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.WorldKit;

/// <summary>A single etcd on loopback, as an example of a Go program. It reports its time in the Date header of its responses.</summary>
internal sealed class EtcdNode : INode, INodeProcess, IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly HttpClient _http = new();
    private readonly Uri _client = new($"http://127.0.0.1:{FreePorts.Take()}");
    private readonly Process _process;

    private EtcdNode(FaketimePlace? faketime)
    {
        var peer = $"http://127.0.0.1:{FreePorts.Take()}";
        _process = System.Diagnostics.Process.Start(new ProcessStartInfo(
            "etcd",
            [
                "--data-dir", Path.Combine(_directory.Path, "etcd"), "--listen-client-urls", _client.OriginalString, "--advertise-client-urls", _client.OriginalString,
                "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", $"default={peer}",
            ])
        { RedirectStandardError = true, RedirectStandardOutput = true }.With(faketime))!;
    }

    public string Id => "n1";

    public NodeEndpoint Endpoint => throw new NotSupportedException();

    public string DataPath => _directory.Path;

    public INodeProcess Process => this;

    public int Pid => _process.Id;

    public bool IsAlive => !_process.HasExited;

    public bool IsRunning => IsAlive;

    public Task<int> Ended => throw new NotSupportedException();

    public bool HasServed { get; set; }

    public bool IsEndExpected { get; set; }

    public bool IsPaused { get; set; }

    public INodeApi Api => throw new NotSupportedException();

    public IAdminApi Admin => throw new NotSupportedException();

    /// <summary>Starts etcd and returns when it answers.</summary>
    public static async Task<EtcdNode> StartAsync(FaketimePlace? faketime = null)
    {
        var etcd = new EtcdNode(faketime);
        var start = Stopwatch.GetTimestamp();
        while (await etcd.ReadClockAsync() is null)
        {
            Assert.That(Stopwatch.GetElapsedTime(start).TotalSeconds, Is.LessThan(60), "etcd does not serve");
            await Task.Delay(10);
        }

        return etcd;
    }

    /// <summary>Reads its clock, in whole seconds; null if it does not answer.</summary>
    public async Task<DateTimeOffset?> ReadClockAsync()
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri(_client, "/version"));
            return answer.Headers.Date;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    public async Task<TimeSpan> OffsetAsync() => (await ReadClockAsync())!.Value - DateTimeOffset.UtcNow;

    public Task SendAsync(Signal signal, CancellationToken cancellation) => throw new NotSupportedException();

    public Task<bool?> IsStoppedAsync(CancellationToken cancellation) => throw new NotSupportedException();

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        Preloaded.Forget(_process.Id);
        _process.Dispose();
        _http.Dispose();
        _directory.Dispose();
    }
}
