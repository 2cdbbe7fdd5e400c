using System.Collections.Concurrent;
using RaftTorture.Linux.Programs;

namespace RaftTorture.Linux.Firewall;

/// <summary>A long-running <c>nft</c> process. It owns its tables, which disappear with it, and changes need not wait for a program to start.</summary>
internal sealed class NftSession : IDisposable
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private readonly Process _process;
    private readonly ConcurrentQueue<string> _errors = new();

    /// <exception cref="KernelException"><c>nft</c> is not installed.</exception>
    public NftSession()
    {
        // An interactive nft saves its commands in $HOME/.nft.history. No file can be created below /dev/null.
        var start = KernelPrograms.StartInfoOf("nft", ["-j", "-i"]);
        start.Environment["HOME"] = "/dev/null";
        _process = KernelPrograms.Start(start);
        _process.ErrorDataReceived += (_, line) => AddError(line.Data);
        _process.BeginErrorReadLine();
    }

    public bool HasEnded => _process.HasExited;

    /// <summary>Sends a command and queries. Each query is answered by one line.</summary>
    /// <exception cref="KernelException">It does not answer, or has died. The message contains its errors.</exception>
    public async Task<string[]> AskAsync(string command, IReadOnlyList<string> questions, CancellationToken cancellation)
    {
        _errors.Clear();
        try
        {
            await _process.StandardInput.WriteAsync($"{command}\n{string.Join('\n', questions)}\n".AsMemory(), cancellation);
            await _process.StandardInput.FlushAsync(cancellation);
            return await ReadLinesAsync(questions.Count).WaitAsync(AnswerTimeout, cancellation);
        }
        catch (Exception silent) when (silent is TimeoutException or IOException or OperationCanceledException)
        {
            // Kill the process, because a late answer would be mistaken for the answer to the next query.
            _process.Kill();
            throw silent is OperationCanceledException ? silent : new KernelException($"nft did not answer: {Errors}", silent);
        }
    }

    /// <summary>Error messages since the last command; empty if none.</summary>
    public string Errors => string.Join(' ', _errors);

    public void Dispose()
    {
        // Closing its input ends the process, and the kernel then removes its tables.
        try
        {
            _process.StandardInput.Close();
        }
        catch (IOException)
        {
            // It has exited already.
        }

        if (!_process.WaitForExit(AnswerTimeout))
            _process.Kill();
        _process.Dispose();
    }

    private async Task<string[]> ReadLinesAsync(int count)
    {
        var lines = new string[count];
        for (var read = 0; read < count; read++)
            lines[read] = await _process.StandardOutput.ReadLineAsync() ?? throw new IOException("it has exited");
        return lines;
    }

    private void AddError(string? line)
    {
        if (!string.IsNullOrWhiteSpace(line))
            _errors.Enqueue(line.Trim());
    }
}
