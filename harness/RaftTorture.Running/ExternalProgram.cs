using System.ComponentModel;
using System.Text;
using RaftTorture.Running.Files;

namespace RaftTorture.Running;

/// <summary>Finds other programs, and runs them until they exit. No shell is involved.</summary>
public static class ExternalProgram
{
    /// <summary>Debian installs tools such as <c>nft</c> and some servers here, and leaves these out of a user's PATH.</summary>
    public static IReadOnlyList<string> AdminDirectories { get; } = ["/usr/local/sbin", "/usr/sbin", "/sbin"];

    /// <summary>The directories of PATH, then the <see cref="AdminDirectories"/>.</summary>
    public static IEnumerable<string> SearchPath =>
        (Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? []).Concat(AdminDirectories);

    /// <summary>The path of a program, given by its path or by its name in the <see cref="SearchPath"/>; null if there is none.</summary>
    public static string? Locate(string program) => SystemName.IsPath(program)
        ? Path.Exists(program) ? Path.GetFullPath(program) : null
        : SearchPath.Select(directory => Path.Combine(directory, program)).FirstOrDefault(File.Exists);

    /// <summary>Creates the start information for a command, with all three streams redirected.</summary>
    public static ProcessStartInfo StartInfo(IReadOnlyList<string> command) =>
        new(command[0], command.Skip(1)) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };

    /// <summary>Runs a program until it exits. Cancellation kills it and its descendants.</summary>
    /// <param name="start">Must redirect all streams, as <see cref="StartInfo"/> does.</param>
    /// <param name="input">Its standard input; null for none.</param>
    /// <exception cref="Win32Exception">It cannot be started.</exception>
    public static async Task<(int Code, string Output, string Errors)> RunAsync(
        ProcessStartInfo start, string? input, CancellationToken cancellationToken)
    {
        // No continuation needs the caller's synchronization context, so a synchronous caller may block on the result.
        using var process = Process.Start(start)!;
        try
        {
            var reading = Task.WhenAll(
                ReadEndAsync(process.StandardOutput, cancellationToken), ReadEndAsync(process.StandardError, cancellationToken));
            if (input is not null)
                await process.StandardInput.WriteAsync(input.AsMemory(), cancellationToken).ConfigureAwait(false);
            process.StandardInput.Close();
            var printed = await reading.ConfigureAwait(false);
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
            return (process.ExitCode, printed[0], printed[1]);
        }
        catch (Exception)
        {
            process.KillTree();
            throw;
        }
    }

    /// <summary>Runs a program with a timeout. If it cannot be started or times out, the result says so.</summary>
    public static async Task<CommandResult> TryRunAsync(
        IReadOnlyList<string> command, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(timeout);
        try
        {
            var (code, output, errors) = await RunAsync(StartInfo(command), null, limit.Token).ConfigureAwait(false);
            var lines = (output + errors).Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            var why = $"{command[0]} ended with code {code}{(lines is [.., var last] ? $": {last}" : "")}";
            return new(code == 0 ? null : why, output, errors) { ExitCode = code };
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new($"{command[0]} did not end within {timeout.TotalSeconds} s");
        }
        catch (Win32Exception missing)
        {
            return new($"{command[0]} cannot be run: {missing.Message}");
        }
    }

    /// <summary>Reads all that a program prints. Beyond the limit it drops the beginning, because results and errors come last.</summary>
    private static async Task<string> ReadEndAsync(StreamReader from, CancellationToken cancellationToken)
    {
        var (text, buffer) = (new StringBuilder(), new char[4096]);
        while (await from.ReadAsync(buffer, cancellationToken).ConfigureAwait(false) is > 0 and var count)
        {
            if (text.Append(buffer, 0, count).Length > BoundedLineReader.MaxDataBytes)
                text.Remove(0, text.Length / 2);
        }

        return text.ToString();
    }
}

/// <summary>The result of running a program.</summary>
/// <param name="WhyFailed">Null if it exited with 0, or else the reason, with the last line that it wrote.</param>
public sealed record CommandResult(string? WhyFailed, string Output = "", string Errors = "")
{
    /// <summary>Null if it could not be started, or did not end in time.</summary>
    public int? ExitCode { get; init; }
}
