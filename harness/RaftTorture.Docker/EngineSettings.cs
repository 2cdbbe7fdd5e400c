using RaftTorture.Linux.Containers;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Docker;

/// <summary>Translates the settings of a created container for lockstep. What is not applied is refused, or gets a notice.</summary>
internal static class EngineSettings
{
    /// <summary>
    /// Docker's default capabilities with their numbers. MKNOD is left out, because no cgroup keeps a node from the machine's devices.
    /// </summary>
    private static readonly Dictionary<string, int> DefaultCapabilities = new()
    {
        ["CHOWN"] = 0,
        ["DAC_OVERRIDE"] = 1,
        ["FOWNER"] = 3,
        ["FSETID"] = 4,
        ["KILL"] = 5,
        ["SETGID"] = 6,
        ["SETUID"] = 7,
        ["SETPCAP"] = 8,
        ["NET_BIND_SERVICE"] = 10,
        ["NET_RAW"] = 13,
        ["SYS_CHROOT"] = 18,
        ["AUDIT_WRITE"] = 29,
        ["SETFCAP"] = 31,
    };

    /// <summary>
    /// The capabilities that lockstep can grant. Others are safe only with an engine's cgroups and profiles, or could escape lockstep's
    /// control.
    /// </summary>
    private static readonly Dictionary<string, int> GrantedCapabilities =
        new(DefaultCapabilities) { ["IPC_LOCK"] = 14, ["SYS_NICE"] = 23, ["SYS_RESOURCE"] = 24 };

    /// <summary>The security options of an engine, as it reports them, that lockstep also applies.</summary>
    private static readonly string[] AppliedEngineOptions =
        ["seccomp", "seccomp,profile=default", "seccomp,profile=builtin", "seccomp,profile=unconfined", "cgroupns", "no-new-privileges"];

    /// <summary>The values of <c>security_opt</c> that are applied, or that turn off something which lockstep does not have.</summary>
    private static readonly string[] AppliedSecurityOptions =
    [
        "no-new-privileges", "no-new-privileges=true", "no-new-privileges=false", "seccomp=unconfined", "apparmor=unconfined",
        "label=disable",
    ];

    private static readonly Dictionary<string, (MountOptions Option, bool IsSet)> TmpfsFlags = new()
    {
        ["ro"] = (MountOptions.ReadOnly, true),
        ["rw"] = (MountOptions.ReadOnly, false),
        ["noexec"] = (MountOptions.NoExec, true),
        ["exec"] = (MountOptions.NoExec, false),
        ["nosuid"] = (MountOptions.NoSetuid, true),
        ["suid"] = (MountOptions.NoSetuid, false),
    };

    /// <returns>A notice that names the protection which this engine gives to all containers, and lockstep does not; or none.</returns>
    public static IEnumerable<string> DescribeIgnored(SystemInfoResponse engine)
    {
        string[] missing =
        [
            .. ListOptions(engine).Except(AppliedEngineOptions),
            .. engine.DefaultRuntime is null or "" or "runc" or "crun" ? [] : (string[])[$"the runtime {engine.DefaultRuntime}"],
        ];
        return missing.Length == 0 ? [] : [$"in lockstep nodes lack this protection of the container engine: {string.Join("; ", missing)}"];
    }

    /// <exception cref="PlanException">The container has a security profile of its own.</exception>
    public static ContainerRights ReadRights(HostConfig host, SystemInfoResponse engine, ICollection<string> notices)
    {
        string[] options = [.. (host.SecurityOpt ?? []).Select(option => string.Join('=', option.Split([':', '='], 2)))];
        if (options.Except(AppliedSecurityOptions).FirstOrDefault() is { } other)
            throw ContainerExport.Unsteppable($"they have the security_opt {other.Split('=')[0]}, which lockstep cannot apply");
        if (host.MaskedPaths is [])
            notices.Add("lockstep does not apply the security_opt systempaths=unconfined");
        return new ContainerRights
        {
            Capabilities = ReadCapabilities(host, notices),
            IsRootReadOnly = host.ReadonlyRootfs,
            ForbidsNewPrivileges = !options.Contains("no-new-privileges=false")
                && options.Concat(ListOptions(engine)).Any(option => option is "no-new-privileges" or "no-new-privileges=true"),
            FiltersSystemCalls = !options.Contains("seccomp=unconfined"),
        };
    }

