using RaftTorture.Cli.Doctor;
using RaftTorture.Docker.Images;
using RaftTorture.Worlds.Ssh;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture clean</c>: removes what killed runs left behind. The next run in the same world does that too.</summary>
internal static class CleanCommand
{
    public static Command Create()
    {
        var images = new Flag(
            "--images",
            "Also remove outdated images that raft-torture built. Images in use are kept, "
            + "and none is removed while a run has containers.");
        var hosts = PlanOptions.CreateForHosts();
        var command = new DocumentedCommand("clean", "Remove what killed runs left behind: processes, containers, networks, volumes, "
            + "firewall rules, disks. Active runs are not touched.")
        {
            new Example("raft-torture clean --images", "Removes the leftovers of killed runs, and old images."),
            new Example("raft-torture clean --nodes-file hosts.txt", "Removes them from ssh hosts instead of this machine."),
            { "Options", images },
            hosts,
        };
        command.Working = "looking for what killed runs left";
        command.SetAction(async (parsed, cancellation) =>
        {
            var sweep = hosts.ReadHosts(parsed) is { } plan ? SshCluster.CleanAsync(plan, cancellation) : Sweep.RunAsync(cancellation);
            var sentences = (await sweep).DefaultIfEmpty("nothing was left");
            if (parsed.GetValue(images))
                sentences = sentences.Append(await ImageSweep.RunAsync(cancellation));
            foreach (var sentence in sentences)
                parsed.Output.WriteLine(sentence);
            return ExitCode.Valid;
        });
        return command;
    }
}
