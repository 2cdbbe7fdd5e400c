using System.ComponentModel;

namespace RaftTorture.Worlds.Nodes;

/// <summary>Starts the processes of nodes.</summary>
internal static class ProcessLauncher
{
    /// <summary>Starts a node with its standard streams redirected, in its own session, because Ctrl-C is meant for the harness.</summary>
    /// <param name="environment">Additional environment variables.</param>
    /// <param name="directory">The directory in which it starts; null for that of the harness.</param>
    /// <param name="isTied">
    /// Whether Linux kills it when the harness ends. .NET starts it from a thread of its own then, so not in the caller's namespaces.
    /// </param>
    /// <exception cref="ClusterException">The operating system cannot start it.</exception>
    public static Process Start(
        string node, IReadOnlyList<string> command, IEnumerable<KeyValuePair<string, string>> environment, string? directory, bool isTied)
    {
        var start = ExternalProgram.StartInfo(command);
        start.WorkingDirectory = directory ?? "";
        start.StartDetached = !OperatingSystem.IsWindows();
        if (OperatingSystem.IsLinux())
            start.KillOnParentExit = isTied;

        // The node gets only its standard streams. A file that the harness's caller keeps open would look like the node's own data.
        start.InheritedHandles = [];
        foreach (var (name, value) in environment)
            start.Environment[name] = value;

        // .NET would search the harness's directories and PATH, but a target file may give the node a PATH of its own.
        if (!command[0].Contains('/') && start.Environment.TryGetValue("PATH", out var path))
            start.FileName = path!.Split(':').Select(each => Path.Combine(each, command[0])).FirstOrDefault(File.Exists) ?? command[0];
        try
        {
            return Process.Start(start)!;
        }
        catch (Exception refused) when (refused is Win32Exception or IOException)
        {
            var why = refused is Win32Exception error ? new Win32Exception(error.NativeErrorCode).Message : refused.Message;
            throw Shortage.IsCauseOf(refused)
                ? Shortage.ToClusterException(refused)
                : new ClusterException($"node {node} cannot be started: {why}; check that {command[0]} can be run", refused);
        }
    }
}

/// <summary>One thread that starts all nodes of a cluster, so that they inherit its namespaces.</summary>
internal sealed class LauncherThread : TaskScheduler, IDisposable
{
    private readonly BlockingCollection<Task> _tasks = [];
    private readonly Thread _thread;

    public LauncherThread()
    {
        _thread = new Thread(Work) { IsBackground = true, Name = "node launcher" };
        _thread.Start();
    }

    public Task<T> RunAsync<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.RunContinuationsAsynchronously, this);

    public void Dispose()
    {
        if (_tasks.IsAddingCompleted)
            return;
        _tasks.CompleteAdding();
        _thread.Join();
        _tasks.Dispose();
    }

    protected override void QueueTask(Task task) => _tasks.Add(task);

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task> GetScheduledTasks() => _tasks;

    private void Work()
    {
        foreach (var task in _tasks.GetConsumingEnumerable())
            TryExecuteTask(task);
    }
}
