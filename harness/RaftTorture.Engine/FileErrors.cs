using System.Text.Json;

namespace RaftTorture.Engine;

/// <summary>What becomes of a file that cannot be read or written: a refusal, a warning, or nothing.</summary>
public static class FileErrors
{
    /// <summary>Reads a file that the user has named, so that a failure is a wrong argument and not an internal error.</summary>
    /// <param name="problem">The start of the message, which the cause follows.</param>
    /// <exception cref="PlanException">The file cannot be read.</exception>
    public static string ReadOrRefuse(string path, string problem)
    {
        try
        {
            return YamlFile.Read(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new PlanException($"{problem}: {failure.Message}", failure);
        }
    }

    /// <summary>Changes a file that the verdict does not depend on, so that a failure is only a warning.</summary>
    public static void Try(Action change, Action<string> warn)
    {
        try
        {
            change();
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            warn(refused.Message);
        }
    }

    /// <summary>Returns null for JSON that is damaged.</summary>
    internal static T? OrNull<T>(Func<T?> parse)
        where T : class
    {
        try
        {
            return parse();
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
