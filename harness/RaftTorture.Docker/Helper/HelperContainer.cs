using DotNet.Testcontainers.Builders;
using RaftTorture.Docker.Images;
using RaftTorture.Linux.Agent;
using RaftTorture.Running;

namespace RaftTorture.Docker.Helper;

/// <summary>
/// A container with an agent of the harness, which injects kernel faults on the engine's machine. So the harness needs no rights there and may
/// run on another machine.
/// </summary>
/// <remarks>When the connection ends, the agent undoes everything and the engine removes the container. Disposal removes its volume; otherwise cleaning finds it by its labels.</remarks>
internal sealed class HelperContainer : IKernel
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    private readonly ContainerEngine _engine;
    private readonly HelperSpec _spec;
    private readonly AgentKernel _kernel;

    private HelperContainer(ContainerEngine engine, HelperSpec spec, string id, AgentKernel kernel, string? notice) =>
        (_engine, _spec, Id, _kernel, Notice) = (engine, spec, id, kernel, notice);

    public string Id { get; }

    /// <summary>The engine's machine, until disposal.</summary>
    public IKernel Kernel => _kernel;

    public string? Notice { get; }

    public Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
        where TReply : notnull => _kernel.AskAsync(request, cancellation);

    /// <summary>Builds its image if necessary, starts it, and returns when the agent is ready.</summary>
    /// <exception cref="ClusterException">It cannot be started. The message says what to do.</exception>
    /// <exception cref="DockerApiException">The engine refuses.</exception>
    public static async Task<HelperContainer> StartAsync(ContainerEngine engine, HelperSpec spec, CancellationToken cancellation)
    {
        await RefuseRootlessAsync(engine, cancellation);
        var (image, command) = await HelperImage.EnsureAsync(new ImageBuilder(engine), Application.At(spec.HarnessPath), cancellation);
        await new VolumeBuilder().In(engine, spec.Labels).WithName(spec.Volume).Build().CreateAsync(cancellation);
        try
        {
            var mountpoint = (await engine.Api.Volumes.InspectAsync(spec.Volume, cancellation)).Mountpoint;
            var volumes = mountpoint.Split($"/{spec.Volume}/") is [var directory, _] ? directory : null;
            spec = spec with { Volumes = volumes };
            try
            {
                return await StartAsync(engine, spec, image.Name, command, withOptional: true, cancellation);
            }
            catch (DockerApiException refused) when (IsOfRights(refused))
            {
                return await StartAsync(engine, spec, image.Name, command, withOptional: false, cancellation);
            }
        }
        catch
        {
            await engine.RemoveVolumeAsync(spec.Volume, CancellationToken.None);
            throw;
        }
    }

    /// <summary>Undoes everything, and waits until the container and its volume are removed.</summary>
    /// <exception cref="KernelException">Not everything could be undone.</exception>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await _kernel.DisposeAsync();
        }
        finally
        {
            // The engine removes the container when it exits. This waits for that.
            await _engine.RemoveContainerAsync(Id, CancellationToken.None);
            await _engine.RemoveVolumeAsync(_spec.Volume, CancellationToken.None);
        }
    }

    /// <summary>
    /// A rootless engine cannot grant the helper its rights. Since Docker 29.5 its bridges are not in the host's network either, although
    /// the helper is.
    /// </summary>
    private static async Task RefuseRootlessAsync(ContainerEngine engine, CancellationToken cancellation)
    {
        if ((await engine.Api.System.GetSystemInfoAsync(cancellation)).SecurityOptions?.Contains("name=rootless") is true)
        {
            throw new ClusterException(
                $"the engine at {engine.Endpoint.OriginalString} is rootless, which the docker world does not support: "
                + "point DOCKER_HOST at an engine that runs as root, or use --world netns if the nodes need no image");
        }
    }

    private static async Task<HelperContainer> StartAsync(
        ContainerEngine engine, HelperSpec spec, string image, IReadOnlyList<string> command, bool withOptional, CancellationToken cancellation)
    {
        var id = (await engine.Api.Containers.CreateContainerAsync(spec.ToContainer(image, command, withOptional), cancellation)).ID;
        try
        {
            // Attach before the start, to get all of its output. Testcontainers starts a container right after creating it, and cannot write to its standard input.
            var streams = new ContainerAttachParameters { Stream = true, Stdin = true, Stdout = true, Stderr = true };
            var agent = new AttachedProcess(await engine.Api.Containers.AttachContainerAsync(id, streams, cancellation), engine.Watchdog);
            await engine.Api.Containers.StartContainerAsync(id, new ContainerStartParameters(), cancellation);
            var kernel = await ListenToAsync(agent, cancellation);
            var notice = withOptional ? null : $"this machine has no {HelperSpec.Optional}; the helper container runs without it";
            return new HelperContainer(engine, spec, id, kernel, notice);
        }
        catch
        {
            await engine.RemoveContainerAsync(id, CancellationToken.None);
            throw;
        }
    }

    private static async Task<AgentKernel> ListenToAsync(AttachedProcess agent, CancellationToken cancellation)
    {
        using var timeout = cancellation.WithTimeout(StartTimeout);
        try
        {
            return await AgentKernel.OpenAsync(agent, agent, timeout.Token);
        }
        catch (KernelException ended)
        {
            throw new ClusterException(
                $"the helper container exited at once: {(agent.Errors.Length > 0 ? agent.Errors : ended.Message)}", ended);
        }
        catch (OperationCanceledException late) when (!cancellation.IsCancellationRequested)
        {
            throw new ClusterException($"the helper container's agent did not answer within {StartTimeout.TotalSeconds} s", late);
        }
    }

    private static bool IsOfRights(DockerApiException refused) =>
        refused.Message.Contains("capabilit", StringComparison.OrdinalIgnoreCase) || refused.Message.Contains("operation not permitted", StringComparison.OrdinalIgnoreCase);
}
