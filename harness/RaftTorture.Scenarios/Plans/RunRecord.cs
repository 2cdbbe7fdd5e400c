using System.Text.Json.Serialization;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Plans;

/// <summary>Everything that a run has recorded, for the reports. Every part is also a file in the run directory.</summary>
/// <param name="History">The events of all clients and of the nemesis (<c>history.jsonl</c>).</param>
/// <param name="Receipts">The evidence of every fault (<c>faults.jsonl</c>).</param>
/// <param name="Leaders">The leaders, in order of time (<c>leaders.jsonl</c>).</param>
/// <param name="Phases">When each phase began.</param>
/// <param name="Verdict">The verdict (<c>results.json</c>).</param>
/// <param name="Environment">Versions, machine and command line, as names and values.</param>
public sealed record RunRecord(
    Plan Plan,
    ImmutableArray<HistoryEvent> History,
    ImmutableArray<Receipt> Receipts,
    ImmutableArray<LeaderSeen> Leaders,
    ImmutableArray<PhaseStarted> Phases,
    Verdict Verdict,
    ImmutableArray<KeyValuePair<string, string>> Environment)
{
    /// <summary>
    /// The environment entry with the start of the run on the machine's monotonic clock, nanoseconds. The nodes' traces use the same clock.
    /// </summary>
    public const string ClockStart = "monotonic clock at 0 s, ns";

    /// <summary>The environment entry with the version of the system under test, as its program reports it, or the hash of that.</summary>
    public const string SystemVersion = "system version";

    /// <summary>The environment entry with the share of the time under load in which the harness's timers were overdue.</summary>
    public const string Lateness = "harness late, % of the time";

    /// <summary>The environment entry with the number of nodes that vote, if the system states it.</summary>
    public const string Voters = "voters";

    /// <summary>The environment entry with the number of new snapshots in the nodes' status. It is missing if they report none.</summary>
    internal const string Snapshots = "snapshots seen";

    /// <summary>The start of the name of the environment entries with the nodes' commands. Only an invalid run has them.</summary>
    internal const string CommandOf = "command of ";

    /// <summary>The entry of the environment of a system whose followers report no term.</summary>
    public static KeyValuePair<string, string> OnlyLeaders { get; } = new("status", "only the log lines of new leaders");

    /// <summary>
    /// Whether the status comes only from leaders' log lines. A follower's term is then just the last one in which it led.
    /// </summary>
    public bool KnowsOnlyLeaders => Environment.Contains(OnlyLeaders);

    /// <summary>The value of <see cref="Voters"/>; the number of nodes if there is none, or if that is lower.</summary>
    public int VoterCount => int.TryParse(Environment.FirstOrDefault(entry => entry.Key == Voters).Value, out var count)
        ? Math.Min(count, Plan.Nodes.Length)
        : Plan.Nodes.Length;

    /// <summary>The value of <see cref="Lateness"/>; 0 if there is none.</summary>
    public int LatePercent => int.TryParse(Environment.FirstOrDefault(entry => entry.Key == Lateness).Value, out var share) ? share : 0;

    /// <summary>The value of <see cref="SystemVersion"/>; null if there is none.</summary>
    internal string? TestedVersion => Environment.FirstOrDefault(entry => entry.Key == SystemVersion).Value;

    /// <summary>The value of <see cref="Snapshots"/>; null if there is none.</summary>
    internal int? SnapshotCount =>
        int.TryParse(Environment.FirstOrDefault(entry => entry.Key == Snapshots).Value, out var count) ? count : null;

    /// <summary>The flags that named the nodes' programs, which the plan does not have. Each is an entry of the environment.</summary>
    public ImmutableArray<string> ProgramFlags =>
        [.. Environment.Where(entry => entry.Key is ['-', '-', ..]).SelectMany(entry => (string[])[entry.Key, entry.Value])];

    /// <summary>Who claimed to lead, in order of time (<c>claims.jsonl</c>); empty in runs of earlier versions.</summary>
    public ImmutableArray<LeaderClaims> Claims { get; init; } = [];

    /// <summary>The term and role that each node reported (<c>status.jsonl</c>); empty in runs of earlier versions.</summary>
    public ImmutableArray<StatusSpan> Statuses { get; init; } = [];

    /// <summary>The failures of an invalid run, grouped and explained, the earliest first (<c>results.json</c>).</summary>
    public ImmutableArray<Incident> Incidents { get; init; } = [];

    /// <summary>The actions of a test in the <c>lockstep</c> world (<c>moves.jsonl</c>); empty for other runs.</summary>
    public ImmutableArray<LockstepMove> Moves { get; init; } = [];

    /// <summary>
    /// The situations of a paced run (<c>results.json</c>); empty for other runs and for those of earlier versions. Reports use
    /// <c>Coverage.For</c>, which also handles the earlier ones.
    /// </summary>
    public ImmutableArray<SituationCoverage> Coverage { get; init; } = [];

    /// <summary>The value of <see cref="ClockStart"/>; null if there is none.</summary>
    public long? ClockStartNs => long.TryParse(Environment.FirstOrDefault(entry => entry.Key == ClockStart).Value, out var ns) ? ns : null;
}

/// <summary>How often a paced run set up a situation.</summary>
/// <param name="Name">Its name, which is recorded as the cause of its faults.</param>
/// <param name="Begun">How often it began.</param>
/// <param name="Built">How often it reached its decisive state, by confirmed faults; null if the run did not record that.</param>
/// <param name="Rules">The names of the rules of Raft that it tests.</param>
/// <param name="WhyNot">Why it was not set up, and how to enable it; null if it was, or may have been.</param>
public sealed record SituationCoverage(string Name, int Begun, int? Built, ImmutableArray<string> Rules, string? WhyNot);

/// <summary>A change of leader.</summary>
public sealed record LeaderSeen(long TimeNs, string Node, long Term)
{
    /// <summary>Such as "n2 leads term 3".</summary>
    internal string Sentence => IsInferred ? $"{Node} seems to lead" : Term == 0 ? $"{Node} leads" : $"{Node} leads term {Term}";

    /// <summary>Whether the harness inferred the leader from which node accepted requests, because the system does not report it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInferred { get; init; }
}

/// <summary>The nodes that said that they lead, from this poll until the next entry. A node that does not answer is left out.</summary>
public sealed record LeaderClaims(long TimeNs, ImmutableArray<string> Nodes);

public sealed record PhaseStarted(Phase Phase, long TimeNs);

/// <summary>The phases of a run, in order.</summary>
public enum Phase
{
    SetUp,
    Quiet,
    Faults,
    Heal,
    Liveness,
    FinalReads,
    Check,
    Done,
}

/// <summary>A run or a campaign in the list of the store.</summary>
/// <param name="Path">Its directory, relative to the store, with slashes: <c>name/time</c>.</param>
/// <param name="Time">The start time, as in the name of its directory.</param>
/// <param name="Validity">The verdict; null if the run is still running or ended before it was checked.</param>
/// <param name="Seed">Null for a campaign, which has many.</param>
public sealed record StoreEntry(string Path, string Name, string Time, Validity? Validity, string Summary, string? Seed)
{
    /// <summary>The seed with which a campaign began; null for a run, and if its plan cannot be read.</summary>
    public long? FirstSeed { get; init; }

    /// <summary>Whether its page can be shown. That of a campaign can be made at any time.</summary>
    public bool HasReport { get; init; }

    /// <summary>The id and the title of each of its findings; empty unless they were searched.</summary>
    public IReadOnlyList<string> Findings { get; init; } = [];
}
