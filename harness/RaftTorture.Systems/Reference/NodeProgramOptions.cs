namespace RaftTorture.Systems.Reference;

/// <summary>The programs or images that the user named for the nodes; null where none was named.</summary>
/// <param name="Binary"><c>--node-binary</c>: replaces the reference node.</param>
/// <param name="OtherBinary"><c>--other-node-binary</c>: a second version of it.</param>
/// <param name="Image"><c>--node-image</c>: an image, for worlds of containers.</param>
/// <param name="OtherImage"><c>--other-node-image</c>: a second version of it.</param>
public sealed record NodeProgramOptions(string? Binary = null, string? OtherBinary = null, string? Image = null, string? OtherImage = null)
{
    /// <summary>Whether restarts can switch between two versions.</summary>
    public bool HasOther => OtherBinary is not null || OtherImage is not null;

    /// <summary>Selects the mutant node if the plan names a mutant and the user names no program.</summary>
    internal NodeProgramOptions For(Plan plan) =>
        MutantArgument.Find(plan) is null || (Binary ?? Image) is not null ? this : this with { Binary = NodeBinary.LocateMutant() };

    /// <summary>Checks that the plan fits these programs.</summary>
    /// <exception cref="PlanException">
    /// A program is named although the plan tests another system; or the reference node would reject a node's name, because it identifies servers by number.
    /// </exception>
    public void DemandFor(Plan plan)
    {
        if (plan.System != Plan.ReferenceSystem && Flags is [var flag, ..])
            throw new PlanException($"{flag} is for the reference system, not for {plan.System}");
        if (plan.System == Plan.ReferenceSystem && Binary is null && Image is null && plan.Nodes.FirstOrDefault(name => !IsNumbered(name)) is { } wrong)
            throw new PlanException($"the reference node cannot be called '{wrong}': name nodes n1, n2, ...");
    }

    /// <summary>Checks that no image is named, for a world without containers.</summary>
    /// <exception cref="PlanException">One is named.</exception>
    public void DemandNoImages(string world)
    {
        if (Image is not null || OtherImage is not null)
            throw new PlanException($"--node-image and --other-node-image need --world docker: the {world} world starts programs");
    }

    /// <summary>The node's program. It is looked for before the run directory is made, so that a wrong path leaves no empty run behind.</summary>
    /// <exception cref="ClusterException">It is missing.</exception>
    public string Located => Existing(Binary ?? NodeBinary.Locate(), "--node-binary");

    /// <summary>The program of the second version; null if there is none.</summary>
    /// <exception cref="ClusterException">It is missing.</exception>
    public string? OtherLocated => OtherBinary is null ? null : Existing(OtherBinary, "--other-node-binary");

    /// <summary>The flags that name these programs.</summary>
    public IReadOnlyList<string> Flags =>
    [
        .. Binary is null ? Array.Empty<string>() : ["--node-binary", Binary],
        .. OtherBinary is null ? Array.Empty<string>() : ["--other-node-binary", OtherBinary],
        .. Image is null ? Array.Empty<string>() : ["--node-image", Image],
        .. OtherImage is null ? Array.Empty<string>() : ["--other-node-image", OtherImage],
    ];

    /// <summary>
    /// Like <see cref="Flags"/>, plus the mutant that the environment selects, so that the command reproduces the run without that
    /// variable.
    /// </summary>
    public IEnumerable<string> FlagsToRepeat(Plan plan) =>
        Path.GetFileName(Binary)?.StartsWith(NodeBinary.MutantName, StringComparison.Ordinal) == true
        && !plan.NodeArguments.Contains(MutantArgument.Flag)
        && Environment.GetEnvironmentVariable("RAFTTORTURE_MUTANT") is { Length: > 0 } mutant
            ? [.. Flags, "--node-arg=--mutant", $"--node-arg={mutant}"]
            : Flags;

    private static string Existing(string path, string flag) =>
        File.Exists(path) ? path : throw new ClusterException($"node binary {path} is missing: build it, or correct {flag}");

    private static bool IsNumbered(string name) =>
        name.StartsWith('n') && int.TryParse(name.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number != 0;
}
