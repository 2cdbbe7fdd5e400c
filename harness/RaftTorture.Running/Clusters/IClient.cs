using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Running.Clusters;

/// <summary>The connection of one process to the system under test. Performs one operation at a time.</summary>
public interface IClient : IAsyncDisposable
{
    /// <summary>The node that gave the last answer, which redirects may have led to; null if the client knows only the one that it connects to.</summary>
    string? AnsweredBy => null;

    /// <summary>The last answer, if rules of a target file have interpreted it; otherwise null.</summary>
    internal RawAnswer? LastAnswer => null;

    /// <summary>
    /// Performs one operation. <see cref="Completion.Fail"/> is allowed only if the operation certainly never takes effect. When
    /// <paramref name="deadline"/> is cancelled, the outcome is <see cref="Completion.Unknown"/>.
    /// </summary>
    Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline);
}

/// <summary>An HTTP answer as it came.</summary>
/// <param name="RuleLine">The line of the target file with the rule that matched; null if none did.</param>
internal sealed record RawAnswer(int Status, string Body, long? RuleLine);
