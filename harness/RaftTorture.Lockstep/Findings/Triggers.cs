using System.Numerics;
using System.Text.Json.Serialization;

namespace RaftTorture.Lockstep;

/// <summary>The broad classes of events that a failure can depend on. A set of them is the trigger of a finding.</summary>
[Flags]
public enum TriggerClass
{
    None = 0,

    /// <summary>
    /// It counts only if no other class does, because most faults need a catch-up to provide the steps at which they are injected.
    /// </summary>
    LogCatchUp = 1 << 0,
    SnapshotInstall = 1 << 1,
    Snapshot = 1 << 2,
    LogConflict = 1 << 3,
    LeaderChange = 1 << 4,
    LeadershipTransfer = 1 << 5,
    MembershipChange = 1 << 6,
    LargeWrites = 1 << 7,
    NetworkFault = 1 << 8,
    StalledFsync = 1 << 9,
    Restart = 1 << 10,
    PowerCut = 1 << 11,
    TornWrite = 1 << 12,
    DiskError = 1 << 13,
    LargeState = 1 << 14,
    SlowLink = 1 << 15,
    LongUptime = 1 << 16,
    OwnCommand = 1 << 17,
}

/// <summary>What is known of the trigger of a failure.</summary>
/// <param name="Classes">If they were not tested, these are all classes that the failing test contained.</param>
/// <param name="IsTested">Whether replays have shown that the failure needs these classes.</param>
public sealed record TriggerEvidence(TriggerClass Classes, bool IsTested)
{
    /// <summary>The nearest tests that pass, each without one of the classes. The most severe class comes first.</summary>
    public IReadOnlyList<PassingTest> PassingTests { get; init; } = [];

    /// <summary>How often the test failed on disks with ext4's default mount options; null if it was not replayed with them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FailureRate? WithExt4Defaults { get; init; }
}

/// <param name="Test">The episodes, or a description of the rule's scenario.</param>
public sealed record PassingTest(TriggerClass Without, string Test);

/// <summary>The names of triggers in ids and in titles, and how triggers relate to each other.</summary>
internal static class Triggers
{
    public const TriggerClass Crashes = TriggerClass.Restart | TriggerClass.PowerCut | TriggerClass.TornWrite | TriggerClass.DiskError;

    private const string After = "-after-", And = "-and-", WithoutFault = "-without-fault";

    /// <summary>Users store ids, so these names and their order must not change. The last column is the next weaker class.</summary>
    private static readonly (TriggerClass Class, string Name, string Words, string? Weaker)[] Table =
    [
        (TriggerClass.LogCatchUp, "log-catch-up", "a log catch-up", null),
        (TriggerClass.SnapshotInstall, "snapshot-install", "a snapshot installation", "ordinary log replication"),
        (TriggerClass.Snapshot, "snapshot", "a snapshot", null),
        (TriggerClass.LogConflict, "log-conflict", "a log conflict", null),
        (TriggerClass.LeaderChange, "leader-change", "a leader change", null),
        (TriggerClass.LeadershipTransfer, "leadership-transfer", "a leadership transfer", null),
        (TriggerClass.MembershipChange, "membership-change", "a membership change", null),
        (TriggerClass.OwnCommand, "command", "a custom command", null),
        (TriggerClass.LargeWrites, "large-writes", "large values or batches", null),
        (TriggerClass.LargeState, "large-state", "the transfer of a large state", "a small state"),
        (TriggerClass.SlowLink, "slow-link", "a transfer over a slow link", null),
        (TriggerClass.LongUptime, "long-uptime", "a long uptime", null),
        (TriggerClass.NetworkFault, "network-fault", "a network fault", null),
        (TriggerClass.StalledFsync, "stalled-fsync", "a stalled fsync", null),
        (TriggerClass.Restart, "restart", "a restart", null),
        (TriggerClass.PowerCut, "power-cut", "a power cut", "kill -9"),
        (TriggerClass.TornWrite, "torn-write", "a torn write", "a clean power cut"),
        (TriggerClass.DiskError, "disk-error", "a disk error", "a power cut"),
    ];

