using RaftTorture.Campaigns;
using RaftTorture.Cli.Commands;
using RaftTorture.Docker;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems;

namespace RaftTorture.Cli.Campaigns;

/// <summary>Identifies the build of a campaign, which covers all its systems and controls.</summary>
internal static class CampaignFingerprint
{
    /// <summary>The flags of <c>run</c> whose value is a file that determines what is tested.</summary>
    private static readonly string[] FileFlags = ["--node-binary", "--other-node-binary", "--bin", "--plan"];

    /// <returns>The plan with the id of that build, and its <see cref="CampaignIdentity.Fingerprint"/>.</returns>
    public static async Task<(CampaignPlan Plan, string? Fingerprint)> IdentifyAsync(CampaignPlan plan, CancellationToken interrupt)
    {
        List<string?> hashes = [];
        List<string> used = [], images = [];
        var cases = CampaignCase.Of(plan with { Seeds = 1 }).Where(each => each.World != CampaignPlan.SimulatedWorld);
        foreach (var each in cases.DistinctBy(each => (each.World, each.System)))
        {
            string[] flags = [.. each.Flags(), .. CampaignDefaults.FlagsOf(each.System), .. plan.RunFlags];
            var run = RunCommand.Resolve(flags);
            var ids = run.World.SpeaksMaelstrom ? [] : await ImageIdsAsync(run);
            hashes.Add(run.World.SpeaksMaelstrom ? Installation.HashOf(run.Plan.System) : run.System?.Fingerprint(run.Plan, ids));
            images.AddRange(ids);
            used.AddRange(run.World.SpeaksMaelstrom ? [run.Plan.System] : run.System?.Files(run.Plan) ?? []);
            if (run is not { System: not null, World: { HasRemoteHosts: false, HasContainers: false, SpeaksMaelstrom: false } })
                continue;
            var subject = ValidationOptions.SubjectOf(RunCommand.Parse(flags), run);
            used.AddRange(await new BuildSurvey(ValidationOptions.StartAsync).ListFilesAsync(subject, plan, isBaseline: false, interrupt));
        }

        var words = plan.RunFlags.SelectMany(flag => flag.Split('=', 2)).ToList();
        var files = words.Skip(1).Where((_, before) => FileFlags.Contains(words[before])).SelectMany(WithAssemblies).ToList();
        hashes.AddRange(files.Select(Installation.HashOf));
        if (hashes.TrueForAll(hash => hash is null))
            return (plan with { Build = CampaignOptions.BuildName }, null);
        var commit = plan.Systems.Select(system => SystemName.Parse(system).Name).Concat(files).FirstOrDefault(File.Exists) is { } file
            ? SourceCommit.Of(file)
            : null;
        var build = new TestedBuild([.. used, .. files], [.. images, .. RealCases.SystemFlags(plan.RunFlags)]);
        return (plan with { Build = build.Hash, Commit = commit?.PublicHash }, SystemFactory.Combine(hashes) + build.Hash);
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
