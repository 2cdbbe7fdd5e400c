using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Reporting.Rules;

/// <summary>A result of fuzzing: one activity, or one finding.</summary>
/// <param name="Id">That of the activity or the finding.</param>
/// <param name="Text">What was tried, why nothing was, or what has failed.</param>
public sealed record FuzzRow(string Id, FuzzState State, string Text) : SweepRow
{
    private const string Checker = "fuzz";

    /// <summary>For a finding, the episode that fails.</summary>
    public string? Episode { get => this["episode"]; init => this["episode"] = value; }

    /// <summary>For a finding, its title. Earlier versions stored a guess at the cause here.</summary>
    public string? Cause { get => this["likely cause"]; init => this["likely cause"] = value; }

    /// <summary>For a finding, the other failures of the same test; null if there are none.</summary>
    public string? OtherFailures { get => this["other failures"]; init => this["other failures"] = value; }

    /// <summary>For a finding, the most similar tests that pass, one on each line; null in files of earlier versions.</summary>
    public string? PassingTests { get => this["passes"]; init => this["passes"] = value; }

    /// <summary>For a finding, how often it was seen.</summary>
    public string? Repeated { get => this["repeated"]; init => this["repeated"] = value; }

    /// <summary>For an activity, the number of steps at which each possible fault was seen to take effect.</summary>
    public IReadOnlyDictionary<string, int> Accidents
    {
        init => Facts = Facts.AddRange(value.Select(each => KeyValuePair.Create($"steps hit by {each.Key}", $"{each.Value}")));
    }

    /// <summary>For an activity, whether some of its fault classes are not covered.</summary>
    public bool IsPartial { get => this["pairs left"] is not null; init => this["pairs left"] = value ? "yes" : null; }

    public override string Name => Id;

    public override string Description => Activity.All.FirstOrDefault(activity => activity.Id == Id)?.Description ?? "";

    public override bool IsSkipped => State == FuzzState.Untestable;

    public override Validity Validity => State switch
    {
        FuzzState.Passed => Validity.Valid,
        FuzzState.Failed or FuzzState.Finding => Validity.Invalid,
        _ => Validity.Unknown,
    };

    public override string Word => Validity switch
    {
        Validity.Valid => IsPartial ? "partly passed" : "passed",
        Validity.Invalid => "failed",
        _ => "not tested",
    };

    public override string Why => Text;

    public override string Title => State switch
    {
        FuzzState.Finding => PassingTests is null ? $"Failed in {Episode}" : $"{Cause}",
        FuzzState.Passed or FuzzState.Failed => $"{Id} {Word}.",
        _ => $"{Id} was not tested.",
    };

    public override IEnumerable<(string Name, string Text)> Notes
    {
        get
        {
            if (State != FuzzState.Finding)
                yield break;
            if (OtherFailures is { } others)
                yield return ("also", others);
            yield return PassingTests is null ? ("cause", $"Likely: {Cause}") : ("fails", $"{Episode}");
            foreach (var test in PassingTests?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [])
                yield return ("passes", test);
            yield return ("id", Id);
            yield return ("seen", $"{Repeated}");
        }
    }

    /// <inheritdoc cref="SweepRow.Compose"/>
    /// <param name="counts">How much was tried.</param>
    public static Verdict Compose(IReadOnlyList<FuzzRow> findings, IReadOnlyList<FuzzRow> activities, string counts)
    {
        var causes = findings.Count == 0 ? "" : $" ({string.Join(", ", findings.Select(row => row.Id))})";
        var words = activities.OrderByDescending(row => row.State).GroupBy(row => row.Word).Select(same => $"{same.Count()} {same.Key}");
        var summary = $"{counts}{causes}; of {activities.Count} {(activities.Count == 1 ? "activity" : "activities")}: ";
        var rows = findings.Concat(activities).Select(row => row.ToVerdict(row.State));
        return Compose(Checker, summary + string.Join(", ", words), rows);
    }

    /// <summary>Reads the rows from a verdict; empty if it is not a verdict of <c>fuzz</c>.</summary>
    public static new IReadOnlyList<FuzzRow> AllIn(Verdict run) => run.Checker == Checker ? [.. run.Parts.Select(From)] : [];

    private static FuzzRow From(Verdict part) => new(part.Checker, StateOf<FuzzState>(part), part.Summary) { Facts = [.. part.Facts] };
}

public enum FuzzState
{
    NotTested,
    Untestable,

    /// <summary>At least one fault took effect in the activity, and none of its episodes has failed.</summary>
    Passed,

    /// <summary>An activity of which an episode has failed.</summary>
    Failed,
    Finding,
}
