using RaftTorture.Scenarios;

namespace RaftTorture.Docker.Images;

/// <param name="Entrypoint">The command that starts a node, without its arguments.</param>
internal sealed record NodeImage(BuiltImage Image, ImmutableArray<string> Entrypoint, string Notice)
{
    private const string Place = "/app";

    /// <summary>Builds it from a node's program and its files, with <c>docker/Dockerfile</c>.</summary>
    /// <param name="binary">The path of the node's assembly or executable.</param>
    /// <exception cref="ClusterException">The program or a base image is missing.</exception>
    public static async Task<NodeImage> EnsureAsync(ImageBuilder builder, string binary, CancellationToken cancellation)
    {
        var node = Application.At(binary).For(builder.Engine.Platform);
        var onto = await BaseImage.EnsureAsync(builder, node, cancellation);
        var context = new FileTree();
        node.AddTo(context, Place);
        var dockerfile = typeof(NodeImage).Assembly.ReadText("docker/Dockerfile");
        var image = await builder.BuildAsync("node", onto.Image, dockerfile, context, cancellation);
        return new NodeImage(image, [.. node.CommandIn(Place)], onto.Notice);
    }
}
