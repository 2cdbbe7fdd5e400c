using System.Diagnostics;

namespace RaftTorture.Docker.Leftovers;

/// <summary>
/// Removes containers, networks and volumes that may still be in use, or that something else may be removing: the engine removes
/// auto-remove containers when they exit, and two harnesses may clean up after the same killed run. It is not an error if a resource is
/// already gone.
/// </summary>
/// <remarks>Testcontainers ignores errors when it removes something, and does not wait for a removal in progress.</remarks>
internal static class RemovalExtensions
{
    private static readonly TimeSpan RemoveTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    /// <summary>Kills a container if it runs, removes it with its anonymous volumes, and waits until it is gone.</summary>
    /// <exception cref="DockerApiException">Something else still uses it.</exception>
    public static Task RemoveContainerAsync(this ContainerEngine engine, string container, CancellationToken cancellation) => UntilGoneAsync(
        () => engine.Api.Containers.RemoveContainerAsync(container, new() { Force = true, RemoveVolumes = true }, cancellation),
        () => engine.Api.Containers.InspectContainerAsync(container, cancellation),
        cancellation);

    /// <inheritdoc cref="RemoveContainerAsync" path="/exception"/>
    public static Task RemoveNetworkAsync(this ContainerEngine engine, string network, CancellationToken cancellation) =>
        UntilGoneAsync(() => engine.Api.Networks.DeleteNetworkAsync(network, cancellation), inspectAsync: null, cancellation);

    /// <summary>Removes a volume. The engine refuses while a container has it, even a stopped one.</summary>
    /// <inheritdoc cref="RemoveContainerAsync" path="/exception"/>
    public static Task RemoveVolumeAsync(this ContainerEngine engine, string volume, CancellationToken cancellation) =>
        UntilGoneAsync(() => engine.Api.Volumes.RemoveAsync(volume, force: null, cancellation), inspectAsync: null, cancellation);

    /// <param name="inspectAsync">Fails once the resource is gone; null if a removal is complete when it returns.</param>
    private static async Task UntilGoneAsync(Func<Task> removeAsync, Func<Task>? inspectAsync, CancellationToken cancellation)
    {
        for (var start = Stopwatch.GetTimestamp(); ;)
        {
            try
            {
                await removeAsync();
                if (inspectAsync is null)
                    return;
                await inspectAsync();
            }
            catch (DockerApiException gone) when (gone.StatusCode == HttpStatusCode.NotFound)
            {
                return;
            }
            catch (DockerApiException held) when (IsHeld(held) && Stopwatch.GetElapsedTime(start) < RemoveTimeout)
            {
                // It may be released soon.
            }

            await Task.Delay(Interval, cancellation);
        }
    }

    /// <summary>The engine answers 409 for a removal in progress and for a volume in use, and 403 for a network in use.</summary>
    private static bool IsHeld(DockerApiException refusal) => refusal.StatusCode is HttpStatusCode.Conflict or HttpStatusCode.Forbidden;
}
