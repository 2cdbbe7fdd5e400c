using System.Text;
using RaftTorture.Reporting.Markup;
using Spectre.Console;

namespace RaftTorture.Cli;

/// <summary>Colours and live updates on a terminal; plain text in files and pipes.</summary>
public static class Terminal
{
    /// <summary>No line is broken in a file or a pipe, because <c>grep</c> would miss an id or a message on two lines.</summary>
    private const int PlainWidth = 100_000;

    /// <summary>Longer lines of prose are hard to read.</summary>
    private const int MaxHelpWidth = 100;

    public static IAnsiConsole Open(TextWriter output)
    {
        var isTerminal = IsTerminal(output);
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = isTerminal ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = isTerminal ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = isTerminal ? InteractionSupport.Detect : InteractionSupport.No,
            Out = new AnsiConsoleOutput(isTerminal ? output : new TrimmingWriter(output)),
        });
        if (!isTerminal)
            console.Profile.Width = PlainWidth;
        return console;
    }

    /// <summary>The width for <c>--help</c>: that of the terminal within limits, or 80 for a file or a pager.</summary>
    public static int WidthOf(TextWriter output) => IsTerminal(output) ? Math.Clamp(Console.WindowWidth - 1, 60, MaxHelpWidth) : 80;

    public static bool IsTerminal(TextWriter output) =>
        (ReferenceEquals(output, Console.Out) && !Console.IsOutputRedirected) || (ReferenceEquals(output, Console.Error) && !Console.IsErrorRedirected);

    /// <summary>Prints lines that may quote the system under test, with their control characters made visible.</summary>
    public static void WriteLines(this TextWriter output, params IEnumerable<string> lines)
    {
        foreach (var line in lines)
            output.WriteLine(VisibleText.Of(line));
    }

    /// <summary>Drops the spaces at the end of each line, with which tables pad their last column.</summary>
    private sealed class TrimmingWriter(TextWriter output) : TextWriter
    {
        private int _spaces;

        public override Encoding Encoding => output.Encoding;

        public override void Write(char value) => Write(value.ToString());

        public override void Write(string? value)
        {
            var text = new StringBuilder();
            foreach (var letter in value ?? "")
            {
                if (letter != ' ')
                    text.Append(' ', letter is '\n' or '\r' ? 0 : _spaces).Append(letter);
                _spaces = letter == ' ' ? _spaces + 1 : 0;
            }

            output.Write(text.ToString());
        }

        public override void Flush() => output.Flush();
    }
}
