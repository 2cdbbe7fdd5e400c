using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Containers;
using DotNet.Testcontainers.Images;
using RaftTorture.Docker.Networks;
using RaftTorture.Linux.Clocks.Faketime;

namespace RaftTorture.Docker.Nodes;

/// <param name="Sysctls">Kernel settings of the node's network namespace.</param>
internal sealed record NodeContainerFactory(
    ContainerEngine Engine, ClusterNetwork Network, RunLabels Labels, ImmutableSortedDictionary<string, string> Sysctls,
    DockerWorldOptions Options)
{
    private const string FaketimeDirectory = "/opt/raft-torture/faketime";

    /// <summary>The paths of libfaketime in a container.</summary>
    /// <remarks>
    /// An image with another C library or processor cannot load it. The clocks then stay correct, and clock faults are not confirmed.
    /// </remarks>
    public static FaketimePlace FaketimePlace { get; } = new($"{FaketimeDirectory}/libfaketimeMT.so.1", $"{FaketimeDirectory}/now");

    /// <summary>The container, which is created when it is started.</summary>
    /// <param name="image">Its image, which the engine must already have.</param>
    /// <param name="volume">The volume with the node's data.</param>
    public IContainer Of(string name, string image, NodeEndpoint endpoint, NodeLaunch launch, string volume)
    {
        var builder = (TemplateFor(endpoint) ?? new ContainerBuilder(image))
            .In(Engine, Labels.OfNode(endpoint.Node))
            .WithImagePullPolicy(PullPolicy.Never)
            .WithName(name)
            .WithHostname(endpoint.Node)
            .WithCommand([.. launch.Arguments])
            .WithEnvironment(launch.Environment)
            .WithNetwork(Network.Name)
            .WithNetworkAliases(endpoint.Node)
            .WithVolumeMount(volume, Options.Data.MountPoint)
            .WithCreateParameterModifier(create => Complete(create, image, endpoint));
        if (!launch.Program.IsEmpty)
            builder = builder.WithEntrypoint([.. launch.Program]);
        if (launch.Directory is not null)
            builder = builder.WithWorkingDirectory(launch.Directory);
        if (launch.SharedDirectory is { } shared)
            builder = builder.WithBindMount(shared, shared);
        foreach (var (port, published) in endpoint.Published?.Ports ?? ImmutableSortedDictionary<int, int>.Empty)
            builder = builder.WithHostPort(published, port);
        return (Options.Faketime is { } library ? WithFaketime(builder, library) : builder).Build();
    }

    /// <summary>Returns the user's template for a node. Only the first node gets the fixed host ports that it asks for.</summary>
    private ContainerBuilder? TemplateFor(NodeEndpoint endpoint) =>
        endpoint.Address.Equals(Network.Subnet.AddressOf(0)) ? Options.Template : Options.Template?.WithRandomHostPorts();

    /// <summary>Sets what the builder has no methods for.</summary>
    private void Complete(CreateContainerParameters create, string image, NodeEndpoint endpoint)
    {
        // The builder would add a tag to an image id.
        create.Image = image;
        create.User = Options.User ?? create.User;
        create.HostConfig!.NetworkMode = Network.Name;
        create.HostConfig.LogConfig = new LogConfig { Type = ContainerProcess.LogDriver };
        create.HostConfig.Sysctls = Sysctls;
        create.NetworkingConfig!.EndpointsConfig![Network.Name].IPAMConfig = new EndpointIPAMConfig { IPv4Address = $"{endpoint.Address}" };
        if (Network.NodeReach is NodeReach.Published { Host: var address })
        {
            foreach (var binding in create.HostConfig.PortBindings!.Values.SelectMany(bindings => bindings))
                binding.HostIP = address;
        }
    }

    private static ContainerBuilder WithFaketime(ContainerBuilder builder, string library) => builder
        .WithResourceMapping(File.ReadAllBytes(library), FilePath.Of(FaketimePlace.Library))
        .WithResourceMapping(System.Text.Encoding.UTF8.GetBytes(FaketimePlace.Truth), FilePath.Of(FaketimePlace.File));
}
