using static RaftTorture.Lockstep.CommandActions;

namespace RaftTorture.Lockstep;

/// <summary>Finds a snapshot or a leadership transfer that never works again after a fault.</summary>
/// <remarks><see cref="Fuzz.MembershipChanges"/> checks the same for membership changes, while it restores the original members.</remarks>
internal static class CommandCheck
{
    public static readonly Symptom StuckCommand =
        new("stuck-command", "Operator command stops working", Harm.Stall, LivenessVerdict.Name, "a command no longer works");

    public static readonly CheckDefinition Definition =
        new("operator-commands", "whether an operator command works again after a fault", StuckCommand);

    /// <summary>Retries a command until it works. The check is waived if the command did not work without faults either.</summary>
    /// <param name="node">The node that is to take a snapshot, or the target of every second leadership transfer.</param>
    /// <exception cref="FindingException">The command never works.</exception>
    public static void Require(Conductor c, string command, Member node)
    {
        var waiver = c.Profile.CommandNs.GetValueOrDefault(command) is null ? Waivers.CommandUnreliable
            : c.All.Any(each => each.Membership != Membership.Voter) ? Waivers.CommandBlocked
            : null;
        if (waiver is not null)
        {
            c.Checks.Waive(waiver, $"'{command}'");
            return;
        }

        var limitNs = (long)(c.Profile.ElectionsFor(command) * c.Profile.ElectionNs);
        var deadline = new Deadline(c) { Symptom = StuckCommand, MinLimitNs = Math.Max(2 * MaxDelayNs, 6 * limitNs) };
        for (var attempt = 0; ; attempt++)
        {
            var leader = c.AwaitWrite(c.All);
            var others = c.Others(leader);
            var target = command == Commands.Snapshot || (node != leader && attempt % 2 == 0) ? node : others[attempt / 2 % others.Length];
            if (TryOnce(c, command, leader, target, limitNs, until => deadline.Tick(c.All, Failure, until)))
                break;

            string Failure() => $"'{command}' worked before the faults, but now had no effect on "
                + $"{(command == Commands.Snapshot ? node : leader)} in {attempt + 1} attempts{Clients.ErrorOf(c.Clients.LastCommand)}";
        }

        deadline.End();
        c.Checks.Complete(Definition);
        if (command == Commands.Transfer)
            c.AddToTimeline($"Leadership is transferred, and {c.AwaitWrite(c.All)} acknowledges a write.");
    }
}
