namespace RaftTorture.Simulation.Faults;

/// <summary>Describes what a fault does, in a sentence without the full stop.</summary>
internal static class FaultDescription
{
    public static string Of(Fault fault) => fault switch
    {
        Fault.Kill kill => $"{kill.Aim} is killed, and restarts {kill.ForMs} ms later",
        Fault.PowerCut cut => $"{cut.Aim} loses power for {cut.ForMs} ms, during a disk operation, after {cut.Operations} more operations",
        Fault.Blackout => $"all nodes lose power for {fault.ForMs} ms",
        Fault.Pause pause => $"{pause.Aim} is paused for {pause.ForMs} ms",
        Fault.Wipe wipe => $"{wipe.Aim} loses its disk, and restarts with an empty one {wipe.ForMs} ms later",
        Fault.Partition cut => $"{string.Join(' ', cut.Side)} and the others cannot communicate for {cut.ForMs} ms",
        Fault.Isolate isolate => $"{isolate.Aim} is isolated for {isolate.ForMs} ms",
        Fault.Mute mute => $"all messages from {mute.Aim} are lost for {mute.ForMs} ms",
        Fault.Deaf deaf => $"all messages to {deaf.Aim} are lost for {deaf.ForMs} ms",
        Fault.Lag lag => $"messages to {lag.Aim} are held back for {lag.ForMs} ms, and then arrive all at once",
        Fault.CutOneWay cut => $"messages from {cut.From} to {cut.To} are lost for {cut.ForMs} ms",
        Fault.CutPairs cut => $"these pairs cannot communicate for {cut.ForMs} ms: {string.Join(", ", cut.Pairs.Select(pair => $"{pair.A} and {pair.B}"))}",
        Fault.Filter filter => $"{filter.DropPermille / 10} % of all messages of kind {filter.Kind} are lost for {filter.ForMs} ms",
        Fault.Storm storm => $"the network is degraded for {storm.ForMs} ms: {storm.Weather}",
        Fault.Clog clog => $"messages from {clog.From} to {clog.To} are held back for {clog.ForMs} ms, and then arrive all at once",
        Fault.Replay replay => $"{replay.Count} old messages arrive again",
        Fault.ReplayAtChanges replay => $"for {replay.ForMs} ms, {replay.Count} old messages arrive again whenever a node starts or changes its role",
        Fault.Depose depose => $"the leader is isolated until {depose.AfterMs} ms after another node leads, at most for {depose.ForMs} ms",
        Fault.PowerCutAtRepair cut =>
            $"the next node that replaces entries of its log within {cut.ForMs} ms loses power for {cut.OffMs} ms, after {cut.Operations} more disk operations",
        Fault.StrikePoint { Strike.IsOfMessage: true } strike => $"a message of {strike.Aim} arrives {strike.ForMs} ms later: {strike.Strike.Text}",
        Fault.StrikePoint { With: { } with } strike =>
            $"{strike.Aim} and {with} crash, and restart {strike.ForMs} ms later: {strike.Strike.Text}",
        Fault.StrikePoint strike => $"{strike.Aim} crashes, and restarts {strike.ForMs} ms later: {strike.Strike.Text}",
        Fault.SlowDisk slow => $"each fsync of {slow.Aim} takes up to {slow.FlushUs / 1000} ms, for {slow.ForMs} ms",
        Fault.FlushError error => $"the next fsync of {error.Aim} fails, which crashes the node; it restarts {error.ForMs} ms later",
        Fault.FullDisk full => $"the disk of {full.Aim} is full for {full.ForMs} ms",
        Fault.BitFlip flip => $"{flip.Aim} is killed, one bit of its files is flipped, and it restarts {flip.ForMs} ms later, "
            + "with an empty disk if it rejects the files",
        Fault.LyingDisk lie => $"the disk of {lie.Aim} reports fsyncs as successful but stores nothing, for {lie.ForMs} ms",
        Fault.ClockRate { Permille: 0 } rate => $"the clock of {rate.Aim} stops for {rate.ForMs} ms",
        Fault.ClockRate rate => $"the clock of {rate.Aim} runs {rate.Permille / 1000.0} times as fast for {rate.ForMs} ms",
        Fault.ClockJump jump => $"the clock of {jump.Aim} jumps ahead by {jump.AheadMs} ms",
        Fault.Transfer transfer => $"the leader is asked to transfer its leadership{(transfer.Target is { } target ? $" to {target}" : "")}",
        Fault.Snapshot snapshot => $"{snapshot.Aim} is asked for a snapshot",
        Fault.ChangeMembers change => $"every leader is asked to {string.Join(", and then to ", change.Changes.Select(Of))}",
    };

    internal static string Of(MembershipChange change) => change switch
    {
        MembershipChange.AddLearner => $"add {change.Node} as a learner",
        MembershipChange.Promote => $"promote {change.Node} to a voter",
        MembershipChange.Demote => $"demote {change.Node} to a learner",
        MembershipChange.Remove => $"remove {change.Node}",
    };
}
