using System.Globalization;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>An activity with its starting state, and faults at some of its steps. Its text is enough to replay it.</summary>
/// <remarks>
/// Actions that are listed after a fault follow it at once, in the middle of the activity. A <see cref="Walk"/> has only actions.
/// </remarks>
public sealed record Episode(Activity Activity, ImmutableArray<FaultAt> Faults)
{
    /// <summary>A plan with episodes has at least this many nodes.</summary>
    public const int NodeCount = 3;

    private const int MaxNodes = 5;

    public const string Example = "install-snapshot/behind: lost at message 2, power-cut at disk 3";

    public bool HasRestart =>
        Activity.EndsWithRestart || Faults.Any(each => each.Kind.Restarts) || Start.EarlierEvents.Any(each => each.Past.Restarts);

    /// <summary>Whether a pass counts for its activity. Most activities are tested only by a fault.</summary>
    internal bool IsTest => !Faults.IsEmpty || Activity.TestsScale;

    internal bool NeedsSnapshots => Activity.NeedsSnapshots || Faults.Any(each => each.Kind.NeedsSnapshots)
        || Start.EarlierEvents.Any(each => each.Past.NeedsSnapshots);

    internal StartingState Start { get; init; } = StartingState.Default;

    /// <summary>Whether a search has planned its faults by the class of their steps. See <see cref="PendingFaults"/>.</summary>
    internal bool HasTargets => Faults is [{ Target: not null }, ..];

    /// <summary>Whether a search runs it to learn the activity's steps. If so, no fault is injected before the end.</summary>
    internal bool CountsSteps { get; init; }

    /// <summary>Whether a search has planned it without any fault or restart that could repair a damaged node.</summary>
    internal bool AvoidsCures { get; init; }

    /// <summary>The test that a search runs it for; null for any other episode.</summary>
    internal KnownBugTest? KnownBug { get; init; }

    internal int MinNodes => Faults.Select(each => each.Kind.MinNodes).Append(Activity.MinNodes).Max();

    internal IEnumerable<string> UsedCommands => Faults.Select(each => each.Kind.Command).Prepend(Activity.Command)
        .Concat(Start.EarlierEvents.Select(each => each.Past.Command)).OfType<string>().Distinct();

    /// <summary>Returns the nodes of a plan, plus an extra node if its episodes need one.</summary>
    public static ImmutableArray<string> NodesFor(Plan plan)
    {
        var needed = (plan.Episodes ?? []).Where(text => WhyInvalid(text) is null).Max(text => (int?)Parse(text).MinNodes) ?? 0;
        var spare = Enumerable.Range(plan.Nodes.Length + 1, MaxNodes).Select(number => $"n{number}").Except(plan.Nodes);
        return plan.Nodes.Length < NodeCount ? plan.Nodes : [.. plan.Nodes, .. spare.Take(needed - plan.Nodes.Length)];
    }

