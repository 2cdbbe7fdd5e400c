using System.Runtime.CompilerServices;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Configurations;

namespace RaftTorture.Docker.Nodes;

/// <summary>The ports that a user's container publishes with <c>WithPortBinding</c>.</summary>
internal static class TemplatePorts
{
    public static bool PublishesPorts(this ContainerBuilder? template) => template is not null && BindingsOf(template).Count > 0;

    /// <summary>Lets the engine choose all ports of the host, because only one node can have a fixed one.</summary>
    public static ContainerBuilder WithRandomHostPorts(this ContainerBuilder template) =>
        BindingsOf(template).Keys.Aggregate(template, (builder, port) => builder.WithPortBinding(port, assignRandomHostPort: true));

    /// <summary>Publishes a TCP port, and replaces an earlier binding of it whether that says <c>80</c> or <c>80/tcp</c>.</summary>
    public static ContainerBuilder WithHostPort(this ContainerBuilder builder, int hostPort, int port) =>
        builder.WithPortBinding($"{hostPort}", BindingsOf(builder).ContainsKey($"{port}/tcp") ? $"{port}/tcp" : $"{port}");

    /// <summary>The port of the host for each port of the container.</summary>
    private static IReadOnlyDictionary<string, string> BindingsOf(ContainerBuilder builder) =>
        ConfigurationOf(builder).PortBindings ?? new Dictionary<string, string>();

    /// <summary>The property is protected. Public callbacks get it only with a container, which is made after its network.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_DockerResourceConfiguration")]
    private static extern IContainerConfiguration ConfigurationOf(ContainerBuilder builder);
}
