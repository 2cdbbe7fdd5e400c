namespace RaftTorture.Cli.Commands;

/// <summary><c>raft-torture completion</c>: prints a script that lets a shell complete commands and options.</summary>
internal static class CompletionCommand
{
    private const string Bash = """
        _raft_torture() {
          mapfile -t COMPREPLY < <(raft-torture "[suggest:$COMP_POINT]" "$COMP_LINE" 2> /dev/null | grep -F -- "${COMP_WORDS[COMP_CWORD]}")
        }
        complete -o default -F _raft_torture raft-torture
        """;

    private const string Zsh = """
        #compdef raft-torture
        _raft_torture() {
          local names=("${(@f)$(raft-torture "[suggest:$CURSOR]" "$BUFFER" 2> /dev/null)}")
          compadd -- $names || _files
        }
        compdef _raft_torture raft-torture
        """;

    public static Command Create()
    {
        var shell = new Argument<string>("shell") { HelpName = "SHELL", Description = "bash or zsh." };
        shell.AcceptOnlyFromAmong("bash", "zsh");
        var command = new DocumentedCommand("completion", "Print a script that lets bash or zsh complete commands and options.")
        {
            new Example("raft-torture completion bash", "To load it, add `source <(raft-torture completion bash)` to ~/.bashrc."),
            shell,
        };
        command.SetAction(parsed => parsed.Output.WriteLine((parsed.GetValue(shell) == "zsh" ? Zsh : Bash).ReplaceLineEndings("\n")));
        return command;
    }
}
