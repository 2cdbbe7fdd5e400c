namespace RaftTorture.Docker.Images;

/// <summary>The image of the helper container: the tools that inject faults, and this harness as the agent.</summary>
internal static class HelperImage
{
    /// <summary>The image that users build with <c>docker/helper.Dockerfile</c> if their machine lacks the tools.</summary>
    public const string PeoplesBase = "rafttorture/tools:people";

    private const string Place = "/opt/raft-torture";

    /// <summary>The folder of the build context whose content is copied into the image.</summary>
    private const string Folder = "files";

    /// <summary>Builds the image, unless the engine has it already.</summary>
    /// <exception cref="ClusterException">Tools are missing. The message has the command that installs them.</exception>
    public static async Task<(BuiltImage Image, IReadOnlyList<string> Command)> EnsureAsync(ImageBuilder builder, Application harness, CancellationToken cancellation)
    {
        harness = harness.For(builder.Engine.Platform);
        var tools = builder.Engine.IsLikeThisMachine
            ? await builder.FindAsync(PeoplesBase, cancellation) ?? await ToolsAsync(builder, cancellation)
            : await PrebuiltBaseAsync(builder, cancellation);
        var context = new FileTree();
        harness.AddTo(context, Folder);
        var image = await builder.BuildAsync("helper", tools, DockerfileFor(Place), context, cancellation);
        return (image, harness.CommandIn(Place));
    }

    /// <summary>The command that builds <see cref="PeoplesBase"/>, with the file that comes with the tool.</summary>
    public static string BuildCommand => File.Exists(ShippedFiles.PathOf("docker", "helper.Dockerfile"))
        ? $"docker build -t {PeoplesBase} -f \"{ShippedFiles.PathOf("docker", "helper.Dockerfile")}\" \"{ShippedFiles.PathOf("docker")}\""
        : $"docker build -t {PeoplesBase} -f docker/helper.Dockerfile docker";

    /// <summary>The base of all images for an engine that cannot run this machine's files.</summary>
    /// <exception cref="ClusterException">The user has not built it. The message has the command.</exception>
    public static async Task<BuiltImage> PrebuiltBaseAsync(ImageBuilder builder, CancellationToken cancellation) =>
        await builder.FindAsync(PeoplesBase, cancellation) ?? throw new ClusterException(
            $"the engine runs {builder.Engine.Platform} containers, which cannot be built from this machine's files. "
            + $"Build their base once: {BuildCommand}");

    /// <summary>Builds an image with this machine's tools on top of its .NET runtime, because both need the same C library.</summary>
    private static async Task<BuiltImage> ToolsAsync(ImageBuilder builder, CancellationToken cancellation)
    {
        var onto = await BaseImage.OwnAsync(builder, cancellation);
        var context = new FileTree();
        await HelperTools.AddToAsync(context, Folder, cancellation);
        return await builder.BuildAsync("tools", onto.Image, DockerfileFor(""), context, cancellation);
    }

    private static string DockerfileFor(string place) => $"ARG BASE_IMAGE\nFROM $BASE_IMAGE\nCOPY {Folder}/ {place}/\n";
}
