namespace RaftTorture.Running.Files;

/// <summary>Writes to a temporary name first and then renames the file, so that readers never see a partial file.</summary>
public static class AtomicFile
{
    public static void Write(string path, string text) => Write(path, [text]);

    /// <param name="text">The content in pieces, because it may be long.</param>
    /// <param name="beforeRename">Receives the path of the complete temporary file. If it throws, nothing is replaced.</param>
    public static void Write(string path, IEnumerable<string> text, Action<string>? beforeRename = null)
    {
        // The name is random, because the user may have a file such as summary.md.draft.
        var draft = Path.Combine(Path.GetDirectoryName(path) ?? "", $"{Guid.NewGuid():n}.draft");
        try
        {
            using (var file = new StreamWriter(draft))
            {
                foreach (var piece in text)
                    file.Write(piece);
            }

            beforeRename?.Invoke(draft);
            File.Move(draft, path, overwrite: true);
        }
        catch
        {
            File.Delete(draft); // On a full disk the next file may need its space.
            throw;
        }
    }
}
