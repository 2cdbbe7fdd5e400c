using System.Reflection;
using System.Text;

namespace RaftTorture.Scenarios;

/// <summary>Reads the files that the build has embedded in an assembly.</summary>
internal static class EmbeddedFiles
{
    public static string ReadText(this Assembly assembly, string name) => Encoding.UTF8.GetString(assembly.ReadBytes(name));

    public static byte[] ReadBytes(this Assembly assembly, string name)
    {
        using var resource = assembly.GetManifestResourceStream(name) ?? throw new InvalidOperationException($"{name} is not embedded");
        var bytes = new byte[resource.Length];
        resource.ReadExactly(bytes);
        return bytes;
    }
}
