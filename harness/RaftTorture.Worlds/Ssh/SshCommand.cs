using System.ComponentModel;

namespace RaftTorture.Worlds.Ssh;

/// <summary>Runs scripts as root on hosts, with the system's <c>ssh</c>.</summary>
/// <remarks>
/// ssh hands its command to the login shell of the host. So only this project's scripts are sent that way, and all user input goes to the
/// agent as JSON.
/// </remarks>
internal static class SshCommand
{
    /// <summary>
    /// Runs a script as root, through sudo if necessary. The script gets <c>SSH_CONNECTION</c> as its argument, because sudo clears the
    /// environment.
    /// </summary>
    private const string AsRoot =
        """test "$(id -u)" = 0 || exec sudo -n sh -c "$1" sh "$SSH_CONNECTION"; exec sh -c "$1" sh "$SSH_CONNECTION" """;

    /// <exception cref="PlanException">The plan names a file that is missing, or a host that ssh would take for something else.</exception>
    public static void Validate(Plan plan)
    {
        if (plan.Nodes.FirstOrDefault(host => host[0] == '-' || !host.All(IsAllowed)) is { } wrong)
            throw new PlanException($"'{wrong}' is not the name of a host: use letters, digits, dots, dashes and underscores");
        if (plan.Username is { } user && (user is "" or ['-', ..] || !user.All(IsAllowed)))
            throw new PlanException($"'{user}' is not the name of a user: use letters, digits, dots, dashes and underscores");
        if (new[] { plan.SshPrivateKey, plan.SshConfig }.FirstOrDefault(file => file is not null && !File.Exists(file)) is { } missing)
            throw new PlanException($"the file {missing} for ssh is missing");

        // The user's configuration may put these names into a ProxyCommand, which a shell runs.
        static bool IsAllowed(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_' or '@';
    }

    /// <summary>The arguments of <c>ssh</c>. It must not prompt, because several run at once.</summary>
    /// <remarks>
    /// It may use a shared connection, but never becomes its master, because the user's other sessions would then end with the run.
    /// </remarks>
    /// <param name="script">A script for <c>sh</c>. It must not contain single quotes, backslashes or exclamation marks, which login shells
    /// treat differently.</param>
    public static string[] Arguments(Plan plan, string host, string script) =>
    [
        "-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=15", "-o", "ControlMaster=no",
        .. plan.SshConfig is { } config ? ["-F", config] : Array.Empty<string>(),
        .. plan.Username is { } user ? ["-l", user] : Array.Empty<string>(),
        .. plan.SshPrivateKey is { } key ? ["-i", key] : Array.Empty<string>(),
        "--", host, $"sh -c '{AsRoot}' sh '{script.ReplaceLineEndings(" ")}'",
    ];

    /// <summary>Starts ssh with its standard streams redirected. Ctrl-C does not reach it, because the heal needs the host.</summary>
    /// <exception cref="ClusterException">ssh is not installed.</exception>
    public static Process Start(Plan plan, string host, string script)
    {
        var start = ExternalProgram.StartInfo(["ssh", .. Arguments(plan, host, script)]);
        start.StartDetached = !OperatingSystem.IsWindows();
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception missing)
        {
            throw new ClusterException("ssh is not installed: apt-get install openssh-client", missing);
        }
    }
}
