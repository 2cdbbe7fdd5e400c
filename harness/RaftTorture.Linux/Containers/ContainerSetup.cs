using RaftTorture.Linux.Programs;

namespace RaftTorture.Linux.Containers;

/// <summary>The mount flags, with the values of mount(2).</summary>
[Flags]
internal enum MountOptions
{
    None = 0,
    ReadOnly = 1,
    NoSetuid = 2,
    NoDevices = 4,
    NoExec = 8,
}

/// <summary>The steps with which <c>runtime.c</c> creates a container and starts its program. They run in the order of the calls.</summary>
/// <remarks>
/// <c>runc</c> cannot do this without root: an ordinary user has a single user id, and <c>runc</c> needs one for root as well as the
/// image's. All paths are inside the container, except for parameters named <c>source</c>.
/// </remarks>
internal sealed class ContainerSetup
{
    private const int WordsPerStep = 5;

    private static readonly EmbeddedProgram Runtime = EmbeddedProgram.ForThisProcessor("Containers.runtime");

    private readonly List<string> _words = [];

    /// <param name="mountPoint">An empty directory of the machine.</param>
    /// <param name="overlay">The options of the overlay that becomes the root.</param>
    public ContainerSetup(string mountPoint, string overlay) => Add("root", mountPoint, overlay);

    public static bool IsSupported => RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64;

    /// <summary>Mounts a new file system. A missing mount point is created.</summary>
    /// <remarks>For <c>proc</c> and <c>sysfs</c>, the container does not start if the mount point is a link or a file.</remarks>
    public void Mount(string type, string path, MountOptions options, string data = "") =>
        Add("mount", path, $"{(int)options}", type, data);

    /// <summary>Mounts a file or directory of the machine. A missing mount point is created.</summary>
    public void Bind(string source, string path, MountOptions options) => Add("bind", path, $"{(int)options}", source);

    /// <summary>Turns a path into a mount point, keeping its content.</summary>
    public void Rebind(string path) => Add("rebind", path);

    /// <summary>Makes a path read-only, if it exists.</summary>
    public void Protect(string path) => Add("protect", path);

    /// <summary>Covers a path with something empty, if it exists.</summary>
    public void Hide(string path) => Add("hide", path);

    public void MakeRootReadOnly() => Add("read-only", "/");

    public void Link(string path, string target) => Add("link", path, target);

    /// <summary>Writes to a file that exists.</summary>
    public void Write(string path, string text) => Add("write", path, text);

    /// <summary>Sets the working directory, and creates it if it is missing.</summary>
    public void ChangeDirectory(string path) => Add("directory", path);

    public void SetHostName(string name, string domain) => Add("hostname", name, domain);

    /// <summary>Enters a user namespace in which the present root has other ids.</summary>
    public void MapRootTo(int uid, int gid)
    {
        Add("user-namespace");
        Write("/proc/self/setgroups", "deny");
        Write("/proc/self/uid_map", $"{uid} 0 1");
        Write("/proc/self/gid_map", $"{gid} 0 1");
    }

    /// <summary>Refuses the system calls that Docker's default seccomp profile refuses.</summary>
    public void FilterSystemCalls() => Add("filter");

    public void ForbidNewPrivileges() => Add("no-new-privileges");

    /// <summary>Adds a supplementary group. The first call replaces the groups that were inherited from this process.</summary>
    public void AddGroup(int gid) => Add("group", $"{gid}");

    /// <param name="capabilities">The bounding set, with a bit for each capability.</param>
    public void SetUser(int uid, int gid, ulong capabilities) => Add("user", $"{uid}", $"{gid}", $"{capabilities}");

    /// <summary>
    /// Starts the program, as the last step. Only the program gets the environment, and it is looked up in that environment's <c>PATH</c>.
    /// </summary>
    public void Run(IReadOnlyList<string> command, IReadOnlyDictionary<string, string> environment)
    {
        var program = command[0];
        var directories = environment.GetValueOrDefault("PATH", "").Split(':', StringSplitOptions.RemoveEmptyEntries);
        foreach (var path in program.Contains('/') ? [program] : directories.Select(directory => $"{directory}/{program}"))
            Add("path", path);
        foreach (var argument in command)
            Add("argument", argument);
        foreach (var (name, value) in environment)
            Add("variable", $"{name}={value}");
        Add("run", program);
    }

    /// <summary>Writes the steps to a file. They may contain secrets, which every user could read in a command line.</summary>
    /// <param name="file">A path in a directory that only this user can read.</param>
    /// <returns>The command that runs them, in its own network namespace.</returns>
    public string[] Save(string file)
    {
        File.WriteAllText(file, string.Concat(_words.Select(word => $"{word}\0")));
        return [Runtime.Path, file];
    }

    private void Add(params string[] step)
    {
        // A zero byte would end the word, and what follows it would be read as further steps.
        if (step.Any(word => word.Contains('\0')))
            throw new KernelException($"the container has a zero byte in a setting ({step[0]})");
        _words.AddRange([.. step, .. Enumerable.Repeat("", WordsPerStep - step.Length)]);
    }
}
