namespace RaftTorture.Engine.Methods;

/// <summary>Finds what a system or a world lacks for an operation test, before any node is started.</summary>
internal static class OperationPrerequisites
{
    /// <summary>Says what is missing, and how to supply it; null if nothing is, or if the plan has no operation.</summary>
    /// <param name="system">Null for the reference system.</param>
    public static string? WhyMissing(Plan plan, SystemFactory? system)
    {
        if (OperationTest.Find(plan.Operation) is not { } test)
            return null;
        var (isDurable, usesNames) = system?.Ask(plan, made => (made.IsDurable, made.UsesHostNames)) ?? (true, false);
        if (!isDurable)
            return "the system keeps no data across a restart ('durable: false')";
        if (test.ChangesVersion && system?.ComposeNodes is not null)
            return "a Compose file cannot mix versions";
        if (test == OperationTest.NewAddress && system is { NeedsImages: true })
            return "the nodes run in containers, whose addresses are fixed";
        var audience = SystemCatalog.AudienceOf(system);
        if (test.ChangesVersion && system?.Other is null && !plan.HasOtherVersion)
        {
            return system is null ? "only one version is given: use `run --operation` with --other-node-binary"
                : audience.Source == SystemSource.Code ? "a unit test has only one version"
                : $"only one version is given: give two, as in {Path.GetFileName(system.Name)}@OLD,NEW";
        }

        if (test == OperationTest.NewAddress && !usesNames)
            return audience.WithEdit("members are known by IP address", "To use host names, replace {ip} with {node} under 'peer'");
        if (test == OperationTest.NewAddress && plan.World != WorldCatalog.Netns)
            return $"addresses are fixed in the {plan.World} world: use --world {WorldCatalog.Netns}";
        if (test == OperationTest.SingleNode && system?.ComposeNodes is { Length: > 1 })
            return "the Compose file starts several nodes: name an 'image' in the target file";
        if (test == OperationTest.GracefulRestart && system is null && plan.World == WorldCatalog.Local)
            return $"the reference node ignores SIGTERM in the {plan.World} world: use --world {WorldCatalog.Netns}";
        return null;
    }
}
