using System.Globalization;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Scenarios.Faults.Triggers;

/// <summary>
/// A fault that is injected when a condition is observed, instead of at a random time: <c>kill primary when leader-elected after 5ms</c>.
/// </summary>
/// <param name="Target">One of the family's targets, or <see cref="ThatNode"/>; null for those that the plan allows.</param>
/// <param name="AfterMs">The delay between the observation and the fault, milliseconds.</param>
public sealed record Trigger(string Text, FaultFamily Family, string? Target, Condition Condition, int AfterMs)
{
    /// <summary>The target that stands for the node that logged the line.</summary>
    public const string ThatNode = "that-node";

    /// <summary>
    /// The target that implements <see cref="ThatNode"/>: the generator is shown a cluster in which that node is the leader.
    /// </summary>
    internal const string Primary = "primary";

    /// <summary>The fault at a crash point, if that is what the trigger waits for; otherwise null.</summary>
    public PointFault? Strike => (Condition as Condition.AtPoint)?.Strike;

    /// <summary>Generates its faults under a plan.</summary>
    public DrawFault Draw(Plan plan) =>
        Strike is not null ? PointFaultGenerator.At(Strike, Target)
        : Target is null ? Family.Draw(plan)
        : Family.Among(plan, [Target == ThatNode ? Primary : Target]);

    /// <summary>The triggers of a plan.</summary>
    /// <exception cref="PlanException">A trigger is malformed.</exception>
    public static ImmutableArray<Trigger> Of(Plan plan) => [.. plan.Triggers.Select(TriggerText.Parse)];
}

/// <summary>Parses triggers.</summary>
public static class TriggerText
{
    public const string Form = "FAMILY [TARGET] when CONDITION [after Nms]";

    private const int MaxDelayMs = 600_000;

    /// <exception cref="PlanException">The text is malformed. The message has the wrong part and the valid values.</exception>
    public static Trigger Parse(string text)
    {
        var words = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var when = Array.IndexOf(words, "when");
        var isLog = when is 1 or 2 && words.ElementAtOrDefault(when + 1) == "log-matches"; // A pattern may contain any word.
        if (!isLog && PointFault.IsForm(words))
            return AtPoint(text, words);
        if (when is not (1 or 2))
            throw Refusal(text, $"is not of the form {Form}: write, for example, kill primary when leader-elected, or kill primary before flush wal");
        var after = !isLog ? Array.IndexOf(words, "after")
            : words is [.., "after", [>= '0' and <= '9', ..]] ? words.Length - 2
            : -1;
        var family = Family(text, words[0]);
        return new Trigger(
            string.Join(' ', words),
            family,
            when == 2 ? Target(text, family, words[1], isLog) : null,
            When(text, after < 0 ? words[(when + 1)..] : words[(when + 1)..after]),
            after < 0 ? 0 : Milliseconds(text, words[(after + 1)..]));
    }

    private static Trigger AtPoint(string text, string[] words) => PointFault.Parse(words, out var strike, out var target) is { } problem
        ? throw Refusal(text, problem)
        : new Trigger(
            text, FamilyCatalog.All.First(family => family.Kind == FaultKind.Point), target, new Condition.AtPoint(strike!), AfterMs: 0);

    private static FaultFamily Family(string text, string name) => FamilyCatalog.All.FirstOrDefault(family => family.Name == name)
        ?? throw Refusal(
            text, $"has the unknown fault '{name}': choose from {string.Join(", ", FamilyCatalog.All.Select(family => family.Name))}");

    private static string Target(string text, FaultFamily family, string name, bool isLog)
    {
        var targets = isLog && family.Targets.Contains(Trigger.Primary) ? family.Targets.Add(Trigger.ThatNode) : family.Targets;
        return targets.Contains(name) ? name
            : targets.IsEmpty ? throw Refusal(text, $"has a target, but {family.Name} takes none")
            : throw Refusal(text, $"has the unknown target '{name}': choose from {string.Join(", ", targets)}");
    }

    private static Condition When(string text, string[] words) => words switch
    {
        ["leader-elected"] => new Condition.LeaderElected(),
        ["follower-behind", var entries] when IsCount(entries, out var count) => new Condition.FollowerBehind(count),
        ["snapshot-sent"] => new Condition.SnapshotSent(),
        ["message", var kind, var number] when IsCount(number, out var count) => new Condition.MessagePassed(Kind(text, kind), count),
        ["write-in-flight"] => new Condition.WriteInFlight(),
        ["log-matches", _, ..] => new Condition.LogMatches(LogPatterns.Parse(string.Join(' ', words[1..])).ToString()),
        _ => throw Refusal(
            text, $"has the invalid condition '{string.Join(' ', words)}': choose from {string.Join(", ", Condition.Forms)}"),
    };

    private static string Kind(string text, string kind) => MessageKinds.All.Contains(kind)
        ? kind
        : throw Refusal(text, $"has the unknown message '{kind}': choose from {string.Join(", ", MessageKinds.All)}");

    private static int Milliseconds(string text, string[] words) =>
        words is [var time] && time.EndsWith("ms", StringComparison.Ordinal)
        && int.TryParse(time.AsSpan(0, time.Length - 2), NumberStyles.None, CultureInfo.InvariantCulture, out var ms) && ms <= MaxDelayMs
            ? ms
            : throw Refusal(
                text, $"has the invalid delay '{string.Join(' ', words)}': write a time up to {MaxDelayMs}ms, such as after 5ms");

    private static bool IsCount(string word, out long count) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out count) && count > 0;

    private static PlanException Refusal(string text, string why) => new($"the trigger '{text}' {why}");
}
