namespace RaftTorture.Linux;

/// <summary>
/// Access to the kernel of the machine on which the nodes run. This is the harness's own machine, a namespace that it has entered, or, through the agent in the
/// helper container, the machine of the container engine.
/// </summary>
/// <remarks>Requests are values, so that they can be sent to the agent. Disposal undoes all changes that are still in force.</remarks>
internal interface IKernel : IAsyncDisposable
{
    /// <exception cref="KernelException">The request cannot be performed. The message gives the reason in one line.</exception>
    Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
        where TReply : notnull;

    /// <summary>
    /// The kernel for the processes and files of one node. It differs from this one only if each node has its own machine.
    /// </summary>
    IKernel For(string node) => this;
}

internal static class KernelExtensions
{
    /// <returns>The default value if the request cannot be performed.</returns>
    public static async Task<TReply?> TryAskAsync<TReply>(
        this IKernel kernel, KernelRequest<TReply> request, CancellationToken cancellation)
        where TReply : notnull
    {
        try
        {
            return await kernel.AskAsync(request, cancellation);
        }
        catch (KernelException)
        {
            return default;
        }
    }
}

/// <summary>A request to the kernel of a machine. Requests and replies are plain JSON values, so that they can be sent to another machine.</summary>
internal abstract record KernelRequest
{
    /// <summary>Performs the request on this machine.</summary>
    /// <param name="services">The services that keep state between requests.</param>
    internal abstract Task<object> DoAsync(KernelServices services, CancellationToken cancellation);
}

/// <summary>A request with the type of its reply.</summary>
internal abstract record KernelRequest<TReply> : KernelRequest
    where TReply : notnull
{
    /// <summary>The start of the message if a file cannot be accessed; null to let that exception pass.</summary>
    protected virtual string? FileFailure => null;

    internal sealed override async Task<object> DoAsync(KernelServices services, CancellationToken cancellation)
    {
        try
        {
            return await PerformAsync(services, cancellation);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException && FileFailure is not null)
        {
            throw new KernelException($"{FileFailure}: {refused.Message}", refused);
        }
    }

    /// <exception cref="KernelException">The request cannot be performed.</exception>
    protected abstract Task<TReply> PerformAsync(KernelServices services, CancellationToken cancellation);
}

/// <summary>A synchronous request.</summary>
internal abstract record KernelQuery<TReply> : KernelRequest<TReply>
    where TReply : notnull
{
    protected abstract TReply Answer(KernelServices services);

    protected sealed override Task<TReply> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        Task.FromResult(Answer(services));
}

/// <summary>Finds out whether a machine supports something by trying it.</summary>
internal abstract record KernelTrial : KernelRequest<Ability>
{
    /// <returns>The mechanism that works.</returns>
    protected abstract Task<string> TryAsync(KernelServices services, CancellationToken cancellation);

    protected abstract string RemedyFor(string failure);

    protected sealed override async Task<Ability> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        try
        {
            return new Ability(true, await TryAsync(services, cancellation));
        }
        catch (Exception refused) when (refused is KernelException or IOException or UnauthorizedAccessException)
        {
            return Ability.Missing(refused.Message, RemedyFor(refused.Message));
        }
    }
}

/// <summary>A synchronous request that returns nothing.</summary>
internal abstract record KernelCommand : KernelRequest<EmptyReply>
{
    protected abstract void Perform(KernelServices services);

    protected sealed override Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        Perform(services);
        return Task.FromResult(EmptyReply.It);
    }
}

/// <summary>The reply of requests that return nothing.</summary>
internal sealed record EmptyReply
{
    public static readonly EmptyReply It = new();
}

/// <summary>A request failed. The message says in one line what failed and why.</summary>
internal sealed class KernelException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>Whether a machine supports something. The answer comes from trying it.</summary>
/// <param name="Words">The mechanism, such as <c>NFQUEUE, because the kernel has no netem</c>; or what is missing.</param>
/// <param name="Remedy">What the user can do about it, as a command where possible. Null if it works.</param>
public record Ability(bool Works, string Words, string? Remedy = null)
{
    public static Ability Missing(string words, string remedy) => new(false, words, remedy);
}
