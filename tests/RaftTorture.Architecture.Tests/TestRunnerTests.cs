using RaftTorture.TestKit;

namespace RaftTorture.Architecture.Tests;

/// <summary>Runs <c>.ci/tests</c> in a temporary checkout, with a shell script in place of <c>dotnet test</c>.</summary>
[Platform("Linux"), FullTier]
public sealed class TestRunnerTests : ScriptFixture
{
    [OneTimeSetUp]
    public void NeedPython() => BeyondSdk.SkipUnlessOn("Python 3 and ps");

    [Test]
    public void An_interruption_stops_a_tool_that_a_test_started_in_its_own_session()
    {
        Write("RaftTorture.sln", "");
        Write("tests/RaftTorture.Fake.Tests/Fake.csproj", "");
        Write("dotnet.sh", "#!/bin/sh\nsetsid sh tool.sh $PPID &\nwait\n");
        Run("install", "-D", "dotnet.sh", "bin/dotnet");
        Write("tool.sh", """
            trap 'echo stopped > outcome; exit' TERM
            kill $1
            for i in $(seq 300); do sleep 0.1; done
            echo abandoned > outcome
            """);

        var (exitCode, _) = Run("python3", Path.Combine(Repository.Root.FullName, ".ci/tests"), "Fake");

        Assert.That(exitCode, Is.EqualTo(128 + 15));
        SpinWait.SpinUntil(() => new FileInfo(PathOf("outcome")) is { Exists: true, Length: > 0 }, Hang.Limit);
        Assert.That(File.ReadAllText(PathOf("outcome")), Is.EqualTo("stopped\n"));
    }
}
