namespace RaftTorture.Systems;

/// <summary>
/// Detects that a system rejects all writes for lack of space. Some stores require more free space than the test disks have.
/// </summary>
internal sealed partial class SpaceShortage
{
    /// <summary>A few refusals prove nothing, because gRPC reports a rate limit with the same status.</summary>
    public const int MinRefusals = 10;

    private int _refusals;
    private volatile bool _hasWritten;
    private volatile string? _refusal;

    /// <summary>The error of a write that reports a lack of space; null if there were few, or if any write has succeeded.</summary>
    public string? Refusal => _hasWritten ? null : _refusal;

    /// <summary>Whether a log line or a response has ENOSPC, by its name or by its text.</summary>
    public static bool HasEnospc(string text) => Enospc().IsMatch(text);

    public void Record(Operation operation, Completion completion)
    {
        if (_hasWritten || operation.F == Functions.Read)
            return;
        var error = (completion as Completion.Fail)?.Error ?? (completion as Completion.Unknown)?.Error;
        if (error is null)
            _hasWritten = true;
        else if ((HasEnospc(error) || Status().IsMatch(error)) && Interlocked.Increment(ref _refusals) == MinRefusals)
            _refusal = error;
    }

    [GeneratedRegex("ENOSPC|no space left on device", RegexOptions.IgnoreCase)]
    private static partial Regex Enospc();

    /// <summary>Matches 507 only as a status, because a body may have it as an index.</summary>
    [GeneratedRegex(@"(^|answer |HTTP )507\b|Insufficient Storage|RESOURCE_?EXHAUSTED", RegexOptions.IgnoreCase)]
    private static partial Regex Status();
}
