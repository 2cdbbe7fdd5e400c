namespace RaftTorture.Mutants;

/// <summary>All mutants, grouped by the part of Raft.</summary>
public static class MutantCatalog
{
    /// <summary>The first letters of the ids, in the order of the catalog.</summary>
    private const string Parts = "ERCDSMQKL";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        .. typeof(Mutant).Assembly.GetExportedTypes().Select(Mutant.Read).OfType<Mutant>()
            .OrderBy(mutant => Parts.IndexOf(mutant.Id[0]))
            .ThenBy(mutant => mutant.Id, StringComparer.Ordinal),
    ];

    /// <summary>The mutant with an id; null if there is none.</summary>
    public static Mutant? Find(string? id) => All.SingleOrDefault(mutant => mutant.Id == id);

    /// <summary>Like <see cref="Find"/>, but includes the <see cref="EdgeMutants"/>, which only a real node can have.</summary>
    public static Mutant? FindForRealRun(string? id) => Find(id) ?? EdgeMutants.All.SingleOrDefault(mutant => mutant.Id == id);

    /// <summary>The hooks of a mutant, or those of a correct node if the mutant is null.</summary>
    public static ReplicaHooks HooksOf(Mutant? mutant) => mutant?.Hooks ?? ReplicaHooks.None;

    /// <summary>
    /// Why a default run cannot detect a mutant; null if it can. In a default run, clients only read, write and compare-and-set, nodes have
    /// their default options, and no operator acts.
    /// </summary>
    public static string? WhyHidden(Mutant mutant) => mutant.Id switch
    {
        _ when mutant.Equivalent is not null => "it is equivalent",
        "Q08" or "Q09" or "Q10" or "Q12" or "Q14" => "it needs lease reads",
        "C10" or "K01" or "K02" or "K04" or "S04" => "it needs client sessions",
        "C06" or "S08" or "D10" or "D14" or ['M', ..] => "it needs a membership change, or a replaced disk",
        "E09" => "it needs a duplicated message, which TCP does not deliver",
        "R07" => "it only wastes bandwidth",
        "K05" or "K06" => "it needs transactions or appends",
        "D16" or "L14" or "L15" or "S12" => "it needs a limit that a short run with default options does not reach",
        "L16" => "its clients only see a timeout",
        _ => null,
    };
}
