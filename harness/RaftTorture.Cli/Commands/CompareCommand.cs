using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Terminal;
using Spectre.Console;

namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture compare</c>: prints two runs side by side.</summary>
public static class CompareCommand
{
    public static Command Create()
    {
        var a = new Argument<string>("A") { Description = "A run directory." };
        var b = new Argument<string>("B") { Description = "Another run directory." };
        var command = new DocumentedCommand("compare", "Show two recorded runs side by side.")
        {
            a,
            b,
            new Example("raft-torture compare store/etcd-register/latest store/latest", "Compares the last run on etcd with the last run."),
        };
        command.Working = "comparing";
        command.SetAction(parsed =>
        {
            var table = new Table().SimpleBorder().AddColumns("", "A", "B");
            foreach (var (name, first, second) in Comparison.Of(Load(a), Load(b)))
                table.AddRow(new[] { name, first, first == second ? "the same" : second }.Select(e => new Text(VisibleText.Sentence(e))));
            Terminal.Open(parsed.Output).Write(table);
            return ExitCode.Valid;

            RunRecord Load(Argument<string> path) => RunDirectory.Load(parsed.GetRequiredValue(path), parsed.Error.WriteLine);
        });
        return command;
    }
}
