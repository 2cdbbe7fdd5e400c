using System.Globalization;

namespace RaftTorture.Scenarios.Faults.Points;

/// <summary>What happens to a node at a point.</summary>
public enum PointFaultKind
{
    /// <summary>SIGKILL.</summary>
    Kill,

    /// <summary>
    /// The node dies, and its disk loses what was not fsynced. Just before an fsync, the node first blocks on that fsync for a moment.
    /// </summary>
    Power,

    /// <summary>
    /// Fsyncs fail with EIO for a moment, and the data that they should have made durable is lost, as on many kernels. A node that ignores
    /// the error acknowledges writes that are on no disk.
    /// </summary>
    Lose,

    /// <summary>The call fails with an input/output error.</summary>
    Eio,

    /// <summary>The call fails because no space is left.</summary>
    Enospc,

    /// <summary>Only half of the data is written. The result of the call tells the node.</summary>
    Shorten,

    /// <summary>The call takes longer than an election timeout.</summary>
    Stall,

    /// <summary>No fault. The harness only runs the activity, so that its points can be listed.</summary>
    None,

    /// <summary>The node dies, and returns with an empty disk. This and the following effects exist only in simulated runs.</summary>
    Wipe,

    /// <summary>The message arrives, and once more later.</summary>
    Repeat,

    /// <summary>The message arrives later than others that are sent after it.</summary>
    Late,
}

/// <summary>What the cluster is doing while a fault waits for its point. The harness brings this about.</summary>
public enum ClusterActivity
{
    /// <summary>It serves clients under normal load.</summary>
    Load,

    /// <summary>All nodes start for the first time.</summary>
    Start,

    /// <summary>The leader is killed, and the others elect a new one.</summary>
    Election,

    /// <summary>Every node takes a snapshot.</summary>
    Snapshot,

    /// <summary>A member is removed and added again.</summary>
    Membership,

    /// <summary>A node is killed, and started with its data.</summary>
    Restart,
}

/// <summary>A fault at a point. A plan writes it as, for example, <c>kill before flush /wal/*.wal 2 during restart</c>.</summary>
/// <param name="Effect">What happens there.</param>
/// <param name="Point">As named in a plan; null for any point that the node has passed before.</param>
public sealed record PointFault(PointFaultKind Effect, SystemCallPoint? Point)
{
    public const string Form = "STRIKE [TARGET] before|after POINT [N] [during STEP] [and all later]";

    private const string Before = "before", After = "after", During = "during", Again = "and all later";

    /// <summary>What a plan can name.</summary>
    public static ImmutableArray<string> Effects { get; } = [.. Enum.GetValues<PointFaultKind>().Where(effect => effect < PointFaultKind.None).Select(Word)];

    /// <summary>What the plan of a simulated run can name.</summary>
    public static ImmutableArray<string> SimulatedEffects { get; } =
        [.. new[] { PointFaultKind.Kill, PointFaultKind.Power, PointFaultKind.Lose, PointFaultKind.Wipe, PointFaultKind.Repeat, PointFaultKind.Late }.Select(Word)];

    public static ImmutableArray<string> Steps { get; } = [.. Enum.GetValues<ClusterActivity>().Select(Word)];

    /// <summary>Whether the kernel executes the call before the fault. The node never sees its result.</summary>
    public bool IsAfter { get; init; }

    /// <summary>The fault happens when the point is reached for the n-th time since it began to wait, counted from 1.</summary>
    public int Number { get; init; } = 1;

    public ClusterActivity Step { get; init; }

    /// <summary>
    /// Whether all nodes are killed or lose power again once the affected ones have restarted. Recovered data must survive a second crash.
    /// </summary>
    public bool HitsAllLater { get; init; }

    /// <summary>Its text in a plan, without a target.</summary>
    public string Text => TextFor(target: null);

    public string TextFor(string? target) => string.Join(' ',
    [
        Word(Effect),
        .. target is null ? Array.Empty<string>() : [target],
        IsAfter ? After : Before,
        Point?.Name ?? "any point",
        .. Number == 1 ? Array.Empty<string>() : [$"{Number}"],
        .. Step == ClusterActivity.Load ? Array.Empty<string>() : [During, Word(Step)],
        .. HitsAllLater ? [Again] : Array.Empty<string>(),
    ]);

    /// <summary>
    /// Whether a text is meant as a fault at a point, well formed or not: it has <c>before</c> or <c>after</c>, and no <c>when</c>.
    /// </summary>
    public static bool IsForm(IReadOnlyList<string> words) => !words.Contains("when") && (words.Contains(Before) || words.Contains(After));

