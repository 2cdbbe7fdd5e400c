using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Disks;

namespace RaftTorture.Docker.Leftovers;

/// <summary>A run whose harness was killed, and what it left in the engine.</summary>
internal sealed record DeadRun(string RunId, IReadOnlyList<string> Containers, IReadOnlyList<string> Networks, IReadOnlyList<string> Volumes)
{
    public override string ToString() =>
        $"found {Containers.Count} containers, {Networks.Count} networks and {Volumes.Count} volumes of the dead run {RunId}: removed";
}

/// <summary>Finds by their labels what killed harnesses left in the engine, and removes it.</summary>
/// <remarks>The resources of a harness on another machine are left alone, because it is unknown whether it still runs.</remarks>
/// <param name="machine">The kernel of the engine's machine; null if it cannot be reached.</param>
internal sealed class DockerLeftovers(ContainerEngine engine, IKernel? machine = null)
{
    /// <summary>Runs whose harness was killed, ordered by id.</summary>
    public async Task<IReadOnlyList<DeadRun>> FindAsync(CancellationToken cancellation)
    {
        var all = await ListAsync(engine, RunLabels.FilterBy(RunLabels.RunLabel), cancellation);
        var (containers, networks, volumes) = (Dead(all.Containers), Dead(all.Networks), Dead(all.Volumes));
        var runs = containers.Select(each => each.Key).Union(networks.Select(each => each.Key)).Union(volumes.Select(each => each.Key));
        return [.. runs.Order(StringComparer.Ordinal).Select(run => new DeadRun(run, [.. containers[run]], [.. networks[run]], [.. volumes[run]]))];
    }

    /// <summary>Removes everything that killed runs left.</summary>
    /// <returns>A sentence for each run.</returns>
    public async Task<IReadOnlyList<string>> EndAsync(CancellationToken cancellation)
    {
        var sentences = new List<string>();
        foreach (var run in await FindAsync(cancellation))
            sentences.Add(await EndAsync(run, cancellation));
        return sentences;
    }

    private async Task<string> EndAsync(DeadRun run, CancellationToken cancellation)
    {
        try
        {
            // Thaw abandoned disks first, because a container that waits for a frozen disk cannot be removed.
            if (machine is not null)
                await machine.AskAsync(new ClearAbandonedDisks(), cancellation);
            await RemoveAsync(engine, run, cancellation);
            return run.ToString();
        }
        catch (Exception stuck) when (stuck.IsOfEngine())
        {
            // Something that is still running uses it. The next cleanup finds whatever remains.
            return $"not everything of the dead run {run.RunId} could be removed: {stuck.InOneLine()}";
        }
    }

    /// <summary>Removes containers first, because they use networks and volumes. If one removal fails, the others still happen.</summary>
    /// <exception cref="EngineException">Something could not be removed. The message is about the first such thing.</exception>
    internal static async Task RemoveAsync(ContainerEngine engine, DeadRun run, CancellationToken cancellation)
    {
        var containers = Task.WhenAll(run.Containers.Select(each => engine.RemoveContainerAsync(each, cancellation)));
        await containers.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var networks = run.Networks.Select(each => engine.RemoveNetworkAsync(each, cancellation));
        var volumes = run.Volumes.Select(each => engine.RemoveVolumeAsync(each, cancellation));
        try
        {
            await Task.WhenAll([containers, RemoveImagesAsync(engine, run.RunId, cancellation), .. networks, .. volumes]);
        }
        catch (Exception stuck) when (stuck.IsOfEngine())
        {
            throw new EngineException(stuck.InOneLine(), stuck);
        }
    }

    /// <summary>Removes everything of a run of this harness. It cannot be canceled.</summary>
    internal static async Task RemoveAsync(ContainerEngine engine, RunLabels run) =>
        await RemoveAsync(engine, await AllOfAsync(engine, run, CancellationToken.None), CancellationToken.None);

    /// <summary>Everything that one run has in the engine, whether or not its harness still runs.</summary>
    internal static async Task<DeadRun> AllOfAsync(ContainerEngine engine, RunLabels run, CancellationToken cancellation)
    {
        var all = await ListAsync(engine, run.Filter, cancellation);
        return new DeadRun(run.RunId, Own(all.Containers), Own(all.Networks), Own(all.Volumes));

        string[] Own(IEnumerable<Labelled> things) => [.. things.Where(each => each.Harness == run.Harness.ToString()).Select(each => each.Name)];
    }

    /// <summary>Removes the images that Compose has built for a run under the name of its project.</summary>
    private static async Task RemoveImagesAsync(ContainerEngine engine, string runId, CancellationToken cancellation)
    {
        var built = new ImagesListParameters { Filters = RunLabels.FilterBy($"{RunLabels.RunLabel}={runId}") };
        foreach (var image in await engine.Api.Images.ListImagesAsync(built, cancellation))
            await engine.Api.Images.DeleteImageAsync(image.ID, new ImageDeleteParameters { Force = true }, cancellation);
    }

    private static async Task<(IEnumerable<Labelled> Containers, IEnumerable<Labelled> Networks, IEnumerable<Labelled> Volumes)> ListAsync(
        ContainerEngine engine, IDictionary<string, IDictionary<string, bool>> filter, CancellationToken cancellation)
    {
        var containers = await engine.Api.Containers.ListContainersAsync(new ContainersListParameters { All = true, Filters = filter }, cancellation);
        var networks = await engine.Api.Networks.ListNetworksAsync(new NetworksListParameters { Filters = filter }, cancellation);
        var volumes = await engine.Api.Volumes.ListAsync(new VolumesListParameters { Filters = filter }, cancellation);
        return (
            containers.Select(each => new Labelled(each.ID, each.Labels)),
            networks.Select(each => new Labelled(each.ID, each.Labels)),
            (volumes.Volumes ?? []).Select(each => new Labelled(each.Name, each.Labels)));
    }

    private static ILookup<string, string> Dead(IEnumerable<Labelled> things) =>
        things.Where(each => HarnessIdentity.Parse(each.Harness) is { IsDead: true }).ToLookup(each => each.Run!, each => each.Name);

    /// <summary>A container, network or volume, by the name or id that removes it.</summary>
    private sealed record Labelled(string Name, IDictionary<string, string>? Labels)
    {
        public string? Run => Labels?.TryGetValue(RunLabels.RunLabel, out var run) is true ? run : null;

        public string? Harness => Labels?.TryGetValue(RunLabels.HarnessLabel, out var harness) is true ? harness : null;
    }
}

/// <summary>Cleans up after killed runs, in an engine and on its machine.</summary>
internal static class EngineSweep
{
    /// <returns>A sentence for each thing found.</returns>
    public static async Task<IReadOnlyList<string>> EndAsync(ContainerEngine engine, IKernel machine, CancellationToken cancellation) =>
        [.. await new DockerLeftovers(engine, machine).EndAsync(cancellation), .. await KernelSweep.EndAsync(machine, cancellation)];
}
