using RaftTorture.Linux;
using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.Packets;

namespace RaftTorture.WorldKit;

/// <summary>
/// Wraps a kernel so that partitions and packet faults report success without doing anything, while <see cref="AreIdle"/> is set.
/// </summary>
internal sealed class IdleLevers(IKernel kernel) : IKernel
{
    public bool AreIdle { get; set; } = true;

    public async Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
        where TReply : notnull => (object)request switch
        {
            ApplyCuts cuts when AreIdle => (TReply)(object)new FirewallState(cuts.Cuts.Elements, 0, 0),
            ShapePackets when AreIdle => (TReply)(object)1.0,
            _ => await kernel.AskAsync(request, cancellation),
        };

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
