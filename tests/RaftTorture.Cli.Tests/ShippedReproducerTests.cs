using RaftTorture.Campaigns;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;

namespace RaftTorture.Cli.Tests;

/// <summary>The reproducers of known bugs that come with the tool.</summary>
public class ShippedReproducerTests
{
    /// <summary>NuGet warns of a path of over 200 characters, with the package's name, version and folders.</summary>
    private const int MaxNameLength = 90;

    [Test]
    public void Every_file_is_read_and_is_named_after_its_id_or_the_beginning_of_a_long_one()
    {
        var folders = Directory.GetDirectories(Path.Combine(AppContext.BaseDirectory, "share", "reproducers"));

        var ids = folders.SelectMany(folder => IdsOf(Path.GetFileName(folder))).ToList();

        var names = folders.SelectMany(folder => Directory.GetFiles(folder).Order(StringComparer.Ordinal))
            .Select(file => Path.GetFileNameWithoutExtension(file)).ToList();
        Assert.That(names, Has.Count.EqualTo(ids.Count).And.Not.Empty.And.All.Length.AtMost(MaxNameLength));
        Assert.That(ids.Zip(names, (id, name) => id.Length > MaxNameLength ? id[..name.Length] : id), Is.EqualTo(names));
    }

    [TestCase("hashicorp-raft/hashicorp-raft.yaml", true)]
    [TestCase("ovsdb@/opt/ovs/ovsdb-server", true)]
    [TestCase("my-raft.yaml", false)]
    public void Reproducers_are_found_by_the_name_of_the_system(string system, bool isFound) =>
        Assert.That(IdsOf(system).Contains("deposed-read"), Is.EqualTo(isFound));

    private static IEnumerable<string> IdsOf(string system) =>
        ReproducerFiles.ReadShipped(Validation.Create("test", system, "netns", 10, [Method.Rules])).Select(finding => finding.Id);
}