    /// <exception cref="PlanException">The text is not a valid episode.</exception>
    public static Episode Parse(string text)
    {
        var parts = text.Split(':', 2, StringSplitOptions.TrimEntries);
        var head = parts[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var activity = Activity.Find(head.FirstOrDefault())
            ?? throw Refusal($"unknown activity '{head.FirstOrDefault()}': choose from {string.Join(", ", Activity.All)}, "
                + "rule/NAME, command/NAME");
        var start = StartingState.Parse(activity, head[1..], Refusal);
        if (parts.Length > 1 && !activity.TakesFaults)
            throw Refusal($"{activity.Name} takes no faults");
        return new(activity, parts is [_, var faults] ? [.. faults.Split(',').Select(ParseItem)] : []) { Start = start };

        FaultAt ParseItem(string words) => activity.IsWalk || IsAction(words) ? ParseAction(words) : ParseFault(words);

        bool IsAction(string words) => !activity.IsRecovery && words.Contains('+') && !words.Contains(" at ", StringComparison.Ordinal);

        FaultAt ParseAction(string words)
        {
            if (words.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [var name, var role, ['+', .. var digits]]
                || !Walk.Roles.Contains(role) || !int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var deliveries)
                || deliveries > Walk.MaxDeliveries)
            {
                throw Refusal($"'{words.Trim()}' must be an action, a node ({string.Join(", ", Walk.Roles)}) and up to "
                    + $"{Walk.MaxDeliveries} deliveries, as in 'isolate leader +3'");
            }

            var moves = FuzzFault.All.Where(each => each.Steps.HasFlag(StepKind.Move) && each.Suits(activity)).ToList();
            var move = moves.Find(each => each.Name == name)
                ?? throw Refusal($"unknown action '{name}' for {activity}: choose from {string.Join(", ", moves)}");
            return new(move, new StepId(StepKind.Move, deliveries)) { Role = role };
        }

        FaultAt ParseFault(string words)
        {
            if (words.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [var name, "at", .. var at] || ParseStep(at) is not { } step)
                throw Refusal($"'{words.Trim()}' must be a fault at 'message N', 'repeat N', 'disk N', 'sync-write N', 'event N' or 'end', "
                    + $"as in '{Example}'");
            var faults = FuzzFault.All.Where(each => each.Steps != StepKind.Move).ToList();
            if (FuzzFault.Find(name) is not { Steps: not StepKind.Move } fault)
                throw Refusal($"unknown fault '{name}': choose from {string.Join(", ", faults)}, command/NAME");
            if (activity.IsRecovery && !fault.Suits(activity))
                throw Refusal(
                    $"{name} cannot be injected at startup: choose from {string.Join(", ", faults.Where(e => e.Suits(activity)))}");
            if (step.Kind == StepKind.Event && activity.Rule is null)
                throw Refusal($"only the scenario of a rule has an '{step}'");
            return fault.Steps.HasFlag(step.Kind) ? new(fault, step) : throw Refusal($"{name} cannot happen at {step}");
        }

        PlanException Refusal(string why) => new($"episode '{text}': {why}");
    }

    /// <summary>What is wrong with the activities and episodes of a plan, one line each.</summary>
    public static IEnumerable<string> Problems(Plan plan)
    {
        foreach (var name in (plan.Activities ?? []).Where(name => !Activity.Select([name]).Any()))
            yield return $"unknown activity '{name}': choose from {Activity.Any}, {string.Join(", ", Activity.Names)}";
        foreach (var problem in (plan.Episodes ?? []).Select(WhyInvalid).OfType<string>())
            yield return problem;
        foreach (var text in (plan.Episodes ?? []).Skip(1).Where(text => WhyInvalid(text) is null && Parse(text).Activity.IsFirstStart))
            yield return $"episode '{text}': it tests a node's first start, so it must be the first episode";
        foreach (var text in plan.Episodes is [_, _, ..] all ? all.Where(e => WhyInvalid(e) is null && Parse(e).Activity.TestsScale) : [])
            yield return $"episode '{text}': it needs a cluster of its own, so it must be the only episode";
        if (plan.Activities is [] || plan.Episodes is [])
            yield return "the list of activities or episodes is empty";
        if (plan.Rules is not null || plan.Trial is not null || plan is { Activities: not null, Episodes: not null })
            yield return "rules, activities and episodes cannot be tested together: name only one of them";
        if (plan.Nodes.Length is < NodeCount or > MaxNodes)
            yield return $"episodes need {NodeCount} to {MaxNodes} nodes, not {plan.Nodes.Length}";
    }

    public override string ToString() => Faults.IsEmpty ? $"{Activity}{Start}" : $"{Activity}{Start}: {string.Join(", ", Faults)}";

