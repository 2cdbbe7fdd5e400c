namespace RaftTorture.Systems.Described;

/// <summary>
/// Options of a system that a target file describes. In the file, <c>{option:reads=leader|quorum}</c> stands for the value that
/// <c>--system-option reads=quorum</c> sets, and for the first one if the plan sets none. In
/// <c>{option:sync=never|always since 2.10}</c>, the second one is the default from that version of the system on.
/// </summary>
internal static partial class OptionPlaceholder
{
    /// <param name="yaml">The content of the target file.</param>
    /// <param name="file">Its path, for the message.</param>
    /// <exception cref="PlanException">Two uses of an option list different values.</exception>
    public static ImmutableArray<SystemOption> In(string yaml, string file)
    {
        var options = Place().Matches(yaml).Select(Of).DistinctBy(option => $"{option}").ToLookup(option => option.Name);
        return options.FirstOrDefault(same => same.Skip(1).Any()) is { } different
            ? throw new PlanException($"{file} has {string.Join(" and ", different)}: every use of an option must list the same values")
            : [.. options.Select(same => same.Single())];
    }

    /// <summary>The content of the file with the values that a plan sets. Without a plan these are the defaults.</summary>
    public static string Fill(string yaml, Plan? plan) => Place().Replace(yaml, place => plan is null ? Of(place).Values[0] : Of(place).In(plan));

    /// <summary>Removes each <c>since</c>, and moves its value to the front if the system has that version.</summary>
    /// <param name="version">Returns the installed version, or null. It is called only for a file that needs it.</param>
    public static string ChooseDefaults(string yaml, Func<Version?> version) => Place().Replace(yaml, place =>
    {
        var values = from value in Of(place).Values
                     let since = Since().Match(value)
                     orderby since.Success && version() >= Version.Parse(since.Groups["version"].Value) descending
                     select value[..^since.Length];
        return $"{{option:{Of(place).Name}={string.Join('|', values)}}}";
    });

    private static SystemOption Of(Match place) => new(place.Groups["name"].Value, [.. place.Groups["values"].Value.Split('|')]);

    [GeneratedRegex(@"\{option:(?<name>[a-z][a-z-]*)=(?<values>[^{}|]+(\|[^{}|]+)+)\}")]
    private static partial Regex Place();

    [GeneratedRegex(@" since (?<version>[0-9]{1,9}(\.[0-9]{1,9}){1,2})$")]
    private static partial Regex Since();
}
