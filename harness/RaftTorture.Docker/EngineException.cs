using System.Text.Json;

namespace RaftTorture.Docker;

/// <summary>The container engine cannot be reached or used. The message is one line that says what to do. For a request that it refuses, see <see cref="DockerApiException"/>.</summary>
internal sealed class EngineException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>Recognises exceptions of the engine, and turns them into messages for users.</summary>
internal static class EngineFailure
{
    private const int LongestLine = 500;

    /// <summary>Whether the engine refused a request, did not answer, or answered with something unreadable.</summary>
    public static bool IsOfEngine(this Exception failure) =>
        failure is EngineException or DockerApiException or DockerConfigurationException or HttpRequestException or IOException or JsonException;

    /// <summary>The engine's message on one line, without the text that the library adds.</summary>
    public static string InOneLine(this Exception failure)
    {
        var words = failure switch
        {
            DockerApiException refusal => MessageIn(refusal.ResponseBody) ?? $"the container engine answered {(int)refusal.StatusCode} {refusal.ResponseBody}",
            JsonException => $"the container engine's answer cannot be read: {failure.Message}",
            _ => failure.Message,
        };
        var line = string.Join(' ', words.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return line.Length <= LongestLine ? line : line[..LongestLine] + "...";
    }

    private static string? MessageIn(string? body)
    {
        try
        {
            using var answer = JsonDocument.Parse(body ?? "");
            return answer.RootElement.TryGetProperty("message", out var message) && message.GetString() is { Length: > 0 } words ? words : null;
        }
        catch (Exception other) when (other is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}

/// <summary>Follows the build, import or pull of an image. The library reports errors as progress messages and does not throw them.</summary>
/// <remarks>This does not use <see cref="Progress{T}"/>, because that may report after the work has ended.</remarks>
internal sealed class ImageProgress : IProgress<JSONMessage>
{
    private string? _error;

    public void Report(JSONMessage value) => _error ??= value.Error?.Message;

    /// <exception cref="EngineException">The work failed; the message is the engine's.</exception>
    public static async Task FollowAsync(Func<ImageProgress, Task> workAsync)
    {
        var progress = new ImageProgress();
        await workAsync(progress);
        if (progress._error is { } error)
            throw new EngineException(new EngineException(error).InOneLine());
    }
}
