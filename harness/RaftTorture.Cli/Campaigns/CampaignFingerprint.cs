using RaftTorture.Campaigns;
using RaftTorture.Cli.Commands;
using RaftTorture.Docker;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems;

namespace RaftTorture.Cli.Campaigns;

/// <summary>Computes the <see cref="CampaignIdentity.Fingerprint"/> of a campaign, which covers all its systems and controls.</summary>
internal static class CampaignFingerprint
{
    /// <summary>The flags of <c>run</c> whose value is a file that determines what is tested.</summary>
    private static readonly string[] FileFlags = ["--node-binary", "--other-node-binary", "--bin", "--plan"];

    /// <returns>Null if the campaign tests only the nodes that come with the tool.</returns>
    public static async Task<string?> ComputeAsync(CampaignPlan plan)
    {
        var hashes = new List<string?>();
        var cases = CampaignCase.Of(plan with { Seeds = 1 }).Where(each => each.World != CampaignPlan.SimulatedWorld);
        foreach (var each in cases.DistinctBy(each => (each.World, each.System)))
        {
            var run = RunCommand.Resolve([.. each.Flags(), .. CampaignDefaults.FlagsOf(each.System), .. plan.RunFlags]);
            hashes.Add(run.World.SpeaksMaelstrom
                ? Installation.HashOf(run.Plan.System)
                : run.System?.Fingerprint(run.Plan, await ImageIdsAsync(run)));
        }

        var words = plan.RunFlags.SelectMany(flag => flag.Split('=', 2)).ToList();
        var files = words.Skip(1).Where((_, before) => FileFlags.Contains(words[before]));
        hashes.AddRange(files.SelectMany(WithAssemblies).Select(Installation.HashOf));
        return hashes.TrueForAll(hash => hash is null) ? null : SystemFactory.Combine(hashes);
    }

    /// <summary>The code of a .NET program is in the assemblies beside it, and its executable is the same in every build.</summary>
    private static IEnumerable<string> WithAssemblies(string file) =>
        File.Exists(file) && (File.Exists($"{file}.dll") || File.Exists(Path.ChangeExtension(file, ".dll")))
            ? Directory.GetFiles(Path.GetDirectoryName(Path.GetFullPath(file))!, "*.dll").Order(StringComparer.Ordinal).Prepend(file)
            : [file];

    private static async Task<IReadOnlyList<string>> ImageIdsAsync(ResolvedPlan run)
    {
        try
        {
            using var images = run.System is { NeedsImages: true }
                ? await ImageWatch.OpenAsync(run.Plan, run.System, CancellationToken.None)
                : null;
            return images?.ImageIds ?? [];
        }
        catch (ClusterException)
        {
            return []; // The runs of this system report it, and the other systems can still be tested.
        }
    }
}
