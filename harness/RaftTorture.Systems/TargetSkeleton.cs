using RaftTorture.Scenarios;

namespace RaftTorture.Systems;

/// <summary>The template for new target files.</summary>
public static class TargetSkeleton
{
    private const string Etcd = "etcd";

    /// <summary>The comment at its top.</summary>
    internal static string Introduction => Text[..Text.IndexOf("# --- How to start a node", StringComparison.Ordinal)];

    /// <summary>The parts that do not depend on how nodes are started.</summary>
    internal static string AfterStart => Text[Text.IndexOf("# --- How to ask a node", StringComparison.Ordinal)..];

    public static string Text => Resource("skeleton");

    /// <summary>The systems whose description can be copied: the shipped target files, and one for the built-in etcd.</summary>
    internal static IEnumerable<string> Systems => ShippedFiles.Systems.Append(Etcd).Order();

    /// <exception cref="PlanException">It is not one of <see cref="Systems"/>.</exception>
    internal static string TextOf(string system) =>
        system == Etcd ? Resource(Etcd)
        : ShippedFiles.Systems.Contains(system) ? File.ReadAllText(ShippedFiles.TargetOf(system))
        : throw new PlanException($"no target file is shipped for '{system}': choose one of {string.Join(", ", Systems)}");

    private static string Resource(string name) => typeof(TargetSkeleton).Assembly.ReadText($"Systems.{name}.yaml");
}
