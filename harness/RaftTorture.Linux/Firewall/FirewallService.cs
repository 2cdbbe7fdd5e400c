namespace RaftTorture.Linux.Firewall;

/// <summary>The firewall of this run on this machine. Created on first use. It disappears on disposal or when its process dies.</summary>
internal sealed class FirewallService : IAsyncDisposable
{
    private readonly SemaphoreSlim _gate = new(1);
    private readonly string _table = $"rafttorture_{Guid.NewGuid():n}"[..20];
    private NftSession? _nft;
    private string? _whyNoResets;

    /// <summary>Null if the nodes are behind a bridge of this machine. Set before the first use.</summary>
    public HostRules? Host { get; set; }

    /// <summary>Replaces all blocked links in one transaction.</summary>
    /// <returns>The resulting state, as read back from the kernel.</returns>
    /// <exception cref="KernelException">The kernel refused.</exception>
    public Task<FirewallState> ApplyAsync(Cuts cuts, CancellationToken cancellation) => ExclusivelyAsync(
        async nft =>
        {
            if (!cuts.Resets.IsEmpty && _whyNoResets is { } why)
                throw new KernelException($"bridged connections cannot be reset: {why}");
            var start = Stopwatch.GetTimestamp();
            var state = await RunAsync(nft, FirewallText.Change(_table, cuts, _whyNoResets is null, Host), cancellation);
            return state.Elements == cuts.Elements
                ? state with { TookMs = Stopwatch.GetElapsedTime(start).TotalMilliseconds }
                : throw new KernelException($"the kernel accepted {state.Elements} of {cuts.Elements} address pairs: {nft.Errors}");
        },
        cancellation);

    public Task<FirewallState> ReadAsync(CancellationToken cancellation) =>
        ExclusivelyAsync(nft => RunAsync(nft, "", cancellation), cancellation);

    public async ValueTask DisposeAsync()
    {
        await _gate.WaitAsync();
        _nft?.Dispose();
        _nft = null;
    }

    private async Task<TResult> ExclusivelyAsync<TResult>(Func<NftSession, Task<TResult>> work, CancellationToken cancellation)
    {
        await _gate.WaitAsync(cancellation);
        try
        {
            return await work(await ReopenAsync(cancellation));
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>
    /// Returns the <c>nft</c> session, and starts a new one if it has exited. Ctrl-C also reaches <c>nft</c> and kills it together with its
    /// rules.
    /// </summary>
    private async Task<NftSession> ReopenAsync(CancellationToken cancellation)
    {
        if (_nft is { HasEnded: true } ended)
        {
            _nft = null;
            ended.Dispose();
        }

        return _nft ??= await OpenAsync(cancellation);
    }

    private async Task<NftSession> OpenAsync(CancellationToken cancellation)
    {
        var nft = new NftSession();
        try
        {
            await CreateAsync(nft, FirewallText.DropFamily(Host), FirewallText.CreateDrops(_table, Host), cancellation);
            _whyNoResets = (Host is null ? BridgeNetfilter.WhyUnavailable() : null) ?? await WhyRefusedAsync(nft, cancellation);
            return nft;
        }
        catch
        {
            nft.Dispose();
            throw;
        }
    }

    private async Task<string?> WhyRefusedAsync(NftSession nft, CancellationToken cancellation)
    {
        try
        {
            await CreateAsync(nft, "ip", FirewallText.CreateResets(_table, Host), cancellation);
            return null;
        }
        catch (KernelException refused)
        {
            return refused.Message;
        }
    }

    /// <summary>
    /// Creates a table and checks that it exists. The check lists the sets of all tables, because listing a refused table would be an
    /// error, and error messages may arrive late.
    /// </summary>
    private async Task CreateAsync(NftSession nft, string family, string text, CancellationToken cancellation)
    {
        var sets = await nft.AskAsync(text, [FirewallText.ListSets(family)], cancellation);
        if (!sets[0].Contains($"\"{_table}\"", StringComparison.Ordinal))
            throw new KernelException($"nft created no table of family {family}: {nft.Errors}");
    }

    private async Task<FirewallState> RunAsync(NftSession nft, string text, CancellationToken cancellation)
    {
        var answers = await nft.AskAsync(text, FirewallText.List(_table, _whyNoResets is null, Host), cancellation);
        return nft.Errors is { Length: > 0 } errors ? throw new KernelException($"nft refused: {errors}") : FirewallState.Parse(answers);
    }
}
