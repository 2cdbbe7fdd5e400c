using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using RaftTorture.Linux;
using RaftTorture.Running.Lockstep;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Lockstep;
using static RaftTorture.Worlds.Tests.Lockstep.Http2ConnectionTests;

namespace RaftTorture.Worlds.Tests.Lockstep;

/// <summary>The test acts as both the client and the node. The node is on the loopback interface of its own namespace.</summary>
[Platform("Linux", Reason = "network namespaces need Linux"), FullTier]
public sealed class ClientRelaysTests
{
    private SocketLoop _loop;
    private SteppedNode _node;
    private ClientRelays _relays;
    private Socket _listener, _client, _server;

    [SetUp]
    public void Connect()
    {
        Require.Root();
        Require.Programs("nsenter", "ip");
        (_loop, _node) = (new SocketLoop(), new SteppedNode("n1", IPAddress.Parse("127.60.0.11"), ownsClock: false));
        using var up = Process.Start("nsenter", [$"--net={_node.Outside.Path}", "ip", "link", "set", "lo", "up"]);
        up.WaitForExit();
        _listener = _node.Outside.CreateSocket(SocketType.Stream);
        var port = FreePort();
        _listener.Bind(new IPEndPoint(_node.Address, port));
        _listener.Listen();
        _relays = new ClientRelays(_loop, IPAddress.Loopback) { ExpectsGrpc = true };
        _relays.Open(_node, port);
        _client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _client.Connect(_node.Address, port);
        _server = Accept();
    }

    [TearDown]
    public void Close()
    {
        _relays?.Close(_node);
        _listener?.Dispose();
        _server?.Dispose();
        _client?.Dispose();
        _loop?.Dispose();
        _node?.Dispose();
    }

    [Test]
    public void An_address_used_by_another_cluster_cannot_be_opened_until_that_cluster_closes_it()
    {
        var (other, port) = (new ClientRelays(_loop, IPAddress.Loopback), ((IPEndPoint)_client.RemoteEndPoint!).Port);

        Assert.That(() => other.Open(_node, port), Throws.TypeOf<KernelException>());
        _relays.Close(_node);
        other.Open(_node, port);

        Assert.That(other.IsOpen(_node, port), Is.True);
    }

    [Test]
    public void Two_slow_requests_on_one_connection_arrive_unchanged()
    {
        foreach (var request in (string[])["one", "two"])
        {
            var before = _server.Available;
            _relays.IsNextSlow = true;
            _client.Send(Encoding.ASCII.GetBytes(request));
            RelayUntil(() => _server.Available > before && !_loop.Poll());
            Assert.That(_relays.FinishSlowRequest());
            RelayUntil(() => _server.Available >= before + request.Length);
        }

        _client.Shutdown(SocketShutdown.Send);
        Assert.That(ReadToEnd(_server), Is.EqualTo("onetwo"));
    }

    [Test]
    public void A_client_that_has_shut_down_its_sending_side_gets_its_answer([Values] bool isSlow)
    {
        _relays.IsNextSlow = isSlow;
        _client.Send("ask"u8);
        _client.Shutdown(SocketShutdown.Send);
        RelayUntil(() => _server.Available > 0 && !_loop.Poll());

        Assert.That(_relays.FinishSlowRequest(), Is.EqualTo(isSlow));
        Assert.That(ReadToEnd(_server), Is.EqualTo("ask"));
        _server.Send("answer"u8);
        _server.Close();
        Assert.That(ReadToEnd(_client), Is.EqualTo("answer"));
        Assert.That(_relays.IsAnyBusy, Is.True);
    }

    [Test]
    public void In_a_gRPC_call_the_client_becomes_busy_or_idle_only_at_the_end_of_a_stream()
    {
        _relays.ClientBegins();

        Assert.That(IsBusyAfter(_client, _server, [.. Greeting, .. Data]), Is.True);
        Assert.That(IsBusyAfter(_client, _server, End), Is.False);
        Assert.That(IsBusyAfter(_server, _client, Settings), Is.False);
        Assert.That(IsBusyAfter(_server, _client, [.. Data, .. End]), Is.True);
        Assert.That(IsBusyAfter(_client, _server, PingAck), Is.True);

        bool IsBusyAfter(Socket sender, Socket receiver, byte[] bytes)
        {
            var total = receiver.Available + sender.Send(bytes);
            RelayUntil(() => receiver.Available == total);
            return _relays.IsAnyBusy;
        }
    }

