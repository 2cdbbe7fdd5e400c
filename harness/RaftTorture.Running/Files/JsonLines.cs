using System.Text;
using System.Text.Json;

namespace RaftTorture.Running.Files;

/// <summary>Reads and appends to files with one JSON object per line, even if their writer was killed.</summary>
public static class JsonLines
{
    /// <summary>Opens a file to append to it. An incomplete last line, left by a killed process, is removed.</summary>
    public static JsonLineWriter<T> Continue<T>(string path)
    {
        if (File.Exists(path))
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite);
            var bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            file.SetLength(bytes.AsSpan().LastIndexOf((byte)'\n') + 1);
        }

        return new JsonLineWriter<T>(path, FileMode.Append);
    }

    /// <summary>
    /// Reads all complete lines. An incomplete last line, left by a killed process, is skipped, even if an editor has added a line break to it since.
    /// </summary>
    /// <param name="notice">Receives a message about a skipped line.</param>
    /// <exception cref="JsonException">A line is not such an object. The message has the file and the line.</exception>
    public static IReadOnlyList<T> Read<T>(string path, Action<string>? notice)
    {
        var found = TextFile.Find(path);
        if (!File.Exists(found))
            return [];
        var lines = TextFile.Read(found).TrimEnd('\n', '\r').Split('\n');
        if (IsIncomplete(lines[^1]))
        {
            lines = lines[..^1];
            notice?.Invoke($"{path} ends in an incomplete line, which was ignored: the disk was full, or the harness was killed");
        }

        return [.. lines.Index().Where(line => !string.IsNullOrWhiteSpace(line.Item)).Select(line => Parse<T>(path, line.Index + 1, line.Item))];
    }

    private static T Parse<T>(string path, int lineNumber, string line)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(line, RunJson.Line) ?? throw new JsonException("a null");
        }
        catch (JsonException damage)
        {
            throw DamagedFile.At(path, lineNumber, damage);
        }
    }

    /// <summary>True if more text could complete the line to a JSON object. Otherwise the line is damaged, which a kill does not explain.</summary>
    public static bool IsIncomplete(string line)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(line), isFinalBlock: false, state: default);
        try
        {
            return line.Length > 0 && !(reader.Read() && reader.TrySkip());
        }
        catch (JsonException)
        {
            return false;
        }
    }
}

/// <summary>Writes one JSON object per line, unbuffered. Use it for at most a few events per second.</summary>
public sealed class JsonLineWriter<T>(string path, FileMode mode = FileMode.CreateNew) : IDisposable
{
    private readonly FileStream _file = new(path, mode, FileAccess.Write, FileShare.Read, bufferSize: 0);

    public void Append(T item) => _file.Write([.. JsonSerializer.SerializeToUtf8Bytes(item, RunJson.Line), (byte)'\n']);

    public void Dispose() => _file.Dispose();
}

/// <summary>Describes damage to a file of a run by file, line and byte, and not by the .NET types that were expected.</summary>
internal static class DamagedFile
{
    /// <param name="line">Counted from 1.</param>
    public static JsonException At(string path, long line, JsonException damage)
    {
        var field = damage.Path is null or "$" ? "" : $" ({damage.Path})";
        return new JsonException($"{path}, line {line}: damaged at byte {(damage.BytePositionInLine ?? 0) + 1}{field}", damage);
    }
}
