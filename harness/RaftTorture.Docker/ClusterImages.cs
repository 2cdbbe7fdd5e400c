using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Images;
using RaftTorture.Docker.Compose;
using RaftTorture.Docker.Disks;
using RaftTorture.Docker.Images;
using RaftTorture.Running;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Reference;

namespace RaftTorture.Docker;

/// <summary>The nodes' images, and the system in them.</summary>
/// <param name="Other">The second version, or null.</param>
/// <param name="Notices">Messages for the user about the images.</param>
internal sealed record ClusterImages(string Image, NodeProgram? Other, SystemFactory System, IReadOnlyList<string> Notices)
{
    private static readonly TimeSpan HelpTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Describes the containers of the nodes; null if the image is all that is known of them.</summary>
    public ContainerBuilder? Template { get; init; }

    /// <summary>What the target file says about an existing image; null for any other image.</summary>
    public ContainerSettings? Settings { get; init; }

    /// <summary>Where the nodes keep their data; null if that is not known.</summary>
    public DataLayout? Data { get; init; } = DataLayout.Default;

    /// <summary>The Compose project that creates the containers; null if the harness creates them.</summary>
    public ComposeProject? Compose { get; init; }

    /// <summary>Finds the image of a system whose user describes its containers.</summary>
    /// <exception cref="ClusterException">The image is missing.</exception>
    /// <exception cref="DockerApiException">The engine refuses.</exception>
    public static async Task<ClusterImages> FindAsync(
        ContainerEngine engine, ContainerBuilder template, SystemFactory kind, RunLabels labels, CancellationToken cancellation)
    {
        var image = template.In(engine, labels.All).Build().Image.FullName;
        return new ClusterImages(await ExistingAsync(engine, image, cancellation), null, kind, []) { Template = template };
    }

    /// <summary>Finds the image that a system names, or builds one from its installed program.</summary>
    /// <exception cref="ClusterException">An image is missing, or cannot be built.</exception>
    /// <exception cref="DockerApiException">The engine refuses.</exception>
    public static async Task<ClusterImages> FindAsync(ContainerEngine engine, Plan plan, SystemFactory kind, CancellationToken cancellation)
    {
        var other = kind.Other is null ? null : new NodeProgram((await FindAsync(engine, plan, kind.Other, cancellation)).Image, []);
        return await kind.AskAsync(plan, async system =>
        {
            var settings = system.Image.Settings;
            var data = settings.DataPath is { } path ? new DataLayout(path) : null;
            if (settings.Compose is { } cluster)
            {
                var project = await ComposeProject.LoadAsync(plan, cluster, settings.DataPath, cancellation);
                return new ClusterImages(cluster.Files[0], null, kind, project.Notices)
                {
                    Settings = settings,
                    Data = data,
                    Compose = project,
                };
            }

            var place = new NodeEndpoint(plan.Nodes[0], IPAddress.Loopback, DataLayout.Default.Path);
            if (system.Image.Name is { } named)
            {
                await ExistingAsync(engine, named, cancellation);
                data ??=
                    NamesData(system.LaunchOf(place, [place])) ? DataLayout.Default : await OnlyVolumeAsync(engine, named, cancellation);
                return new ClusterImages(named, other, kind, []) { Settings = settings, Data = data };
            }

            var image = await InstalledSystem.EnsureAsync(new ImageBuilder(engine), system, system.LaunchOf(place, [place]).Program[0], cancellation);
            return new ClusterImages(image.Name, other, kind, [$"built the node image from the {system.Name} that is installed here"]);
        });
    }

    /// <summary>Finds or builds the images of the reference node.</summary>
    /// <exception cref="ClusterException">An image is missing, or cannot be built.</exception>
    /// <exception cref="DockerApiException">The engine refuses.</exception>
    public static async Task<ClusterImages> FindAsync(
        ContainerEngine engine, NodeProgramOptions nodes, RunLabels labels, CancellationToken cancellation)
    {
        var builder = new ImageBuilder(engine);
        var (node, notice) = await FindAsync(builder, nodes.Image, nodes.Binary, cancellation)
            ?? throw new ClusterException("neither an image nor a program was given for the nodes");
        var other = await FindAsync(builder, nodes.OtherImage, nodes.OtherBinary, cancellation);
        var abilities = nodes.Image is null ? await NodeAbilities.AskAsync(nodes.Binary!) : await AskAsync(engine, nodes.Image, labels, cancellation);
        var system = ReferenceSystem.KindOf(node.Program, abilities, isTokenInEnvironment: true);
        return new ClusterImages(node.Image, other?.Program, system, notice is null ? [] : [notice]);
    }

    private static async Task<(NodeProgram Program, string? Notice)?> FindAsync(ImageBuilder builder, string? image, string? binary, CancellationToken cancellation)
    {
        if (image is not null)
            return (new NodeProgram(await ExistingAsync(builder.Engine, image, cancellation), []), null);
        if (binary is null)
            return null;
        var made = await NodeImage.EnsureAsync(builder, binary, cancellation);
        return (new NodeProgram(made.Image.Name, made.Entrypoint), made.Notice);
    }

    private static bool NamesData(NodeLaunch launch) => launch.Arguments.Concat(launch.Environment.Values).Append(launch.Directory ?? "")
        .Any(word => word.Contains(DataLayout.Default.Path, StringComparison.Ordinal));

    /// <returns>Null unless the image declares exactly one <c>VOLUME</c>.</returns>
    private static async Task<DataLayout?> OnlyVolumeAsync(ContainerEngine engine, string image, CancellationToken cancellation) =>
        (await engine.Api.Images.InspectImageAsync(image, cancellation)).Config?.Volumes?.Keys.ToArray() is [['/', _, ..] only]
            ? new DataLayout(only.TrimEnd('/'))
            : null;

    private static async Task<string> ExistingAsync(ContainerEngine engine, string image, CancellationToken cancellation) =>
        await new ImageBuilder(engine).FindAsync(image, cancellation) is null
            ? throw new ClusterException($"the engine has no image {image}: docker pull {image}, or correct its name")
            : image;

    /// <summary>Runs the image with <c>--help</c> to see which options its node has.</summary>
    private static async Task<NodeAbilities> AskAsync(ContainerEngine engine, string image, RunLabels labels, CancellationToken cancellation)
    {
        var container = new ContainerBuilder(image)
            .In(engine, labels.All)
            .WithImagePullPolicy(PullPolicy.Never)
            .WithName($"{labels.Prefix}-help")
            .WithCommand("--help")
            .WithCreateParameterModifier(create => (create.Image, create.HostConfig!.NetworkMode) = (image, "none"))
            .Build();
        using var timeout = cancellation.WithTimeout(HelpTimeout);
        try
        {
            await container.LaunchAsync(timeout.Token);
            await container.GetExitCodeAsync(timeout.Token);
            var (output, errors) = await container.GetLogsAsync(timestampsEnabled: false, ct: timeout.Token);
            return NodeAbilities.Of(output + errors);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return NodeAbilities.None;
        }
        finally
        {
            await engine.RemoveContainerAsync($"{labels.Prefix}-help", CancellationToken.None);
        }
    }
}
