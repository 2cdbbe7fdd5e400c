using System.Text.RegularExpressions;
using RaftTorture.Running;

namespace RaftTorture.Docker.Images;

/// <summary>The image of a system, made of the program that is installed here and its libraries, with the same paths.</summary>
internal static partial class InstalledSystem
{
    private const string SearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static readonly ImmutableArray<string> Settings = [$"ENV PATH={SearchPath}"];

    /// <summary>Builds the image, unless the engine has it already.</summary>
    /// <param name="system">The system, which names the other files that it needs.</param>
    /// <param name="program">The first word of the node's command line.</param>
    /// <exception cref="ClusterException">A part of the system is not installed.</exception>
    public static async Task<BuiltImage> EnsureAsync(ImageBuilder builder, ISystem system, string program, CancellationToken cancellation)
    {
        if (!builder.Engine.IsLikeThisMachine)
        {
            throw new ClusterException(
                $"the engine runs {builder.Engine.Platform} containers, which cannot be built from this machine's {system.Name}: "
                + "use a target file that names an image");
        }

        var tree = new FileTree();
        tree.AddBareRoot();
        var parts = system.Image.Needs.Prepend(program).Select(Located).ToArray();
        foreach (var directory in parts.Where(Directory.Exists))
            tree.AddDirectory(UsrMerge.PlaceOf(directory), directory);
        var files = parts.Where(File.Exists).ToArray();
        foreach (var file in files.Concat(await SharedLibraries.NeededByAsync(files, cancellation)))
            tree.AddInPlace(file);

        // A program in a directory that is only on the user's PATH, as with conda, gets a link so that it is found by name.
        if (!program.Contains('/') && !SearchPath.Split(':').Contains(Path.GetDirectoryName(parts[0])))
            tree.AddLink($"/usr/local/bin/{program}", parts[0]);
        return await builder.ImportAsync(KindOf(system), tree.Hash(), tree, Settings, cancellation);
    }

    private static string Located(string part) => ExternalProgram.Locate(part)
        ?? throw new ClusterException($"{part} is not installed, so no image can be built from it: install it, or name an image");

    private static string KindOf(ISystem system) => $"system-{InvalidInName().Replace(system.Name.ToLowerInvariant(), "-").Trim('-')}";

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex InvalidInName();
}
