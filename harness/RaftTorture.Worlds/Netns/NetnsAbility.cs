using System.ComponentModel;
using RaftTorture.Linux.Programs;

namespace RaftTorture.Worlds.Netns;

/// <summary>Finds out how network namespaces can be created here: as root, or in a user namespace.</summary>
/// <param name="readSysctl">Replaces the reading of settings below <c>/proc/sys</c>.</param>
internal sealed class NetnsAbility(Func<string, string?>? readSysctl = null)
{
    /// <summary>The arguments for new network, mount and PID namespaces. When <c>unshare</c> is killed, everything in them is killed too.</summary>
    /// <remarks>
    /// Unmounts on the machine propagate into the mount namespace. A private copy of the mounts would keep other disks busy, such as those of containers.
    /// </remarks>
    private static readonly string[] RootArguments = ["-nmpf", "--kill-child", "--mount-proc", "--propagation", "slave"];

    /// <summary>The same within a new user namespace.</summary>
    private static readonly string[] RootlessArguments = ["-U", "-r", .. RootArguments];

    private static readonly string[] Needed = ["unshare", "nsenter", "ip"];

    /// <summary>
    /// Tests whether namespaces can be created, by connecting two interfaces in new namespaces, which disappear afterwards.
    /// </summary>
    /// <returns>Whether it works, and with which arguments of <c>unshare</c>.</returns>
    public (Ability Ability, IReadOnlyList<string> Arguments) Probe()
    {
        if (!OperatingSystem.IsLinux())
            return (Ability.Missing("network namespaces need Linux", "run on Linux, or use --world local"), []);
        if (Needed.Where(program => ExternalProgram.Locate(program) is null).ToArray() is [_, ..] missing)
            return (Ability.Missing($"{string.Join(", ", missing)} cannot be found", "apt-get install util-linux iproute2"), []);
        var refusal = "";
        if (Environment.IsPrivilegedProcess && Works(RootArguments, out refusal))
            return (new Ability(true, "namespaces of root"), RootArguments);
        if (Works(RootlessArguments, out refusal))
            return (new Ability(true, "a user namespace, without root"), RootlessArguments);
        return (Ability.Missing($"namespaces are refused ({refusal})", Remedy()), []);
    }

    /// <summary>Returns the command that allows user namespaces, depending on which kernel setting forbids them.</summary>
    internal string Remedy() =>
        Sysctl("kernel/unprivileged_userns_clone") == "0" ? "sudo sysctl -w kernel.unprivileged_userns_clone=1"
        : Sysctl("kernel/apparmor_restrict_unprivileged_userns") == "1" ? "sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"
        : Sysctl("user/max_user_namespaces") == "0" ? "sudo sysctl -w user.max_user_namespaces=15000"
        : "run as root; in a container, start it with --privileged, or with --cap-add SYS_ADMIN "
            + "--cap-add NET_ADMIN --security-opt seccomp=unconfined";

    private static bool Works(string[] how, out string refusal)
    {
        string[] addLink = ["ip", "link", "add", "rt-try1", "type", "veth", "peer", "name", "rt-try2"];
        var start = KernelPrograms.StartInfoOf("unshare", [.. how, .. addLink]);
        try
        {
            var result = Process.RunAndCaptureText(start);
            refusal = result.StandardError.Trim().ReplaceLineEndings(" ");
            return result.ExitStatus.ExitCode == 0;
        }
        catch (Win32Exception broken)
        {
            refusal = broken.Message;
            return false;
        }
    }

    private string? Sysctl(string path) => readSysctl is null ? KernelFiles.ReadText($"/proc/sys/{path}").Trim() : readSysctl(path);
}