    /// <summary>Moves each fault whose step was not reached, or does not suit it, to the nearest step that does.</summary>
    /// <param name="seen">The steps of a run of this episode.</param>
    /// <returns>Null if no fault can be moved.</returns>
    internal Episode? AtNearest(ImmutableArray<SeenStep> seen)
    {
        ImmutableArray<FaultAt> moved =
            [.. Faults.Select(fault => fault.Role is null ? fault with { Step = Nearest(fault) } : fault)];
        return moved.SequenceEqual(Faults) ? null : this with { Faults = moved };

        StepId Nearest(FaultAt fault) => seen.Where(fault.Kind.Suits).Select(each => each.Step)
            .Where(step => step.Kind == fault.Step.Kind || step.Kind == StepKind.End)
            .OrderBy(step => (step.Kind != fault.Step.Kind, step with { Number = 0 } != fault.Step with { Number = 0 }))
            .ThenBy(step => Math.Abs(step.Number - fault.Step.Number)).FirstOrDefault(fault.Step);
    }

    private static StepId? ParseStep(string[] words) => words switch
    {
        ["end"] => StepId.End,
        ["event", var digits] when int.TryParse(digits, CultureInfo.InvariantCulture, out var n) && n > 0 => new StepId(StepKind.Event, n),
        [("message" or "repeat" or "disk" or "sync-write") and var kind, var digits]
            when int.TryParse(digits, CultureInfo.InvariantCulture, out var n) && n > 0 =>
            new StepId(kind is "message" or "repeat" ? StepKind.Message : StepKind.Disk, n)
            {
                IsRepeat = kind == "repeat",
                IsSyncWrite = kind == "sync-write",
            },
        _ => null,
    };

    /// <summary>Explains why a text is not a valid episode; null if it is one.</summary>
    internal static string? WhyInvalid(string text)
    {
        try
        {
            Parse(text);
            return null;
        }
        catch (PlanException refused)
        {
            return refused.Message;
        }
    }
}

/// <summary>A fault that happens just before a step.</summary>
public sealed record FaultAt(FuzzFault Kind, StepId Step)
{
    /// <summary>For an action: one of <see cref="Walk.Roles"/>. Otherwise null.</summary>
    public string? Role { get; init; }

    /// <summary>The step of the undisturbed activity that a search aims it at; otherwise null. It is not part of the text.</summary>
    internal SeenStep? Target { get; init; }

    public override string ToString() => Role is null ? $"{Kind} at {Step}" : $"{Kind} {Role} {Step}";

    /// <summary>The same fault with the number that its step has if no other fault comes before it.</summary>
    internal FaultAt AtTarget() => this with { Step = Target?.Step ?? Step };
}

/// <summary>A step of an activity. Each kind is numbered separately, from 1, because disk calls vary less than messages.</summary>
public readonly record struct StepId(StepKind Kind, int Number)
{
    public static StepId End => new(StepKind.End, 0);

    /// <summary>
    /// For a message: whether it looks like an earlier one, but follows a disk call. Such messages are numbered separately, because their
    /// presence depends on the heartbeats before them.
    /// </summary>
    public bool IsRepeat { get; init; }

    /// <summary>Whether the disk call is a synchronous write or an asynchronous fsync. These are numbered separately.</summary>
    public bool IsSyncWrite { get; init; }

    public override string ToString() => Kind switch
    {
        StepKind.Message => $"{(IsRepeat ? "repeat" : "message")} {Number}",
        StepKind.Disk => $"{(IsSyncWrite ? "sync-write" : "disk")} {Number}",
        StepKind.Event => $"event {Number}",
        StepKind.Move => $"+{Number}",
        _ => "end",
    };
}

[Flags]
public enum StepKind
{
    /// <summary>The delivery of a burst to the node that the activity is about, or from it.</summary>
    Message = 1,

    /// <summary>An fsync, a rename or an unlink by the node that the activity is about.</summary>
    Disk = 2,

    /// <summary>The moment in which the activity is complete.</summary>
    End = 4,

    /// <summary>An action of a random fault sequence. Its number says how many bursts are delivered before the next action.</summary>
    Move = 8,

    /// <summary>The moment before a <see cref="ScenarioEvent"/> of a rule's scenario.</summary>
    Event = 16,
}
