namespace RaftTorture.Running.Clusters;

/// <summary>The connection of one process to the system under test. Performs one operation at a time.</summary>
public interface IClient : IAsyncDisposable
{
    /// <summary>
    /// The node that sent the last response, possibly after redirects; null if the client knows only the node that it connects to.
    /// </summary>
    string? AnsweredBy => null;

    /// <summary>The last response, if the rules of a target file interpreted it; otherwise null.</summary>
    internal RawAnswer? LastAnswer => null;

    /// <summary>
    /// Performs one operation. <see cref="Completion.Fail"/> is allowed only if the operation certainly never takes effect. When
    /// <paramref name="deadline"/> is cancelled, the outcome is <see cref="Completion.Unknown"/>.
    /// </summary>
    Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline);
}

/// <summary>An HTTP response as it was received.</summary>
/// <param name="RuleLine">The line of the target file with the rule that matched; null if none did.</param>
internal sealed record RawAnswer(int Status, string Body, long? RuleLine);
