using RaftTorture.Replica.Storage;

namespace RaftTorture.Node.Storage;

/// <summary>
/// Flushes the log every few milliseconds in the background instead of before entries are acknowledged. A power cut then loses recently
/// acknowledged entries; a process crash does not.
/// </summary>
/// <remarks>
/// Snapshots are still flushed immediately, because the log before them is deleted. The file that marks how far the log is durable is
/// written only after the flush, because it must never be ahead of the log.
/// </remarks>
internal sealed class PeriodicFlushDisk : DelegatingDisk, IDisposable
{
    private const string MarkName = "durable";
    private const string LogPrefix = "log-";

    private readonly Lock _gate = new();
    private readonly List<DelayedFile> _open = [];
    private readonly ManualResetEventSlim _end = new();
    private readonly Thread _thread;

    /// <param name="intervalMs">Pause between flushes, in milliseconds.</param>
    public PeriodicFlushDisk(IDisk disk, int intervalMs)
        : base(disk)
    {
        _thread = new Thread(() => Run(intervalMs)) { IsBackground = true, Name = "late flush" };
        _thread.Start();
    }

    public override IDiskFile Open(string name, long expectedBytes = 0)
    {
        var file = base.Open(name, expectedBytes);
        if (name != MarkName && !name.StartsWith(LogPrefix, StringComparison.Ordinal))
            return file;
        var delayed = new DelayedFile(file, isMark: name == MarkName, Forget);
        lock (_gate)
            _open.Add(delayed);
        return delayed;
    }

    /// <summary>Stops the background flushes. Open files are flushed when they are closed.</summary>
    public void Dispose()
    {
        _end.Set();
        _thread.Join();
        _end.Dispose();
    }

    private void Forget(DelayedFile file)
    {
        lock (_gate)
            _open.Remove(file);
    }

    private void Run(int intervalMs)
    {
        while (!_end.Wait(intervalMs))
        {
            DelayedFile[] open;
            lock (_gate)
                open = [.. _open];
            foreach (var file in open)
                file.KeepMark();
            foreach (var file in open)
                file.FlushIfDirty();
            foreach (var file in open)
                file.WriteMark();
        }
    }

    private sealed class DelayedFile(IDiskFile file, bool isMark, Action<DelayedFile> forget) : IDiskFile
    {
        private readonly Lock _gate = new();
        private byte[]? _latest;
        private byte[]? _mark;
        private bool _isDirty;
        private bool _isClosed;
        private volatile IOException? _failure;

        public long LengthBytes => file.LengthBytes;

        /// <summary>
        /// Reads the file, without a mark that is still held back. That is enough, because the mark is read only after a restart.
        /// </summary>
        public int Read(long offset, Span<byte> destination) => file.Read(offset, destination);

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            if (!isMark)
            {
                file.Write(offset, bytes);
                return;
            }

            lock (_gate)
                _latest = bytes.ToArray();
        }

        public void Truncate(long lengthBytes)
        {
            // The mark is a single record and has its final length once it is written.
            if (!isMark || file.LengthBytes > lengthBytes)
                file.Truncate(lengthBytes);
        }

        /// <summary>Marks the file for the next background flush.</summary>
        /// <exception cref="IOException">An earlier flush has failed, so its data may be lost.</exception>
        public void Flush()
        {
            lock (_gate)
            {
                if (_failure is not null)
                    throw new IOException(_failure.Message, _failure);
                _isDirty = true;
            }
        }

        /// <summary>
        /// Saves the current mark for <see cref="WriteMark"/>. A later mark may refer to data that this round does not fsync.
        /// </summary>
        public void KeepMark()
        {
            lock (_gate)
                (_mark, _latest) = (_latest ?? _mark, null);
        }

        public void FlushIfDirty()
        {
            if (isMark)
                return;
            lock (_gate)
            {
                if (!_isDirty || _isClosed)
                    return;
                _isDirty = false;
            }

            Try(file.Flush);
        }

        public void WriteMark()
        {
            lock (_gate)
            {
                if (_mark is { } mark && !_isClosed)
                    Try(() => file.Write(0, mark));
                _mark = null;
            }
        }

        public void Dispose()
        {
            forget(this);
            lock (_gate)
            {
                if (_isClosed)
                    return;
                _isClosed = true;
                if (_isDirty && !isMark)
                    Try(file.Flush);
                file.Dispose();
            }
        }

        private void Try(Action act)
        {
            try
            {
                act();
            }
            catch (ObjectDisposedException)
            {
                // The file was closed meanwhile, which flushed it.
            }
            catch (IOException failed)
            {
                _failure = failed;
            }
        }
    }
}
