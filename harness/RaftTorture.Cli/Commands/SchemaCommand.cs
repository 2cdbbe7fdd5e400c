using RaftTorture.Systems;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture schema</c>: prints the JSON Schema of a kind of file.</summary>
internal static class SchemaCommand
{
    public static Command Create()
    {
        var kind = new Argument<string>("kind") { HelpName = "KIND", Description = "The kind of file: target, plan, campaign or results." };
        kind.AcceptOnlyFromAmong("target", "plan", "campaign", "results");
        var command = new DocumentedCommand("schema", "Print the JSON Schema of a kind of file, for completion in editors.")
        {
            kind,
            new Example("raft-torture schema plan", "Prints the schema of plan files."),
        };
        command.SetAction(parsed =>
        {
            parsed.Output.Write(File.ReadAllText(PathOf(parsed.GetRequiredValue(kind))));
            return ExitCode.Valid;
        });
        return command;
    }

    public static string PathOf(string kind) => ShippedFiles.PathOf("schemas", $"{kind}.schema.json");
}
