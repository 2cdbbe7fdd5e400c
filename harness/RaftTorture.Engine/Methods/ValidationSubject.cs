using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Engine.Methods;

/// <summary>The system of a validation, and the plans of its cases.</summary>
/// <param name="template">What the user has set for the nodes and for the paced runs.</param>
/// <param name="system">Null for the reference system.</param>
/// <param name="resolve">Adds the defaults to a plan.</param>
public sealed class ValidationSubject(Plan template, SystemFactory? system, Func<Plan, Plan> resolve)
{
    /// <summary>With few families, a run has several changes of members, and crashes between them.</summary>
    private const string MembersNemesis = $"{PlanDefaults.Paced},membership,kill";

    /// <summary>Operation tests run beside the rules and the search, so their load is light.</summary>
    private const int OperationRateHz = 40, OperationClientsPerNode = 4;

    /// <summary>Lets a built-in system take snapshots under that load. A target file sets its own threshold.</summary>
    private const int OperationSnapshotThreshold = 100;

    private const string NeedOfRoot = "power cuts need root: put `sudo env \"PATH=$PATH\"` before the command";

    private readonly Plan _run = resolve(template);

    /// <summary>Why rules and fuzz cannot run here; null if they can.</summary>
    public string? WhyNoLockstep { get; init; } = WhyNoNamespaces();

    /// <summary>The older build with which failures are compared; null for none.</summary>
    public ValidationSubject? Baseline { get; init; }

    public IReadOnlyList<string> Images { get; set; } = [];

    /// <summary>What its nodes run; null in a unit test, and until it is surveyed.</summary>
    public TestedBuild? Build { get; set; }

    /// <summary>The files that its target file names, including those of a second version.</summary>
    internal IEnumerable<string> NamedFiles => [.. system?.Files(_run) ?? [], .. system?.Other?.Files(_run) ?? []];

    internal bool RunsFromImages => system is { NeedsImages: true };

    private bool SetsThreshold => template.SnapshotThreshold != new Plan { Seed = 0 }.SnapshotThreshold;

    /// <summary>Why this machine has no lockstep; null if it has.</summary>
    public static string? WhyNoNamespaces() =>
        new NetnsAbility().Probe().Ability is { Works: false } missing ? $"{missing.Words}: {missing.Remedy}" : null;

    /// <summary>The campaign that tests all that the system's description has.</summary>
    /// <param name="name">The name of the system in the report.</param>
    /// <param name="minutes">The hard limit; null for none.</param>
    /// <exception cref="PlanException">The budget is out of range, or the description expects a gap that does not exist.</exception>
    public CampaignPlan CreateCampaign(string name, double? minutes)
    {
        string[] known = [.. Obligations.GapNames];
        if (system?.Expected?.Gaps.Keys.FirstOrDefault(gap => !known.Contains(gap)) is { } unknown)
        {
            var guess = NearestName.Of(unknown, known) is { } near ? $"did you mean {near}?" : "name a rule, an activity or a method";
            throw new PlanException($"{name} expects the gap '{unknown}', which does not exist: {guess}");
        }

        var methods = Enum.GetValues<Method>().Where(method => method != Method.Points && (method != Method.Check || system is not null));
        return Validation.Create(Plan.UsualName(name, "validate"), name, _run.World, minutes, methods) with
        {
            Loads = Loads().ToList() is [_, ..] loads ? loads : null,
            Expected = system?.Expected,
            Audience = SystemCatalog.AudienceOf(system),
            WhyNoPowerCuts = system?.Ask(_run, made => made.IsDurable) is false || Environment.IsPrivilegedProcess ? null : NeedOfRoot,
            UntestedOptions = UntestedOptions().ToList() is [_, ..] options ? options : null,
            SkippedOperations = OperationTest.Names.Select(each => (Name: each, Why: WhySkipped(each))).Where(each => each.Why is not null)
                .ToDictionary(each => each.Name, each => each.Why!),
        };
    }

    /// <summary>The <see cref="Campaigns.CampaignIdentity.Fingerprint"/> of both builds, once they are surveyed.</summary>
    public string Fingerprint() => $"{system?.Fingerprint(_run, Images)}{Build?.Hash}{Baseline?.Build?.Hash}";

    /// <exception cref="PlanException">The method of the case cannot test this system.</exception>
    internal Plan PlanOf(CampaignCase each, CampaignPlan campaign)
    {
        // Only the validation knows which findings are expected, and only the search which of its own the baseline has. A test must go
        // on after such a finding, or it could never pass. After any other, the rest of a real-time test is time that the next seed needs.
        var areFindingsNew = campaign.Expected is not { Findings.Count: > 0 } && (campaign.Baseline is null || each.Method == Method.Fuzz);
        var stops = areFindingsNew && campaign.RunFlags.Contains(Validation.StopFlag);
        var plan = resolve(each.Method switch
        {
            Method.Check => _run,
            Method.Run => RunOf(each) with { StopAtViolation = stops || (areFindingsNew && each.Known is null) },
            Method.Operations => OperationOf(each.Operation!) with { Seed = each.Seed, StopAtViolation = stops },
            _ => SweepOf(each) with { StopAtViolation = stops && each.Known is null },
        });
        PlanValidation.Demand(plan);
        return plan;
    }