    public static IEnumerable<string> AllNames => Table.Select(row => row.Name);

    /// <summary>The single classes of a trigger, the most severe first.</summary>
    public static IEnumerable<TriggerClass> Each(this TriggerClass trigger) => Rows(trigger).Select(row => row.Class).Reverse();

    public static int Count(this TriggerClass trigger) => BitOperations.PopCount((uint)trigger);

    public static IEnumerable<string> Names(this TriggerClass trigger) => Rows(trigger).Select(row => row.Name);

    /// <returns>Null if there is no such class.</returns>
    public static TriggerClass? Find(string name) =>
        Table.Where(row => row.Name == name).Select(row => (TriggerClass?)row.Class).FirstOrDefault();

    /// <summary>Adds the weaker classes that these contain. For example, every power cut is also a restart.</summary>
    public static TriggerClass WithImplied(this TriggerClass trigger)
    {
        if ((trigger & (TriggerClass.TornWrite | TriggerClass.DiskError)) != 0)
            trigger |= TriggerClass.PowerCut;
        if (trigger.HasFlag(TriggerClass.PowerCut))
            trigger |= TriggerClass.Restart;
        return trigger.HasFlag(TriggerClass.SnapshotInstall) ? trigger | TriggerClass.LogCatchUp : trigger;
    }

    /// <summary>Removes the classes that others imply.</summary>
    public static TriggerClass WithoutImplied(this TriggerClass trigger)
    {
        var implied = trigger.Each().Aggregate(TriggerClass.None, (all, each) => all | (each.WithImplied() & ~each));
        return trigger & ~implied & (trigger == TriggerClass.LogCatchUp ? trigger : ~TriggerClass.LogCatchUp);
    }

    /// <summary>
    /// Whether a failure is a failed restart after a plain power cut. A file of the first start may not be durable then, which would fail
    /// every later test too. Those tests let the disks write back first, as the kernel would within 30 s.
    /// </summary>
    internal static bool SuggestsWriteBack(string id, TriggerClass faults) => LoggedError.IsRestartId(id)
        && (faults & (TriggerClass.PowerCut | TriggerClass.TornWrite | TriggerClass.DiskError)) == TriggerClass.PowerCut;

    /// <summary>Builds an id such as <c>wrong-data-after-snapshot-install-and-power-cut</c>.</summary>
    public static string IdOf(string symptom, TriggerClass trigger) =>
        trigger == TriggerClass.None ? symptom + WithoutFault : symptom + After + string.Join(And, trigger.Names());

    /// <returns>Null if the id has no trigger, like that of a rule, of a crash with a message, or of an earlier version.</returns>
    public static (string Symptom, TriggerClass Trigger)? ParseId(string id)
    {
        var isCrash = LoggedError.IsCrashId(id);
        if (isCrash && !LoggedError.IsBareId(id.Split([After, WithoutFault], StringSplitOptions.None)[0]))
            return null;
        if (id.EndsWith(WithoutFault, StringComparison.Ordinal))
            return (id[..^WithoutFault.Length], TriggerClass.None);
        if (id.Split(After) is not [var symptom, var names])
            return null;
        var trigger = names.Split(And).Aggregate(TriggerClass.None, (all, name) => all | (Find(name) ?? TriggerClass.None));
        return IdOf(symptom, trigger) == id ? (symptom, trigger) : null;
    }

    /// <summary>Describes a trigger, as in "a snapshot installation and a power cut".</summary>
    public static string Words(this TriggerClass trigger) => Rows(trigger).Select(row => row.Words).ToArray() switch
    {
        [.. var first, var last] when first.Length > 0 => $"{string.Join(", ", first)} and {last}",
        var others => string.Concat(others),
    };

    /// <summary>The next weaker class in words, such as "kill -9"; null if the only weaker test is one without this class.</summary>
    public static string? WeakerWords(this TriggerClass single) => Rows(single).FirstOrDefault().Weaker;

    private static IEnumerable<(TriggerClass Class, string Name, string Words, string? Weaker)> Rows(TriggerClass trigger) =>
        Table.Where(row => trigger.HasFlag(row.Class));
}
