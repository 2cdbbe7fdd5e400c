using System.ComponentModel;
using System.Diagnostics;
using RaftTorture.Linux;
using RaftTorture.Linux.Agent;
using RaftTorture.Running.Clusters;

namespace RaftTorture.Cli.Doctor;

/// <summary>
/// This program running as an agent in another process, for example in other namespaces, where it executes the harness's requests.
/// </summary>
internal sealed class AgentProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly AgentKernel _kernel;

    private AgentProcess(Process process, AgentKernel kernel) => (_process, _kernel) = (process, kernel);

    /// <summary>Sends requests to the agent. It works until the agent is disposed of.</summary>
    public IKernel Kernel => _kernel;

    /// <param name="way">The command that starts the agent, such as <c>unshare</c> with its arguments. The agent's command line is appended.</param>
    /// <param name="cancellation">Cancels the start.</param>
    /// <exception cref="ClusterException">The command cannot be started.</exception>
    /// <exception cref="KernelException">The agent ended before it answered.</exception>
    public static async Task<AgentProcess> StartAsync(IReadOnlyList<string> way, CancellationToken cancellation)
    {
        string[] command = [.. way, .. OwnProgram.Command(), "agent"];
        var process = Start(command);
        try
        {
            var kernel = await AgentKernel.OpenAsync(process.StandardOutput.BaseStream, process.StandardInput.BaseStream, cancellation);
            return new AgentProcess(process, kernel);
        }
        catch
        {
            process.Kill(entireProcessTree: true);
            process.Dispose();
            throw;
        }
    }

    /// <summary>Makes the agent undo everything and end.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await _kernel.DisposeAsync();
        }
        finally
        {
            if (!_process.WaitForExit(TimeSpan.FromSeconds(5)))
                _process.Kill(entireProcessTree: true);
            _process.Dispose();
        }
    }

    private static Process Start(string[] command)
    {
        try
        {
            return Process.Start(new ProcessStartInfo(command[0], command[1..])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        }
        catch (Win32Exception missing)
        {
            throw new ClusterException($"{command[0]} cannot be run: {missing.Message}", missing);
        }
    }
}
