using System.Text.RegularExpressions;
using System.Xml.Linq;
using RaftTorture.Packages;
using RaftTorture.TestKit;

namespace RaftTorture.NUnit.Tests;

/// <summary>
/// The packages in a user's test project, outside our repository and namespaces. It has the files of the folder <c>Consumer</c> and every
/// C# sample of the packages' READMEs.
/// </summary>
[FullTier]
public sealed partial class PackageTests
{
    private const string Testing = "harness/RaftTorture.Testing";

    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <TargetFramework>net11.0</TargetFramework>
            <ImplicitUsings>enable</ImplicitUsings>
            <Nullable>enable</Nullable>
            <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
            <NoWarn>NU1603</NoWarn>
            <UseAppHost>false</UseAppHost>
          </PropertyGroup>
          <ItemGroup>
            <!-- The oldest version that the packages accept. The tests of this repository use the newest. -->
            <PackageReference Include="NUnit" Version="4.0.1" />
            <PackageReference Include="NUnit3TestAdapter" Version="*" />
            <PackageReference Include="Microsoft.NET.Test.Sdk" Version="*" />
            <PackageReference Include="RaftTorture.Client" Version="*" />
            <PackageReference Include="RaftTorture.Testing" Version="*" />
            <!-- The samples for these are only compiled. -->
            <PackageReference Include="MSTest.TestFramework" Version="4.5.3" />
            <PackageReference Include="xunit.v3.assert" Version="4.0.4" />
            <PackageReference Include="xunit.v3.extensibility.core" Version="4.0.4" />
          </ItemGroup>
          <Target Name="RemoveGlobalUsingOfMSTest" BeforeTargets="GenerateGlobalUsings">
            <ItemGroup>
              <Using Remove="Microsoft.VisualStudio.TestTools.UnitTesting" />
            </ItemGroup>
          </Target>
        </Project>
        """;

    private static readonly string[] Libraries =
        ["harness/RaftTorture.Checking", "harness/RaftTorture.NUnit", "src/RaftTorture.Client", "src/RaftTorture.Kv"];

    private DirectoryInfo? _folder;

    private string Consumer => In("consumer");

    [OneTimeSetUp]
    public async Task PackAndBuild()
    {
        BeyondSdk.SkipUnlessOn("two minutes to pack, restore and build");
        _folder = Directory.CreateTempSubdirectory("raft-torture-package-");
        await PackLibrariesAsync();
        await Packing.PackAsync(Testing, In("packages"));
        WriteConsumer();
        await Packing.DotnetAsync(
            Consumer, "restore", "--packages", In("restored"), "--source", In("packages"), "--source", Packing.Restored);
        await Packing.DotnetAsync(Consumer, "build", "--no-restore", "-nodeReuse:false");
    }

    [OneTimeTearDown]
    public void Remove() => _folder?.Delete(recursive: true);

    [Test]
    public async Task A_users_tests_and_the_samples_of_the_readmes_pass()
    {
        const string runnable = "FullyQualifiedName!~MyRaftTests&FullyQualifiedName!~Failing"; // There is no MyRaft.dll.

        var output = await Packing.DotnetAsync(Consumer, "test", "bin/Debug/net11.0/Consumer.dll", "--filter", runnable);

        Assert.That(output, Does.Match("Passed: +10,"));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "repro.sh needs a shell")]
    public async Task A_failed_test_attaches_a_script_that_repeats_only_this_test_with_its_seed()
    {
        string[] test =
            ["test", "bin/Debug/net11.0/Consumer.dll", "--filter", "Failing", "--logger", "trx", "--results-directory", In("trx")];
        var first = FailedRun().Match(await Packing.RunAsync(exitCode: 1, Consumer, "dotnet", test));
        var attached = Directory.GetFiles(In("trx"), "*", SearchOption.AllDirectories).ToDictionary(file => Path.GetFileName(file));
        Assert.That(attached.Keys, Is.SupersetOf(new[] { "report.html", "repro.sh" }));

        var output = await Packing.RunAsync(exitCode: 1, In("trx"), "sh", attached["repro.sh"], "--no-build");

        var second = FailedRun().Match(output);
        Assert.That(second.Groups["seed"].Value, Is.Not.Empty.And.EqualTo(first.Groups["seed"].Value), output);
        Assert.That(output, Does.Match("Total: +1,"));
        Directory.Delete(first.Groups["directory"].Value, recursive: true);
        Directory.Delete(second.Groups["directory"].Value, recursive: true);
    }

    /// <summary>Compiles them into the temporary folder, because other tests use the ordinary build meanwhile.</summary>
    private async Task PackLibrariesAsync()
    {
        var projects = Libraries.Select(folder => Path.Combine(Packing.Sources, folder, $"{Path.GetFileName(folder)}.csproj"));
        new XElement("Solution", projects.Select(path => new XElement("Project", new XAttribute("Path", path)))).Save(In("Libraries.slnx"));
        await Packing.DotnetAsync(
            Packing.Sources, "pack", In("Libraries.slnx"), "-o", In("packages"), "--artifacts-path", In("build"),
            "-p:RunAnalyzers=false", "-nodeReuse:false");
    }

    private void WriteConsumer()
    {
        Directory.CreateDirectory(Consumer);
        File.WriteAllText(Path.Combine(Consumer, "Consumer.csproj"), Project);
        foreach (var file in Directory.GetFiles(Path.Combine(Packing.Sources, "tests/RaftTorture.NUnit.Tests/Consumer")))
            File.Copy(file, Path.Combine(Consumer, Path.GetFileName(file)));
        foreach (var folder in Libraries.Append(Testing))
        {
            foreach (var (index, sample) in Sample().Matches(File.ReadAllText(Path.Combine(Packing.Sources, folder, "README.md"))).Index())
            {
                var name = $"{folder.Split('.')[^1]}Sample{index + 1}";
                var source = SourceOf(name, sample.Groups["usings"].Value, sample.Groups["code"].Value);
                File.WriteAllText(Path.Combine(Consumer, $"{name}.cs"), source);
            }
        }
    }

    /// <summary>Puts a sample of statements into a method <c>RunAsync</c>, because only one file may have top-level statements.</summary>
    private static string SourceOf(string name, string usings, string code) => code.Contains("public ", StringComparison.Ordinal)
        ? usings + code
        : $"{usings}public static class {name} {{ public static async Task RunAsync() {{\n{code}\n}} }}";

    private string In(string name) => Path.Combine(_folder!.FullName, name);

    [GeneratedRegex(@"```csharp\r?\n(?<usings>(using [\w.= ]+;\r?\n)*)(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Sample();

    [GeneratedRegex(@"Seed (?<seed>\d+), nemesis none; the run is in (?<directory>.+), with report\.html and repro\.sh")]
    private static partial Regex FailedRun();
}
