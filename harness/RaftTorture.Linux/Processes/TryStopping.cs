using RaftTorture.Running;

namespace RaftTorture.Linux.Processes;

/// <summary>Tests on a throwaway process whether stopping a process works and is visible.</summary>
internal sealed record TryStopping : KernelRequest<Ability>
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1), PollInterval = TimeSpan.FromMilliseconds(1);

    protected override async Task<Ability> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        if (!OperatingSystem.IsLinux())
            return Ability.Missing("it needs Linux's /proc", "run on Linux, or use --world docker");
        await using var trial = new TrialProcess();
        Signal.Stop.SendTo(trial.Id);
        return await Waits.UntilAsync(() => ProcessReading.Of(trial.Id).IsStopped is true, StopTimeout, PollInterval, cancellation)
            ? new Ability(true, "SIGSTOP and SIGCONT, ten times a second")
            : Ability.Missing("a process did not appear as stopped after SIGSTOP", "mount /proc without hidepid");
    }
}

/// <summary>An idle process on which a fault is tried. Disposal kills it.</summary>
internal sealed class TrialProcess : IAsyncDisposable
{
    private readonly Process _process = Process.Start(ExternalProgram.StartInfo(Command))!;

    public int Id => _process.Id;

    /// <summary>In an image without <c>sleep</c> it is this program, which is stopped before it gets far.</summary>
    private static string[] Command =>
        ExternalProgram.Locate("sleep") is { } sleep ? [sleep, "60"] : [Environment.ProcessPath!, "--version"];

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
