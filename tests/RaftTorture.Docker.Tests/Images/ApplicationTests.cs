using System.Formats.Tar;
using RaftTorture.Docker.Images;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems.Reference;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Files;

namespace RaftTorture.Docker.Tests.Images;

public sealed class ApplicationTests
{
    [Test]
    public async Task Only_the_assembly_of_a_node_and_its_dependencies_are_copied_from_its_directory()
    {
        var node = Application.At(NodeBinary.Locate());

        var files = await FilesCopiedFrom(node);

        Assert.That(node.CommandIn("/app"), Is.EqualTo(new[] { "dotnet", "/app/RaftTorture.Node.dll" }));
        Assert.That(files, Is.SupersetOf(new[] { "app/RaftTorture.Node.dll", "app/RaftTorture.Raft.dll" }));
        Assert.That(files, Is.SupersetOf(new[] { "app/RaftTorture.Node.runtimeconfig.json", "app/RaftTorture.Node.deps.json" }));
        Assert.That(files, Does.Not.Contain("app/nunit.framework.dll"));
    }

    [Test]
    public async Task A_program_that_is_not_an_assembly_is_copied_with_its_whole_directory()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(Path.Combine(directory.Path, "etcd"), "");
        File.WriteAllText(Path.Combine(directory.Path, "etcd.conf"), "");
        var program = Application.At(Path.Combine(directory.Path, "etcd"));
        Assert.That(program.CommandIn("/app"), Is.EqualTo(new[] { "/app/etcd" }));
        Assert.That(await FilesCopiedFrom(program), Does.Contain("app/etcd.conf"));
    }

    [Test]
    public async Task A_self_contained_program_starts_by_its_executable_and_brings_its_runtime()
    {
        using var directory = new TemporaryDirectory();
        var program = SelfContained(directory.Path, "linux-x64").For("linux-x64", archive: null);
        Assert.That(program.CommandIn("/app"), Is.EqualTo(new[] { "/app/node" }));
        Assert.That(await FilesCopiedFrom(program), Is.SupersetOf(new[] { "app/node", "app/libcoreclr.so" }));
    }

    [Test]
    public void An_engine_of_another_platform_gets_the_program_from_the_archive_for_it()
    {
        using TemporaryDirectory mac = new(), linux = new();
        var (own, other) = (SelfContained(mac.Path, "osx-arm64"), SelfContained(linux.Path, "linux-arm64"));

        Assert.That(own.For("linux-arm64", linux.Path), Is.EqualTo(other));
        Assert.That(() => own.For("linux-arm64", null), Throws.Exception.With.Message.Contains("unpack raft-torture-linux-arm64.tar.gz"));
        Assert.That(() => own.For("linux-x64", linux.Path),
            Throws.Exception.With.Message.Contains($"{linux.Path} does not contain that build"));
    }

    private static Application SelfContained(string directory, string platform)
    {
        foreach (var file in new[] { "node", "node.dll", "libcoreclr.so" })
            File.WriteAllText(Path.Combine(directory, file), "");
        File.WriteAllText(Path.Combine(directory, "node.runtimeconfig.json"), """{"runtimeOptions": {"includedFrameworks": []}}""");
        File.WriteAllText(Path.Combine(directory, "node.deps.json"), $$"""
            { "runtimeTarget": { "name": ".NETCoreApp,Version=v10.0/{{platform}}" },
              "targets": { "target": { "runtimepack": { "native": { "libcoreclr.so": { } } } } } }
            """);
        return Application.At(Path.Combine(directory, "node"));
    }

    [Test]
    public void The_error_for_a_missing_program_names_its_path() =>
        Assert.That(() => Application.At("/no/such.dll"), Throws.TypeOf<ClusterException>().With.Message.Contains("/no/such.dll is missing"));

    [Test]
    public void Tools_that_are_missing_are_named_with_the_command_that_installs_them() =>
        Assert.That(
            () => HelperTools.Demand(program => program is not ("nft" or "tc" or "ss")),
            Throws.TypeOf<ClusterException>().With.Message.Contains("needs nft, tc, ss")
                .And.Message.Contains("--no-install-recommends nftables iproute2"));

    /// <remarks>Otherwise each build of the tests would produce a new image.</remarks>
    [Test]
    public async Task The_agent_of_the_test_package_is_copied_without_the_files_of_the_tests()
    {
        using var directory = new TemporaryDirectory();
        foreach (var file in Directory.GetFiles(AppContext.BaseDirectory, "*.dll").Append(Application.OfTests))
            File.WriteAllText(Path.Combine(directory.Path, Path.GetFileName(file)), "");

        var files = await FilesCopiedFrom(Application.At(Path.Combine(directory.Path, Application.OfTests)));

        Assert.That(files, Is.SupersetOf(new[] { $"app/{Application.OfTests}", "app/RaftTorture.Testing.runtimeconfig.json" }));
        Assert.That(files, Has.Count.EqualTo(6));
    }

    private static async Task<List<string>> FilesCopiedFrom(Application application)
    {
        var tree = new FileTree();
        application.AddTo(tree, "/app");
        await using var reader = new TarReader(await tree.PackAsync(CancellationToken.None));
        var files = new List<string>();
        while (await reader.GetNextEntryAsync() is { } entry)
            files.Add(entry.Name);
        return files;
    }
}