    [Test]
    public void A_slow_gRPC_call_is_delivered_without_the_last_byte_of_its_message()
    {
        byte[] call = [.. Greeting, .. Data, .. End, .. PingAck];
        _relays.IsNextSlow = true;
        _client.Send(call);
        _client.Shutdown(SocketShutdown.Send);
        RelayUntil(() => _server.Available > 0 && !_loop.Poll());

        Assert.That(_server.Available, Is.EqualTo(Greeting.Length + Data.Length - 1));
        _relays.FinishSlowRequest();
        Assert.That(ReadToEnd(_server), Is.EqualTo(Encoding.ASCII.GetString(call)));
    }

    [Test]
    public void A_full_backlog_shortens_the_timeout_until_a_connection_succeeds()
    {
        using var listener = _node.Outside.CreateSocket(SocketType.Stream);
        listener.Bind(new IPEndPoint(_node.Address, 0));
        listener.Listen(0);
        var usual = TimeoutOfConnection()!.Value;

        Assert.That(TimeoutOfConnection(), Is.Null);
        listener.Listen(10);
        Assert.That(TimeoutOfConnection(), Is.LessThan(usual));
        Assert.That(TimeoutOfConnection(), Is.EqualTo(usual));

        int? TimeoutOfConnection()
        {
            using var socket = _node.Outside.CreateSocket(SocketType.Stream);
            return _loop.Connect(socket, IPAddress.Loopback, (IPEndPoint)listener.LocalEndPoint!)?.SendTimeout;
        }
    }

    [Test]
    public void A_client_that_has_closed_before_its_answer_does_not_count_as_busy()
    {
        _client.Send("ask"u8);
        _client.Close();
        Assert.That(ReadToEnd(_server), Is.EqualTo("ask"));

        _server.Send("answer"u8);

        Assert.That(_loop.Poll(Hang.Limit), Is.True);
        Assert.That(_relays.IsAnyBusy, Is.False);
    }

    [Test]
    public async Task A_client_in_memory_gets_the_answer_and_the_end_of_the_stream()
    {
        await using var client = MemoryConnection.Listeners[MemoryAddress]();
        await client.WriteAsync("ask"u8.ToArray());
        using var reader = new StreamReader(client);
        var answer = reader.ReadToEndAsync();
        var server = Accept();
        RelayUntil(() => server.Available == 3);

        server.Receive(new byte[3]);
        server.Send("answer"u8);
        server.Dispose();
        RelayUntil(() => answer.IsCompleted);

        Assert.That(await answer, Is.EqualTo("answer"));
    }

    [Test]
    public async Task A_client_in_memory_that_has_closed_before_its_answer_does_not_count_as_busy()
    {
        var client = MemoryConnection.Listeners[MemoryAddress]();
        await client.WriteAsync("ask"u8.ToArray());
        _ = client.ReadAsync(new byte[1]).AsTask();
        using var server = Accept();
        await client.DisposeAsync();
        Assert.That(ReadToEnd(server), Is.EqualTo("ask"));

        server.Send("answer"u8);

        Assert.That(_loop.Poll(Hang.Limit), Is.True);
        Assert.That(_relays.IsAnyBusy, Is.False);
    }

    [Test]
    public async Task A_client_in_memory_is_disconnected_if_the_node_does_not_listen()
    {
        _listener.Shutdown(SocketShutdown.Both);
        await using var client = MemoryConnection.Listeners[MemoryAddress]();
        await client.WriteAsync("ask"u8.ToArray());
        var reading = client.ReadAsync(new byte[1]).AsTask();

        RelayUntil(() => reading.IsCompleted);

        Assert.That(await reading, Is.Zero);
        _relays.Close(_node);
        Assert.That(MemoryConnection.Listeners.Keys, Does.Not.Contain(MemoryAddress));
    }

    private (string Host, int Port) MemoryAddress => ($"{_node.Address}", ((IPEndPoint)_client.RemoteEndPoint!).Port);

    /// <remarks>A client in memory reaches the node only when it begins to read the answer to its first request.</remarks>
    private Socket Accept()
    {
        RelayUntil(() => _listener.Poll(0, SelectMode.SelectRead));
        return _listener.Accept();
    }

    private int FreePort()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(_node.Address, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }

    private string ReadToEnd(Socket socket)
    {
        var (text, buffer) = ("", new byte[100]);
        while (true)
        {
            RelayUntil(() => socket.Poll(0, SelectMode.SelectRead));
            if (socket.Receive(buffer) is not (> 0 and var count))
                return text;
            text += Encoding.ASCII.GetString(buffer, 0, count);
        }
    }

    private void RelayUntil(Func<bool> isDone)
    {
        for (var start = Stopwatch.GetTimestamp(); !isDone(); _loop.Poll(TimeSpan.FromMilliseconds(10)))
            Assert.That(Stopwatch.GetElapsedTime(start), Is.LessThan(Hang.Limit));
    }
}
