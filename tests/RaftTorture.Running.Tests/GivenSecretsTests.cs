using System.Collections.Immutable;
using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Running.Tests;

/// <summary>In each example, § stands for a secret.</summary>
public sealed class GivenSecretsTests
{
    [TestCase("--token=§ --id 1", "hunter2")]
    [TestCase("--password § --tls-key {data}/key.pem", "a'b")]
    [TestCase("--store=postgres://u:§@db/x", "p&ss")]
    [TestCase("--join § --peer n2", "madeup7Qx9Lm2")]
    public void A_secret_argument_is_stored_as_a_reference_and_restored_for_the_node(string line, string secret)
    {
        ImmutableArray<string> given = [.. line.Replace("§", secret).Split(' ')];

        var hidden = GivenSecrets.Hide(given);

        Assert.That(Regex.Replace(string.Join(' ', hidden), @"\$\{RAFTTORTURE_SECRET_\d+\}", "§"), Is.EqualTo(line));
        Assert.That(GivenSecrets.Hide(hidden), Is.EqualTo(hidden));
        Assert.That(GivenSecrets.Hide(given), Is.EqualTo(hidden));
        Assert.That(GivenSecrets.Reveal(hidden), Is.EqualTo(given));
    }

    [TestCase("validate a.yaml --node-arg=--token=§ --budget 5")]
    [TestCase("validate --node-arg --password --rate 5 --node-arg § a.yaml")]
    public void A_secret_among_the_node_arguments_of_a_command_is_replaced_by_a_reference(string line)
    {
        var hidden = string.Join(' ', GivenSecrets.HideInFlags(line.Replace("§", "hunter2").Split(' ')));

        Assert.That(Regex.Replace(hidden, @"\$\{RAFTTORTURE_SECRET_\d+\}", "§"), Is.EqualTo(line));
    }

    [Test]
    public void A_reference_to_a_missing_variable_is_refused_with_its_name() => Assert.That(
        () => GivenSecrets.Reveal(["--token=${RAFTTORTURE_SECRET_99}"]),
        Throws.TypeOf<PlanException>().With.Message.Contains("set RAFTTORTURE_SECRET_99"));
}
