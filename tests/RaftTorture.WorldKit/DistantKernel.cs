using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Ports;

namespace RaftTorture.WorldKit;

/// <summary>This machine's kernel, except that it reports another network identity, as a remote engine would.</summary>
internal sealed class DistantKernel : IKernel
{
    private static readonly NetworkIdentity Network = new("another boot", "net:[1]");

    private readonly OwnKernel _kernel = new();

    public async Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
        where TReply : notnull => request is WhichNetwork ? (TReply)(object)Network : await _kernel.AskAsync(request, cancellation);

    public ValueTask DisposeAsync() => _kernel.DisposeAsync();
}
