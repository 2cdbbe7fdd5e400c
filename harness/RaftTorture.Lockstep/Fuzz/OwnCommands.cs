using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Runs the entries of <c>faults</c> in a target file. Each is the fault and the activity <c>command/NAME</c>.</summary>
internal static class OwnCommands
{
    public const string Name = "command";

    /// <returns>The name in the target file; null if the text is not of the form <c>command/NAME</c>.</returns>
    public static string? NameIn(string? id) =>
        id?.Split('/') is [Name, var name] && NemesisCatalog.WhyNoCustomName(name) is null ? name : null;

    /// <summary>Starts the command, and awaits it after the activity. One with a heal is healed at once, before other faults.</summary>
    public static FaultConfirmation Inject(EpisodeRun run, string name)
    {
        var (c, node) = (run.Conductor, run.Node);
        if (node.IsLeaving || node.IsBeingReplaced)
            return () => false;
        var command = Send(c, node, Commands.Inject + name);
        c.AddToTimeline($"Meanwhile {node} gets the command {name}.");
        if (c.Abilities.OwnCommands[name])
            Heal(run, node, name, command);
        else
            run.Afterwards.Add(() => c.Elapse(run.Reachable, LimitOf(c), () => !command.IsOpen));
        return () => command.IsOk;
    }

    /// <summary>If the command has a heal, the steps begin after that, because no other fault may hit the node before.</summary>
    public static void Run(EpisodeRun run, string name)
    {
        var (c, node, command) = (run.Conductor, run.Nodes[(run.Start.Node - 1) % run.Nodes.Length], (Request?)null);
        c.Chains.Extend(run.Leader, c.Others(run.Leader), Chains.Count);
        var beginning = $"{node} gets the command {name}";
        if (c.Abilities.OwnCommands[name])
        {
            command = Send(c, node, Commands.Inject + name);
            c.AddToTimeline($"{beginning}.");
            Heal(run, node, name, command);
            beginning = $"{node} recovers from {name}";
        }

        var hasSettled = false;
        run.RunActivity(node, node == run.Leader ? run.Second : run.Leader, beginning, IsDone, until =>
        {
            command ??= Send(c, node, Commands.Inject + name);
            c.Elapse(c.All, LimitOf(c), () => until() || !command.IsOpen);
            hasSettled = !c.Elapse(c.All, elections: 1, until); // A node may answer first, and do the work later.
        });

        bool IsDone() => hasSettled && command!.IsOk;
    }

    private static void Heal(EpisodeRun run, Member node, string name, Request command)
    {
        var c = run.Conductor;
        if (!c.Disks.IsStalled(node))
            c.Step(() => c.Cluster.Nodes.HoldDisk(node.Name, DiskHold.None));
        c.Elapse(run.Reachable, LimitOf(c), () => !command.IsOpen);
        c.Elapse(run.Reachable, LongestTimeout);
        var heal = Send(c, node, Commands.Heal + name);
        c.Elapse(run.Reachable, LimitOf(c), () => !heal.IsOpen);
        if (heal.IsOk)
        {
            c.AddToTimeline($"After an election timeout, {name} is healed.");
            return;
        }

        // The fault may still be in effect, so nothing that follows can be blamed on the system.
        (run.SkipsFinalChecks, c.WhyInconclusive) = (true, $"the heal of {name} failed on {node}{Clients.ErrorOf(heal)}");
        throw new SetupFailedException(c.WhyInconclusive);
    }

    private static Request Send(Conductor c, Member node, string command)
    {
        c.HasRunOwnCommand = true;
        return c.Clients.Operate(node, command, node);
    }

    private static double LimitOf(Conductor c) => Math.Max(LongestTimeout, (double)CommandActions.MaxDelayNs / c.Profile.ElectionNs);
}