    /// <summary>Returns the network sysctls. The others get a notice, because they might reach outside the node's namespaces.</summary>
    public static KeyValuePair<string, string>[] ReadSysctls(HostConfig host, ICollection<string> notices)
    {
        var isOfNetwork = (host.Sysctls?.AsEnumerable() ?? []).ToLookup(each => each.Key.StartsWith("net.", StringComparison.Ordinal));
        foreach (var (name, _) in isOfNetwork[false])
            notices.Add($"lockstep does not apply the sysctl {name}");
        return [.. isOfNetwork[true]];
    }

    /// <returns>Lines for <c>/etc/hosts</c>.</returns>
    public static string[] ReadExtraHosts(HostConfig host, ICollection<string> notices)
    {
        var hasAddress = (host.ExtraHosts ?? []).Select(each => each.Split([':', '='], 2))
            .ToLookup(words => IPAddress.TryParse(words[^1], out _));
        foreach (var words in hasAddress[false])
            notices.Add($"lockstep does not apply the extra host {words[0]}, because nodes cannot reach {words[^1]}");
        return [.. hasAddress[true].Select(words => $"{words[^1]} {words[0]}")];
    }

    /// <summary>Each tmpfs of a container, with its options as mount(8) takes them.</summary>
    public static List<(string Target, string Options)> ReadTmpfs(HostConfig host) =>
    [
        .. (host.Tmpfs?.AsEnumerable() ?? []).Select(each => (each.Key, each.Value)),
        .. (host.Mounts ?? []).Where(mount => mount.Type == "tmpfs").Select(mount => (mount.Target!, string.Join(',', [
            mount.ReadOnly is true ? "ro" : "",
            mount.TmpfsOptions?.SizeBytes is > 0 and var bytes ? $"size={bytes}" : "",
            mount.TmpfsOptions?.Mode is > 0 and var mode ? $"mode={Convert.ToString(mode, 8)}" : "",
            .. (mount.TmpfsOptions?.Options ?? []).Select(option => string.Join('=', option)),
        ]))),
    ];

    /// <param name="modeInImage">The mode of the directory that it covers, which is its default; null if there is none.</param>
    public static ContainerMount.Tmpfs ParseTmpfs(string target, string options, UnixFileMode? modeInImage, ICollection<string> notices)
    {
        var flags = MountOptions.NoSetuid | MountOptions.NoDevices | MountOptions.NoExec;
        List<string> data = modeInImage is { } mode ? [$"mode={Convert.ToString((int)mode, 8)}"] : [];
        foreach (var option in options.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            var name = option.Split('=')[0];
            if (TmpfsFlags.TryGetValue(option, out var flag))
                flags = flag.IsSet ? flags | flag.Option : flags & ~flag.Option;
            else if (name is "size" or "mode" or "nr_inodes" or "nr_blocks" || (name is "uid" or "gid" && !NetnsReexec.IsWithoutRoot))
                data.Add(option);
            else if (name is not ("nodev" or "defaults" or "rprivate"))
                notices.Add($"lockstep does not apply the option {option} of the tmpfs {target}");
        }

        return new(target, flags, string.Join(',', data));
    }

    private static ulong ReadCapabilities(HostConfig host, ICollection<string> notices)
    {
        var (added, dropped) = (Normalize(host.CapAdd), Normalize(host.CapDrop));
        foreach (var name in added.Except(GrantedCapabilities.Keys))
            notices.Add($"lockstep does not grant {name} of cap_add");
        var names = added.Contains("ALL") ? GrantedCapabilities.Keys.Except(dropped)
            : dropped.Contains("ALL") ? added
            : DefaultCapabilities.Keys.Except(dropped).Union(added);
        return GrantedCapabilities.Where(each => names.Contains(each.Key)).Aggregate(0UL, (bits, each) => bits | 1UL << each.Value);

        static string[] Normalize(IList<string>? names) =>
            [.. (names ?? []).Select(name => name.ToUpperInvariant().Replace("CAP_", "", StringComparison.Ordinal))];
    }

    private static IEnumerable<string> ListOptions(SystemInfoResponse engine) =>
        (engine.SecurityOptions ?? []).Select(option => option.Replace("name=", "", StringComparison.Ordinal));
}
