using RaftTorture.Cli.Commands;

namespace RaftTorture.Cli.Help;

/// <summary>A command whose <c>--help</c> shows examples, and its options below headings.</summary>
internal sealed class DocumentedCommand(string name, string description) : Command(name, description)
{
    private readonly List<(string Heading, List<Option> Options)> _groups = [];
    private readonly List<Example> _examples = [];

    public IReadOnlyList<(string Heading, List<Option> Options)> Groups => _groups;

    public IReadOnlyList<Example> Examples => _examples;

    /// <summary>
    /// The progress word that is printed after two seconds, such as <c>checking</c>; null if the command reports its own progress.
    /// </summary>
    public string? Working { get; set; }

    /// <summary>Adds options below a heading. The same heading may be named again.</summary>
    public void Add(string heading, params IEnumerable<Option> options)
    {
        var group = _groups.Find(each => each.Heading == heading).Options;
        if (group is null)
            _groups.Add((heading, group = []));
        foreach (var option in options)
        {
            Add(option);
            group.Add(option);
        }
    }

    /// <summary>Moves options from their headings to a new one at the top.</summary>
    public void ShowFirst(string heading, params string[] names)
    {
        foreach (var group in _groups)
            group.Options.RemoveAll(option => names.Contains(option.Name));
        _groups.Insert(0, (heading, [.. names.Select(name => Options.Single(option => option.Name == name))]));
    }

    public void Add(IEnumerable<PlanOption> options)
    {
        foreach (var each in options)
            Add(each.Heading, each.Option);
    }

    public void Add(Example example) => _examples.Add(example);
}

/// <summary>A command line that works as it stands, and what it does.</summary>
internal sealed record Example(string Line, string Meaning);
