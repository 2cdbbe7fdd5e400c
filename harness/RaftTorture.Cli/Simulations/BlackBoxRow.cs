using RaftTorture.Checking.Streaming;
using RaftTorture.Lockstep;
using RaftTorture.Mutants;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Cli.Simulations;

/// <summary>The black-box runs of one mutant.</summary>
/// <param name="mutant">Null for correct nodes.</param>
internal sealed class BlackBoxRow(Mutant? mutant)
{
    private const string Clients = "wrong answer", Stall = "no progress", Stop = "stopped itself";
    private const string Missed = "not found", Undecided = "unknown";

    private readonly SortedDictionary<int, (string Method, string Outcome, TimeSpan Took)> _runs = [];

    public Mutant? Mutant => mutant;

    public string Name => mutant?.Id ?? "none";

    /// <summary>The first run with a finding; null if there is none.</summary>
    public (int Round, string Outcome)? First =>
        _runs.FirstOrDefault(run => IsFinding(run.Value.Outcome)) is (var round, (_, { } outcome, _)) ? (round, outcome) : null;

    /// <summary>Prints the table and the score.</summary>
    /// <returns>One of <see cref="ExitCode"/>: invalid if a mutant survived, or if correct nodes had a false alarm.</returns>
    public static int Report(IReadOnlyList<BlackBoxRow> rows, bool isInterrupted, TextWriter output)
    {
        output.WriteLine($"| mutant | runs | {Clients} | {Stall} | {Stop} | {Undecided} | first found | bug |");
        output.WriteLine("|---|---|---|---|---|---|---|---|");
        output.WriteLines([.. rows.Select(row => row.Line()), ""]);
        var (correct, mutants) = (rows[0], rows.Skip(1).ToList());
        var found = mutants.Select(row => row.First).OfType<(int Round, string Outcome)>().ToList();
        var alarms = correct._runs.Values.Count(run => IsFinding(run.Outcome));
        output.WriteLine(
            $"The first run found {Share([.. found.Where(first => first.Round == 0)])}; all runs found {Share(found)}. "
            + $"Correct nodes had {alarms} false alarms in {correct._runs.Count} runs.");
        if (correct.First is not null || (!isInterrupted && found.Count < mutants.Count))
            return ExitCode.Invalid;
        return isInterrupted || correct.Count(Undecided) > 0 ? ExitCode.Unknown : ExitCode.Valid;

        string Share(List<(int Round, string Outcome)> firsts) =>
            $"{firsts.Count} of {mutants.Count} mutants, "
            + $"{firsts.Count(first => first.Outcome == Stop)} of them only because a node stopped itself";
    }

    /// <param name="round">The place of the run among those of this mutant, from 0.</param>
    /// <param name="method">What the table calls the run, such as "fuzz" or "seed 2".</param>
    /// <returns>What the run found, in a few words.</returns>
    public string Add(int round, string method, Verdict verdict, TimeSpan took)
    {
        // A node that stops itself also stalls its cluster and logs it, so a stall counts only if nothing else failed.
        var failed = SweepRow.AllIn(verdict) is [_, ..] rows
            ? [.. rows.Select(row => row.Harm).OfType<Harm>().Select(CheckerOf)]
            : verdict.Parts.Where(part => part.Validity == Validity.Invalid).Select(part => part.Checker).ToList();
        var outcome = failed.Exists(name => name is "linearizable" or StreamingCheckers.VerdictName or "replicas" or RuleOutcome.Elections)
            ? Clients
            : failed.Exists(name => name is not (LivenessVerdict.Name or LivenessVerdict.ProgressName)) ? Stop
            : failed.Count > 0 ? Stall
            : verdict.Validity == Validity.Unknown ? Undecided : Missed;
        _runs[round] = (method, outcome, took);
        return outcome;
    }

    private static string CheckerOf(Harm harm) => harm switch
    {
        Harm.WrongData => "linearizable",
        Harm.TwoLeaders => RuleOutcome.Elections,
        Harm.Stall => LivenessVerdict.Name,
        _ => ProcessesVerdict.Name,
    };

    private static bool IsFinding(string outcome) => outcome is Clients or Stall or Stop;

    private int Count(string outcome) => _runs.Values.Count(run => run.Outcome == outcome);

    private string Line()
    {
        var first = First is var (round, _)
            ? $"{_runs[round].Method}, after {_runs.Where(run => run.Key <= round).Sum(run => run.Value.Took.TotalSeconds):0} s"
            : "";
        return $"| {Name} | {_runs.Count} | {Count(Clients)} | {Count(Stall)} | {Count(Stop)} | {Count(Undecided)} | {first} "
            + $"| {mutant?.Bug ?? "correct nodes: a finding would be a false alarm"} |";
    }
}
