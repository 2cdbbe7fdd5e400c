namespace RaftTorture.Docker.Images;

/// <summary>Builds the harness's images. The tag is a hash of the content, so an image is built only if its content changed.</summary>
/// <remarks>Testcontainers' builder is not used, because it builds from one directory and these files are in many.</remarks>
internal sealed class ImageBuilder(ContainerEngine engine)
{
    /// <summary>The label of all images built here. Its value is the kind.</summary>
    public const string Label = "rafttorture.image";

    /// <summary>The beginning of the names of all images built here.</summary>
    public const string Prefix = "rafttorture/";
    private const string DockerfileName = "Dockerfile";

    public ContainerEngine Engine => engine;

    /// <summary>An image that was built before, or null.</summary>
    public Task<BuiltImage?> FindAsync(string kind, string tag, CancellationToken cancellation) => FindAsync($"{Prefix}{kind}:{tag}", cancellation);

    /// <summary>Any image by its id or <c>name:tag</c>; null if the engine does not have it.</summary>
    public async Task<BuiltImage?> FindAsync(string name, CancellationToken cancellation)
    {
        try
        {
            return new BuiltImage(name, (await engine.Api.Images.InspectImageAsync(name, cancellation)).ID, IsNew: false);
        }
        catch (DockerImageNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Gives an image a second name.</summary>
    public Task TagAsync(BuiltImage image, string kind, string tag, CancellationToken cancellation) =>
        engine.Api.Images.TagImageAsync(image.Name, new ImageTagParameters { RepositoryName = Prefix + kind, Tag = tag }, cancellation);

    /// <summary>Imports a file system as an image with one layer.</summary>
    /// <param name="kind">Such as <c>dotnet</c>.</param>
    /// <param name="tag">Identifies the content.</param>
    /// <param name="changes">Instructions of a Dockerfile.</param>
    public async Task<BuiltImage> ImportAsync(string kind, string tag, FileTree root, ImmutableArray<string> changes, CancellationToken cancellation)
    {
        if (await FindAsync(kind, tag, cancellation) is { } known)
            return known;
        await using var archive = await root.PackAsync(cancellation);
        var import = new ImagesCreateParameters { Repo = Prefix + kind, Tag = tag, Changes = [.. changes, $"LABEL {Label}={kind}"] };
        await ImageProgress.FollowAsync(progress => engine.Api.Images.CreateImageAsync(import, archive, null, progress, cancellation));
        // Podman ignores the tag.
        if (engine.IsPodman && await FindAsync(kind, tag, cancellation) is null)
            await TagAsync(new BuiltImage($"{Prefix}{kind}:latest", "", IsNew: true), kind, tag, cancellation);
        return await FindBuiltAsync(kind, tag, cancellation);
    }

    /// <summary>Builds an image on top of another.</summary>
    /// <param name="kind">Such as <c>node</c>.</param>
    /// <param name="onto">The base image.</param>
    /// <param name="dockerfile">Has an argument <c>BASE_IMAGE</c>.</param>
    public async Task<BuiltImage> BuildAsync(string kind, BuiltImage onto, string dockerfile, FileTree context, CancellationToken cancellation)
    {
        context.AddText(DockerfileName, dockerfile);
        context.AddText(".base", onto.Id);
        var tag = context.Hash();
        if (await FindAsync(kind, tag, cancellation) is { } known)
            return known;
        var build = new ImageBuildParameters
        {
            Tags = [$"{Prefix}{kind}:{tag}"],
            Dockerfile = DockerfileName,
            BuildArgs = new Dictionary<string, string> { ["BASE_IMAGE"] = onto.Name },
            Labels = new Dictionary<string, string> { [Label] = kind },
            Remove = true,
            ForceRemove = true,
        };
        await using var archive = await context.PackAsync(cancellation);
        await ImageProgress.FollowAsync(progress => engine.Api.Images.BuildImageFromDockerfileAsync(build, archive, null, null, progress, cancellation));
        return await FindBuiltAsync(kind, tag, cancellation);
    }

    private async Task<BuiltImage> FindBuiltAsync(string kind, string tag, CancellationToken cancellation)
    {
        var made = await FindAsync(kind, tag, cancellation)
            ?? throw new EngineException($"the engine built {Prefix}{kind}:{tag}, but cannot find it");
        return made with { IsNew = true };
    }
}

/// <summary>An image on the engine.</summary>
/// <param name="Name">With its tag.</param>
/// <param name="Id">The engine's id.</param>
internal sealed record BuiltImage(string Name, string Id, bool IsNew);
