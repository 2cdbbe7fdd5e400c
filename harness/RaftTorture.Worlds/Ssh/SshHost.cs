using System.Text;
using RaftTorture.Linux.Agent;
using RaftTorture.Linux.Hosts;

namespace RaftTorture.Worlds.Ssh;

/// <summary>The agent on one host, at the other end of one ssh connection.</summary>
/// <remarks>
/// The agent is the first process of its own PID and mount namespaces, so nodes, mounts and firewall tables end with it even if it is
/// killed. The shell that has started it then removes the directory of the run.
/// </remarks>
internal sealed class SshHost : IKernel
{
    /// <summary>After this long without a message, each side assumes that the other is gone.</summary>
    public const int SilenceSeconds = 15;

    private const int UploadSeconds = 600;

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(30);

    private readonly Process _ssh;
    private readonly Task<string> _errors;
    private readonly AgentKernel _agent;
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource<string> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _beating;

    private SshHost(HostSurvey survey, string directory, Process ssh, Task<string> errors, AgentKernel agent)
    {
        (Survey, Directory, _ssh, _errors, _agent) = (survey, directory, ssh, errors, agent);
        _beating = BeatAsync(_closing.Token);
    }

    public HostSurvey Survey { get; }

    public string Name => Survey.Name;

    /// <summary>The directory of the run on the host.</summary>
    public string Directory { get; }

    /// <summary>Whether another run is using the host. Of two that start together, at least one sees the other.</summary>
    public bool IsShared { get; private init; }

    /// <summary>Completes with a sentence that names the host, if it disappears.</summary>
    public Task<string> Lost => _lost.Task;

    /// <summary>Copies the files to a new directory on the host, and starts the agent there.</summary>
    /// <exception cref="ClusterException">That fails. The message names the host.</exception>
    public static async Task<SshHost> StartAsync(Plan plan, HostSurvey survey, HostArchive archive, CancellationToken cancellation)
    {
        var ssh = SshCommand.Start(plan, survey.Name, ScriptFor(archive));
        var errors = ssh.StandardError.ReadToEndAsync(CancellationToken.None);
        using var limit = cancellation.WithTimeout(TimeSpan.FromSeconds(UploadSeconds));
        try
        {
            var (from, to) = (ssh.StandardOutput.BaseStream, ssh.StandardInput.BaseStream);
            await to.WriteAsync(archive.Bytes, limit.Token);
            var directories = await ReadDirectoriesAsync(from, limit.Token);
            var agent = await AgentKernel.OpenAsync(from, to, limit.Token);
            return new SshHost(survey, directories[0], ssh, errors, agent) { IsShared = directories.Length > 1 };
        }
        catch (Exception failure)
        {
            using (ssh)
            {
                // Closing its input makes the script remove its directory.
                await ssh.StandardInput.BaseStream.DisposeAsync();
                await StopAsync(ssh, TimeSpan.FromSeconds(5));
            }

            cancellation.ThrowIfCancellationRequested();
            var why = limit.IsCancellationRequested ? $"it took more than {UploadSeconds} s" : await LastErrorsAsync(errors);
            throw new ClusterException($"the agent cannot be started on host {survey.Name}: {why}", failure);
        }
    }

    public async Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
        where TReply : notnull
    {
        try
        {
            return await _agent.AskAsync(request, cancellation);
        }
        catch (KernelException refused)
        {
            throw new KernelException(Lost.IsCompleted ? await Lost : $"on host {Name}: {refused.Message}", refused);
        }
    }

    /// <summary>Returns when the agent has answered, or when <see cref="Lost"/> has completed.</summary>
    public async Task PingAsync()
    {
        try
        {
            await _agent.AskAsync(new Heartbeat(), CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(SilenceSeconds));
        }
        catch (Exception gone) when (gone is KernelException or TimeoutException)
        {
            var why = gone is TimeoutException ? $"no answer for {SilenceSeconds} s" : await LastErrorsAsync(_errors);
            _lost.TrySetResult($"host {Name} has disappeared ({why})");
            _ssh.Kill(); // Fails the requests that still wait.
        }
    }

    /// <summary>
    /// Lets the agent undo everything, and waits until the directory is removed. The agent of a lost host does that by itself.
    /// </summary>
    /// <exception cref="KernelException">Not everything could be undone.</exception>
    public async ValueTask DisposeAsync()
    {
        if (_closing.IsCancellationRequested)
            return;
        await _closing.CancelAsync();
        await _beating;
        try
        {
            await _agent.DisposeAsync();
        }
        catch (KernelException problem)
        {
            if (!Lost.IsCompleted)
                throw new KernelException($"on host {Name}: {problem.Message}", problem);
        }
        finally
        {
            using (_ssh)
                await StopAsync(_ssh, ExitTimeout);
        }
    }

    private static string ScriptFor(HostArchive archive) => $"""
        d=$(mktemp -d {HostSurvey.RunDirectories}.XXXXXXXX) && cd "$d" || exit;
        exec 9< .; flock 9; chmod 755 .; mkdir -m 1777 tmp;
        timeout {UploadSeconds} head -c {archive.Bytes.Length} | tar -xmf - &&
        echo {HostSurvey.Mark} "$d" $(for o in {HostSurvey.RunDirectories}.*; do
          test -d "$o" -a -O "$o" || continue; test "$o" = "$d" || flock -n "$o" true || echo "$o"; done) &&
        TMPDIR="$d/tmp" {AgentHost.SilenceVariable}={SilenceSeconds}
        unshare --pid --fork --kill-child --mount-proc --propagation slave {string.Join(' ', archive.AgentCommand)} agent;
        s=$?; cd /; rm -rf "$d"; exit $s
        """;

    /// <summary>Reads the directory of this run, and then those of other running ones.</summary>
    /// <remarks>Byte by byte, because what follows the line belongs to the agent.</remarks>
    private static async Task<string[]> ReadDirectoriesAsync(Stream stream, CancellationToken cancellation)
    {
        var (line, next) = (new StringBuilder(), new byte[1]);
        while (true)
        {
            await stream.ReadExactlyAsync(next, cancellation);
            if (next[0] != '\n')
                line.Append((char)next[0]);
            else if ($"{line}".Split($"{HostSurvey.Mark} ") is [_, var directories])
                return directories.Split(' ');
            else
                line.Clear();
        }
    }

    /// <summary>
    /// Returns ssh's last error lines. The wait is limited, because a shared connection (ControlPersist) may keep its standard error open.
    /// </summary>
    private static async Task<string> LastErrorsAsync(Task<string> errors) =>
        HostSurvey.LastLines(await errors.EndsWithinAsync(HeartbeatInterval) ? await errors : "");

    private static async Task StopAsync(Process ssh, TimeSpan timeout)
    {
        await ssh.WaitForExitAsync().EndsWithinAsync(timeout);
        ssh.Kill();
    }

    private async Task BeatAsync(CancellationToken closing)
    {
        while (!closing.IsCancellationRequested && !Lost.IsCompleted)
        {
            await PingAsync();
            await Task.Delay(HeartbeatInterval, closing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
