using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>Makes crashes unknown that crash points may have caused: a call that waits for the harness can fail with EINTR.</summary>
/// <remarks>The node is then missing, so a stall proves nothing either.</remarks>
internal static partial class InterruptedCalls
{
    public static IEnumerable<Verdict> Excuse(IReadOnlyList<Verdict> parts)
    {
        const string why = "a node failed with EINTR, which crash points can cause: install its signal handlers with SA_RESTART";
        var crashes = parts.SelectMany(part => part.NodeFailures ?? []).ToList();
        if (crashes is [] || !crashes.TrueForAll(crash => crash.Error is { } error && InterruptedCall().IsMatch(error)))
            return parts;
        return parts.Select(part => IsEffect(part) ? new(part.Checker, Validity.Unknown, why) : part);

        static bool IsEffect(Verdict part) => part is { NodeFailures: not null }
            or { Checker: LivenessVerdict.Name or LivenessVerdict.ProgressName, Validity: Validity.Invalid };
    }

    [GeneratedRegex(@"[Ii]nterrupted system call|\bEINTR\b")]
    private static partial Regex InterruptedCall();
}
