namespace RaftTorture.Cli.Help;

/// <summary>Handles imperfect command lines: repeated options, empty values and misspelt names.</summary>
internal static class Typing
{
    /// <summary>
    /// Keeps only the last occurrence of each single-valued option, so that a user can override one, as in <c>./repro.sh --time-limit
    /// 5</c>.
    /// </summary>
    public static string[] LastOfEach(IReadOnlyList<string> arguments, Command command)
    {
        var groups = new List<(Option? Option, string[] Words)>();
        for (var i = 0; i < arguments.Count;)
        {
            var option = arguments.Take(i + 1).Contains("--") ? null : Named(command, arguments[i].Split('=')[0]);
            var length = option is not null && option.ValueType != typeof(bool) && !arguments[i].Contains('=') ? 2 : 1;
            groups.Add((option, [.. arguments.Skip(i).Take(length)]));
            i += length;
        }

        return [.. groups.Where((group, i) => group.Option is not { Arity.MaximumNumberOfValues: 1 } || groups.FindLastIndex(last => last.Option == group.Option) == i)
            .SelectMany(group => group.Words)];
    }

    /// <summary>
    /// Gives an empty value to a repeatable option that ends in <c>=</c>. The parser would otherwise drop it, or take the next word.
    /// </summary>
    public static string[] WithEmptyValues(IReadOnlyList<string> arguments, Command command) =>
    [
        .. arguments.SelectMany((word, i) =>
            word is [.. var name, '='] && Named(command, name) is { Arity.MaximumNumberOfValues: > 1 } && !arguments.Take(i).Contains("--")
                ? [name, ""]
                : new[] { word }),
    ];

    /// <summary>The name of a command or an option that a word was probably meant to be; null if none is similar.</summary>
    public static string? Meant(string word, Command command)
    {
        var names = command.Subcommands.Where(below => !below.Hidden).Select(below => below.Name).Concat(command.Options.Select(option => option.Name));
        return NearestName.Of(word.Split('=')[0], [.. names], maxSlips: 2);
    }

    private static Option? Named(Command command, string name) => command.Options.FirstOrDefault(option => option.Name == name || option.Aliases.Contains(name));
}
