using System.Security.Cryptography;
using System.Text;
using RaftTorture.TestKit;

namespace RaftTorture.Architecture.Tests;

/// <summary>Runs <c>.ci/line-length</c> in a checkout that has no history, and one exempt line.</summary>
[Platform("Linux"), FullTier]
public sealed class LineLengthTests : ScriptFixture
{
    private const string Complaint = "a new or changed line must fit 140 columns: wrap it";

    private static readonly string OldLine = new('o', 150);

    [SetUp]
    public void CreateCheckout()
    {
        Run("git", "init", "--quiet");
        Write(".ci/line-length", File.ReadAllText(Path.Combine(Repository.Root.FullName, ".ci/line-length")));
        Write(".ci/long-lines", Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(OldLine)))[..8]);
    }

    [Test]
    public void An_old_long_line_and_a_new_line_of_140_characters_are_accepted() =>
        Assert.That(Check(OldLine, new string('é', 140)), Is.EqualTo((0, "")));

    [Test]
    public void A_new_line_of_141_characters_is_rejected() =>
        Assert.That(Check(OldLine, new string('n', 141)), Is.EqualTo((1, $"src/A.cs:2: {Complaint}\n")));

    [Test]
    public void An_old_long_line_that_was_changed_is_rejected() =>
        Assert.That(Check(OldLine + ";"), Is.EqualTo((1, $"src/A.cs:1: {Complaint}\n")));

    [Test]
    public void A_copy_of_an_old_long_line_is_rejected() =>
        Assert.That(Check(OldLine, OldLine), Is.EqualTo((1, $"src/A.cs:1: {Complaint}\nsrc/A.cs:2: {Complaint}\n")));

    private (int ExitCode, string Output) Check(params string[] lines)
    {
        Write("src/A.cs", string.Join('\n', lines));
        return Run("python3", ".ci/line-length");
    }
}
