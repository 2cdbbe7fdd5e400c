using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace RaftTorture.TestKit;

/// <summary>For tests that need more than the SDK: tools, root, a container engine, systems written by others.</summary>
public static class BeyondSdk
{
    private const string Variable = "RAFTTORTURE_REQUIRE_ALL";
    private const string NightlyVariable = "RAFTTORTURE_NIGHTLY";

    internal static bool IsOn => Environment.GetEnvironmentVariable(Variable) == "1";

    internal static bool IsNightly => Environment.GetEnvironmentVariable(NightlyVariable) == "1";

    /// <summary>Null if slow tests run.</summary>
    internal static string? WhyNotSlow => IsOn ? null : $"is slow: run it with {Variable}=1";

    /// <summary>Null if nightly tests run.</summary>
    internal static string? WhyNotNightly => IsNightly ? null : $"is for the nightly run: run it with {NightlyVariable}=1";

    /// <summary>Skips the test unless the variable is 1, as it is in CI. So <c>dotnet test</c> takes the same few minutes on every machine.</summary>
    public static void SkipUnlessOn(string what)
    {
        if (!IsOn)
            Assert.Ignore($"needs {what}: run it with {Variable}=1");
    }

    /// <summary>The same, and fails the test if the variable is 1 and this machine lacks what it needs.</summary>
    public static void Need(Func<bool> isThere, string what, string remedy)
    {
        SkipUnlessOn(what);
        if (!isThere())
            Assert.Fail($"needs {what}, and {Variable} is 1: {remedy}");
    }

    /// <summary>For what nobody installs, such as an architecture: skips the test where it is missing, and fails it if the variable is 1.</summary>
    public static void NeedMachine(bool isThere, string what)
    {
        if (!isThere && IsOn)
            Assert.Fail($"needs {what}, and {Variable} is 1");
        if (!isThere)
            Assert.Ignore($"needs {what}");
    }

    /// <summary>Shells let what they start in the background ignore Ctrl-C, and so would all that a test starts.</summary>
    public static void NeedInterrupts()
    {
        const ulong sigInt = 1 << 1;
        var ignored = OperatingSystem.IsLinux()
            ? File.ReadLines("/proc/self/status").Single(line => line.StartsWith("SigIgn:", StringComparison.Ordinal))[7..].Trim()
            : "0";
        NeedMachine((Convert.ToUInt64(ignored, 16) & sigInt) == 0, "Ctrl-C, which shells take from what runs in the background");
    }
}

/// <summary>A test or fixture that CI runs, but plain <c>dotnet test</c> does not.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public class SlowAttribute : NUnitAttribute, IApplyToTest
{
    private protected virtual string? WhySkipped => BeyondSdk.WhyNotSlow;

    public void ApplyToTest(Test test)
    {
        if (WhySkipped is { } reason)
            new IgnoreAttribute(reason).ApplyToTest(test);
    }
}

/// <summary>A test or fixture that only the nightly workflow runs.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class NightlyAttribute : SlowAttribute
{
    private protected override string? WhySkipped => BeyondSdk.WhyNotNightly;
}

/// <summary>One case of a test that is <see cref="SlowAttribute">slow</see>, while its other cases run everywhere.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class SlowCaseAttribute : TestCaseAttribute
{
    public SlowCaseAttribute(params object?[] arguments)
        : base(arguments)
    {
        if (BeyondSdk.WhyNotSlow is { } reason)
            IgnoreReason = reason;
    }
}

/// <summary>One case of a test that only the nightly workflow runs.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class NightlyCaseAttribute : TestCaseAttribute
{
    public NightlyCaseAttribute(params object?[] arguments)
        : base(arguments)
    {
        if (BeyondSdk.WhyNotNightly is { } reason)
            IgnoreReason = reason;
    }
}

/// <summary>How much work a long test does.</summary>
public static class TestSize
{
    /// <summary>The number of cases to run: all of them in the nightly run, else a few.</summary>
    public static int Cases(int quick, int full) => BeyondSdk.IsNightly ? full : quick;

    /// <summary>A test's own seed, plus RAFTTORTURE_FUZZ_SEED in the nightly run, so that each night has other cases.</summary>
    public static ulong Seed(ulong own) =>
        BeyondSdk.IsNightly && ulong.TryParse(Environment.GetEnvironmentVariable("RAFTTORTURE_FUZZ_SEED"), out var added)
            ? unchecked(own + added)
            : own;

    /// <summary>Marks a case of a source like <see cref="SlowCaseAttribute"/>.</summary>
    public static TestCaseData Slow(this TestCaseData test) => BeyondSdk.WhyNotSlow is { } reason ? test.Ignore(reason) : test;

    /// <summary>Leaves the first cases to every run, and marks the others as slow.</summary>
    public static IEnumerable<TestCaseData> SlowAfter(this IEnumerable<TestCaseData> tests, int quick) =>
        tests.Select((test, index) => index < quick ? test : test.Slow());
}

/// <summary>Guards against hanging.</summary>
public static class Hang
{
    /// <summary>How long a test waits for something that must happen: far longer than a slow machine needs.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
}
