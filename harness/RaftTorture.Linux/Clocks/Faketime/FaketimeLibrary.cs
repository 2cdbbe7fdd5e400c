using System.Collections.Immutable;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Programs;

namespace RaftTorture.Linux.Clocks.Faketime;

/// <summary>The libfaketime that is installed on the harness's machine.</summary>
/// <param name="Path">The path of the multithreaded variant; null if it is not installed.</param>
internal sealed record FaketimeLibrary(string? Path)
{
    private const string FileName = "libfaketimeMT.so.1";

    private const string Remedy = "apt-get install libfaketime";

    /// <summary>The limits of libfaketime. They are shown before a run, so that an unaffected clock is no surprise.</summary>
    private const string Limits = "only for wall clocks, and only in programs that use the C library, so not in static ones or Go";

    private static readonly string[] Places = ["/usr/lib", "/usr/lib64", "/lib", "/usr/local/lib"];

    public static FaketimeLibrary Installed { get; } = new(Places.SelectMany(Candidates).FirstOrDefault(File.Exists));

    /// <summary>Tests the library by running a program with its clock one day ahead.</summary>
    public async Task<Ability> ProbeAsync(CancellationToken cancellation)
    {
        if (Path is null)
            return Ability.Missing("libfaketime is not installed", Remedy);
        try
        {
            var ahead = await AheadAsync(Path, TimeSpan.FromDays(1), cancellation);
            return ahead > TimeSpan.FromHours(23)
                ? new FaketimeAbility(Path, $"by libfaketime, preloaded: {Limits}")
                : Ability.Missing($"a program with {Path} still reads the correct time", Remedy);
        }
        catch (KernelException refused)
        {
            return Ability.Missing($"libfaketime does not work: {refused.Message}", Remedy);
        }
    }

    private static async Task<TimeSpan> AheadAsync(string library, TimeSpan offset, CancellationToken cancellation)
    {
        var directory = Directory.CreateTempSubdirectory("raft-torture-faketime-");
        try
        {
            var place = new FaketimePlace(library, System.IO.Path.Combine(directory.FullName, "now"));
            await File.WriteAllTextAsync(place.File, new FakedTime(offset.TotalMilliseconds).Line(TimeSpan.Zero), cancellation);
            await using var own = new OwnKernel();
            var said = await own.DemandAsync("env", [.. place.Environment.Select(each => $"{each.Key}={each.Value}"), "date", "+%s"], null, cancellation);
            return DateTimeOffset.FromUnixTimeSeconds(long.Parse(said.Trim(), CultureInfo.InvariantCulture)) - DateTimeOffset.UtcNow;
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    /// <summary>
    /// The possible paths of the library below a directory: the multiarch directories (Debian) first, then the directory itself.
    /// </summary>
    private static IEnumerable<string> Candidates(string place) =>
        !Directory.Exists(place) ? []
        : Directory.EnumerateDirectories(place, "*-linux-*").Order(StringComparer.Ordinal).Append(place).Select(each => System.IO.Path.Combine(each, "faketime", FileName));
}

/// <summary>Clock faults use libfaketime, so nodes must be started with it.</summary>
/// <param name="Library">Its path on the harness's machine.</param>
internal sealed record FaketimeAbility(string Library, string Words) : Ability(true, Words);

/// <summary>The paths of libfaketime and its control file, as seen by the node.</summary>
/// <param name="File">The control file with the clock error. Its directory contains nothing else.</param>
internal sealed record FaketimePlace(string Library, string File)
{
    /// <summary>The control file's content for a correct clock.</summary>
    public static readonly string Truth = new FakedTime().Line(TimeSpan.Zero);

    /// <remarks>
    /// libfaketime reads the file at every clock reading, which costs a few microseconds. Its cache would avoid that, but keeps values for at least a second.
    /// Strobes would be impossible, and jumps and heals would take effect after they were reported.
    /// </remarks>
    public ImmutableSortedDictionary<string, string> Environment => new Dictionary<string, string>
    {
        ["LD_PRELOAD"] = Library,
        ["FAKETIME_TIMESTAMP_FILE"] = File,
        ["FAKETIME_NO_CACHE"] = "1",
        // Real monotonic clocks do not jump, and a jump stalls the timers of .NET.
        ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
        // This workaround for a bug in old C libraries is on by default. With new ones it makes waits on the monotonic clock end 100 ms
        // late or more.
        ["FAKETIME_FORCE_MONOTONIC_FIX"] = "0",
        // File timestamps come from the file system, not from the node's clock.
        ["NO_FAKE_STAT"] = "1",
    }.ToImmutableSortedDictionary(StringComparer.Ordinal);
}
