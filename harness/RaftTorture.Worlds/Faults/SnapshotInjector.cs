using RaftTorture.Kv.Api;

namespace RaftTorture.Worlds.Faults;

/// <summary>Makes nodes write a snapshot. Confirmed if the latest snapshot of each node covers more of the log than before.</summary>
/// <param name="maxDelay">See <see cref="IOperatedSystem.MaxEffectDelay"/>.</param>
internal sealed class SnapshotInjector(IReadOnlyDictionary<string, INode> all, TimeSpan maxDelay) : IInjector
{
    private readonly EffectDelay _delay = new(TimeSpan.FromSeconds(2), maxDelay);

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) =>
        TakeAsync(all.Named(((Fault.TakeSnapshot)fault).Nodes), cancellation);

    /// <summary>
    /// Requests the snapshots. Confirmed if at least one node had new entries, and every such node wrote a snapshot. A node without new
    /// entries has nothing to write.
    /// </summary>
    public async Task<FaultEffect> TakeAsync(IEnumerable<INode> nodes, CancellationToken cancellation)
    {
        var seen = await Task.WhenAll(nodes.Select(node => TakeAsync(node, cancellation)));
        var evidence = string.Join("; ", seen.Select(each => each.Evidence));
        return new FaultEffect(seen.All(each => each.HasAdvanced ?? true) && seen.Any(each => each.HasAdvanced is true), evidence);
    }

    private async Task<SnapshotResult> TakeAsync(INode node, CancellationToken cancellation)
    {
        SnapshotStatus? before = null;
        var effect = await AdminRequestRetry.RunAsync(TryAsync, cancellation);
        return before switch
        {
            null => new SnapshotResult(false, $"{node.Id} does not answer"),
            { } known when !HasNewEntries(known) => new SnapshotResult(null, $"{node.Id} has applied nothing since its snapshot at {known.Snapshot}"),
            _ => new SnapshotResult(effect.Confirmed, effect.Evidence),
        };

        async Task<FaultEffect?> TryAsync(AdminRequestRetry request)
        {
            // A node that has just started has applied nothing yet, so it is asked again.
            if (before is not { } first || !HasNewEntries(first))
                before = await node.Api.ReachAsync(cancellation) ?? before;
            if (before is not { } then || !HasNewEntries(then))
                return null;
            var reply = await node.Admin.SnapshotAsync(cancellation);
            request.Record(node.Id, "snapshot", reply);
            if (reply is not AdminReply.Ok)
                return await SeekAsync();
            return await _delay.AwaitAsync(SeekAsync, cancellation)
                ?? new FaultEffect(false, $"not confirmed within {request.ElapsedMs:0} ms: the snapshot stays at {then.Snapshot}");

            async Task<FaultEffect?> SeekAsync()
            {
                if (await node.Api.ReachAsync(cancellation) is not { } now || now.Snapshot <= then.Snapshot)
                    return null;
                var change = $"snapshot {then.Snapshot} > {now.Snapshot}, log from {then.First} > {now.First}";
                return new(true, $"{node.Id} {change}, after {request.ElapsedMs:0} ms");
            }
        }
    }

    private static bool HasNewEntries(SnapshotStatus reach) => reach.Applied > reach.Snapshot;

    /// <param name="HasAdvanced">Null if there was nothing to write.</param>
    private sealed record SnapshotResult(bool? HasAdvanced, string Evidence);
}
