using NUnit.Framework;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;

namespace RaftTorture.Testing;

/// <summary>Validates the system of a unit test. Its cases are started in the same way as any plan of <see cref="Torture"/>.</summary>
internal static class TestValidation
{
    /// <summary>Runs a validation or a retest. Its directory is kept only if the verdict is not valid.</summary>
    /// <param name="template">Supplies the world and the load of the paced runs.</param>
    /// <param name="budget">The hard limit; null to run only the suite, to its end.</param>
    /// <param name="retested">The folder of reproducers for a retest; null for a validation.</param>
    public static async Task<Verdict> RunAsync(
        Func<ISystem> makeSystem, Plan template, TimeSpan? budget, string? retested, CancellationToken interrupt)
    {
        var (test, system) = (CallingTest.Find(), makeSystem());
        using var owned = system as IDisposable;
        var subject = SubjectOf(makeSystem, system, template);
        var run = Torture.Completed(template, new TortureTest(system));
        PlanValidation.Demand(run with { World = WorldOf(template, system) });
        var minutes = budget is { } limit ? Math.Ceiling(limit.TotalMinutes) : (double?)null;
        var plan = subject.CreateCampaign(system.Name, minutes) with { FirstSeed = run.Seed, IsQuick = budget is null && retested is null };
        if (template.StopAtViolation)
            plan = plan with { RunFlags = [.. plan.RunFlags, Validation.StopFlag] };
        var folder = retested ?? (system is ProgramSystem { TargetFile: { } file } ? ReproducerFiles.FolderOf(file) : null);
        var (saved, name) = (folder is null ? [] : ReproducerFiles.Read(folder, plan), retested is null ? "validate" : "retest");
        if (retested is not null && saved.Count == 0)
            return new Verdict(
                name, Validity.Unknown, $"There is nothing to retest, because {Path.GetFullPath(retested)} has no reproducer.");
        plan = retested is null ? plan.WithSaved(saved) : Retest.Create(plan, saved, areNamed: false);
        var path = Path.Combine(Torture.Store, plan.Name, $"{DateTimeOffset.UtcNow:yyyyMMddTHHmmss}-{Guid.NewGuid().ToString("n")[..6]}");
        var directory = CampaignDirectory.At(path, new CampaignIdentity(plan, Program: "", Shard.Whole));
        var cases = new ValidationCases(subject, directory, (each, files, end) => StartAsync(makeSystem, each, files, end));
        var isComplete = await cases.CreateRun(forecast => Console.WriteLine(string.Join('\n', forecast.Lines(plan)))).RunAsync(interrupt);
        var outcome = directory.Summarize(isComplete);
        var trend = CampaignOutput.Save(outcome, path, trend: null, Console.WriteLine).Trend;
        var text = ValidationTerminal.Render(new((ValidationSummary)outcome, trend), path);
        var (validity, report) = (outcome.Validity, directory.In(CampaignPage.FileName));
        if (validity == Validity.Valid)
        {
            Console.WriteLine(text);
            Directory.Delete(path, recursive: true);
            return new Verdict(name, validity, outcome.Summary);
        }

        if (test.IsNUnit)
            TestContext.AddTestAttachment(report, $"{CampaignPage.FileName} of {plan.Name}");
        return new Verdict(name, validity, $"{outcome.Summary}\n\n{text}") { Facts = [new(FailedRun.AttachmentFact, report)] };
    }

    private static string WorldOf(Plan template, ISystem system)
    {
        if (template.Has.World)
            return template.World;
        if (system is ProgramSystem { NeedsImages: true })
            return WorldCatalog.Docker;
        return ValidationSubject.WhyNoNamespaces() is null ? WorldCatalog.Netns : WorldCatalog.Local;
    }

    private static ValidationSubject SubjectOf(Func<ISystem> makeSystem, ISystem system, Plan template)
    {
        var (test, whyNoLockstep) = (new TortureTest(system), ValidationSubject.WhyNoNamespaces());
        if (whyNoLockstep is null)
            NetnsProcess.TypeOf(makeSystem);
        template = template with { World = WorldOf(template, system) };
        return new(template, Torture.FactoryOf(test, template), plan => Torture.Completed(plan, test) with { Seed = plan.Seed })
        {
            WhyNoLockstep = system is ProgramSystem { Container: not null }
                ? "containers from a ContainerBuilder cannot run in lockstep: name the image in a target file"
                : whyNoLockstep,
        };
    }

    private static async Task<string?> StartAsync(Func<ISystem> makeSystem, Plan plan, RunDirectory files, CancellationToken interrupt)
    {
        try
        {
            await (plan.Traits().NeedsNamespaces
                ? NetnsProcess.RunAsync(makeSystem, files, interrupt)
                : Torture.RunInAsync(files, () => new TortureTest(makeSystem()), interrupt));
            return null;
        }
        catch (Exception failure) when (failure is PlanException or ClusterException or OperationCanceledException)
        {
            return failure.Message.ReplaceLineEndings(" ");
        }
    }
}
