using RaftTorture.Linux.Programs;
using RaftTorture.Running;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Linux.Points;

/// <summary>
/// Starts any program so that the harness can hold its system calls. This needs no change to the program, no privileges and no debugger.
/// </summary>
internal static class WatchedProgram
{
    private static readonly EmbeddedProgram Launcher = new("Points.launcher.x86-64");

    /// <summary>Why this machine is not supported, or null if it is.</summary>
    public static string? WhyMissing =>
        !OperatingSystem.IsLinux() ? "system calls can be held on Linux only"
        : RuntimeInformation.ProcessArchitecture is var architecture and not Architecture.X64
            ? $"the launcher of watched programs is implemented only for x86-64, and this is {architecture}"
        : null;

    /// <summary>
    /// The command that starts a program under the seccomp filter. The process is blocked until <see cref="WatchPoints"/> is requested for
    /// it.
    /// </summary>
    /// <param name="command">The program, searched in PATH, and its arguments.</param>
    /// <param name="watchesWrites">Whether writes and messages are points too, which costs time.</param>
    /// <param name="watchesFlushes">Whether fsyncs are points. Writes are then held too, because a filter cannot see which files have
    /// O_DSYNC.</param>
    public static string[] Command(IReadOnlyList<string> command, bool watchesWrites, bool watchesFlushes = true)
    {
        var filter = watchesWrites ? CallFilter.For()
            : watchesFlushes ? CallFilter.For(SystemCallKind.Send)
            : CallFilter.For(SystemCallKind.Send, SystemCallKind.Write);
        var program = ExternalProgram.Locate(command[0]) ?? command[0]; // The launcher reports what is not found.
        return [Launcher.Path, filter, program, .. command.Skip(1)];
    }
}

/// <summary>Tests whether system calls can be held, by making one call of a small program fail.</summary>
internal sealed record ProbePoints : KernelRequest<EmptyReply>
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        if (WatchedProgram.WhyMissing is { } why)
            throw new KernelException(why);
        var place = Directory.CreateTempSubdirectory("raft-torture-probe-").FullName;
        using var watches = new PointWatches();
        try
        {
            var strike = watches.Arm(new ArmPoint([place], new PointFault(PointFaultKind.Eio, new SystemCallPoint(SystemCallKind.Create, "/new")), []));
            var command = WatchedProgram.Command(["mkdir", $"{place}/new"], watchesWrites: false);
            using var program = KernelPrograms.Start(ExternalProgram.StartInfo(command));
            await watches.AttachAsync(new WatchPoints(program.Id, place, []), cancellation);
            var reached = await watches.AwaitAsync(strike, ProbeTimeout, cancellation);
            await program.WaitForExitAsync(cancellation);
            return reached.IsSeen && program.ExitCode != 0 ? EmptyReply.It : throw new KernelException($"a system call could not be held: {reached.Words}");
        }
        finally
        {
            Directory.Delete(place, recursive: true);
        }
    }
}
