using System.Security.Cryptography;
using RaftTorture.Checking.Results;

namespace RaftTorture.Reporting.Exports;

/// <summary>SARIF 2.1.0 (OASIS), which code hosts show as alerts. An invalid result is an error, an unknown one is a warning, and valid ones are omitted.</summary>
/// <remarks>GitHub's code scanning also requires fields that are optional in SARIF: descriptions of rules, whole regions, fingerprints.</remarks>
internal static class SarifLog
{
    private const string Schema = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

    /// <param name="systems">What was tested, as after <c>--system</c>. If that is one target file, all alerts point to it.</param>
    public static string Render(IEnumerable<Trial> trials, IEnumerable<string> systems)
    {
        var target = FindTargetFile(systems);
        Trial[] told = [.. trials.Where(trial => trial.IsProblem).Select(trial => WithStablePath(trial, target))];
        string[] rules = [.. told.Select(RuleOf).Distinct().Order(StringComparer.Ordinal)];
        var run = new
        {
            Tool = new { Driver = new { Name = "raft-torture", Rules = rules.Select(Rule) } },
            Results = told.Select(trial => ResultOf(trial, Array.IndexOf(rules, RuleOf(trial)))),
        };
        var log = new Dictionary<string, object> { ["$schema"] = Schema, ["version"] = "2.1.0", ["runs"] = new[] { run } };
        return PublishedJson.Write(log) + "\n";
    }

    private static object Rule(string id)
    {
        var meaning = Enum.GetValues<ViolationClass>().Where(kind => ViolationWords.IdOf(kind) == id)
            .Select(ViolationWords.Meaning).FirstOrDefault($"the check '{id}' did not pass");
        var help = $"{meaning}. report.html and summary.md, beside results.sarif, have the report and the command to repeat it.";
        return new { id, ShortDescription = Text(meaning), FullDescription = Text(meaning), Help = Text(help) };
    }

    private static object Text(string text) => new { text };

    /// <summary>Makes one alert of all findings with the same kind and check, whatever their seed and key.</summary>
    private static string FingerprintOf(Trial trial) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{RuleOf(trial)} {trial.Name}"))[..8]) + ":1";

    private static string RuleOf(Trial trial) => VisibleText.Of(trial.Rule);

    /// <summary>The path of the only target file from the working directory, which in a CI job is the checkout.</summary>
    /// <returns>Null if there is none, there are several systems, or the file is outside that directory.</returns>
    private static string? FindTargetFile(IEnumerable<string> systems)
    {
        var names = systems.Select(system => File.Exists(system) ? system : SystemName.Parse(system).Name).Distinct().ToList();
        if (names is not [var name] || Path.GetExtension(name) is not (".yaml" or ".yml"))
            return null;
        var path = Path.GetRelativePath(Environment.CurrentDirectory, name).Replace(Path.DirectorySeparatorChar, '/');
        var isOutside = Path.IsPathRooted(path) || path.StartsWith("../", StringComparison.Ordinal);
        return isOutside ? null : path;
    }

    /// <summary>Points to the target file, or to <c>results.json</c> instead of a file in a folder. The message has the evidence.</summary>
    /// <remarks>
    /// A code host can show only files of the repository. Each run also has a new folder name, and a new path would create a new alert.
    /// </remarks>
    private static Trial WithStablePath(Trial trial, string? target)
    {
        if (target is null && !trial.File.Contains('/'))
            return trial;
        var evidence = trial.Line > 1 ? $"{trial.File}, line {trial.Line}" : trial.File;
        return trial with { File = target ?? "results.json", Line = 1, Message = $"{trial.Message} (see {evidence})" };
    }

    private static object ResultOf(Trial trial, int rule)
    {
        var place = new
        {
            ArtifactLocation = new { Uri = string.Join('/', trial.File.Split('/').Select(Uri.EscapeDataString)) },
            Region = new { StartLine = trial.Line, StartColumn = 1, EndLine = trial.Line, EndColumn = 2 },
        };
        return new
        {
            RuleId = RuleOf(trial),
            RuleIndex = rule,
            Level = trial.Validity == Validity.Invalid ? "error" : "warning",
            Message = Text(VisibleText.Of($"{trial.Group}, {trial.Name}: {trial.Message}")),
            PartialFingerprints = new { PrimaryLocationLineHash = FingerprintOf(trial) },
            Locations = new[] { new { PhysicalLocation = place } },
        };
    }
}
