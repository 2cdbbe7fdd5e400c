namespace RaftTorture.Reporting.Violations;

/// <summary>Says in clauses what faults did to the cluster, such as "n1 was down".</summary>
internal static class FaultWords
{
    /// <summary>Describes what a fault did while it was active.</summary>
    public static string Of(FaultPeriod fault, IReadOnlyCollection<string> all)
    {
        var (nodes, details) = (NodesOf(fault), fault.ShortDescription);
        var (who, were) = (Who(nodes, all), Were(nodes));
        return fault.Kind switch
        {
            _ when !fault.IsConfirmed => $"a {fault.Kind.Word()} fault was tried but not confirmed ({details})",
            FaultKind.Kill when fault.F == Fault.Shutdown.Name => $"{who} {were} told to shut down",
            FaultKind.Kill when fault.F == Fault.Wipe.Name => $"{who} {were} killed, and its disk was emptied",
            FaultKind.Kill when fault.F == Fault.ChangeAddress.Name => $"{who} {were} killed, and lost its address",
            FaultKind.Restart when fault.F is "upgrade" or "downgrade" => $"{who} {were} being {fault.F}d",
            FaultKind.Kill => $"{who} {were} down",
            FaultKind.Power => $"{who} {were} without power",
            FaultKind.Pause => $"{who} {were} paused",
            FaultKind.Restart => $"{who} {were} being restarted",
            FaultKind.Corruption => $"{who} {were} down, with damaged data",
            FaultKind.Membership => $"{who} {were} not a member",
            FaultKind.Snapshot => $"{who} {were} asked for a snapshot",
            FaultKind.Custom => $"{who} had the fault {fault.F}",
            FaultKind.Transfer => $"the leader was asked to transfer its leadership {details}",
            FaultKind.Partition => Cut(fault),
            FaultKind.Packet => $"a packet fault was active ({details})",
            FaultKind.Clock => $"clocks were wrong ({details})",
            FaultKind.Cpu => $"processor time was limited ({details})",
            FaultKind.Memory => $"memory was limited ({details})",
            _ => $"a {fault.Kind.Word()} fault was active ({details})",
        };
    }

    /// <summary>Describes the heal of a fault that kept nodes apart, because old and new states meet then; null for other faults.</summary>
    public static string? Heal(FaultPeriod fault, IReadOnlyCollection<string> all) => fault.Kind switch
    {
        _ when !fault.IsConfirmed => null,
        FaultKind.Kill or FaultKind.Power => $"{Who(NodesOf(fault), all)} {Were(NodesOf(fault))} started again",
        FaultKind.Pause => $"{Who(NodesOf(fault), all)} {Were(NodesOf(fault))} resumed",
        FaultKind.Partition => "the partition ended",
        _ => null,
    };

    /// <summary>Describes a fault at a given moment, at which it may be just starting or being healed.</summary>
    public static string At(FaultPeriod fault, long atNs, IReadOnlyCollection<string> all) => fault.Kind switch
    {
        _ when !fault.IsConfirmed => Of(fault, all),
        FaultKind.Kill or FaultKind.Power when atNs < fault.InForceNs => $"{Listed(NodesOf(fault))} {Were(NodesOf(fault))} just being killed",
        FaultKind.Kill or FaultKind.Power when fault.HealNs < atNs => $"{Listed(NodesOf(fault))} {Were(NodesOf(fault))} starting again",
        _ => Of(fault, all),
    };

    public static string[] NodesOf(FaultPeriod fault) => [.. fault.Nodes.Order(StringComparer.Ordinal)];

    /// <summary>"a", "a and b", "a, b, and c": clauses may have commas and conjunctions of their own.</summary>
    public static string Joined(IReadOnlyList<string> clauses) => clauses.Count == 1 ? clauses[0] : $"{string.Join(", ", clauses.SkipLast(1))}, and {clauses[^1]}";

    private static string Cut(FaultPeriod partition)
    {
        if (LinkWords.Sides(partition.Links)?.OrderBy(side => side.Length).ToArray() is [var smaller, var larger])
            return $"{Listed(smaller)} {Were(smaller)} cut off from {Listed(larger)}";
        if (LinkWords.OneWay(partition.Links) is var (from, to))
            return $"no message from {Listed(from)} reached {Listed(to)}";

        // The table of faults has the links of other shapes, which are too many for a sentence.
        return $"the network was partitioned ({partition.Shape})";
    }

    private static string Who(string[] nodes, IReadOnlyCollection<string> all) =>
        nodes.Length > 2 && nodes.Length == all.Count ? "all nodes" : Listed(nodes);

    private static string Were(string[] nodes) => nodes.Length == 1 ? "was" : "were";

    /// <summary>"a", "a and b", "a, b and c".</summary>
    public static string Listed(string[] words, string conjunction = "and") =>
        words.Length <= 1 ? string.Concat(words) : $"{string.Join(", ", words[..^1])} {conjunction} {words[^1]}";
}
