using RaftTorture.Docker.Disks;
using RaftTorture.Docker.Helper;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Nodes;
using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Disks;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker.Tests;

/// <summary>Tests third-party images, which have their own user and their own data path.</summary>
public sealed class VendorImageTests
{
    private const string Passwd = "root:x:0:0::/:/bin/sh\nstore:x:100:101::/:/bin/sh\n";
    private const string Groups = "root:x:0:\nstaff:x:50:\n";

    private static readonly CancellationToken None = CancellationToken.None;

    [TestCase("store", 100, 101)]
    [TestCase("100", 100, 101)]
    [TestCase("7", 7, 0)]
    [TestCase("store:staff", 100, 50)]
    [TestCase("7:8", 7, 8)]
    public void A_user_is_found_in_the_files_of_the_image(string user, int uid, int gid) =>
        Assert.That(ContainerUser.Resolve(user, Passwd, Groups), Is.EqualTo((uid, gid)));

    [TestCase("nobody", "has no user 'nobody'")]
    [TestCase("store:wheel", "has no group 'wheel'")]
    public void A_user_that_the_image_lacks_is_refused(string user, string message) =>
        Assert.That(() => ContainerUser.Resolve(user, Passwd, Groups), Throws.TypeOf<ClusterException>().With.Message.Contains(message));

    [Test, FullTier]
    public async Task A_restarted_node_finds_what_it_wrote_outside_its_disk_and_logs_each_line_once()
    {
        await using var rig = await Rig.OpenAsync(options => options);
        const string script = "echo started; test -e /left && exit 4; : > /left";

        int[] codes = [await rig.RunAsync(script), await rig.RunAsync(script)];

        Assert.That(codes, Is.EqualTo(new[] { 0, 4 }));
        Assert.That(File.ReadLines($"{rig.Folder}/node.log").Count(line => line == "started"), Is.EqualTo(2));
    }

    [Test, FullTier]
    public async Task A_non_root_user_can_write_to_the_configured_data_path_and_its_files_are_copied_back()
    {
        await using var rig = await Rig.OpenAsync(options =>
            options with { User = "1234", Data = new DataLayout("/srv/store"), DiskImages = options.RunDirectory, DiskBytes = 32 << 20 });

        Assert.That(await rig.RunAsync("test -O /srv/store && echo kept > /srv/store/file"), Is.Zero);
        await rig.World.DisposeAsync();

        Assert.That(File.ReadAllText($"{rig.Folder}/nodes/n1/data/file"), Is.EqualTo("kept\n"));
    }

    [Test, FullTier]
    public async Task Disk_faults_are_refused_until_a_node_has_written_to_its_disk()
    {
        await using var rig = await Rig.OpenAsync(options => options with { AttacksData = true });
        var process = await rig.LaunchAsync("sleep 1000");

        Assert.That(
            () => rig.World.VerifyDataAsync(None), Throws.TypeOf<ClusterException>().With.Message.StartsWith("no node has written"));
        await File.WriteAllTextAsync($"{process.DataPath}/log", "");
        Assert.That(() => rig.World.VerifyDataAsync(None), Throws.Nothing);
    }

    [Test, FullTier]
    public async Task The_helper_container_sees_and_erases_the_files_of_a_plain_volume()
    {
        await using var rig = await Rig.OpenAsync(options => options, withHelper: true);
        await rig.RunAsync("echo kept > /var/lib/raft/data/file");
        var disk = rig.World.DiskOf(rig.World.Endpoints[0]);
        var count = new CountFiles(await disk.OpenAsync(None));

        Assert.That(await rig.World.Kernel.AskAsync(count, None), Is.EqualTo(new FileCount(1, 5)));
        await disk.WipeAsync(None);
        Assert.That(await rig.World.Kernel.AskAsync(count, None), Is.EqualTo(new FileCount(0, 0)));
    }

    /// <summary>A world with one node, whose program is a shell.</summary>
    private sealed class Rig(TinyImage image) : IAsyncDisposable
    {
        private readonly TemporaryDirectory _directory = new();
        private NodeLog _log = null!;

        public DockerWorld World { get; private set; } = null!;

        public string Folder => _directory.Path;

        public static async Task<Rig> OpenAsync(Func<DockerWorldOptions, DockerWorldOptions> change, bool withHelper = false)
        {
            Require.Root();
            await RequireDocker.AsyncOnLinux();
            var image = await TinyImage.ImportAsync();
            var (rig, engine) = (new Rig(image), await ContainerEngine.ConnectAsync(None));
            IKernel kernel = withHelper ? await HelperContainer.StartAsync(engine, AgentProcess.InContainer(), None) : new OwnKernel();
            var options = new DockerWorldOptions { RunDirectory = rig.Folder, Image = image.Name, Nodes = ["n1"] };
            rig._log = new NodeLog($"{rig.Folder}/node.log");
            rig.World = new DockerWorld(engine, kernel, RunLabels.OfOwn($"test-{Guid.NewGuid():n}"), change(options));
            await rig.World.PrepareAsync(None);
            return rig;
        }

        public Task<INodeProcess> LaunchAsync(string script) =>
            World.LaunchAsync(World.Endpoints[0], new NodeLaunch(["/bin/sh", "-c"], [script]), isOtherVersion: false, _log, None);

        public async Task<int> RunAsync(string script) => await (await LaunchAsync(script)).Ended;

        public async ValueTask DisposeAsync()
        {
            await World.DisposeAsync();
            await image.DisposeAsync();
            _log.Dispose();
            _directory.Dispose();
        }
    }
}
