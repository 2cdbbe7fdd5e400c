using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using NUnit.Framework.Internal;

namespace RaftTorture.Testing;

/// <summary>The test that has started a run, as <c>dotnet test</c> selects it.</summary>
/// <param name="Name">Its full name; null if it was not found.</param>
/// <param name="Assembly">Its assembly; null if it was not found.</param>
internal sealed record CallingTest(string? Name, Assembly? Assembly, bool IsNUnit)
{
    /// <summary>
    /// Asks NUnit, or else searches the stack. Call it before the first <c>await</c>, which removes the test from the stack.
    /// </summary>
    public static CallingTest Find() => TestExecutionContext.CurrentContext is not TestExecutionContext.AdhocContext and var context
        ? new CallingTest(context.CurrentTest.FullName, context.CurrentTest.TypeInfo?.Assembly, IsNUnit: true)
        : FindOnStack();

    /// <summary>Finds a test of xUnit or MSTest by the name of its attribute, because the package references neither.</summary>
    public static CallingTest FindOnStack()
    {
        var test = new StackTrace().GetFrames().Select(frame => AsWritten(frame.GetMethod())).FirstOrDefault(
            method => method?.CustomAttributes.Any(attribute => MarksTest(attribute.AttributeType)) == true);

        // An inherited test has the name of the derived class, which the stack does not show.
        var type = test?.DeclaringType is { IsAbstract: false } declaring ? declaring.FullName : "";
        return new CallingTest(test is null ? null : $"{type}.{test.Name}", test?.Module.Assembly, IsNUnit: false);
    }

    /// <summary>The nearest folder above the test's binaries that has a project or a solution; else the current one.</summary>
    public static string ProjectFolder()
    {
        var options = new EnumerationOptions { IgnoreInaccessible = true };
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (folder.EnumerateFiles("*", options).Any(file => file.Extension is ".csproj" or ".fsproj" or ".vbproj" or ".sln" or ".slnx"))
                return folder.FullName;
        }

        return Environment.CurrentDirectory;
    }

    /// <summary>The arguments of <c>dotnet</c> that run this test; all tests of the project if it was not found.</summary>
    public string[] DotnetArguments()
    {
        var configuration = Assembly?.GetCustomAttribute<AssemblyConfigurationAttribute>()?.Configuration;
        string[] build = configuration is null ? [] : ["-c", configuration];
        return Name is null ? ["test", .. build] : ["test", .. build, "--filter", Filter(Name)];
    }

    /// <summary>Selects all cases of a test with arguments, because test adapters disagree on how to escape these.</summary>
    private static string Filter(string name)
    {
        var plain = string.Concat(name.TakeWhile(c => char.IsLetterOrDigit(c) || c is '_' or '.' or '+'));
        return plain == name && !name.StartsWith('.') ? $"FullyQualifiedName={name}" : $"FullyQualifiedName~{plain}";
    }

    /// <summary>Maps a stack frame to its method in the source. An async method appears as a method of its state machine.</summary>
    private static MethodBase? AsWritten(MethodBase? method)
    {
        const BindingFlags any = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;
        return method?.DeclaringType is { DeclaringType: { } outer } machine && machine.IsAssignableTo(typeof(IAsyncStateMachine))
            ? outer.GetMethods(any).FirstOrDefault(each => StateMachineOf(each) == machine)
            : method;

        static Type? StateMachineOf(MethodInfo method) => method.GetCustomAttribute<AsyncStateMachineAttribute>()?.StateMachineType;
    }

    private static bool MarksTest(Type? attribute) =>
        attribute is not null && (attribute.Name is "FactAttribute" or "TestMethodAttribute" || MarksTest(attribute.BaseType));
}
