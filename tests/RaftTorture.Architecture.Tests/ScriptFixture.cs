using System.Diagnostics;

namespace RaftTorture.Architecture.Tests;

/// <summary>Runs the repository's scripts in a temporary folder, whose <c>bin</c> comes first on PATH.</summary>
public abstract class ScriptFixture
{
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("raft-torture-script-");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    protected string PathOf(string name) => Path.Combine(_folder.FullName, name);

    protected void Write(string name, string content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllText(PathOf(name), content);
    }

    protected (int ExitCode, string Output) Run(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = _folder.FullName, RedirectStandardOutput = true };
        start.Environment["PATH"] = $"{PathOf("bin")}:{start.Environment["PATH"]}";
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output);
    }
}
