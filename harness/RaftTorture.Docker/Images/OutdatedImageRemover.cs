namespace RaftTorture.Docker.Images;

/// <summary>Removes images that <see cref="ImageBuilder"/> built and has since replaced with newer ones.</summary>
/// <remarks>
/// Images that users built on top of these inherit the label, so the name must match too. Nothing is removed during a run, because between two
/// starts of a node no container shows that its image is in use.
/// </remarks>
internal sealed class OutdatedImageRemover(ContainerEngine engine)
{
    /// <returns>A sentence that says what was removed, or why nothing was.</returns>
    public async Task<string> EndAsync(CancellationToken cancellation)
    {
        var containers = await engine.Api.Containers.ListContainersAsync(new ContainersListParameters { All = true }, cancellation);
        if (containers.Any(each => each.Labels?.ContainsKey(RunLabels.RunLabel) is true))
            return "images were left alone: there are containers of a run that may need them";
        var used = containers.Select(each => each.ImageID).ToHashSet();
        var removed = new List<string>();
        var images = await engine.Api.Images.ListImagesAsync(new ImagesListParameters { Filters = RunLabels.FilterBy(ImageBuilder.Label) }, cancellation);
        foreach (var image in Outdated(images).Where(image => !used.Contains(image.ID)))
        {
            if (await RemoveAsync(image, cancellation))
                removed.Add(KindOf(image));
        }

        return Words(removed);
    }

    /// <summary>The outdated images, newest first, so that an image is removed before its base.</summary>
    private static IEnumerable<ImagesListResponse> Outdated(IEnumerable<ImagesListResponse> images) => images
        .Where(IsOurs)
        .GroupBy(KindOf)
        .SelectMany(kind => NewestFirst(kind).Skip(1))
        .OrderByDescending(image => image.Created);

    private static IEnumerable<ImagesListResponse> NewestFirst(IEnumerable<ImagesListResponse> images) =>
        images.OrderByDescending(image => image.Created).ThenBy(image => image.ID, StringComparer.Ordinal);

    private static bool IsOurs(ImagesListResponse image) =>
        image.RepoTags is { Count: > 0 } names && names.All(name => name.StartsWith($"{ImageBuilder.Prefix}{KindOf(image)}:", StringComparison.Ordinal));

    private static string KindOf(ImagesListResponse image) => image.Labels?.TryGetValue(ImageBuilder.Label, out var kind) is true ? kind : "";

    /// <returns>False if a container uses it by now, or if it is gone.</returns>
    private async Task<bool> RemoveAsync(ImagesListResponse image, CancellationToken cancellation)
    {
        try
        {
            foreach (var name in image.RepoTags!)
                await engine.Api.Images.DeleteImageAsync(name, new ImageDeleteParameters(), cancellation);
            return true;
        }
        catch (DockerApiException kept) when (kept.StatusCode is HttpStatusCode.Conflict or HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    private static string Words(List<string> removed) => removed.Count == 0
        ? "no image was outdated"
        : $"removed {removed.Count} outdated images: "
            + string.Join(", ", removed.CountBy(kind => kind).OrderBy(kind => kind.Key, StringComparer.Ordinal).Select(kind => $"{kind.Value} {ImageBuilder.Prefix}{kind.Key}"));
}

/// <summary>Removes outdated images of the harness. One more is built each time the node or the harness changes.</summary>
public static class ImageSweep
{
    /// <returns>A sentence that says what was removed, or why nothing was.</returns>
    public static async Task<string> RunAsync(CancellationToken cancellation)
    {
        try
        {
            using var engine = await ContainerEngine.ConnectAsync(cancellation);
            return await new OutdatedImageRemover(engine).EndAsync(cancellation);
        }
        catch (Exception failure) when (failure.IsOfEngine())
        {
            return $"could not search for images: {failure.InOneLine()}";
        }
    }
}
