using RaftTorture.Replica.Storage;

namespace RaftTorture.Simulation.Disks;

/// <summary>
/// A simulated disk that loses power. It tracks written and durable data separately. Creating, renaming and deleting a file is durable when the call
/// returns; a power cut during the call leaves either state.
/// </summary>
public sealed class MemoryDisk : IDisk
{
    private readonly SortedList<string, MemoryFile> _files = new(StringComparer.Ordinal);
    private int? _operationsLeft;
    private Prng? _prng;
    private IOException? _lastFault;

    /// <summary>The number of successful flushes, which group commit reduces.</summary>
    public int FlushCount { get; private set; }

    /// <summary>The number of operations that changed the disk or tried to. A power cut can be placed at any of them.</summary>
    public int Operations { get; private set; }

    /// <summary>When set, the next fsync of any file fails and stores nothing.</summary>
    public bool FailsNextFlush { get; set; }

    /// <summary>While true, every fsync of any file fails and stores nothing. A crash resets it.</summary>
    public bool FailsFlushes { get; set; }

    /// <summary>While true, no file can grow beyond its last block.</summary>
    public bool IsFull { get; set; }

    /// <summary>
    /// While true, flushes report success but store nothing. When set to false, all written data become durable, as when a drive writes out its
    /// cache.
    /// </summary>
    public bool Lies
    {
        get;
        set
        {
            field = value;
            if (value)
                return;
            foreach (var file in _files.Values)
                file.Flush();
        }
    }

    /// <summary>Whether an exception is the last fault that this disk injected, or was caused by it. </summary>
    public bool HasInjected(Exception? exception) =>
        exception is not null && (ReferenceEquals(exception, _lastFault) || HasInjected(exception.InnerException));

    /// <summary>The name and length of each file, in order of name.</summary>
    public IReadOnlyList<(string Name, long Bytes)> Sizes() => [.. _files.Select(file => (file.Key, file.Value.LengthBytes))];

    public string Describe(string name) => $"/memory/{name}";

    public IReadOnlyList<string> List() => [.. _files.Keys];

    public IDiskFile Open(string name, long expectedBytes = 0)
    {
        if (!_files.ContainsKey(name))
            Do(() => _files[name] = new MemoryFile(this, expectedBytes));
        return _files[name].Open();
    }

    public void Rename(string from, string to)
    {
        Closed(from);
        Closed(to);
        Do(() =>
        {
            _files[to] = _files[from];
            _files.Remove(from);
        });
    }

    public void Delete(string name)
    {
        Closed(name);
        if (_files.ContainsKey(name))
            Do(() => _files.Remove(name));
    }

    /// <summary>Cuts the power during a later operation. That operation and all later ones throw until <see cref="PowerCut(Prng)"/>.</summary>
    /// <param name="operations">The number of operations that still succeed.</param>
    /// <param name="prng">Decides whether the failing operation has taken effect.</param>
    public void FailPowerAfter(int operations, Prng prng) => (_operationsLeft, _prng) = (operations, prng);

    /// <summary>Loses all unflushed data. Invalidates open handles.</summary>
    public void PowerCut()
    {
        foreach (var file in _files.Values)
            file.PowerCut();
        Restore();
    }

    /// <summary>Loses an arbitrary part of the unflushed data. Invalidates open handles.</summary>
    public void PowerCut(Prng prng)
    {
        foreach (var file in _files.Values)
            file.PowerCut(prng);
        Restore();
    }

    /// <summary>Simulates a killed process on a running machine: all written data stay, durable or not. Invalidates open handles.</summary>
    public void Kill()
    {
        foreach (var file in _files.Values)
            file.Close();
        Restore();
    }

    /// <summary>Whether all files with this name prefix are completely durable.</summary>
    public bool IsDurable(string prefix)
    {
        for (var i = 0; i < _files.Count; i++)
        {
            if (!_files.Values[i].IsDurable && _files.Keys[i].StartsWith(prefix, StringComparison.Ordinal))
                return false;
        }

        return true;
    }

    /// <summary>The current content of a file, as a copy.</summary>
    public byte[] Read(string name) => _files[name].Read();

    /// <summary>Creates or replaces a file with durable content, as another program or a faulty disk would.</summary>
    public void Replace(string name, byte[] content) => _files[name] = MemoryFile.Holding(this, content);

    /// <summary>Flips one random bit in the files. No file may be open.</summary>
    public void FlipBit(Prng prng)
    {
        (string Name, byte[] Content)[] files = [.. _files.Keys.Select(name => (name, Read(name)))];
        var at = prng.Between(0, files.Sum(file => file.Content.Length) - 1);
        foreach (var (name, content) in files)
        {
            if (at >= 0 && at < content.Length)
            {
                content[at] ^= (byte)(1 << (int)prng.Between(0, 7));
                Replace(name, content);
            }

            at -= content.Length;
        }
    }

    /// <summary>A copy of the disk with the same files.</summary>
    public MemoryDisk Copy()
    {
        var copy = new MemoryDisk();
        foreach (var (name, file) in _files)
            copy.Replace(name, file.Read());
        return copy;
    }

    private void Closed(string name)
    {
        if (_files.TryGetValue(name, out var file) && file.IsOpen)
            throw new IOException($"{Describe(name)} is open");
    }

    private void Restore() => (_operationsLeft, FailsNextFlush, FailsFlushes) = (null, false, false);

    /// <summary>Performs an atomic operation, which takes effect completely or not at all if the power fails.</summary>
    private void Do(Action operation)
    {
        var fails = FailsNow(out var isFirst);
        if (!fails || (isFirst && _prng!.Between(0, 1) == 0))
            operation();
        if (fails)
            throw PowerFailure();
    }

    /// <summary>
    /// Whether a write or truncation reaches the disk. If the power fails during it, the power cut decides what survives, as for all unflushed data.
    /// </summary>
    /// <param name="fails">Whether the caller must throw after writing.</param>
    internal bool LetsWrite(out bool fails)
    {
        fails = FailsNow(out var isFirst);
        return !fails || isFirst;
    }

    /// <summary>Checks whether a flush succeeds.</summary>
    /// <exception cref="IOException">The power or the disk has failed.</exception>
    internal void CheckFlush()
    {
        if (FailsNow(out _))
            throw PowerFailure();
        if (FailsNextFlush || FailsFlushes)
        {
            FailsNextFlush = false;
            throw Inject("the disk failed");
        }

        FlushCount++;
    }

    internal IOException PowerFailure() => Inject("the power has failed");

    internal IOException Inject(string message) => _lastFault = new IOException(message);

    private bool FailsNow(out bool isFirst)
    {
        Operations++;
        isFirst = _operationsLeft == 0;
        return _operationsLeft-- <= 0;
    }
}
