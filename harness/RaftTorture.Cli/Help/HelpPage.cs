namespace RaftTorture.Cli.Help;

/// <summary>Prints what <c>--help</c> shows: usage, description, examples, and two columns of names and meanings.</summary>
/// <param name="width">The longest line, in characters.</param>
internal sealed class HelpPage(TextWriter output, int width)
{
    /// <summary>The rightmost column at which descriptions begin. A longer name gets its own line.</summary>
    private const int LastMeaningColumn = 30;

    public void Write(Command command)
    {
        output.WriteLine($"Usage: {UsageOf(command)}");
        output.WriteLine();
        WriteWrapped(command.Description!, indent: 0);
        var documented = command as DocumentedCommand;
        WriteExamples(documented?.Examples ?? []);
        WriteSection("Arguments", command.Arguments.Where(argument => !argument.Hidden).Select(argument => (NameOf(argument), argument.Description!)));
        WriteSection("Commands", command.Subcommands.Where(below => !below.Hidden).Select(below => (below.Name, below.Description!)));
        foreach (var (heading, options) in documented?.Groups ?? [])
            WriteSection(heading, options.Select(option => (LabelOf(option), option.Description!)));
    }

    /// <summary>Writes the top-level help: all commands, grouped by purpose.</summary>
    public void WriteProgram(RootCommand program, IReadOnlyList<(string Heading, Command[] Commands)> groups, IReadOnlyList<Example> examples)
    {
        output.WriteLine("Usage: raft-torture COMMAND [OPTIONS]");
        output.WriteLine();
        WriteWrapped(program.Description!, indent: 0);
        WriteExamples(examples);
        var column = groups.SelectMany(group => group.Commands).Max(command => command.Name.Length) + 4;
        foreach (var (heading, commands) in groups)
            WriteSection(heading, commands.Select(command => (command.Name, FirstSentence(command.Description!))), column);
        output.WriteLine();
        WriteWrapped("raft-torture COMMAND --help shows examples and all options of a command. raft-torture --version prints the version.", indent: 0);
    }

    /// <summary>Two columns below a heading, for commands that list what an option takes.</summary>
    public void WriteList(string heading, IEnumerable<(string Name, string Meaning)> rows) =>
        WriteSection(heading, rows, rows.Max(row => row.Name.Length) + 4);

    private void WriteExamples(IReadOnlyList<Example> examples)
    {
        if (examples.Count == 0)
            return;
        output.WriteLine();
        output.WriteLine("Examples:");
        foreach (var (line, meaning) in examples)
        {
            output.WriteLine($"  {line}");
            WriteWrapped(meaning, indent: 6);
        }
    }

    private void WriteSection(string heading, IEnumerable<(string Name, string Meaning)> rows, int column = LastMeaningColumn)
    {
        var isFirst = true;
        foreach (var (name, meaning) in rows)
        {
            if (isFirst)
                output.WriteLine($"{Environment.NewLine}{heading}:");
            isFirst = false;
            var label = $"  {name}";
            var fits = label.Length < column - 1;
            output.Write(fits ? label.PadRight(column) : $"{label}{Environment.NewLine}{new string(' ', column)}");
            WriteWrapped(meaning, column, isBegun: true);
        }
    }

    /// <param name="isBegun">The first line is indented already.</param>
    private void WriteWrapped(string text, int indent, bool isBegun = false)
    {
        var column = isBegun ? indent : 0;
        foreach (var word in text.Split(' '))
        {
            if (column > indent && column + 1 + word.Length > width)
            {
                output.WriteLine();
                column = 0;
            }

            var gap = column == 0 ? indent : column > indent ? 1 : 0;
            output.Write(new string(' ', gap) + word);
            column += gap + word.Length;
        }

        output.WriteLine();
    }

    private static string FirstSentence(string text) => text.IndexOf(". ", StringComparison.Ordinal) is >= 0 and var end ? text[..(end + 1)] : text;

    private static string UsageOf(Command command) => string.Join(
        ' ',
        [
            "raft-torture",
            .. command.Parents.OfType<Command>().Where(parent => parent is not RootCommand).Select(parent => parent.Name),
            command.Name,
            .. command.Subcommands.Count > 0 && command.Action is null ? ["COMMAND"] : Array.Empty<string>(),
            .. command.Options.Count > 0 ? ["[OPTIONS]"] : Array.Empty<string>(),
            .. command.Arguments.Where(argument => !argument.Hidden).Select(NameOf),
        ]);

    private static string NameOf(Argument argument)
    {
        var name = argument.HelpName ?? argument.Name.ToUpperInvariant();
        var repeated = argument.Arity.MaximumNumberOfValues > 1 ? $"{name}..." : name;
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{repeated}]" : repeated;
    }

    /// <summary>An option's short alias, name and value. Other tools' names for it are not shown.</summary>
    private static string LabelOf(Option option)
    {
        var letter = option.Aliases.FirstOrDefault(alias => alias.Length == 2);
        var value = option.ValueType == typeof(bool) ? "" : $" {option.HelpName ?? "VALUE"}";
        return $"{(letter is null ? "" : $"{letter}, ")}{option.Name}{value}";
    }
}
