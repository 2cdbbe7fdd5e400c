using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Faults.Explicit;

/// <summary>One line of a plan's <see cref="Plan.Scenario"/>. Each step begins when the one before has ended.</summary>
public closed record ScenarioStep
{
    private const double MaxWaitMs = 86_400_000;

    /// <summary>The line in a plan.</summary>
    public string Text => this switch
    {
        Inject inject => FaultText.Write(inject.Fault),
        Heal heal => string.Join(' ', ["heal", .. heal.Name is null ? [] : heal.Nodes.Insert(0, heal.Name)]),
        Wait wait => $"wait {TimeText(wait.Ms)}",
        WaitForLeader { LimitMs: { } limitMs } => $"wait up to {TimeText(limitMs)} for new leader",
        WaitForLeader => "wait for new leader",
        WaitForService => "wait for service",
        Repeat => "repeat",
    };

    public ImmutableArray<string> Named => this is Inject inject ? FaultTarget.NodesOf(inject.Fault) : (this as Heal)?.Nodes ?? [];

    /// <exception cref="PlanException">A step is malformed. The message has the wrong part and the valid values.</exception>
    public static ImmutableArray<ScenarioStep> Of(Plan plan) => [.. plan.Scenario.Select(Parse)];

    /// <summary>The faults of a plan's scenario. They may name roles instead of nodes.</summary>
    /// <exception cref="PlanException">A step is malformed.</exception>
    public static IEnumerable<Fault> FaultsOf(Plan plan) => Of(plan).OfType<Inject>().Select(step => step.Fault);

    /// <summary>The cause that is recorded with the faults of a step.</summary>
    /// <param name="index">From 0.</param>
    public static string CauseOf(int index) => $"step {index + 1}";

    /// <exception cref="PlanException">The text is malformed. The message has the wrong part and the valid values.</exception>
    public static ScenarioStep Parse(string text)
    {
        try
        {
            return text.Split(' ', StringSplitOptions.RemoveEmptyEntries) switch
            {
                [] => throw new FormatException("is empty: write, for example, kill leader"),
                ["repeat"] => new Repeat(),
                ["repeat", ..] => throw new FormatException("takes no arguments: it repeats until the time limit"),
                ["heal"] => new Heal(null, []),
                ["heal", var name, .. var nodes] => new Heal(name, [.. nodes]),
                ["wait", "for", "service"] => new WaitForService(),
                ["wait", "for", "new", "leader"] => new WaitForLeader(null),
                ["wait", "up", "to", var time, "for", "new", "leader"] => new WaitForLeader(ParseTime(time)),
                ["wait", var time] => new Wait(ParseTime(time)),
                ["wait", ..] => throw new FormatException(
                    "is not a valid wait: write wait 500ms, wait for new leader, wait up to 3s for new leader, or wait for service"),
                var words => new Inject(FaultText.Parse(words)),
            };
        }
        catch (FormatException wrong)
        {
            throw new PlanException($"the step '{text}' {wrong.Message}", wrong);
        }
    }

    internal static string TimeText(int ms) => ms < 1000 ? $"{ms}ms" : string.Create(CultureInfo.InvariantCulture, $"{ms / 1000.0}s");

    private static int ParseTime(string text)
    {
        var (digits, unitMs) = text switch { [.., 'm', 's'] => (text[..^2], 1), [.., 's'] => (text[..^1], 1000), _ => ("", 0) };
        var isNumber = double.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number);
        return isNumber && number * unitMs <= MaxWaitMs
            ? (int)Math.Round(number * unitMs)
            : throw new FormatException($"has the invalid time '{text}': write a time up to a day, such as 500ms or 1.5s");
    }

    /// <summary>Injects a fault, and ends when its effect has been probed.</summary>
    public sealed record Inject(Fault Fault) : ScenarioStep;

    /// <summary>Heals faults of earlier steps.</summary>
    /// <param name="Name">Only those of this name; null for all.</param>
    /// <param name="Nodes">Only those whose step names exactly these; empty for all.</param>
    public sealed record Heal(string? Name, ImmutableArray<string> Nodes) : ScenarioStep
    {
        public bool Heals(Inject step) => step.Fault.Heal is not null
            && (Name is null || Name == FaultText.NameOf(step.Fault))
            && (Nodes.IsEmpty || Nodes.ToHashSet().SetEquals(FaultText.NodeWords(step.Fault)));
    }

    public sealed record Wait(int Ms) : ScenarioStep;

    /// <summary>Waits until a leader has been elected since the last fault or heal began, or until the limit.</summary>
    /// <param name="LimitMs">Null for the plan's liveness limit.</param>
    public sealed record WaitForLeader(int? LimitMs) : ScenarioStep;

    /// <summary>Waits until clients are served. If a healthy majority does not accept requests, the run is invalid.</summary>
    public sealed record WaitForService : ScenarioStep;

    /// <summary>The last step: heals all faults, and begins again unless the plan's time limit has passed.</summary>
    public sealed record Repeat : ScenarioStep;
}

