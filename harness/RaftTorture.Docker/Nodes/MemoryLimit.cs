namespace RaftTorture.Docker.Nodes;

/// <summary>The memory limit of a running container, including swap. Testcontainers cannot change limits.</summary>
internal sealed class MemoryLimit(ContainerEngine engine, string container)
{
    /// <summary>Tests whether the engine can change the limits of a running container, with an empty change.</summary>
    /// <returns>Null if it can.</returns>
    public async Task<Ability?> WhyNotAsync(CancellationToken cancellation)
    {
        try
        {
            await engine.Api.Containers.UpdateContainerAsync(container, new ContainerUpdateParameters(), cancellation);
            return null;
        }
        catch (Exception refused) when (refused.IsOfEngine())
        {
            return Ability.Missing(WordsOf(refused), $"{WorldCatalog.AdviceToOmit("memory")}, or use Docker's engine");
        }
    }

    /// <summary>Sets the limit, or removes it if null.</summary>
    /// <remarks>The engine cannot remove a limit while the container runs, so it is set to all of the machine's memory.</remarks>
    /// <exception cref="KernelException">The engine refuses.</exception>
    public async Task SetAsync(long? bytes, CancellationToken cancellation)
    {
        try
        {
            var limit = bytes ?? (await engine.Api.System.GetSystemInfoAsync(cancellation)).MemTotal;
            await engine.Api.Containers.UpdateContainerAsync(container, new() { Memory = limit, MemorySwap = limit }, cancellation);
        }
        catch (Exception refused) when (refused.IsOfEngine())
        {
            throw new KernelException($"the memory of container {container[..12]} cannot be limited: {WordsOf(refused)}", refused);
        }
    }

    private string WordsOf(Exception refused) => refused is DockerApiException { StatusCode: HttpStatusCode.NotFound } && engine.IsPodman
        ? $"Podman {engine.About.Version} cannot change the limits of a running container"
        : refused.InOneLine();
}
