using System.Net;
using System.Net.Sockets;
using System.Text;
using RaftTorture.Linux.Agent;
using RaftTorture.Linux.Cleanup;

namespace RaftTorture.WorldKit;

/// <summary>An agent in this process, and a kernel that is connected to it over a real socket.</summary>
internal sealed class AgentPair : IAsyncDisposable
{
    private readonly Socket _near;
    private readonly Socket _far;

    private AgentPair(Socket near, Socket far, Task<bool> serving, AgentKernel kernel) => (_near, _far, Serving, Kernel) = (near, far, serving, kernel);

    public AgentKernel Kernel { get; }

    /// <summary>The agent's services, which it disposes when it stops.</summary>
    public required KernelServices Services { get; init; }

    /// <summary>Completes when the agent stops, with true if it undid everything.</summary>
    public Task<bool> Serving { get; }

    public static async Task<AgentPair> StartAsync(CancellationToken terminate = default)
    {
        var (near, far) = await ConnectAsync();
        var stream = new NetworkStream(far);
        var services = new KernelServices();
        var serving = new AgentServer(stream, stream, services).ServeAsync(terminate);
        var kernel = await AgentKernel.OpenAsync(new NetworkStream(near), new NetworkStream(near), CancellationToken.None);
        return new AgentPair(near, far, serving, kernel) { Services = services };
    }

    /// <summary>Opens a loopback connection and returns both ends.</summary>
    public static async Task<(Socket Near, Socket Far)> ConnectAsync()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var near = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await near.ConnectAsync(listener.LocalEndpoint);
        return (near, await listener.AcceptSocketAsync());
    }

    /// <summary>Sends a raw line to the agent, which may be invalid.</summary>
    public Task SayAsync(string line) => _near.SendAsync(Encoding.UTF8.GetBytes(line + "\n"));

    /// <summary>Sends a raw line to the kernel, which may be invalid.</summary>
    public Task AnswerAsync(string line) => _far.SendAsync(Encoding.UTF8.GetBytes(line + "\n"));

    /// <summary>Closes the harness's end of the connection, as killing the harness would.</summary>
    public void KillHarness() => _near.Close();

    /// <summary>Closes the agent's end of the connection, as killing the agent would.</summary>
    public void KillAgent() => _far.Close();

    public async ValueTask DisposeAsync()
    {
        _near.Dispose();
        await Serving;
        _far.Dispose();
    }
}
