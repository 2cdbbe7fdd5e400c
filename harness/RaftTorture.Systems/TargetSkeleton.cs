using System.Reflection;

namespace RaftTorture.Systems;

/// <summary>The template for new target files.</summary>
public static class TargetSkeleton
{
    /// <summary>The comment at its top.</summary>
    internal static string Introduction => Text[..Text.IndexOf("# --- How to start a node", StringComparison.Ordinal)];

    /// <summary>The parts that do not depend on how nodes are started.</summary>
    internal static string AfterStart => Text[Text.IndexOf("# --- When a node is ready", StringComparison.Ordinal)..];

    public static string Text
    {
        get
        {
            using var resource = Assembly.GetExecutingAssembly().GetManifestResourceStream("Systems.skeleton.yaml")!;
            using var reader = new StreamReader(resource);
            return reader.ReadToEnd();
        }
    }
}
