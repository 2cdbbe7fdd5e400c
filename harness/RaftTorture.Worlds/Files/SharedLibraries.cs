using System.Text.RegularExpressions;

namespace RaftTorture.Worlds.Files;

/// <summary>Finds the shared libraries of programs with this machine's loader.</summary>
internal static partial class SharedLibraries
{
    /// <summary>The libraries that these files need, including the loader, ordered by path.</summary>
    /// <exception cref="ClusterException">This machine has no <c>ldd</c>.</exception>
    public static async Task<IReadOnlyList<string>> NeededByAsync(IEnumerable<string> files, CancellationToken cancellation)
    {
        // The loader runs once for each file: a hundred plug-ins take three seconds on one core.
        var parts = files.Index().GroupBy(each => each.Index % Environment.ProcessorCount, each => each.Item);
        var said = await Task.WhenAll(parts.Select(part => AskLoaderAsync(part, cancellation)));
        return [.. said.SelectMany(text => Paths().Matches(text)).Select(match => match.Groups["path"].Value).Distinct().Where(File.Exists).Order(StringComparer.Ordinal)];
    }

    private static async Task<string> AskLoaderAsync(IEnumerable<string> files, CancellationToken cancellation)
    {
        try
        {
            // ldd reports an error for a static file, which needs nothing.
            return (await ExternalProgram.RunAsync(ExternalProgram.StartInfo(["ldd", .. files]), null, cancellation)).Output;
        }
        catch (System.ComponentModel.Win32Exception missing)
        {
            throw new ClusterException(
                $"building an image from local files needs ldd ({missing.Message}): apt-get install libc-bin", missing);
        }
    }

    /// <summary>
    /// Matches a line of <c>ldd</c>: <c>libm.so.6 => /lib/libm.so.6 (0x…)</c>, or <c>/lib64/ld-linux.so.2 (0x…)</c> for the loader.
    /// </summary>
    [GeneratedRegex(@"^\s+(\S+ => )?(?<path>/\S+) \(0x", RegexOptions.Multiline)]
    private static partial Regex Paths();
}
