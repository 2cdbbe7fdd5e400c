using System.Diagnostics;

namespace RaftTorture.Engine;

/// <summary>The exit codes of every program that runs a plan. They are Jepsen's.</summary>
public static class ExitCode
{
    public const int Valid = 0;
    public const int Invalid = 1;
    public const int Unknown = 2;
    public const int BadArguments = 254;
    public const int InternalError = 255;

    public static int Of(Validity validity) => validity switch
    {
        Validity.Valid => Valid,
        Validity.Unknown => Unknown,
        Validity.Invalid => Invalid,
        _ => throw new UnreachableException(),
    };

    /// <summary>
    /// The exit code of several runs. Invalid has precedence, so that a crash in one run does not hide a violation in another. Jepsen's <c>test-all</c> differs here.
    /// </summary>
    public static int OfBatch(IReadOnlyCollection<int> codes) =>
        codes.Contains(Invalid) ? Invalid : codes.DefaultIfEmpty(Unknown).Max();
}
