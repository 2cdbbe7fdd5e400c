using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using RaftTorture.Linux.Clocks;
using RaftTorture.Running;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Clocks;

/// <summary>
/// Runs each program of <c>time-probes.c</c> natively and under the tracer, so that Linux itself defines the expected output.
/// </summary>
[Platform("Linux", Reason = "ptrace and seccomp are Linux's")]
public sealed partial class TimeProbeTests
{
    /// <summary>A probe measures time in units of 100 s under the tracer, and needs fewer than 50 of them.</summary>
    private const long UnitNs = 100_000_000_000, MaxUnits = 200;

    /// <summary>
    /// The environment variable with the compiled program, for the emulated machine of <see cref="Arm64Tests"/>, which has no compiler.
    /// </summary>
    internal const string ProgramVariable = "RAFTTORTURE_TIME_PROBES";

    private TemporaryDirectory _directory;
    private string _program;

    [OneTimeSetUp]
    public void SetUp()
    {
        Assume.That(Timekeeper.WhyMissing, Is.Null.Or.Not.Contain("x86-64"));
        Require.That(Timekeeper.WhyMissing is null, "ptrace");
        _directory = new TemporaryDirectory();
        _program = Environment.GetEnvironmentVariable(ProgramVariable) ?? Compile(_directory.Path, "gcc");
    }

    [OneTimeTearDown]
    public void TearDown() => _directory?.Dispose();

    [TestCaseSource(nameof(Cases))]
    public void A_program_behaves_the_same_with_and_without_the_tracer(string probe, ulong? seed)
    {
        using var native = Start([_program, "native", probe]);
        using var keeper = new Timekeeper { Seed = seed, WallOffsetNs = DateTimeOffset.UtcNow.ToUnixTimeSeconds() * 1_000_000_000 };
        using var traced = Start(keeper.Command([_program, "held", probe], Timekeeper.OffsetOfNow()));

        Assert.That(keeper.TryConnect(Hang.Limit), Is.True);
        for (var unit = 0; unit < MaxUnits && !keeper.HasEnded; unit++)
            keeper.Advance(UnitNs, Hang.Limit);
        keeper.Dispose();

        Assert.That(Output(traced), Is.EqualTo(Output(native)));
        Assert.That((native.ExitCode, traced.ExitCode), Is.EqualTo((0, 0)));
    }

    /// <returns>The path of the program.</returns>
    internal static string Compile(string directory, string compiler, params string[] flags)
    {
        Require.That(ExternalProgram.Locate(compiler) is not null, compiler);
        var program = Path.Combine(directory, "time-probes");
        using var process = Process.Start(compiler, [.. flags, "-pthread", "-o", program, Source(), "-lrt"]);
        process.WaitForExit();
        Assert.That(process.ExitCode, Is.Zero);
        return program;
    }

    private static IEnumerable<object?[]> Cases() =>
        from probe in Probes() from seed in Timekeeper.CanSeed ? [null, 1] : new ulong?[] { null } select new object?[] { probe, seed };

    private static IEnumerable<string> Probes() => ProbeName().Matches(File.ReadAllText(Source())).Select(match => match.Groups[1].Value);

    [GeneratedRegex(@"(?<!#define) (?:WAIT|PROBE)\((\w+)")]
    private static partial Regex ProbeName();

    internal static string Source([CallerFilePath] string file = "") => Path.Combine(Path.GetDirectoryName(file)!, "time-probes.c");

    private static Process Start(string[] command) =>
        Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true })!;

    private static string[] Output(Process process)
    {
        if (!process.WaitForExit(Hang.Limit))
            process.Kill(entireProcessTree: true);
        return process.StandardOutput.ReadToEnd().Split('\n');
    }
}
