using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Plans;

/// <summary>
/// The value of <c>--system</c>: a name or a target file, which may be followed by versions or programs, such as
/// <c>my-raft.yaml@1.3,1.4</c> or <c>etcd@/opt/etcd/etcd</c>.
/// </summary>
/// <param name="Name">The name or the path, without versions.</param>
/// <param name="Versions">Empty for the default; two for a cluster in which both run. Each is a version or the path of a program.</param>
public sealed partial record SystemName(string Name, ImmutableArray<string> Versions)
{
    private const int MaxPathLabel = 60;

    /// <summary>The name in a form that suits a folder: <c>my-raft-1.3-1.4</c>, <c>etcd-opt-etcd-etcd</c>.</summary>
    public string Label => string.Join('-', [Path.GetFileNameWithoutExtension(Name), .. Versions.Select(LabelOf)]);

    /// <exception cref="PlanException">There are more than two versions, or an empty one.</exception>
    public static SystemName Parse(string system)
    {
        var match = Versioned().Match(system);
        if (!match.Success)
            return new SystemName(system, []);
        ImmutableArray<string> versions = [.. match.Groups["versions"].Value.Split(',')];
        return versions.Length <= 2 && !versions.Contains("")
            ? new SystemName(match.Groups["name"].Value, versions)
            : throw new PlanException($"'{system}' must name one version, or two for a mixed cluster: FILE@1.3 or FILE@1.3,1.4");
    }

    public static bool IsPath(string version) => version.AsSpan().ContainsAny('/', '\\');

    /// <summary>As it is written after <c>--system</c>.</summary>
    public override string ToString() => Versions.IsEmpty ? Name : $"{Name}@{string.Join(',', Versions)}";

    /// <summary>The label of a version. A long path keeps its end, which is what distinguishes programs.</summary>
    private static string LabelOf(string version) => IsPath(version)
        ? string.Concat(NotInLabel().Replace(version, "-").TakeLast(MaxPathLabel)).Trim('-', '.')
        : version;

    /// <summary>
    /// Matches a name with versions. Anything that ends in .yaml is a plain file, even if its path has an @: <c>team@2/raft.yaml</c>.
    /// </summary>
    [GeneratedRegex(@"^(?<name>.+\.ya?ml|[a-z][a-z0-9-]*)@(?<versions>.*)(?<!\.ya?ml)$")]
    private static partial Regex Versioned();

    [GeneratedRegex(@"[^\w.]+")]
    private static partial Regex NotInLabel();
}

/// <summary>The argument that gives the reference node a known bug. It is among a plan's node arguments, so plan files have it.</summary>
public static class MutantArgument
{
    public const string Flag = "--mutant";

    /// <summary>The id of the plan's mutant; null if it has none.</summary>
    public static string? Find(Plan plan) => plan.System == Plan.ReferenceSystem
        ? plan.NodeArguments.SkipWhile(argument => argument != Flag).ElementAtOrDefault(1)
        : null;

    /// <summary>The plan with this mutant in place of any other; with null, without one.</summary>
    public static Plan Set(Plan plan, string? id)
    {
        var others = Find(plan) is null ? plan.NodeArguments : plan.NodeArguments.RemoveRange(plan.NodeArguments.IndexOf(Flag), 2);
        return plan with { NodeArguments = id is null ? others : [.. others, Flag, id] };
    }
}
