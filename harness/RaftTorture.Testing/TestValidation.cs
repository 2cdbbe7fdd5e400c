using System.Diagnostics;
using NUnit.Framework;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Jobs;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;

namespace RaftTorture.Testing;

/// <summary>A validation of a test's system. Its cases run one after the other, as <see cref="Torture"/> runs any plan.</summary>
/// <param name="template">Has the world and the load of the paced runs.</param>
internal sealed class TestValidation(Func<ISystem> makeSystem, Plan template, CampaignDirectory directory) : ICaseRunner
{
    public JobPool Jobs { get; } = new(1, _ => { });

    /// <summary>Keeps the directory only if the verdict is not valid.</summary>
    public static async Task<Verdict> RunAsync(Func<ISystem> makeSystem, Plan template, TimeSpan budget, CancellationToken interrupt)
    {
        var (test, system) = (CallingTest.Find(), makeSystem());
        var hasLockstep = ValidationCases.WhyNoLockstep() is null;
        if (hasLockstep)
            NetnsProcess.TypeOf(makeSystem);
        template = template.Has.World ? template : template with
        {
            World = system is ProgramSystem { NeedsImages: true } ? WorldCatalog.Docker
                : hasLockstep ? WorldCatalog.Netns
                : WorldCatalog.Local,
        };
        CampaignPlan plan;
        using (system as IDisposable)
        {
            var run = Torture.Completed(template, new TortureTest(system));
            PlanValidation.Demand(run);
            var minutes = (int)Math.Min(Math.Ceiling(budget.TotalMinutes), int.MaxValue);
            plan = Validation.Create(
                Plan.UsualName(system.Name, "validate"), system.Name, run.World, minutes, [Method.Rules, Method.Fuzz, Method.Run]);
            plan = plan with { FirstSeed = run.Seed };
        }

        var path = Path.Combine(Torture.Store, plan.Name, $"{DateTimeOffset.UtcNow:yyyyMMddTHHmmss}-{Guid.NewGuid().ToString("n")[..6]}");
        var directory = CampaignDirectory.At(path, new CampaignIdentity(plan, Program: "", Shard.Whole));
        var cases = new TestValidation(makeSystem, template, directory);
        var isComplete = await new ValidationRun(directory, cases).RunAsync(interrupt);
        var outcome = CampaignSummary.Of(plan, Shard.Whole, directory.Journal());
        var validity = CampaignPage.ValidityOf(outcome, isComplete);
        var (text, report) = (ValidationText.Markdown(outcome, []), directory.In(CampaignPage.FileName));
        if (validity == Validity.Valid)
        {
            Console.WriteLine(text);
            Directory.Delete(path, recursive: true);
            return new Verdict("validate", validity, outcome.Summary);
        }

        AtomicFile.Write(report, CampaignPage.Render(outcome, [], isComplete));
        if (test.IsNUnit)
            TestContext.AddTestAttachment(report, $"{CampaignPage.FileName} of {plan.Name}");
        return new Verdict("validate", validity, $"{(isComplete ? "" : "It was interrupted.\n")}{text}\nThe report is {report}")
        {
            Facts = [new(FailedRun.AttachmentFact, report)],
        };
    }

    public async Task<(CaseResult? Result, Overload Overload)> PlayAsync(CampaignCase each, CancellationToken interrupt)
    {
        var (watch, system) = (Stopwatch.StartNew(), makeSystem());
        using var owned = system as IDisposable;
        if (each.Method != Method.Run && WhyNoLockstep(system) is { } why)
            return (ValidationCases.LeftOut(each, why), Overload.None);
        var files = new Lazy<RunDirectory>(() => RunDirectory.CreateNext(directory.In("runs"), RealCases.NameOf(each)));
        try
        {
            var plan = Torture.Completed(PlanOf(each), new TortureTest(system)) with { Seed = each.Seed };
            var record = await (plan.Traits().NeedsNamespaces
                ? NetnsProcess.PlayAsync(makeSystem, plan, () => files.Value, interrupt)
                : Torture.PlayAsync(plan, new TortureTest(makeSystem()), () => files.Value, interrupt));
            var result = ValidationCases.ResultOf(each, record, files.Value) with { Seconds = watch.Elapsed.TotalSeconds };
            return (interrupt.IsCancellationRequested && result.Validity != Validity.Invalid ? null : result, Overload.None);
        }
        catch (Exception refused) when (refused is PlanException || (refused is ClusterException && each.Method != Method.Run))
        {
            return (ValidationCases.LeftOut(each, refused.Message.ReplaceLineEndings(" ")), Overload.None);
        }
    }

    /// <summary>Shrinking needs the command <c>raft-torture</c>, which does not know the test's system.</summary>
    public Task<ShrunkFailure?> ShrinkAsync(FoundBug bug, TimeSpan budget, Action<string> report, CancellationToken interrupt) =>
        Task.FromResult<ShrunkFailure?>(null);

    private static string? WhyNoLockstep(ISystem system) => system is ProgramSystem { Container: not null }
        ? "the containers of a builder cannot run in lockstep: name the image in a target file"
        : ValidationCases.WhyNoLockstep();

    private Plan PlanOf(CampaignCase each)
    {
        var limit = each.TimeLimitSeconds!.Value;
        if (each.Method == Method.Run)
        {
            var nodes = template.Has.Nodes ? template.Nodes : CampaignCase.NodesInTurn(each.Seed - directory.Identity.Plan.FirstSeed);
            return template with { TimeLimitSeconds = limit, Nodes = nodes };
        }

        return new Plan
        {
            Seed = each.Seed,
            World = WorldCatalog.Lockstep,
            Activities = each.Method == Method.Fuzz ? [RaftTorture.Lockstep.Fuzz.Activity.Any] : null,
            Rules = each.Rules is { } rules ? [.. rules] : null,
            TimeLimitSeconds = limit,
            NodeArguments = template.NodeArguments,
            SystemOptions = template.SystemOptions,
            LivenessSeconds = template.LivenessSeconds,
        };
    }
}
