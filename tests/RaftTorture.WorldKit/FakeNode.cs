using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using RaftTorture.Systems.Reference;

namespace RaftTorture.WorldKit;

/// <summary>
/// A stand-in for the reference node. It takes the same arguments, answers <c>/healthz</c>, <c>/status</c> and admin requests, and
/// continuously sends bytes to its peers. It does not run Raft: <c>n1</c> is the leader until an admin request changes that.
/// </summary>
internal static class FakeNode
{
    /// <summary>The name of a file in the data directory that makes the node log an error and exit at once.</summary>
    public const string Cheese = "cheese";

    /// <summary>The name of a file in the data directory that makes the node remove it and exit with the code of Ctrl-C.</summary>
    public const string Interrupted = "interrupted";

    /// <summary>The flag that makes it run without ever answering.</summary>
    public const string IsMute = "--mute";

    /// <summary>The flag that keeps it from ever being the leader.</summary>
    public const string Follows = "--follow";

    /// <summary>The flag that makes it report another process id, as the child of a script does.</summary>
    public const string IsChild = "--child";

    /// <summary>The flag that keeps it running when its parent dies.</summary>
    public const string IgnoresParent = "--ignore-parent";

    /// <summary>The flag that makes it print its flags, as the real node does.</summary>
    public const string Help = "--help";

    private const string Id = "--id";

    private const int ParentDeathSignal = 1;
    private const int Kill = 9;

    public static string Binary => typeof(FakeNode).Assembly.Location;

    /// <summary>Whether these are the arguments of a node, and not those of a test run.</summary>
    public static bool IsMeant(string[] args) => args is [Help] || args.Contains(Id);

    public static int Run(string[] args)
    {
        if (args.Contains(Help))
        {
            Console.WriteLine($"{NodeAbilities.AdminPort} {NodeAbilities.AdminTokenFile} {NodeAbilities.AdminTokenEnv} {NodeAbilities.SnapshotThreshold} {NodeAbilities.EntriesKept}");
            return 0;
        }

        if (!args.Contains(IgnoresParent))
            WatchParent();
        else if (OperatingSystem.IsLinux())
            _ = ProcessControl(ParentDeathSignal, 0, 0, 0, 0); // Undoes the harness's tie, as a change of the user does.
        Console.WriteLine($"fake node {ValueOf(args, Id)} runs with {string.Join(' ', args)}");
        if (File.Exists(Path.Combine(ValueOf(args, "--data"), Cheese)))
        {
            Console.Error.WriteLine("the disk is made of cheese");
            return 3;
        }

        if (new FileInfo(Path.Combine(ValueOf(args, "--data"), Interrupted)) is { Exists: true } interrupted)
        {
            interrupted.Delete();
            return 128 + 2;
        }

        _ = ListenToPeersAsync(AddressOf(args, "--peer-port"));
        foreach (var peer in ValuesOf(args, "--peer"))
            _ = TalkAsync(IPEndPoint.Parse(peer[(peer.IndexOf('=') + 1)..]));
        if (!args.Contains(IsMute))
            _ = ServeAsync(args);
        Thread.Sleep(Timeout.Infinite);
        return 0;
    }

    /// <summary>Serves the client port, where every GET returns the status and every other request gets 404, and the admin port.</summary>
    private static Task ServeAsync(string[] args)
    {
        var id = ValueOf(args, Id);
        var pid = args.Contains(IsChild) ? 1 : Environment.ProcessId;
        var state = new FakeState(ValueOf(args, "--data"), [id, .. ValuesOf(args, "--peer").Select(peer => peer[..peer.IndexOf('=')])]);
        var clients = FakeHttp.ServeAsync(AddressOf(args, "--client-port"), call => call.StartsWith("GET ", StringComparison.Ordinal)
            ? (200, state.StatusOf(id, pid, args))
            : (404, ""));
        return Task.WhenAll(clients, args.Contains(NodeAbilities.AdminPort) ? ServeOperatorAsync(id, state, args) : Task.CompletedTask);
    }

    private static Task ServeOperatorAsync(string id, FakeState state, string[] args)
    {
        var token = File.ReadAllText(ValueOf(args, NodeAbilities.AdminTokenFile));
        return FakeHttp.ServeAsync(AddressOf(args, NodeAbilities.AdminPort), new FakeOperator(id, state, args, token).Answer);
    }

    private static async Task ListenToPeersAsync(IPEndPoint address)
    {
        using var listener = new TcpListener(address);
        listener.Start();
        while (true)
            _ = (await listener.AcceptTcpClientAsync()).GetStream().CopyToAsync(Stream.Null);
    }

    /// <summary>Sends a byte to a peer every 10 ms, and reconnects when the connection breaks.</summary>
    private static async Task TalkAsync(IPEndPoint peer)
    {
        using var beat = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (true)
        {
            try
            {
                using var connection = new TcpClient();
                await connection.ConnectAsync(peer);
                while (await beat.WaitForNextTickAsync())
                    await connection.GetStream().WriteAsync(new byte[1]);
            }
            catch (Exception broken) when (broken is SocketException or IOException)
            {
                await beat.WaitForNextTickAsync();
            }
        }
    }

    private static void WatchParent()
    {
        if (OperatingSystem.IsLinux())
            _ = ProcessControl(ParentDeathSignal, Kill, 0, 0, 0);
        new Thread(static () =>
        {
            Console.In.ReadToEnd();
            Environment.Exit(0);
        })
        { IsBackground = true }.Start();
    }

    [DllImport("libc", EntryPoint = "prctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ProcessControl(int option, nuint argument2, nuint argument3, nuint argument4, nuint argument5);

    /// <summary>The endpoint for a port option, on the address of <c>--bind</c> or else on loopback.</summary>
    private static IPEndPoint AddressOf(string[] args, string option) => new(
        ValuesOf(args, "--bind").Select(IPAddress.Parse).FirstOrDefault(IPAddress.Loopback),
        int.Parse(ValueOf(args, option), CultureInfo.InvariantCulture));

    private static string ValueOf(string[] args, string option) => ValuesOf(args, option).Single();

    private static IEnumerable<string> ValuesOf(string[] args, string option) =>
        args.Zip(args.Skip(1)).Where(pair => pair.First == option).Select(pair => pair.Second);
}
