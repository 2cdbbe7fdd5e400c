using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Explicit;
using RaftTorture.Scenarios.Faults.Sequences;
using RaftTorture.Scenarios.Faults.Triggers;

namespace RaftTorture.Scenarios.Plans;

/// <summary>Checks whether the faults of a plan are possible with its world, nodes and options.</summary>
public static class NemesisValidation
{
    private static readonly ImmutableArray<string?> LeaderTargets = ["primary", "primaries"];

    /// <summary>Every problem, one line each; empty if there is none.</summary>
    public static ImmutableArray<string> Problems(Plan plan) =>
    [
        .. Words(plan),
        .. plan.IsPaced ? PacedProblems(plan) : [],
        .. FaultFilter.All.SelectMany(choices => choices.Problems(plan)),
        .. NemesisCatalog.Asked(plan).SelectMany(family => Problems(family, plan)),
        .. NemesisCatalog.Sequences(plan).SelectMany(sequence => Problems(sequence, plan)),
        .. plan.Triggers.SelectMany(text => Problems(text, plan)),
        .. ScenarioProblems(plan),
        .. OperationTest.Problems(plan),
    ];

    /// <summary>Lists the targets and conditions that a plan's faults depend on but the system does not report, one message each.</summary>
    /// <param name="system">Its name.</param>
    /// <param name="tellsLeader">Whether its nodes report which one is the leader.</param>
    /// <param name="shows">Whether the condition of a trigger can be seen.</param>
    public static ImmutableArray<string> Unseen(Plan plan, string system, bool tellsLeader, Func<Condition, bool> shows)
    {
        var triggers = Trigger.Of(plan);
        var aimed = plan.NodeTargets.Intersect(LeaderTargets).Concat(plan.PartitionTargets.Intersect(LeaderTargets)).Select(target => $"the target {target}")
            .Concat(NemesisCatalog.Sequences(plan).Select(sequence => sequence.Name))
            .Concat(triggers.Where(trigger => LeaderTargets.Contains(trigger.Target)).Select(trigger => $"the trigger '{trigger.Text}'"))
            .Concat(ScenarioStep.Of(plan).Where(step => NeedsLeader(step, plan)).Select(step => $"the step '{step.Text}'"));
        return
        [
            .. aimed.Where(_ => !tellsLeader).Distinct().Select(what =>
                $"{system} does not report its leader, which {what} needs: leave it out, or describe 'leader' in a target file"),
            .. triggers.Where(trigger => trigger.Condition is not (Condition.AtPoint or Condition.LogMatches)) // The world observes these.
                .Where(trigger => !shows(trigger.Condition))
                .Select(trigger => $"{system} does not report the condition of the trigger '{trigger.Text}': choose another condition"),
        ];
    }

    private static IEnumerable<string> PacedProblems(Plan plan) => PlanDefaults.PacedConflicts(plan)
        .Concat(NemesisCatalog.Sequences(plan).Select(sequence => $"the sequence {sequence.Name}"))
        .Select(setting =>
            $"the nemesis {PlanDefaults.Paced} cannot be combined with {setting}: name only families, such as partition,kill,pause");

    private static bool NeedsLeader(ScenarioStep step, Plan plan) => step is ScenarioStep.WaitForLeader
        || step.Named.Except([.. plan.Nodes, Roles.All, Roles.Others]).Any();

    private static string[] ScenarioProblems(Plan plan)
    {
        if (!plan.Scenario.IsEmpty && (plan.Nemesis.Any(name => name != "none") || !plan.Triggers.IsEmpty))
            return ["a scenario cannot be combined with a nemesis or triggers: leave one of them out, or give --nemesis none"];
        try
        {
            var steps = ScenarioStep.Of(plan);
            return [.. steps.Index().SelectMany(step => Problems(step.Item, steps[..step.Index], plan)
                .Select(problem => $"the step '{plan.Scenario[step.Index]}' {problem}"))];
        }
        catch (PlanException malformed)
        {
            return [malformed.Message];
        }
    }

    private static IEnumerable<string> Problems(ScenarioStep step, ImmutableArray<ScenarioStep> earlier, Plan plan)
    {
        if (earlier is [.., ScenarioStep.Repeat])
            yield return "comes after repeat: make repeat the last step";
        if (step is ScenarioStep.Heal heal && !earlier.OfType<ScenarioStep.Inject>().Any(heal.Heals))
            yield return "heals nothing: name the fault of an earlier step, either without nodes or with exactly that step's nodes";
        if (step is not ScenarioStep.Inject { Fault.Kind: var kind })
            yield break;
        foreach (var word in step.Named.Except(plan.Nodes).Where(word => !Roles.IsRole(word)))
            yield return $"has the unknown node '{word}': "
                + $"choose from leader, follower, followers, all, others, {string.Join(", ", plan.Nodes)}";
        if (step is ScenarioStep.Inject { Fault: Fault.Shutdown } && plan.Traits().SpeaksMaelstrom)
            yield return $"is not possible in the {plan.World} world: use kill";
        if (!WorldCatalog.Has(plan.World, kind))
            yield return $"is not possible in the {plan.World} world: use --world {string.Join(" or ", WorldCatalog.With(kind))}";
        if (plan.Availability == 1 && kind.StopsNodes())
            yield return "stops a node, so its clients cannot be served: ask for an availability below 1";
    }

