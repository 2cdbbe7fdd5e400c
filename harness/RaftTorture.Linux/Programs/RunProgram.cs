using System.ComponentModel;
using RaftTorture.Running;

namespace RaftTorture.Linux.Programs;

/// <summary>Runs a program on the machine, such as <c>nft</c>, and waits for it to exit.</summary>
/// <param name="Program">Its name: see <see cref="ExternalProgram.Locate"/>.</param>
/// <param name="Arguments">Passed as they are; there is no shell.</param>
/// <param name="Input">Its standard input, or null for none.</param>
internal sealed record RunProgram(string Program, ImmutableArray<string> Arguments, string? Input = null) : KernelRequest<ProgramEnd>
{
    protected override async Task<ProgramEnd> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        try
        {
            var start = KernelPrograms.StartInfoOf(Program, Arguments);
            var (code, output, errors) = await ExternalProgram.RunAsync(start, Input, cancellation);
            return new ProgramEnd(code, output, errors.Trim());
        }
        catch (Win32Exception missing)
        {
            throw new KernelException($"{Program} cannot be run: {missing.Message}", missing);
        }
    }
}

internal sealed record ProgramEnd(int Code, string Output, string Error);

/// <summary>Runs the programs that administer a machine.</summary>
internal static class KernelPrograms
{
    /// <summary>Describes a start with all streams redirected. Programs that <c>nsenter</c> starts are found in the same places.</summary>
    public static ProcessStartInfo StartInfoOf(string program, IEnumerable<string> arguments)
    {
        var start = ExternalProgram.StartInfo([ExternalProgram.Locate(program) ?? program, .. arguments]);
        start.Environment["PATH"] = string.Join(':', ExternalProgram.SearchPath).TrimStart(':');
        return start;
    }

    /// <exception cref="KernelException">The program cannot be run.</exception>
    public static Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception refused)
        {
            throw new KernelException($"{Path.GetFileName(start.FileName)} cannot be run: {refused.Message}", refused);
        }
    }

    /// <summary>Runs a program that must exit with 0.</summary>
    /// <returns>Its standard output.</returns>
    /// <exception cref="KernelException">The program is missing, or exited with another code. The message contains its error output.</exception>
    public static async Task<string> DemandAsync(
        this IKernel kernel, string program, ImmutableArray<string> arguments, string? input, CancellationToken cancellation)
    {
        var end = await kernel.AskAsync(new RunProgram(program, arguments, input), cancellation);
        return end.Code == 0
            ? end.Output
            : throw new KernelException($"{program} {string.Join(' ', arguments)} exited with code {end.Code}: {end.Error}");
    }
}
