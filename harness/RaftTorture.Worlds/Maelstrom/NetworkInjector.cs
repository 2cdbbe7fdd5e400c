using RaftTorture.Linux.LinkProbes;
using RaftTorture.Worlds.Network;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>
/// Applies partitions and packet faults to the message network, and heals them. Probes on the affected links confirm each fault.
/// </summary>
/// <param name="rule">Sets the faults. Tests replace it with a no-op.</param>
internal sealed class NetworkInjector(MessageNetwork network, ImmutableArray<Link> links, Action<MessageNetwork, NetworkFaults> rule)
{
    private readonly MessageProbes _probes = new(network);
    private NetworkFaults _faults = NetworkFaults.None;

    /// <summary>A fault whose heal was not confirmed. The next heal must check it again.</summary>
    private Fault.Packet? _unconfirmedHeal;

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.Partition partition => CutAsync(partition, cancellation),
        Fault.HealPartition => HealPartitionAsync(cancellation),
        Fault.Packet packet => ShapeAsync(packet, cancellation),
        Fault.HealPacket => HealPacketAsync(cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <remarks>Confirmed if every cut link delivered a message before and none since, and all other links still work.</remarks>
    private async Task<FaultEffect> CutAsync(Fault.Partition partition, CancellationToken cancellation)
    {
        var before = await SeekAsync([.. partition.Cut.Where(link => !_faults.Silences(link))], cancellation);
        var heldBefore = network.HeldBack;
        SetFaults(_faults with { Partition = partition });
        var cut = await _probes.SendAsync(partition.Cut, ProbeLimits.Silence(_faults.Packet), cancellation);
        var others = await SeekAsync([.. links.Except(partition.Cut)], cancellation);
        var answers = await SeekAsync(partition.Mode == CutMode.Requests ? partition.Cut : [], cancellation, areAnswers: true);
        return new FaultEffect(
            !cut.Links.IsEmpty && cut.Total.Received == 0 && new[] { before, others, answers }.All(PartitionObservation.IsOpen),
            $"{cut.Links.Length} cut links: {PartitionObservation.Words(cut)}; {others.Links.Length} open links: {PartitionObservation.Words(others)}; "
            + $"before: {PartitionObservation.Words(before)}"
            + (answers.Links.IsEmpty ? "" : $"; answers on the cut links: {PartitionObservation.Words(answers)}")
            + $"; {network.HeldBack - heldBefore} messages of the nodes dropped");
    }

    private async Task<FaultEffect> HealPartitionAsync(CancellationToken cancellation)
    {
        SetFaults(_faults with { Partition = null });
        var seen = await SeekAsync(links, cancellation);
        return new FaultEffect(
            PartitionObservation.IsOpen(seen),
            $"all {seen.Links.Length} links: {PartitionObservation.Words(seen)}; {network.HeldBack} messages of the nodes dropped so far");
    }

    private async Task<FaultEffect> ShapeAsync(Fault.Packet packet, CancellationToken cancellation)
    {
        if (Measurable(packet) is not { IsEmpty: false } measurable)
            return new FaultEffect(false, $"a partition cuts all {packet.Links.Length} links: the fault could not be confirmed, so nothing was done");
        SetFaults(_faults with { Packet = packet });
        var seen = await _probes.SendAsync(measurable, ProbeTrainFactory.Sparse(packet, measurable.Length), cancellation);
        var observation = new PacketObservation(packet, seen.Total, []);
        return new FaultEffect(observation.IsSeen, $"{measurable.Length} of {packet.Links.Length} links: {observation}");
    }

    private async Task<FaultEffect> HealPacketAsync(CancellationToken cancellation)
    {
        var healed = _faults.Packet ?? _unconfirmedHeal ?? new Fault.Packet(links, 0, 0);
        SetFaults(_faults with { Packet = null });
        var measurable = Measurable(healed);
        var seen = await _probes.SendAsync(measurable, ProbeTrainFactory.Sparse(healed, Math.Max(1, measurable.Length)), cancellation);
        var isClean = !measurable.IsEmpty && HealObservation.IsClean(healed, seen, []);
        _unconfirmedHeal = isClean ? null : healed;
        return new FaultEffect(isClean, $"{measurable.Length} of {healed.Links.Length} links: {PartitionObservation.Words(seen)}");
    }

    private void SetFaults(NetworkFaults faults)
    {
        _faults = faults;
        rule(network, faults);
    }

    private Task<ProbeReport> SeekAsync(ImmutableArray<Link> among, CancellationToken cancellation, bool areAnswers = false) =>
        _probes.SendAsync(among, ProbeLimits.Seek(_faults.Packet), cancellation, areAnswers);

    private ImmutableArray<Link> Measurable(Fault.Packet packet) => [.. packet.Links.Where(link => !_faults.Holds(link, isAnswer: false))];
}

/// <summary>Sends probes over links and counts those that arrive. Does not use the network's own fault settings.</summary>
internal sealed class MessageProbes(MessageNetwork network)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    public async Task<ProbeReport> SendAsync(ImmutableArray<Link> links, ProbeTrain train, CancellationToken cancellation, bool areAnswers = false)
    {
        LinkTally[] tallies = [.. links.Select(link => new LinkTally(link))];
        for (var number = 0; number < train.Count && !AreEnough(tallies, train.Enough); number++)
        {
            foreach (var tally in tallies)
                SendOne(tally, train.Bytes, number, areAnswers);
            if (train.GapMs > 0)
                await Task.Delay(TimeSpan.FromMilliseconds(train.GapMs), cancellation);
        }

        var enough = Math.Min(train.Enough, train.Count);
        await Waits.UntilAsync(() => AreEnough(tallies, enough), TimeSpan.FromMilliseconds(train.PatienceMs), PollInterval, cancellation);
        return new ProbeReport([.. tallies.Select(Seen)], []);
    }

    private void SendOne(LinkTally tally, int bytes, int number, bool isAnswer)
    {
        lock (tally)
            tally.Sent++;
        var sent = Datagram.Now(0, number);
        network.Probe(tally.Link, isAnswer, bytes, () =>
        {
            lock (tally)
                tally.Arrived(sent, Stopwatch.GetTimestamp());
        });
    }

    private static bool AreEnough(LinkTally[] tallies, int enough) => tallies.All(tally =>
    {
        lock (tally)
            return tally.Received >= enough;
    });

    private static LinkSeen Seen(LinkTally tally)
    {
        lock (tally)
            return tally.Seen;
    }
}
