namespace RaftTorture.Docker.Images;

/// <summary>Builds the images of the docker world in advance, for <c>raft-torture images</c>.</summary>
public static class ImagePreparation
{
    /// <summary>Builds the images that are missing, and prints the name of each.</summary>
    /// <param name="nodeBinary">The node's assembly or executable.</param>
    /// <param name="output">Gets a line for each image.</param>
    /// <exception cref="ClusterException">An image cannot be built. The message says what to do.</exception>
    public static async Task MakeAsync(string nodeBinary, TextWriter output, CancellationToken cancellation)
    {
        try
        {
            using var engine = await ContainerEngine.ConnectAsync(cancellation);
            var builder = new ImageBuilder(engine);
            var node = await NodeImage.EnsureAsync(builder, nodeBinary, cancellation);
            Say("node", node.Image, output);
            var (helper, _) = await HelperImage.EnsureAsync(builder, Application.At(Application.HarnessBesideThis), cancellation);
            Say("helper", helper, output);
            await output.WriteLineAsync(node.Notice, cancellation);
        }
        catch (Exception refused) when (refused.IsOfEngine())
        {
            throw new ClusterException(refused.InOneLine(), refused);
        }
    }

    private static void Say(string what, BuiltImage image, TextWriter output) => output.WriteLine($"{what,-6}  {image.Name}{(image.IsNew ? "" : ", made before")}");
}
