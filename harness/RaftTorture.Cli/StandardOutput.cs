using System.Runtime.InteropServices;
using System.Text;

namespace RaftTorture.Cli;

/// <summary>
/// Protects standard output and error, so that the program can finish its work even if the terminal is closed or the reader of a pipe
/// exits.
/// </summary>
public static class StandardOutput
{
    private const int Output = 1;

    private static readonly CancellationTokenSource LostSource = new();

    /// <summary>Cancelled when a write to standard output shows that nobody reads it.</summary>
    public static CancellationToken Lost => LostSource.Token;

    /// <summary>From now on, a write that fails is dropped, instead of ending the process in the middle of its work.</summary>
    public static void Guard()
    {
        Console.SetOut(new LossyWriter(Console.Out, () => HasNoReader(Output), () => LostSource.CancelAsync()));
        Console.SetError(new LossyWriter(Console.Error, () => false, () => { }));
    }

    /// <summary>
    /// Whether a pipe has lost its reader. This needs poll, because the console's stream treats a broken pipe as a success.
    /// </summary>
    private static bool HasNoReader(int descriptor)
    {
        if (OperatingSystem.IsWindows())
            return false;
        var polled = new PolledDescriptor { Descriptor = descriptor };
        return Poll(ref polled, 1, 0) > 0 && (polled.Seen & (PolledDescriptor.Error | PolledDescriptor.HangUp)) != 0;
    }

    [DllImport("libc", EntryPoint = "poll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Poll(ref PolledDescriptor descriptors, nuint count, int timeoutMs);

    /// <summary><c>struct pollfd</c> of poll(2).</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct PolledDescriptor
    {
        public const short Error = 8;
        public const short HangUp = 16;

        public int Descriptor;
        public short Asked;
        public short Seen;
    }
}

/// <summary>Writes to another writer until that fails, and then nowhere.</summary>
/// <param name="hasFailed">Whether the last write has failed without an exception.</param>
/// <param name="lost">Called once, after the failure.</param>
internal sealed class LossyWriter(TextWriter inner, Func<bool> hasFailed, Action lost) : TextWriter
{
    private bool _isLost;

    public override Encoding Encoding => inner.Encoding;

    public override void Write(char value) => Try(() => inner.Write(value));

    public override void Write(string? value) => Try(() => inner.Write(value));

    public override void Write(char[] buffer, int index, int count) => Try(() => inner.Write(buffer, index, count));

    public override void WriteLine(string? value) => Try(() => inner.WriteLine(value));

    public override void Flush() => Try(inner.Flush);

    private void Try(Action write)
    {
        if (_isLost)
            return;
        try
        {
            write();
            _isLost = hasFailed();
        }
        catch (IOException)
        {
            _isLost = true;
        }

        if (_isLost)
            lost();
    }
}