    private static IEnumerable<string> Words(Plan plan)
    {
        foreach (var name in plan.Nemesis.Where(name => !NemesisCatalog.Knows(name)))
            yield return NemesisCatalog.WhyUnknown(name);
        if (plan.Nemesis.Length > 1 && plan.Nemesis.Contains("none"))
            yield return "the nemesis 'none' cannot be combined with others: remove it, or remove the others";
        foreach (var name in plan.PartitionTargets.Except(PartitionFaultGenerator.Shapes))
            yield return $"unknown partition target '{name}': choose from {string.Join(", ", PartitionFaultGenerator.Shapes)}";
        foreach (var name in plan.NodeTargets.Except(NodeTargets.Choices))
            yield return $"unknown node target '{name}': choose from {string.Join(", ", NodeTargets.Choices)}";
        if (plan.Availability == 1 && Stopping(plan) is [_, ..] stopping)
            yield return $"the clients of a stopped node cannot be served: leave {string.Join(" and ", stopping)} out of the nemeses, "
                + "or ask for an availability below 1";
        if (!ClockMethods.Names.Contains(plan.ClockMethod))
            yield return ClockMethods.WhyUnknown(plan.ClockMethod);
    }

    /// <summary>The names of the nemeses that stop nodes.</summary>
    private static string[] Stopping(Plan plan) =>
    [
        .. NemesisCatalog.Asked(plan).Where(family => family.Kind.StopsNodes()).Select(family => family.Name),
        .. NemesisCatalog.Sequences(plan).Where(sequence => sequence.Kinds.Any(kind => kind.StopsNodes())).Select(sequence => sequence.Name),
    ];

    private static IEnumerable<string> Problems(FaultFamily family, Plan plan)
    {
        if (!WorldCatalog.Has(plan.World, family.Kind))
            yield return $"the {plan.World} world has no {family.Name}: use --world {string.Join(" or ", WorldCatalog.With(family.Kind))}, "
                + $"or leave {family.Name} out of the nemeses";
        if (WhyTooFew(family, plan) is { } why)
            yield return $"{why}, or leave {family.Name} out of the nemeses";
        else if (!family.Targets.IsEmpty && family.TargetsOf(plan).IsEmpty)
            yield return $"{WhyNoTarget(family)}, or leave {family.Name} out of the nemeses";
        if (family.Kind == FaultKind.Corruption && CorruptionFaultGenerator.IsPermanent(plan) && WhyNoPermanentDamage(plan) is { } problem)
            yield return problem;
    }

    private static string? WhyNoPermanentDamage(Plan plan) =>
        plan.Corruptions.Contains(CorruptionFaultGenerator.Wipe)
            ? "only the reference node's disks can be wiped: use --corruptions bitflip,truncate"
        : plan.Nemesis.Contains("membership") || plan.Triggers.Any(text => text.Split(' ').Contains("membership"))
            ? "while a member is removed, the damaged nodes may not be a minority: leave out membership or corruption"
        : plan.Concurrency <= (plan.Nodes.Length - 1) / 2 ? "corruption could damage the nodes of all clients: use --concurrency 1n"
        : null;

    private static IEnumerable<string> Problems(FaultSequence sequence, Plan plan)
    {
        if (plan.Nodes.Length < FaultSequenceCatalog.LeastNodes)
            yield return $"{sequence.Name} needs {FaultSequenceCatalog.LeastNodes} nodes: "
                + $"use more, or leave {sequence.Name} out of the nemeses";
    }

    private static IEnumerable<string> Problems(string text, Plan plan)
    {
        Trigger trigger;
        try
        {
            trigger = TriggerText.Parse(text);
        }
        catch (PlanException malformed)
        {
            return [malformed.Message];
        }

        if (trigger.Condition is Condition.MessagePassed && !plan.Traits().ReadsMessages)
            return [$"the trigger '{text}' waits for a message, which only the {WorldCatalog.Local} world's proxies can read: "
                + $"use --world {WorldCatalog.Local}, or another condition"];
        var under = trigger.Target is null ? plan : plan with { PartitionTargets = [], NodeTargets = [] };
        return Problems(trigger.Family, under).Select(problem => $"the trigger '{text}': {problem}");
    }

    private static string? WhyTooFew(FaultFamily family, Plan plan) => family.Kind switch
    {
        FaultKind.Partition when !family.TargetsOf(plan).Any(shape => PartitionFaultGenerator.IsPossible(shape, plan.Nodes.Length)) =>
            $"{plan.Nodes.Length} nodes cannot be partitioned like that: use more nodes",
        FaultKind.Packet when plan.Nodes.Length < 2 => "one node has no links to slow down: use more nodes",
        FaultKind.Transfer when plan.Nodes.Length < 2 => "one node has nobody to transfer its leadership to: use more nodes",
        FaultKind.Membership when plan.Nodes.Length < 2 => "one node cannot leave its cluster: use more nodes",
        FaultKind.Corruption when plan.Nodes.Length < 3 =>
            "with fewer than three nodes, corruption could destroy the only correct copy: use more nodes",
        _ => null,
    };

    private static string WhyNoTarget(FaultFamily family) => family.Kind switch
    {
        FaultKind.Pause => "pause cannot target all nodes: add a node target other than 'all'",
        FaultKind.Membership => "membership removes one node at a time: add 'one' or 'primary' to the node targets",
        _ => $"{family.Name} supports none of these node targets: add one of {string.Join(", ", family.Targets)}",
    };
}
