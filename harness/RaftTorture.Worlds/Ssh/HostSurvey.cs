using System.Globalization;
using System.Net.Sockets;

namespace RaftTorture.Worlds.Ssh;

/// <summary>
/// The facts about a host, collected over a first ssh connection. That connection also removes the directories of dead runs.
/// </summary>
/// <param name="Platform">As .NET names it, such as <c>linux-x64</c>.</param>
/// <param name="Address">The address at which ssh has reached the host, as the host sees it. It is the address of the node.</param>
internal sealed record HostSurvey(string Name, string Platform, IPAddress Address, int SshPort)
{
    /// <summary>The prefix of a run's directory on a host. The directory is locked while the run is alive.</summary>
    public const string RunDirectories = "/var/tmp/raft-torture-run";

    /// <summary>The prefix of the lines that our scripts print, because a login script may print others.</summary>
    public const string Mark = "raft-torture:";

    private const string Script = $"""
        for p in flock unshare setsid tar timeout; do command -v $p > /dev/null || echo {Mark} lacks $p; done;
        for d in {RunDirectories}.*; do
          test -d "$d" -a -O "$d" && flock -n "$d" rm -rf "$d" && echo {Mark} removed;
        done;
        echo {Mark} is $(uname -sm) $1
        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>How many directories of dead runs were removed.</summary>
    public int Removed { get; init; }

    /// <exception cref="ClusterException">The host cannot be reached or used. The message names it.</exception>
    public static async Task<HostSurvey> TakeAsync(Plan plan, string host, CancellationToken cancellation)
    {
        using var ssh = SshCommand.Start(plan, host, Script);
        try
        {
            ssh.StandardInput.Close();
            var (output, errors) = (ssh.StandardOutput.ReadToEndAsync(cancellation), ssh.StandardError.ReadToEndAsync(cancellation));
            return Parse(host, await output.WaitAsync(Timeout, cancellation))
                ?? throw new ClusterException($"host {host} cannot be used: {LastLines(await errors.WaitAsync(Timeout, cancellation))}");
        }
        catch (TimeoutException late)
        {
            throw new ClusterException($"host {host} did not answer within {Timeout.TotalSeconds} s", late);
        }
        finally
        {
            ssh.Kill();
        }
    }

    /// <returns>Null if the script has not run to its end.</returns>
    /// <exception cref="ClusterException">Nodes cannot run on this host.</exception>
    public static HostSurvey? Parse(string host, string output)
    {
        var lines = output.Split('\n', StringSplitOptions.TrimEntries)
            .Select(line => line.Split(' ').SkipWhile(word => !word.EndsWith(Mark, StringComparison.Ordinal)).Skip(1).ToArray())
            .ToArray();
        if (Array.Find(lines, line => line is ["is", ..]) is not [_, var system, var machine, .. var connection])
            return null;
        if (system != "Linux")
            throw new ClusterException($"host {host} runs {system}, but nodes need Linux");
        if (Array.Find(lines, line => line is ["lacks", _]) is [_, var program])
            throw new ClusterException($"host {host} has no {program}: apt-get install util-linux coreutils tar");
        if (connection is not [_, _, var server, var port] || !IPAddress.TryParse(server, out var address)
            || address.AddressFamily != AddressFamily.InterNetwork || IPAddress.IsLoopback(address))
        {
            throw new ClusterException(
                $"ssh reaches host {host} at '{connection.ElementAtOrDefault(2)}', but that must be the IPv4 address at which the other "
                + "hosts reach it: name it by that address, or set its HostName in ssh's configuration");
        }

        var platform = machine switch { "x86_64" => "linux-x64", "aarch64" => "linux-arm64", _ => $"linux-{machine}" };
        return new HostSurvey(host, platform, address, int.Parse(port, CultureInfo.InvariantCulture))
        {
            Removed = lines.Count(line => line is ["removed"]),
        };
    }

    /// <summary>The end of what ssh has written to its standard error, in one line.</summary>
    public static string LastLines(string errors) =>
        errors.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) is [_, ..] lines
            ? string.Join(" | ", lines.TakeLast(3))
            : "ssh exited";
}
