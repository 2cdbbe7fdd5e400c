using RaftTorture.Running;

namespace RaftTorture.Docker.Images;

/// <summary>The base image for .NET programs.</summary>
/// <param name="Image">It has the libraries of the .NET runtime, and <c>dotnet</c> on its path if the program needs that.</param>
/// <param name="Notice">Tells the user which base was used, and why.</param>
internal sealed record BaseImage(BuiltImage Image, string Notice)
{
    public const string Repository = "mcr.microsoft.com/dotnet/aspnet";
    public const string Tag = "11.0";

    /// <summary>
    /// How long a registry may take to deliver Microsoft's image. It is short, so that users without a registry do not have to wait.
    /// </summary>
    private static readonly TimeSpan PullTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The same environment as in Microsoft's images, plus the invariant culture, because ICU is not copied.</summary>
    private static readonly ImmutableArray<string> Settings =
    [
        "ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        "ENV DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1",
        "ENV DOTNET_RUNNING_IN_CONTAINER=true",
    ];

    private const string DotnetKind = "dotnet", LibrariesKind = "base";
    private const string MicrosoftImage = $"{Repository}:{Tag}";

    /// <summary>
    /// Returns Microsoft's image if the engine has it. Otherwise it builds a base from this machine's files, unless the program needs
    /// <c>dotnet</c> and Microsoft's image can be pulled at once.
    /// </summary>
    /// <exception cref="ClusterException">None is available.</exception>
    public static async Task<BaseImage> EnsureAsync(ImageBuilder builder, Application program, CancellationToken cancellation)
    {
        if (await builder.FindAsync(MicrosoftImage, cancellation) is { } there)
            return new BaseImage(there, $"built the node image on {MicrosoftImage}");
        if (!builder.Engine.IsLikeThisMachine)
            return new(await HelperImage.PrebuiltBaseAsync(builder, cancellation), $"built the node image on {HelperImage.PeoplesBase}");
        var runtime = InstalledRuntime.Find();
        if (runtime is null && !program.NeedsDotnet)
            return await OwnAsync(builder, cancellation);

        // If this machine has made its own base before, no registry is asked again.
        if (runtime is not null
            && await builder.FindAsync(DotnetKind, TagOf(runtime, await runtime.TreeAsync(cancellation)), cancellation) is { } known)
            return new BaseImage(known, NoticeOf(runtime));
        if (await PullAsync(builder, cancellation) is { } pulled)
            return new BaseImage(pulled, $"built the node image on {MicrosoftImage}, just pulled");
        return runtime is not null
            ? await OwnAsync(builder, cancellation)
            : throw new ClusterException(
                $"{program.Program} needs the .NET runtime: docker pull {MicrosoftImage}, or publish it self-contained");
    }

    /// <summary>
    /// A base made of the runtime that this process uses, or only of its libraries if the harness is self-contained. The engine's
    /// machine must be like this one.
    /// </summary>
    public static async Task<BaseImage> OwnAsync(ImageBuilder builder, CancellationToken cancellation)
    {
        var runtime = InstalledRuntime.Find();
        var tree = await (runtime?.TreeAsync(cancellation) ?? InstalledRuntime.LibrariesAsync(cancellation));
        var (kind, tag) = runtime is null ? (LibrariesKind, tree.Hash()) : (DotnetKind, TagOf(runtime, tree));
        var image = await builder.ImportAsync(kind, tag, tree, Settings, cancellation);
        // The Dockerfiles in docker/ are built with this name.
        await builder.TagAsync(image, kind, Tag, cancellation);
        return new(image, runtime is null ? "built the node image on the C and C++ libraries of this machine" : NoticeOf(runtime));
    }

    /// <returns>Null if no registry delivers it in time.</returns>
    private static async Task<BuiltImage?> PullAsync(ImageBuilder builder, CancellationToken cancellation)
    {
        using var timeout = cancellation.WithTimeout(PullTimeout);
        try
        {
            var pull = new ImagesCreateParameters { FromImage = Repository, Tag = Tag };
            await ImageProgress.FollowAsync(progress => builder.Engine.Api.Images.CreateImageAsync(pull, null, progress, timeout.Token));
            return await builder.FindAsync(MicrosoftImage, cancellation);
        }
        catch (Exception none) when (none.IsOfEngine() || none is OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    private static string TagOf(InstalledRuntime runtime, FileTree tree) => $"{runtime.Version}-{tree.Hash()}";

    private static string NoticeOf(InstalledRuntime runtime) =>
        $"built the node image on the .NET {runtime.Version} that is installed here, because the engine has no {MicrosoftImage}";
}
