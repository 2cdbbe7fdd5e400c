namespace RaftTorture.Engine.Campaigns;

/// <summary>
/// Deletes the files of a validation's cases that explain nothing, so that a long night needs no more disk than a short one.
/// </summary>
/// <param name="warn">Receives a line if a file cannot be deleted.</param>
internal sealed class CaseFiles(Action<string> warn)
{
    /// <summary>How many real-time tests with the same result keep their files. That is one of each cluster size.</summary>
    private const int Examples = 3;

    private readonly Dictionary<(Validity, string? Signature), int> _runs = [];

    /// <summary>
    /// Removes the node data of a case without a finding, and all files of a real-time test that adds nothing to earlier ones.
    /// </summary>
    /// <returns>The result, without its directory if that is gone.</returns>
    public CaseResult Prune(CampaignCase each, CaseResult result, string path)
    {
        var hasFailed = !each.IsOnBaseline && (result.Validity == Validity.Invalid || result.Occurrences.Any());
        var isExample = each is not { Method: Method.Run, Known: null } || Count(result) <= Examples;
        if (!hasFailed || !isExample)
            NodeData.Delete(path, warn);
        if (isExample || hasFailed || result.IsHarnessFailure || result.IsInconclusive)
            return result;
        FileErrors.Try(() => Directory.Delete(path, recursive: true), why => warn($"the files of a test could not be deleted: {why}"));
        return result with { Directory = null };
    }

    private int Count(CaseResult result)
    {
        lock (_runs)
            return _runs[(result.Validity, result.Signature)] = _runs.GetValueOrDefault((result.Validity, result.Signature)) + 1;
    }
}