    /// <summary>Parses the text of a fault at a point.</summary>
    /// <param name="target">The node target, if there is one.</param>
    /// <param name="isSimulated">Whether it is from the plan of a simulated run.</param>
    /// <returns>Null if the text is well formed, else what is wrong with it, as the rest of a sentence.</returns>
    public static string? Parse(IReadOnlyList<string> words, out PointFault? strike, out string? target, bool isSimulated = false)
    {
        (strike, target) = (null, null);
        var hitsAllLater = words.Count > 3 && string.Join(' ', words.TakeLast(3)) == Again;
        words = hitsAllLater ? [.. words.SkipLast(3)] : words;
        var at = words.Index().First(word => word.Item is Before or After).Index;
        var during = words.Index().FirstOrDefault(word => word.Item == During, (Index: words.Count, Item: "")).Index;
        var point = words.Skip(at + 1).Take(during - at - 1).ToArray();
        if (at is not (1 or 2) || point.Length is not (2 or 3) || words.Count - during is not (0 or 2))
            return $"is not of the form {Form}: write, for example, kill primary before flush wal";
        var effects = isSimulated ? SimulatedEffects : Effects;
        if (!effects.Contains(words[0]))
            return $"has the unknown fault '{words[0]}': choose from {string.Join(", ", effects)}";
        if (at == 2 && !NodeTargets.Choices.Contains(words[1]))
            return $"has the unknown target '{words[1]}': choose from {string.Join(", ", NodeTargets.Choices)}, "
                + "or leave it out to target the first node that reaches the point";
        if (SystemCallPoint.Parse($"{point[0]} {point[1]}") is not { } named)
            return $"has the invalid point '{point[0]} {point[1]}': write one of {string.Join(", ", SystemCallPoint.Actions)}, and a file";
        var number = 1;
        if (point.Length == 3 && (!int.TryParse(point[2], NumberStyles.None, CultureInfo.InvariantCulture, out number) || number == 0))
            return $"has the invalid count '{point[2]}': write a number from 1";
        var step = during == words.Count ? 0 : Steps.IndexOf(words[during + 1]);
        if (step < 0)
            return $"has the unknown step '{words[during + 1]}': choose from {string.Join(", ", Steps)}";
        target = at == 2 ? words[1] : null;
        strike = new PointFault(Enum.Parse<PointFaultKind>(words[0], ignoreCase: true), named) { IsAfter = words[at] == After, Number = number, Step = (ClusterActivity)step, HitsAllLater = hitsAllLater };
        return strike.WhyImpossible;
    }

    /// <summary>
    /// Whether no fsync succeeds from this point until the nodes die. That gives them a moment to acknowledge data that is not durable,
    /// which a correct node never does.
    /// </summary>
    public bool IsLossOfFlushes => Effect == PointFaultKind.Lose || this is { Effect: PointFaultKind.Power, IsAfter: false, Point.Action: SystemCallKind.Flush };

    /// <summary>Whether nodes lose power, at once or soon after.</summary>
    public bool NeedsDisks => Effect is PointFaultKind.Power or PointFaultKind.Lose;

    /// <summary>Whether it changes only when a message arrives.</summary>
    public bool IsOfMessage => Effect is PointFaultKind.Repeat or PointFaultKind.Late;

    private bool EndsNodes => Effect is PointFaultKind.Kill or PointFaultKind.Power or PointFaultKind.Wipe;

    /// <summary>Why this combination of effect and point is impossible; null if it is possible.</summary>
    private string? WhyImpossible =>
        Effect == PointFaultKind.Shorten && Point?.Action != SystemCallKind.Write
            ? "can only shorten a write: name a point such as write wal"
        : Effect == PointFaultKind.Lose && Point?.Action != SystemCallKind.Flush
            ? "can only lose data at a flush: name a point such as flush wal"
        : IsOfMessage && Point?.Action != SystemCallKind.Send ? "applies only to messages: name a point such as send AppendEntries"
        : IsOfMessage && IsAfter ? $"cannot affect a message after it was sent: write {Before}"
        : IsAfter && !EndsNodes ? $"cannot apply {Word(Effect)} to a call after it was executed: write {Before}"
        : HitsAllLater && !(EndsNodes || NeedsDisks) ? $"uses {Word(Effect)}, which crashes no node, so leave out '{Again}'"
        : null;

    /// <summary>The word for a step in plans and reports.</summary>
    public static string WordOf(ClusterActivity step) => Word(step);

    internal static string Word<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();
}
