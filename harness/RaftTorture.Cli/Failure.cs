using System.Net.Sockets;
using System.Text.Json;
using RaftTorture.Checking.Histories;
using RaftTorture.Linux;
using RaftTorture.Reporting.Markup;
using RaftTorture.Running.Clusters;

namespace RaftTorture.Cli;

/// <summary>Prints what went wrong. A problem that the user can solve is one line, without a stack trace.</summary>
public static class Failure
{
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public static int Report(Exception failure, TextWriter error)
    {
        switch (failure)
        {
            case PlanException:
                Say(failure.Message, error);
                return ExitCode.BadArguments;
            case var _ when FullDisk.IsCause(failure):
                Say($"the verdict is unknown: {failure.Message}", error);
                return ExitCode.Unknown;
            case KernelException:
            case ClusterException or IOException or SocketException or UnauthorizedAccessException or HistoryFormatException or JsonException:
                Say(failure.Message, error);
                return ExitCode.InternalError;
            case OperationCanceledException when Interrupt.HasHappened:
                Say("interrupted before there was a result", error);
                return ExitCode.Unknown;
            case var _ when IsOutOfMemory(failure):
                Say("there is not enough memory", error);
                return ExitCode.InternalError;
            default:
                Say($"this is a bug in raft-torture, please report it: {failure}", error);
                return ExitCode.InternalError;
        }
    }

    /// <summary>Whether the process ran out of memory, also if that is wrapped by parallel work or a type initializer.</summary>
    public static bool IsOutOfMemory(Exception failure) => failure is OutOfMemoryException || (failure.InnerException is { } inner && IsOutOfMemory(inner));

    public static void Say(string problems, TextWriter error)
    {
        foreach (var line in problems.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            error.WriteLine($"raft-torture: {VisibleText.Sentence(OwnProgram.InHints(line.TrimEnd()))}");
    }
}

/// <summary>
/// Prints the problems of a command's runs. A failed cleanup may leave something on the machine, so it also affects the exit code.
/// </summary>
internal sealed class RunProblems(TextWriter error)
{
    private readonly List<int> _codes = [];

    /// <summary>A run that reports here, with its directory in a store.</summary>
    public TestRun TestRunOf(Plan plan, string store) =>
        TestRunOf(plan, () => RunDirectory.CreateNext(store, plan.Name));

    /// <summary>A run that reports here.</summary>
    public TestRun TestRunOf(Plan plan, Func<RunDirectory> createDirectory) => new(plan, createDirectory)
    {
        Program = OwnProgram.ToType(),
        Warn = Warn,
        CleanupFailed = failure => _codes.Add(Report(failure)),
    };

    public void Warn(string problem) => Failure.Say(problem, error);

    /// <summary>Prints the standard error of a run in another process.</summary>
    public void PassOn(string errors) => error.Write(errors);

    /// <inheritdoc cref="Failure.Report"/>
    public int Report(Exception failure) => Failure.Report(failure, error);

    /// <summary>
    /// The exit code for a verdict. After a failed cleanup it is that of an internal error, unless the verdict is invalid.
    /// </summary>
    public int ExitCodeOf(Validity validity) => ExitCode.OfBatch([ExitCode.Of(validity), .. _codes]);
}