    /// <summary>The plan of one replay of a finding of <c>rules</c> or <c>fuzz</c>: its recorded run, if it has one.</summary>
    public Plan PlanOf(Reproducer finding)
    {
        var plan = WithSystem(new Plan { Seed = finding.Seed, World = WorldCatalog.Lockstep });
        if (finding.OwnRecording is { } recording)
            return recording.ApplyTo(plan);
        plan = plan with { WriteBack = finding.WritesBack, SnapshotThreshold = finding.SnapshotThreshold ?? plan.SnapshotThreshold };
        if (finding.Rule is not { } rule)
            return plan with { Episodes = [.. finding.Episodes] };
        plan = plan with { Rules = [rule.Name], Trial = finding.Trial ?? 0 };
        return finding.AfterRules is [] ? plan : plan with { AfterRules = [.. finding.AfterRules] };
    }

    private IEnumerable<string> UntestedOptions() =>
        from option in system?.Options ?? []
        from value in option.Values
        where value != option.In(template)
        select $"{option.Name}={value}";

    private IEnumerable<RunLoad> Loads()
    {
        if (system is null)
            yield break;
        var (hasMembers, hasTransactions, hasFaults) = system.Ask(_run, made => (
            made is IOperatedSystem { IsDurable: true } operated && operated.Takes(FaultKind.Membership) && system.ComposeNodes is null,
            made.Operations.Contains(Functions.Txn), !made.Faults.IsEmpty));
        if (hasMembers && !template.Has.Nemesis)
            yield return new(null, MembersNemesis);
        var workloads = hasTransactions ? system.DescribedWorkloads.Prepend(TransactionWorkload.Append) : system.DescribedWorkloads;
        foreach (var workload in workloads.Where(workload => !template.Has.Workload && workload != _run.Workload))
            yield return new(workload, null);
        if (hasFaults && !template.Has.Nemesis)
            yield return new(null, $"{PlanDefaults.Paced},{NemesisCatalog.Custom}");
    }

    /// <summary>Gives a plan today's system and options, which may have cured a known finding.</summary>
    private Plan WithSystem(Plan plan) => plan with
    {
        System = SystemOf(plan),
        NodeArguments = template.NodeArguments,
        SystemOptions = template.SystemOptions,
        GivenLivenessSeconds = template.GivenLivenessSeconds,
        SnapshotThreshold = SetsThreshold ? template.SnapshotThreshold : plan.SnapshotThreshold,
    };

    /// <summary>Of two versions, lockstep and the operations that change no version test the second, which is the new one.</summary>
    private string SystemOf(Plan plan) =>
        system?.Other is not null && (plan.Traits().IsStepped || OperationTest.Find(plan.Operation) is { ChangesVersion: false })
        && SystemName.Parse(template.System) is { Versions: [_, var second] } name
            ? $"{name with { Versions = [second] }}"
            : template.System;

    private string? WhySkipped(string operation) => OperationPrerequisites.WhyMissing(OperationOf(operation), system)
        ?? (operation == OperationTest.Downgrade.Name && system?.Checks(_run).Operations.Downgrade is not true
            ? SystemCatalog.AudienceOf(system).WithEdit("downgrades are not known to be supported", "Add 'operations: {downgrade: true}'")
            : null);

    private Plan OperationOf(string operation)
    {
        // The reference node runs in the local world by default, which has neither power cuts nor shutdowns.
        var plan = template with
        {
            Operation = operation,
            World = system is null && !template.Has.World && WhyNoLockstep is null ? WorldCatalog.Netns : _run.World,
            Nemesis = [],
            Triggers = [],
            Scenario = [],
            Availability = 0,
            RateHz = Math.Min(template.RateHz, OperationRateHz),
            SnapshotThreshold = system?.Title is null && !SetsThreshold ? OperationSnapshotThreshold : template.SnapshotThreshold,
        };
        plan = plan.WithClientsPerNode(OperationClientsPerNode) with { System = SystemOf(plan) };
        return operation == OperationTest.SingleNode.Name ? plan with { Nodes = plan.Nodes[..1] } : plan;
    }

    private Plan RunOf(CampaignCase each)
    {
        if (each.Known is { Plan: { } yaml })
            return WithSystem(PlanYaml.Parse(yaml));
        var plan = template with { Seed = each.Seed, World = _run.World, TimeLimitSeconds = each.TimeLimitSeconds!.Value };
        plan = plan with { WriteBack = each.WritesBack };
        if (each.Tried is not [])
            plan = plan with { DeferredSituations = plan.DeferredSituations ?? [.. each.Tried] };
        if (each.Workload is { } workload)
            plan = plan with { Workload = workload };
        if (each.Nemesis is { } nemesis)
            plan = plan with { Nemesis = [.. nemesis.Split(',')] };
        return template.Has.Nodes || system?.ComposeNodes is not null || each.Nodes is not { } count
            ? plan
            : plan with { Nodes = [.. Enumerable.Range(1, count).Select(number => $"n{number}")] };
    }

    private Plan SweepOf(CampaignCase each)
    {
        var plan = WithSystem(new Plan { Seed = each.Seed, World = WorldCatalog.Lockstep });
        if (each.TimeLimitSeconds is { } seconds)
            plan = plan with { TimeLimitSeconds = seconds };
        plan = plan with { WriteBack = each is { WritesBack: true, Method: Method.Rules } }; // The search decides that for each test.
        var rules = each.Known is null ? each.Rules ?? each.Part?.Rules
            : each.Replays.Select(known => known.RuleName).OfType<string>().Distinct();
        return each.Method == Method.Fuzz ? plan with { Activities = [.. each.Part?.Activities ?? [Activity.Any]] }
            : plan with { Rules = rules is null ? null : [.. rules] };
    }
}
