namespace RaftTorture.Linux.Cleanup;

/// <summary>The services of a machine that keep state between requests, such as the queue that delays packets.</summary>
/// <remarks>Disposes them in reverse order of creation. Each service undoes its changes.</remarks>
internal sealed class KernelServices : UndoLog
{
    private readonly Dictionary<Type, object> _services = [];

    /// <summary>Returns the service of a type. Creates it on first use.</summary>
    public TService Get<TService>()
        where TService : class, new()
    {
        lock (_services)
        {
            if (_services.TryGetValue(typeof(TService), out var known))
                return (TService)known;
            var service = _services[typeof(TService)] = new TService();
            if (service is IAsyncDisposable slow)
                Add(service, () => slow.DisposeAsync().AsTask());
            else if (service is IDisposable quick)
                Add(service, quick.Dispose);
            return (TService)service;
        }
    }
}

/// <summary>The kernel as seen by this process, in its own namespaces.</summary>
internal sealed class OwnKernel : IKernel
{
    private readonly KernelServices _services = new();

    public async Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
        where TReply : notnull => (TReply)await request.DoAsync(_services, cancellation);

    public ValueTask DisposeAsync() => _services.DisposeAsync();
}
