using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Lockstep;

/// <summary>Makes the crashes and stalls unknown that the tracer may have caused by refusing io_uring. Wrong data stay a finding.</summary>
internal static partial class RingVerdict
{
    public const string Name = "io-uring";

    /// <summary>The part of a trial's verdict that <see cref="Excuse"/> takes out again; null if no node has asked for io_uring.</summary>
    /// <param name="node">A node that was refused, and was not seen to fall back; null if there is none.</param>
    public static Verdict? Create(string? node, bool hasFallback)
    {
        if (node is not null)
            return new(Name, Validity.Unknown, WhyNotTested(node));
        return hasFallback ? new(Name, Validity.Valid, WhyNotTested("a node")) : null;
    }

    /// <remarks>A node may also keep the error, and fail much later. Then only the text of its crash shows the cause.</remarks>
    public static IReadOnlyList<Verdict> Excuse(IReadOnlyList<Verdict> parts)
    {
        if (parts.FirstOrDefault(part => part.Checker == Name) is not { } ring)
            return parts;
        var crashes = parts.SelectMany(part => part.NodeFailures ?? []);
        var isCause = ring.Validity == Validity.Unknown || crashes.Any(crash => RefusalText().IsMatch(crash.Error ?? ""));
        if (!isCause || !parts.Any(IsEffect))
            return [.. parts.Where(part => part.Checker != Name)];
        var unknown = ring with { Validity = Validity.Unknown };
        return [unknown, .. parts.Where(part => part.Checker != Name).Select(part => IsEffect(part) ? Explain(part) : part)];

        static Verdict Explain(Verdict part) => new(part.Checker, Validity.Unknown, $"after io_uring was refused, {part.Summary}");
    }

    private static string WhyNotTested(string node) =>
        $"{node} seems to need io_uring, which lockstep refuses (select another I/O back end)";

    private static bool IsEffect(Verdict part) => part is
    {
        Validity: Validity.Invalid, Checker: ProcessesVerdict.Name or LogsVerdict.Name or LivenessVerdict.Name or RuleOutcome.Restart,
    };

    [GeneratedRegex(@"io.?uring|\bENOSYS\b|function not implemented", RegexOptions.IgnoreCase)]
    private static partial Regex RefusalText();
}
