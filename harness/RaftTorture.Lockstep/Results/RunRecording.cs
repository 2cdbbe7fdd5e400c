using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Lockstep;

/// <summary>
/// All that one cluster's run under the seeded scheduler depends on, besides its build and its system's settings. The property names are
/// stored as JSON.
/// </summary>
/// <param name="Steps">The hash of the steps that the run took.</param>
public sealed record RunRecording(string Steps)
{
    /// <summary>Whether a replay took the same steps and failed too; null if that was not tried.</summary>
    public bool? IsExact { get; init; }

    /// <summary>The <see cref="Reproducer.Test"/> that it belongs to. It does not apply once a user has edited that.</summary>
    public string Test { get; init; } = "";

    [JsonInclude]
    internal ClusterSeed Cluster { get; init; } = new(0, 0);

    [JsonInclude]
    internal RecordedPlan Plan { get; init; } = new();

    /// <summary>What the trial knew at its start, and what a search told it before each further episode.</summary>
    [JsonInclude]
    internal ImmutableArray<TestInput> Inputs { get; init; } = [];

    /// <summary>False for one that was read from a damaged file.</summary>
    internal bool IsComplete => this is { Cluster: not null, Plan.NodeCount: > 0 and < 10, Inputs.IsDefault: false }
        && Inputs is [{ Profile: not null }, ..]
        && Inputs.All(input => input is { KnownStalls.IsDefault: false, Episode: null or { Text: not null, Targets.IsDefault: false } });

    /// <param name="plan">The plan of the trial, with all the tests that it has begun.</param>
    internal static RunRecording Create(Plan plan, ClusterSeed cluster, SteppedTrial trial, IEnumerable<LockstepMove> moves) =>
        new(HashOf(moves))
        {
            Cluster = cluster,
            Inputs = [.. trial.Inputs],
            Plan = new(plan.Seed, plan.Nodes.Length, plan.SnapshotThreshold, plan.WriteBack, plan.Ext4Defaults)
            {
                Episodes = plan.Episodes,
                Rules = plan.Rules,
                Trial = plan.Trial,
                AfterRules = plan.AfterRules,
            },
        };

    /// <summary>Returns the plan that runs it again on the system of another plan.</summary>
    internal Plan ApplyTo(Plan plan) => plan with
    {
        Scheduler = Schedulers.Seeded,
        ClusterSeed = Cluster,
        Seed = Plan.Seed,
        Nodes = [.. plan.Nodes.Union(Enumerable.Range(1, Plan.NodeCount).Select(number => $"n{number}")).Take(Plan.NodeCount)],
        SnapshotThreshold = Plan.SnapshotThreshold,
        WriteBack = Plan.WriteBack,
        Ext4Defaults = Plan.Ext4Defaults,
        Activities = null,
        Episodes = Plan.Episodes,
        Rules = Plan.Rules,
        Trial = Plan.Trial,
        AfterRules = Plan.AfterRules,
        StopAtViolation = false,
    };

    /// <summary>Who acts on which link, each request and its result, and each role. The sizes of messages may hold a real time.</summary>
    private static string HashOf(IEnumerable<LockstepMove> moves)
    {
        var steps = moves.Where(move => move.Kind != MoveKind.Sentence).Select(move =>
            $"{move.Kind} {move.Node} {move.To} {move.Text} {move.Result} {(move.Connection is null ? move.Amount : null)}");
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', steps))), 0, 8);
    }
}

/// <summary>The fields of a trial's plan that a search chooses.</summary>
internal sealed record RecordedPlan(
    long Seed = 0, int NodeCount = 0, int SnapshotThreshold = 0, bool WriteBack = false, bool Ext4Defaults = false)
{
    public ImmutableArray<string>? Episodes { get; init; }

    public ImmutableArray<string>? Rules { get; init; }

    public int? Trial { get; init; }

    public ImmutableArray<string>? AfterRules { get; init; }
}

/// <summary>What a trial gets from outside before a test.</summary>
/// <param name="Profile">Null if it has stayed the same.</param>
/// <param name="Episode">Null outside a search.</param>
internal sealed record TestInput(SystemProfile? Profile, ImmutableArray<string> KnownStalls, PlannedEpisode? Episode);

/// <summary>An episode of a search, with what its text omits.</summary>
internal sealed record PlannedEpisode(string Text, ImmutableArray<SeenStep?> Targets, bool CountsSteps, bool AvoidsCures)
{
    public static PlannedEpisode From(Episode episode) =>
        new($"{episode}", [.. episode.Faults.Select(fault => fault.Target)], episode.CountsSteps, episode.AvoidsCures);

    public Episode ToEpisode()
    {
        var episode = Episode.Parse(Text);
        var faults = episode.Faults.Select((fault, n) => fault with { Target = Targets.ElementAtOrDefault(n) });
        return episode with { Faults = [.. faults], CountsSteps = CountsSteps, AvoidsCures = AvoidsCures };
    }
}