/// <summary>
/// The words that a step may use instead of a node's name. A numbered role, such as <c>follower1</c>, stays bound to the node that it meant
/// at its first use.
/// </summary>
internal static partial class Roles
{
    public const string Leader = "leader", Follower = "follower", Followers = "followers", All = "all";

    /// <summary>The nodes that the step does not name.</summary>
    public const string Others = "others";

    public static bool IsLeader(string word) => Single().IsMatch(word) && word.StartsWith(Leader, StringComparison.Ordinal);

    public static bool IsFollower(string word) => Single().IsMatch(word) && !IsLeader(word);

    public static bool IsRole(string word) => word is Followers or All or Others || Single().IsMatch(word);

    [GeneratedRegex("^(leader|follower)[0-9]*$")]
    private static partial Regex Single();
}

/// <summary>Describes a scenario in one sentence.</summary>
public static class ScenarioSentence
{
    public static string Of(Plan plan)
    {
        var steps = ScenarioStep.Of(plan);
        if (!steps.OfType<ScenarioStep.Inject>().Any())
            return "No fault is needed.";
        var seen = new HashSet<string>();
        var sentence = string.Join(", ", steps.Select(step => step switch
        {
            ScenarioStep.Inject inject => Describe(inject.Fault, Name),
            ScenarioStep.Heal { Name: "partition" } => "heal the partition",
            ScenarioStep.Heal { Name: "kill" or Fault.Shutdown.Name } => "restart",
            ScenarioStep.Heal { Name: "pause" } => "resume",
            ScenarioStep.Heal { Name: { } name } => $"heal the {name} fault",
            ScenarioStep.WaitForLeader => "wait for a new leader",
            ScenarioStep.Repeat => string.Create(CultureInfo.InvariantCulture, $"and repeat that for {plan.TimeLimitSeconds:0.#} s"),
            _ => step.Text,
        }));
        return $"{char.ToUpperInvariant(sentence[0])}{sentence[1..]}.";

        string Name(string word) => (word, IsNew: !char.IsAsciiDigit(word[^1]) || seen.Add(word)) switch
        {
            (Roles.All, _) => "all nodes",
            (Roles.Others or Roles.Followers, _) => $"the {word}",
            (_, var isNew) when Roles.IsLeader(word) => isNew ? "the leader" : "the former leader",
            (_, var isNew) when Roles.IsFollower(word) => isNew ? "a follower" : "that follower",
            _ => word,
        };
    }

    private static string Describe(Fault fault, Func<string, string> name)
    {
        var words = FaultText.NodeWords(fault);
        var names = FaultTarget.NodesOf(fault).ToDictionary(word => word, name);
        var areNodes = !words.IsEmpty && words.All(names.ContainsKey);
        var nodes = words switch
        {
            [var link] when link.Split('>') is [var from, var to] && names.TryGetValue(from, out var sender) =>
                $"from {sender} to {names[to]}",
            _ when !words.All(names.ContainsKey) => $"on the links {string.Join(' ', words)}",
            _ => Listed(words.Select(word => names[word])),
        };
        var fields = string.Join(' ', FaultText.FieldWords(fault));
        var what = fault switch
        {
            Fault.Partition when areNodes => $"cut off {nodes}",
            Fault.Partition => $"drop all traffic {nodes}",
            Fault.Kill or Fault.Pause or Fault.Replace => $"{FaultText.NameOf(fault)} {nodes}",
            _ => $"inject a {FaultText.NameOf(fault)} fault {(areNodes ? "on " : "")}{nodes}".TrimEnd(),
        };
        return fields.Length == 0 ? what : $"{what} ({fields})";
    }

    private static string Listed(IEnumerable<string> names) =>
        string.Join(" and ", names.CountBy(name => name).Select(same => same.Value == 1 ? same.Key : Plural(same.Key, same.Value)));

    private static string Plural(string name, int count) => $"{count} {name[(name.IndexOf(' ') + 1)..]}s";
}
