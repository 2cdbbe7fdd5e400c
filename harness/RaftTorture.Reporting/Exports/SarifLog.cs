using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Results;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Violations;

namespace RaftTorture.Reporting.Exports;

/// <summary>SARIF 2.1.0 (OASIS), which code hosts show as alerts. An invalid result is an error, an unknown one is a warning, and valid ones are omitted.</summary>
/// <remarks>GitHub's code scanning also requires fields that are optional in SARIF: descriptions of rules, whole regions, fingerprints.</remarks>
public static class SarifLog
{
    private const string Schema = "https://docs.oasis-open.org/sarif/sarif/v2.1.0/errata01/os/schemas/sarif-schema-2.1.0.json";

    private static readonly JsonSerializerOptions Options = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Render(IEnumerable<Trial> trials)
    {
        Trial[] told = [.. trials.Where(trial => trial.IsProblem).Select(WithStablePath)];
        string[] rules = [.. told.Select(RuleOf).Distinct().Order(StringComparer.Ordinal)];
        var log = new JsonObject
        {
            ["$schema"] = Schema,
            ["version"] = "2.1.0",
            ["runs"] = new JsonArray(new JsonObject
            {
                ["tool"] = new JsonObject
                {
                    ["driver"] = new JsonObject { ["name"] = "raft-torture", ["rules"] = ArrayOf(rules, Rule) },
                },
                ["results"] = ArrayOf(told, trial => ResultOf(trial, Array.IndexOf(rules, RuleOf(trial)))),
            }),
        };
        return log.ToJsonString(Options) + "\n";
    }

    private static JsonObject Rule(string id)
    {
        var meaning = Enum.GetValues<ViolationClass>().Where(kind => ViolationWords.IdOf(kind) == id).Select(ViolationWords.Meaning).FirstOrDefault($"the check '{id}' was not passed");
        return new JsonObject
        {
            ["id"] = id,
            ["shortDescription"] = Text(meaning),
            ["fullDescription"] = Text(meaning),
            ["help"] = Text($"{meaning}. The report and the command that repeats the run are beside this file: report.html, summary.md."),
        };
    }

    private static JsonObject Text(string text) => new() { ["text"] = text };

    /// <summary>The same kind of finding of the same check is one alert, whichever seed and key showed it.</summary>
    private static string FingerprintOf(Trial trial) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{RuleOf(trial)} {trial.Name}"))[..8]) + ":1";

    private static string RuleOf(Trial trial) => VisibleText.Of(trial.Rule);

    /// <summary>Points to <c>results.json</c> instead of a file in a folder, and names that file in the message.</summary>
    /// <remarks>The folders of runs have other names each night, and to a code host another path is a new alert.</remarks>
    private static Trial WithStablePath(Trial trial) => trial.File.Contains('/')
        ? trial with { File = "results.json", Line = 1, Message = $"{trial.Message} (see {trial.File})" }
        : trial;

    private static JsonObject ResultOf(Trial trial, int rule) => new()
    {
        ["ruleId"] = RuleOf(trial),
        ["ruleIndex"] = rule,
        ["level"] = trial.Validity == Validity.Invalid ? "error" : "warning",
        ["message"] = Text(VisibleText.Of($"{trial.Group}, {trial.Name}: {trial.Message}")),
        ["partialFingerprints"] = new JsonObject { ["primaryLocationLineHash"] = FingerprintOf(trial) },
        ["locations"] = new JsonArray(new JsonObject
        {
            ["physicalLocation"] = new JsonObject
            {
                ["artifactLocation"] = new JsonObject { ["uri"] = string.Join('/', trial.File.Split('/').Select(Uri.EscapeDataString)) },
                ["region"] = new JsonObject { ["startLine"] = trial.Line, ["startColumn"] = 1, ["endLine"] = trial.Line, ["endColumn"] = 2 },
            },
        }),
    };

    private static JsonArray ArrayOf<T>(IEnumerable<T> items, Func<T, JsonNode> node) => new([.. items.Select(node)]);
}
