using RaftTorture.Docker.Images;

namespace RaftTorture.Docker;

/// <summary>Provides the image ids and the engine's watchdog to a command that starts its clusters in child processes.</summary>
internal sealed class ImageWatch(ContainerEngine engine, IReadOnlyList<string> ids) : IDisposable
{
    /// <summary>The ids of the images that the system names. An id changes when its image is rebuilt.</summary>
    public IReadOnlyList<string> ImageIds => ids;

    public EngineWatchdog Watchdog => engine.Watchdog;

    /// <exception cref="ClusterException">No engine answers, or the system's image or Compose file cannot be used.</exception>
    public static async Task<ImageWatch> OpenAsync(Plan plan, SystemFactory? system, CancellationToken cancellation)
    {
        ContainerEngine? engine = null;
        try
        {
            engine = await ContainerEngine.ConnectAsync(cancellation);
            var found = system is { NeedsImages: true } ? await ClusterImages.FindAsync(engine, plan, system, cancellation) : null;
            var ids = new List<string>();
            foreach (var name in found?.Compose?.NodeImages ?? new[] { found?.Image, found?.Other?.Image }.OfType<string>())
                ids.Add((await new ImageBuilder(engine).FindAsync(name, cancellation))?.Id ?? "");
            return new ImageWatch(engine, ids);
        }
        catch (Exception refused) when (refused is ClusterException || refused.IsOfEngine())
        {
            engine?.Dispose();
            throw new ClusterException(refused is ClusterException ? refused.Message : refused.InOneLine(), refused);
        }
    }

    public void Dispose() => engine.Dispose();
}
