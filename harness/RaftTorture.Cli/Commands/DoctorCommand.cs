using RaftTorture.Cli.Doctor;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture doctor</c>: shows which worlds and faults work on this machine, and how to get the others.</summary>
internal static class DoctorCommand
{
    /// <summary>Everything that <c>--require</c> names works.</summary>
    private const int Met = 0;

    /// <summary>Something that <c>--require</c> names does not work.</summary>
    private const int NotMet = 1;

    public static Command Create()
    {
        var require = new Flag<string?>(
            "--require", "NAMES",
            "Exit with 1 unless all of these work. Give a comma-separated list of WORLD or WORLD/FAULT. "
            + "Without this option the exit code is 0.");
        var json = new Flag("--json", "Print the results as JSON.");
        var hosts = PlanOptions.CreateForHosts();
        var command = new DocumentedCommand(
            "doctor", "Check which faults work in each world (an environment in which nodes run), "
                + "and print how to install what is missing. It leaves only container images behind.")
        {
            new Example("raft-torture doctor", "Shows what works here."),
            new Example("raft-torture doctor --require docker,netns/clock",
                "Fails unless the docker world works and the netns world supports clock faults."),
            new Example("raft-torture doctor --nodes-file hosts.txt", "Shows what works on ssh hosts instead of this machine."),
            { "Options", require, json },
            hosts,
        };
        command.Working = "trying each fault in each world";
        command.SetAction(async (parsed, cancellation) =>
        {
            var required = RequiredWorld.Parse(parsed.GetValue(require));
            var plan = hosts.ReadHosts(parsed);
            if (required.FirstOrDefault(each => each.World == WorldCatalog.Ssh == (plan is null)) is { } untried)
            {
                throw new PlanException(plan is null
                    ? "--require ssh needs the hosts: name them with --nodes or --nodes-file"
                    : $"--require {untried.World} checks this machine, so it cannot be combined with ssh hosts");
            }

            var worlds = await (plan is null ? WorldChecks.RunAsync(cancellation) : WorldChecks.RunOnHostsAsync(plan, cancellation));
            if (parsed.GetValue(json))
                parsed.Output.WriteLine(DoctorTable.Json(worlds));
            else
                DoctorTable.Write(Terminal.Open(parsed.Output), worlds);
            return required.All(each => each.IsMet(worlds)) ? Met : NotMet;
        });
        return command;
    }
}
