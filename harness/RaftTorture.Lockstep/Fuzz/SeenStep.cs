using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>A point at which a fault can be injected, such as a message or a disk call, as observed while an activity ran.</summary>
/// <param name="Bytes">For a message, the number of bytes that were sent at once; otherwise 0.</param>
/// <param name="Call">Null unless it is a disk call.</param>
internal sealed partial record SeenStep(StepId Step, int Bytes = 0, DiskCall? Call = null)
{
    /// <summary>A large message has this many times the size of the smallest one.</summary>
    private const int LargeFactor = 6;

    private readonly string _file = WithoutNumbers(Call?.File ?? "");

    /// <summary>For a message: whether the node that the activity tests receives it.</summary>
    public bool IsIncoming { get; init; }

    /// <summary>For a message: whether it is much larger than a heartbeat, so that it probably has a snapshot or many entries.</summary>
    [JsonInclude]
    public bool IsLarge { get; private init; }

    /// <summary>What a rule's scenario is about to do; null for any other step.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScenarioEvent? Event { get; init; }

    /// <summary>What led to the step, such as the previous disk call. For example, an fsync has another purpose after a rename.</summary>
    [JsonInclude]
    public string Context { get; private init; } = "";

    /// <summary>How many earlier steps of its episode have the same <see cref="Class"/>.</summary>
    public int Occurrence { get; init; }

    /// <summary>What happens at the step: one call on one kind of file, or a small or large message in one direction.</summary>
    [JsonIgnore]
    public string Action => Step.Kind switch
    {
        StepKind.Disk => $"{Call!.Name} {_file}",
        StepKind.Message => $"{(IsLarge ? "large" : "small")} message {(IsIncoming ? "in" : "out")}",
        StepKind.Event => $"{Event}".ToLowerInvariant(),
        _ => $"{Step}",
    };

    /// <summary>The action and its context. Steps of the same class count as equivalent places for a fault.</summary>
    [JsonIgnore]
    public string Class => Context == "" ? Action : $"{Action} after {Context}";

    /// <summary>Returns the step with its size category, context and occurrence, which depend on the earlier steps.</summary>
    /// <param name="earlier">The steps of its episode so far.</param>
    /// <param name="isForClient">Whether the node is handling a client request.</param>
    /// <param name="lastFault">The step of the last fault. Later steps do not count as a continuation of that step.</param>
    public SeenStep After(List<SeenStep> earlier, bool isForClient, StepId? lastFault)
    {
        var isLarge = Bytes >= Clients.LargeBytes || earlier.Exists(each => each.Bytes > 0 && Bytes >= LargeFactor * each.Bytes);
        var sinceDisk = Enumerable.Reverse(earlier).TakeWhile(each => each.Call is null && each.Step != lastFault);
        var context = (Call, earlier.LastOrDefault()) switch
        {
            (not null, _) when isForClient => "a client request",
            ({ Kind: not DiskCallKind.Name }, { Call.Kind: DiskCallKind.Name } rename) when rename.Step != lastFault => rename.Action,
            _ when isLarge && sinceDisk.Any(each => each.IsLarge && each.IsIncoming == IsIncoming) => "an earlier chunk",
            _ when Bytes > 0 && !isLarge && earlier.Exists(each => each.Call is not null) => "a disk call",
            _ => "",
        };
        var seen = this with { IsLarge = isLarge, Context = context };
        return seen with { Occurrence = earlier.Count(each => each.Action == seen.Action && each.Context == context) };
    }

    /// <summary>Masks the indexes, times and random ids in a file name. A fault could not be aimed at a name that never recurs.</summary>
    private static string WithoutNumbers(string file) =>
        string.Join('.', RandomDotNetName().Replace(file, "0").Split('.', '/', '-', '_').Select(word => IsGenerated(word) ? "#" : word));

    /// <summary>Whether a word is a decimal or hexadecimal number, or changes its case too often for a name that a person chose.</summary>
    private static bool IsGenerated(string word) => word.Any(char.IsAsciiDigit) || (word.Length > 3 && word.All(char.IsAsciiHexDigit))
        || (word.Length > 5 && word.Any(char.IsAsciiLetterLower) && 4 * word.Skip(1).Count(char.IsAsciiLetterUpper) >= word.Length);

    /// <summary>Matches the result of <c>Path.GetRandomFileName</c> in the name of a temporary file.</summary>
    [GeneratedRegex(@"\b[a-z0-5]{8}\.[a-z0-5]{3}(?=\.tmp$)")]
    private static partial Regex RandomDotNetName();
}
