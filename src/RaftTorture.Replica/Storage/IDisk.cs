namespace RaftTorture.Replica.Storage;

/// <summary>The directory of a node. The node's durability relies on the guarantees described here.</summary>
/// <remarks>
/// Creating, renaming and deleting a file is durable when the call returns. A power cut during the call leaves either the old or the new
/// state.
/// </remarks>
public interface IDisk
{
    /// <summary>The full path of a file, for messages.</summary>
    string Describe(string name);

    /// <summary>The names of all files, in ordinal order.</summary>
    IReadOnlyList<string> List();

    /// <summary>Opens a file exclusively. Creates it empty if it does not exist.</summary>
    /// <param name="name">Name within the directory.</param>
    /// <param name="expectedBytes">
    /// Space to reserve for a new file, which makes later writes cheaper. It does not change the file's length.
    /// </param>
    /// <exception cref="IOException">The file cannot be opened, or is already open.</exception>
    IDiskFile Open(string name, long expectedBytes = 0);

    /// <summary>Renames a closed file and atomically replaces a closed file of that name.</summary>
    void Rename(string from, string to);

    /// <summary>Deletes a closed file. Does nothing if it does not exist.</summary>
    void Delete(string name);
}

/// <summary>
/// An open file. Written bytes are durable once <see cref="Flush"/> has returned. Before that, a power cut may keep any part of them.
/// </summary>
public interface IDiskFile : IDisposable
{
    long LengthBytes { get; }

    /// <summary>Reads from an offset. Returns fewer bytes than requested only at the end of the file.</summary>
    int Read(long offset, Span<byte> destination);

    void Write(long offset, ReadOnlySpan<byte> bytes);

    void Truncate(long lengthBytes);

    /// <exception cref="IOException">
    /// Written data may be lost even if a later flush succeeds. The file must not be used any more.
    /// </exception>
    void Flush();
}

/// <summary>Passes every call on to another disk. A subclass overrides the calls that it changes.</summary>
public abstract class DelegatingDisk(IDisk disk) : IDisk
{
    public string Describe(string name) => disk.Describe(name);

    public IReadOnlyList<string> List() => disk.List();

    public virtual IDiskFile Open(string name, long expectedBytes = 0) => disk.Open(name, expectedBytes);

    public virtual void Rename(string from, string to) => disk.Rename(from, to);

    public virtual void Delete(string name) => disk.Delete(name);
}
