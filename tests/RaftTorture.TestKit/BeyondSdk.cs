using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace RaftTorture.TestKit;

/// <summary>For tests that need more than the SDK: tools, root, a container engine, systems written by others.</summary>
public static class BeyondSdk
{
    private const string Variable = "RAFTTORTURE_FULL";

    internal static bool IsOn => Environment.GetEnvironmentVariable(Variable) == "1";

    internal static bool IsUnset => Environment.GetEnvironmentVariable(Variable) is null;

    /// <summary>The reason for skipping slow tests; null if they run.</summary>
    internal static string? WhyNotSlow => IsOn ? null : $"is slow: run it with {Variable}=1";

    /// <summary>Skips the test unless the variable is 1, as in the full tier. So <c>dotnet test</c> is the same everywhere.</summary>
    public static void SkipUnlessOn(string what)
    {
        if (!IsOn)
            Assert.Ignore($"needs {what}: run it with {Variable}=1");
    }

    /// <summary>Like <see cref="SkipUnlessOn"/>, but fails the test if the variable is 1 and this machine lacks what it needs.</summary>
    public static void Need(Func<bool> isThere, string what, string remedy)
    {
        SkipUnlessOn(what);
        if (!isThere())
            Assert.Fail($"needs {what}, and {Variable} is 1: {remedy}");
    }

    /// <summary>
    /// For what cannot be installed, such as a CPU architecture. If it is missing, the test is skipped, or fails in the full tier.
    /// </summary>
    public static void NeedMachine(bool isThere, string what)
    {
        if (!isThere && IsOn)
            Assert.Fail($"needs {what}, and {Variable} is 1");
        if (!isThere)
            Assert.Ignore($"needs {what}");
    }
}

/// <summary>A test or fixture that plain <c>dotnet test</c> skips.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SlowAttribute : NUnitAttribute, IApplyToTest
{
    public void ApplyToTest(Test test)
    {
        if (BeyondSdk.WhyNotSlow is { } reason)
            new IgnoreAttribute(reason).ApplyToTest(test);
    }
}

/// <summary>A test or fixture that needs more than the SDK, so that plain <c>dotnet test</c> skips it.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class FullTierAttribute : NUnitAttribute, IApplyToTest
{
    public void ApplyToTest(Test test)
    {
        if (!BeyondSdk.IsOn)
            new IgnoreAttribute("needs more than the SDK: run it with RAFTTORTURE_FULL=1").ApplyToTest(test);
    }
}

/// <summary>Removes the skipped tests of an assembly, because <c>dotnet test</c> prints six lines for each.</summary>
/// <remarks><c>.ci/run</c> sets the variable to 0 or 1, and so still counts them.</remarks>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class OmitSkippedTestsAttribute : NUnitAttribute, IApplyToTest
{
    public void ApplyToTest(Test test)
    {
        if (BeyondSdk.IsUnset)
            Prune(test);
    }

    private static void Prune(ITest suite)
    {
        foreach (var test in suite.Tests.ToList())
        {
            if (test.IsSuite)
                Prune(test);
            if (test.RunState == RunState.Ignored || test is { IsSuite: true, HasChildren: false, RunState: RunState.Runnable })
                suite.Tests.Remove(test);
        }
    }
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

/// <summary>A test of a main path that is slow, or needs more than the SDK. The quick tier runs it after <c>dotnet test</c>.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SmokeAttribute : CategoryAttribute;

/// <summary>A test that keeps all cores busy and must get far in a fixed time. <c>.ci/run</c> runs these last, one at a time.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class UsesAllCoresAttribute : CategoryAttribute;

/// <summary>How much work a long test does.</summary>
public static class TestSize
{
    /// <summary>The number of cases to run: all of them in the full tier, else a few.</summary>
    public static int Cases(int quick, int full) => BeyondSdk.IsOn ? full : quick;

    /// <summary>A test's own seed, plus RAFTTORTURE_FUZZ_SEED, which the nightly workflow sets to try other cases.</summary>
    public static ulong Seed(ulong own) =>
        ulong.TryParse(Environment.GetEnvironmentVariable("RAFTTORTURE_FUZZ_SEED"), out var added) ? unchecked(own + added) : own;

    /// <summary>Marks a case of a source like <see cref="SlowCaseAttribute"/>.</summary>
    public static TestCaseData Slow(this TestCaseData test) => BeyondSdk.WhyNotSlow is { } reason ? test.Ignore(reason) : test;

    /// <summary>Marks all but the first cases as slow.</summary>
    public static IEnumerable<TestCaseData> SlowAfter(this IEnumerable<TestCaseData> tests, int quick) =>
        tests.Select((test, index) => index < quick ? test : test.Slow());
}

/// <summary>Guards against hanging.</summary>
public static class Hang
{
    /// <summary>How long a test waits for something that must happen: far longer than a slow machine needs.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
}

/// <summary>For programs that a test sends signals to.</summary>
public static class DefaultSignals
{
    /// <summary>
    /// A command prefix that restores default signal handling. Tests may inherit an ignored SIGHUP from <c>nohup</c>, or an ignored SIGINT
    /// from a shell's background job.
    /// </summary>
    public static string[] Prefix => OperatingSystem.IsLinux() ? ["env", "--default-signal=HUP,INT"] : [];
}
