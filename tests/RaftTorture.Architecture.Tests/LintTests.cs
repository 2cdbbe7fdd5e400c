using RaftTorture.TestKit;

namespace RaftTorture.Architecture.Tests;

/// <summary>Runs <c>.ci/lint</c> in a temporary checkout: each linter fails on a bad new file, and exempt files are skipped.</summary>
[Platform("Linux"), FullTier]
public sealed class LintTests : ScriptFixture
{
    private const string Untyped = "def double(x):\n    return 2 * x\n";

    private static readonly string LongText = new('x', 140);

    private static TestCaseData[] BadFiles =>
    [
        new("a.py", "import os\n", "F401"),
        new("a.py", $"# a {LongText}\n", "E501"),
        new("a.py", Untyped, "no-untyped-def"),
        new("tool", "#!/usr/bin/env python3\ncount: int = 'one'\n", "assignment"),
        new("a.js", "console.log(missing);\n", "no-undef"),
        new("tool", $"#!/usr/bin/env node\n// {LongText}\n", "max-len"),
        new("a b.sh", "#!/bin/sh\nrm $1\n", "SC2086"),
        new("tool", $"#!/usr/bin/env bash\n# {LongText}\n", "longer than 140 columns"),
    ];

    [OneTimeSetUp]
    public void NeedLinters() => BeyondSdk.SkipUnlessOn("flake8, mypy, shellcheck and npm");

    [SetUp]
    public void CreateCheckout()
    {
        Run("git", "init", "--quiet");
        Write("good.sh", "#!/bin/sh\necho good\n");
    }

    [TestCaseSource(nameof(BadFiles))]
    public void The_linter_rejects_a_new_file_that_has_a_problem(string name, string content, string complaint)
    {
        Write(name, content);

        var (exitCode, output) = Lint();

        Assert.That(exitCode, Is.EqualTo(1), output);
        Assert.That(output, Does.Contain(complaint).And.Contain("2 files linted, 1 with problems"));
    }

    [Test]
    public void The_linter_needs_no_type_annotations_in_tests_and_skips_an_exempt_file_that_was_changed()
    {
        Write("tests/double.py", Untyped);
        Write("harness/targets/tiny-raft/tiny_raft.py", "import os\n");

        Assert.That(Lint(), Is.EqualTo((0, "2 files linted, 0 with problems\n")));
    }

    [Test]
    public void The_linter_rejects_a_long_line_of_CSharp()
    {
        Write("A.cs", $"// {LongText}\n");

        var (exitCode, output) = Lint();

        Assert.That(exitCode, Is.EqualTo(1), output);
        Assert.That(output, Does.Contain("A.cs:1: a new or changed line must fit 140 columns"));
    }

    private (int ExitCode, string Output) Lint() => Run("bash", Path.Combine(Repository.Root.FullName, ".ci/lint"));
}
