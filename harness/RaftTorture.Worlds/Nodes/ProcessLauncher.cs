using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using RaftTorture.Running;
using RaftTorture.Running.Clusters;

namespace RaftTorture.Worlds.Nodes;

/// <summary>Starts all processes from one long-lived thread.</summary>
/// <remarks>
/// On Linux, nodes ask to be killed when their parent dies. The kernel takes this as the thread that started them (PR_SET_PDEATHSIG, prctl(2)). A pool thread
/// may end at any time, which would kill its nodes.
/// </remarks>
internal sealed class ProcessLauncher : IDisposable
{
    private readonly BlockingCollection<Action> _actions = [];
    private readonly Thread _thread;

    public ProcessLauncher()
    {
        _thread = new Thread(Work) { IsBackground = true, Name = "node launcher" };
        _thread.Start();
    }

    /// <summary>Starts a node with its standard streams redirected.</summary>
    /// <param name="environment">Additional environment variables.</param>
    /// <param name="directory">The directory in which it starts; null for that of the harness.</param>
    /// <exception cref="ClusterException">The operating system cannot start it.</exception>
    public async Task<Process> StartAsync(
        string node, IReadOnlyList<string> command, IEnumerable<KeyValuePair<string, string>> environment, string? directory = null)
    {
        var start = ExternalProgram.StartInfo(command);
        start.WorkingDirectory = directory ?? "";

        // The node gets only its standard streams. A file that the harness's caller keeps open would look like the node's own data.
        start.InheritedHandles = [];
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        try
        {
            return await StartAsync(start);
        }
        catch (Exception refused) when (refused is Win32Exception or IOException)
        {
            throw Shortage.IsCauseOf(refused)
                ? Shortage.ToClusterException(refused)
                : new ClusterException($"node {node} cannot be started: {refused.Message}; check that {command[0]} can be run", refused);
        }
    }

    /// <exception cref="Win32Exception">The operating system cannot start it.</exception>
    public Task<Process> StartAsync(ProcessStartInfo start)
    {
        var started = new TaskCompletionSource<Process>(TaskCreationOptions.RunContinuationsAsynchronously);
        _actions.Add(() =>
        {
            try
            {
                started.SetResult(Process.Start(start)!);
            }
            catch (Exception refused) when (refused is Win32Exception or IOException)
            {
                started.SetException(refused);
            }
        });
        return started.Task;
    }

    /// <summary>Runs an action on the thread, to change what later processes inherit from it. The action must not throw.</summary>
    public void Prepare(Action action) => _actions.Add(action);

    /// <summary>Ends the thread. On Linux this also kills the processes that are still running.</summary>
    public void Dispose()
    {
        if (_actions.IsAddingCompleted)
            return;
        _actions.CompleteAdding();
        _thread.Join();
        _actions.Dispose();
    }

    private void Work()
    {
        foreach (var order in _actions.GetConsumingEnumerable())
            order();
    }
}
