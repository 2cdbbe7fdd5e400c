using System.Text;
using RaftTorture.Checking.Formats;

namespace RaftTorture.Running.Files;

/// <summary>
/// Reads text files in UTF-8, or in the encoding of their byte-order mark, compressed with gzip or not. A line may have 32 MiB.
/// </summary>
public static class TextFile
{
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <returns>The path itself, or that of the same file with <c>.gz</c> if only that one exists.</returns>
    public static string Find(string path) => !File.Exists(path) && File.Exists($"{path}.gz") ? $"{path}.gz" : path;

    /// <param name="maxMebibytes">The limit of its size after unpacking; null for none.</param>
    /// <exception cref="PlanException">The file is not text, or is too large: file, line and reason.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not read the file.</exception>
    public static string Read(string path, int? maxMebibytes = null)
    {
        using var file = File.OpenRead(path);
        var lines = new LineReader(TextDecoder.Open(file, out _));
        var text = new StringBuilder();
        try
        {
            while (lines.TryRead(out var line))
            {
                text.Append(Strict.GetString(line)).Append(lines.HasNewline ? "\n" : "");
                if (text.Length > (long?)maxMebibytes << 20)
                    throw new PlanException($"{path} is larger than the limit of {maxMebibytes} MiB");
            }

            return text.ToString();
        }
        catch (DecoderFallbackException damage)
        {
            throw new PlanException($"{path}, line {lines.LineNumber}: this is not valid UTF-8: save the file in that encoding", damage);
        }
        catch (HistoryFormatException damage)
        {
            throw new PlanException($"{path}, line {damage.LineNumber}: {damage.Reason}", damage);
        }
    }

    /// <summary>Reads a long file line by line. Invalid characters are replaced.</summary>
    /// <exception cref="IOException">The file cannot be read, is damaged, or has a line that is too long.</exception>
    public static IEnumerable<string> Lines(string path)
    {
        using var file = File.OpenRead(path);
        var lines = new LineReader(TextDecoder.Open(file, out _));
        while (Next() is { } line)
            yield return line;

        string? Next()
        {
            try
            {
                return lines.TryRead(out var line) ? Encoding.UTF8.GetString(line.TrimEnd((byte)'\r')) : null;
            }
            catch (HistoryFormatException damage)
            {
                throw new IOException($"{path}, line {damage.LineNumber}: {damage.Reason}", damage);
            }
        }
    }
}
