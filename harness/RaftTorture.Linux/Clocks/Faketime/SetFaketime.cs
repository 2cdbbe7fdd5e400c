using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Clocks.Faketime;

/// <summary>Sets the clock error that libfaketime applies in a process, replacing the previous one.</summary>
/// <param name="Pid">The process id on the kernel's machine.</param>
/// <param name="File">The file that its libfaketime reads, as a path seen by the process.</param>
internal sealed record SetFaketime(int Pid, string File, FakedTime Time) : KernelRequest<EmptyReply>
{
    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        await services.Get<FaketimeProcesses>().SetAsync(services.Get<RegisteredProcesses>().Demand(Pid), File, Time);
        return EmptyReply.It;
    }
}

/// <summary>Reads whether a process has loaded a library.</summary>
/// <param name="Pid">The process id on the kernel's machine.</param>
/// <param name="Library">The path of the library, as seen by the process.</param>
/// <returns>False for static programs and for setuid programs: both ignore LD_PRELOAD.</returns>
internal sealed record CheckLibraryLoaded(int Pid, string Library) : KernelRequest<bool>
{
    protected override string FileFailure => $"the loaded libraries of process {Pid} cannot be read";

    protected override Task<bool> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        var name = Path.GetFileName(Library);
        var mapped = File.ReadLines($"/proc/{Pid}/maps").Select(line => Path.GetFileName(line));
        return Task.FromResult(mapped.Any(file => file.StartsWith(name, StringComparison.Ordinal)));
    }
}

/// <summary>A wall clock error that libfaketime applies.</summary>
/// <param name="OffsetMs">Current offset, milliseconds; negative if behind.</param>
/// <param name="Ppm">Rate error from now on, parts per million.</param>
/// <param name="StrobeDeltaMs">Additional offset in every other strobe period, including the first, milliseconds.</param>
/// <param name="StrobePeriodMs">Length of a strobe period, milliseconds; 0 for no strobe.</param>
internal sealed record FakedTime(double OffsetMs = 0, int Ppm = 0, long StrobeDeltaMs = 0, int StrobePeriodMs = 0)
{
    /// <summary>The line that libfaketime reads: an offset in seconds and a rate.</summary>
    /// <remarks>
    /// libfaketime applies a rate from the start of the process, not from now, so what it would have gained by now is subtracted. It also keeps the last rate
    /// until it reads another, so a rate of 1 is written explicitly.
    /// </remarks>
    /// <param name="age">How long the process has been running.</param>
    public string Line(TimeSpan age)
    {
        var atStart = OffsetMs / 1000 - age.TotalSeconds * Ppm / 1e6;
        return string.Create(CultureInfo.InvariantCulture, $"{atStart:+0.000000;-0.000000} x{1 + Ppm / 1e6:0.000000}\n");
    }
}
