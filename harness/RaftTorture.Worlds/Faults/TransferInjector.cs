using RaftTorture.Kv.Api;

namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Requests a leadership transfer. Confirmed if the old leader accepts the request and another node then leads in a later term.
/// </summary>
/// <param name="maxDelay">See <see cref="Systems.IOperatedSystem.MaxEffectDelay"/>.</param>
internal sealed class TransferInjector(IReadOnlyDictionary<string, INode> nodes, TimeSpan maxDelay) : IInjector
{
    private readonly EffectDelay _delay = new(TimeSpan.FromSeconds(1), maxDelay);

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) =>
        AdminRequestRetry.RunAsync(retry => TryAsync(((Fault.Transfer)fault).To, retry, cancellation), cancellation);

    private async Task<FaultEffect?> TryAsync(string? to, AdminRequestRetry retry, CancellationToken cancellation)
    {
        var seen = await ClusterStatus.TakeAsync(nodes.Values, cancellation);
        if (seen.Leader is not { } old)
        {
            retry.Record("there is no leader");
            return null;
        }

        retry.ReportProgress(old.Id); // Without the term. Otherwise a leader that is re-elected after each attempt would count as progress for ever.
        if (old.Id == to)
            return new FaultEffect(false, $"{to} leads{TermOf(old)} already");
        var admin = nodes[old.Id].Admin;
        var reply = await admin.TransferAsync(to ?? (admin.NeedsSuccessor ? seen.Successor : null), cancellation);
        retry.Record(old.Id, "transfer", reply);
        return reply is AdminReply.Ok ? await SeekSuccessorAsync(old, to, retry, cancellation) : null;
    }

    private static string TermOf(NodeStatusDto node) => node.Term > 0 ? $" term {node.Term}" : "";

    /// <summary>
    /// Waits for a new leader. Another election may happen in between, so a successor that was named must be the one that leads.
    /// </summary>
    private async Task<FaultEffect?> SeekSuccessorAsync(NodeStatusDto old, string? to, AdminRequestRetry retry, CancellationToken cancellation)
    {
        if (await _delay.AwaitAsync(SeekAsync, cancellation) is { } next)
            return new FaultEffect(true, $"{old.Id} led{TermOf(old)}; {retry.ElapsedMs:0} ms later {next.Id} leads{TermOf(next)}");
        retry.Record(to is null ? "no other leader was observed" : $"{to} did not become leader");
        return null;

        async Task<NodeStatusDto?> SeekAsync() => (await ClusterStatus.TakeAsync(nodes.Values, cancellation)).Leader is { } leader
            && (leader.Term > old.Term || old.Term == 0) && leader.Id == (to ?? leader.Id) && leader.Id != old.Id ? leader : null;
    }
}
