using System.Diagnostics;
using RaftTorture.Linux.Containers;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests;

/// <summary>Tests the container runtime without an engine, on an image whose only program creates a socket and prints the result.</summary>
[Platform("Linux"), FullTier]
public sealed class ContainerRuntimeTests
{
    private const string Probe = """
        #include <stdio.h>
        #include <sys/socket.h>
        #include <sys/syscall.h>
        #include <unistd.h>
        int main(void) {
            if (FAMILY == AF_UNSPEC && syscall(SYS_io_uring_setup, 0, 0) < 0) perror("io_uring");
            else if (socket(FAMILY, SOCK_SEQPACKET, 0) < 0) perror("socket");
            else fputs("socket: created\n", stderr);
        }
        """;

    private TemporaryDirectory _directory;

    private string Image => $"{_directory.Path}/image";

    [OneTimeSetUp]
    public void NeedRootAndCompiler()
    {
        Require.Root();
        Require.Programs("gcc", "unshare");
    }

    [SetUp]
    public void CreateDirectories()
    {
        _directory = new TemporaryDirectory();
        foreach (var name in (string[])["image/other", "root", "upper", "work"])
            Directory.CreateDirectory($"{_directory.Path}/{name}");
    }

    [TearDown]
    public void DeleteDirectories() => _directory.Dispose();

    [TestCase("AF_ALG", "Operation not permitted")]
    [TestCase("AF_VSOCK", "Operation not permitted")]
    [TestCase("AF_UNIX", "created")]
    public void Sockets_are_refused_by_their_family(string family, string result) =>
        Assert.That(RunContainer(family), Is.EqualTo((0, $"socket: {result}\n")));

    /// <remarks>The kernel gives this error for a call that a filter leaves to a tracer, if there is none.</remarks>
    [Test]
    public void The_refusal_of_io_uring_is_left_to_the_tracer() =>
        Assert.That(RunContainer("AF_UNSPEC"), Is.EqualTo((0, "io_uring: Function not implemented\n")));

    [Test]
    public void An_image_with_directories_at_proc_and_sys_starts()
    {
        Directory.CreateDirectory($"{Image}/proc");
        Directory.CreateDirectory($"{Image}/sys");

        Assert.That(RunContainer(), Is.EqualTo((0, "socket: created\n")));
    }

    [Test]
    public void An_image_with_a_link_at_proc_or_sys_is_refused(
        [Values("/proc", "/sys")] string path, [Values("other", "missing")] string target)
    {
        File.CreateSymbolicLink(Image + path, target);

        Assert.That(RunContainer(), Is.EqualTo(Refusal(path)));
    }

    [Test]
    public void An_image_with_a_file_at_proc_or_sys_is_refused([Values("/proc", "/sys")] string path)
    {
        File.WriteAllText(Image + path, "");

        Assert.That(RunContainer(), Is.EqualTo(Refusal(path)));
    }

    private static (int, string) Refusal(string path) =>
        (126, $"the container cannot start: mount {path}: the image has a link or a file there, not an ordinary directory\n");

    private (int ExitCode, string Errors) RunContainer(string family = "AF_UNIX")
    {
        var folder = _directory.Path;
        File.WriteAllText($"{folder}/probe.c", Probe);
        Assert.That(Run("gcc", ["-static", $"-DFAMILY={family}", "-o", $"{Image}/probe", $"{folder}/probe.c"]), Is.EqualTo((0, "")));

        var setup = new ContainerSetup($"{folder}/root", $"lowerdir={Image},upperdir={folder}/upper,workdir={folder}/work");
        setup.Mount("sysfs", "/sys", MountOptions.ReadOnly);
        setup.Mount("proc", "/proc", MountOptions.ReadOnly);
        setup.FilterSystemCalls();
        setup.Run(["/probe"], new Dictionary<string, string>());
        return Run("unshare", ["--net", .. setup.Save($"{folder}/steps")]);
    }

    private static (int ExitCode, string Errors) Run(string program, string[] arguments)
    {
        var result = Process.RunAndCaptureText(program, arguments);
        return (result.ExitStatus.ExitCode, result.StandardError);
    }
}
