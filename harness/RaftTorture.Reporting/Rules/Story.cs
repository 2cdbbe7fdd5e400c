using RaftTorture.Checking.Results;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Rules;

/// <summary>The timeline of a lockstep test. Each sentence sums up some actions of the harness.</summary>
public static class Story
{
    /// <summary>The timeline names up to this many earlier episodes of the cluster, and otherwise only counts them.</summary>
    private const int MaxNamedEpisodes = 3;

    /// <summary>Returns the timeline; empty if the run is not a lockstep test. That of an invalid test ends with the finding.</summary>
    public static IReadOnlyList<string> Sentences(RunRecord record) => [.. Steps(record).Select(step => step.Sentence)];

    /// <summary>Describes the worst failure of an invalid test in one line.</summary>
    public static string FindingOf(Verdict trial) =>
        TrialFailure.AllIn(trial, episode: null).Select(Describe).FirstOrDefault(trial.Summary);

    /// <summary>Returns when the test that the timeline shows began.</summary>
    internal static long StartOf(RunRecord record) =>
        FindTests(record) is (var starts, >= 0 and var shown) ? record.Moves[starts[shown]].TimeNs : 0;

    /// <summary>Returns the sentences with their actions. In a failed test, one of them also quotes a message.</summary>
    internal static List<StoryStep> Steps(RunRecord record) => DecisiveMessage.Quote([.. Split(record)], record);

    private static string Describe(TrialFailure failure) =>
        failure.Crash is { } crash ? LoggedError.Describe(crash, crash.Node) : failure.Part!.Summary;

    /// <summary>
    /// Splits the actions into steps. It omits those before the scenario, and those of the final checks except for their reads' responses.
    /// </summary>
    private static IEnumerable<StoryStep> Split(RunRecord record)
    {
        var (moves, stage, hasDecisive) = (new List<LockstepMove>(), (MoveKind?)null, false);
        var ((starts, shown), violation) = (FindTests(record), SecondApply.OrFirstViolation(record.Verdict, record));
        var late = violation is not null && WrongAnswer.Of(violation) is var wrong && IsLate(wrong, record) ? wrong : null;
        if (shown > 0)
            yield return new(DescribeEarlier(record.Plan, shown, starts.Count), []) { IsAboutEarlierTests = true };
        var (first, end) = (shown > 0 ? starts[shown] : 0, starts.Skip(Math.Max(shown, 0) + 1).FirstOrDefault(record.Moves.Length));
        foreach (var move in record.Moves.Take(end).Where((move, index) => index >= first || move.Kind == MoveKind.Role))
        {
            if (move.Kind == MoveKind.Audit && violation?.FirstImpossible.TimeNs < move.TimeNs)
                break; // The wrong response came during the scenario.
            if (stage == MoveKind.Audit && move.Kind is MoveKind.Sentence or MoveKind.Request && late?.Answer.TimeNs < move.TimeNs)
                break;
            if (move.Kind is MoveKind.Scenario or MoveKind.Audit)
            {
                stage = move.Kind;
            }
            else if (move.Kind == MoveKind.Sentence)
            {
                if (stage is null && starts.Count > 0 && record.Plan.Episodes is not null)
                    continue; // The commands are tried before the first episode.
                var isTested = hasDecisive && stage == MoveKind.Scenario && record.Plan.Episodes is null;
                var isDecisive = isTested ? HasAnswerOf(violation, moves.FirstOrDefault(move), move) : move.IsDecisive && !hasDecisive;
                yield return new(move.Text ?? "", [.. moves], isDecisive) { EndNs = move.TimeNs };
                hasDecisive |= move.IsDecisive;
                moves.Clear();
            }
            else if (stage == MoveKind.Scenario || move.Kind == MoveKind.Role || (stage == MoveKind.Audit && IsRead(move)))
            {
                if (stage is null)
                    moves.RemoveAll(earlier => earlier.Node == move.Node);
                moves.Add(move);
            }
        }

        if (record.Moves.IsEmpty || record.Verdict.Validity != Validity.Invalid)
            yield break;
        moves.RemoveAll(move => IsRead(move) && move.Key != violation?.FirstImpossible.Key);
        if (late is not null)
        {
            var answered = IncidentStory.Answered(new(late.Asked, late.Answer));
            yield return new($"A client was still waiting. {late.Answer.Node} has now {answered}.", [.. moves], IsDecisive: true);
            moves.Clear();
        }
        else if (stage == MoveKind.Scenario && record.Plan.Episodes is not null && violation is not null)
        {
            // The requests of an episode stay open across its sentences, so no sentence may mention the response yet.
            var (asked, answer, _) = WrongAnswer.Of(violation);
            yield return new($"By then {answer.Node} has {IncidentStory.Answered(new(asked, answer))}.", []);
        }
        else if (stage == MoveKind.Audit
            && DescribeReads(moves.Where(IsRead)) is [_, ..] answers)
        {
            yield return new($"The reads of {violation!.FirstImpossible.Key} return: {string.Join(", ", answers)}.", [.. moves]);
            moves.Clear();
        }

        yield return new($"{Occurrence.FindingLabel}{(violation?.Sentence ?? FindingOf(record.Verdict)).TrimEnd('.')}.", [.. moves]);

        static bool IsRead(LockstepMove move) => move is { Kind: MoveKind.Answer, Operation: Functions.Read };
    }

    /// <summary>Lists each node's results in their order, and counts those that it gave several times in a row.</summary>
    private static List<string> DescribeReads(IEnumerable<LockstepMove> reads)
    {
        var runs = new List<(LockstepMove Read, int Count)>();
        foreach (var read in reads)
        {
            var last = runs.FindLastIndex(run => run.Read.Node == read.Node);
            if (last >= 0 && runs[last].Read.Result == read.Result)
                runs[last] = (read, runs[last].Count + 1);
            else
                runs.Add((read, 1));
        }

        return runs.ConvertAll(run => $"{run.Read.Result} from {run.Read.Node}{(run.Count > 1 ? $" ({run.Count} times)" : "")}");
    }

    /// <returns>The index of the action with which each test of the cluster began, and the number of the test to show.</returns>
    /// <remarks>The check of the whole history can find a wrong response in a test before the last one.</remarks>
    private static (List<int> Starts, int Shown) FindTests(RunRecord record)
    {
        var starts = record.Moves.Index().Where(each => each.Item.Kind == MoveKind.Scenario).Select(each => each.Index).ToList();
        var wrongNs = SecondApply.OrFirstViolation(record.Verdict, record)?.FirstImpossible.TimeNs;
        return (starts, starts.FindLastIndex(start => !(wrongNs < record.Moves[start].TimeNs)));
    }

    /// <summary>Sums up the earlier episodes in one sentence, because their steps would look like the cause of the failure.</summary>
    private static string DescribeEarlier(Plan plan, int earlier, int begun)
    {
        var names = earlier <= MaxNamedEpisodes && plan.Episodes is { } all && all.Length == begun
            ? $": {string.Join("; ", all.Take(earlier).Select(episode => $"'{episode}'"))}"
            : "";
        return $"{earlier} earlier {(earlier == 1 ? "test runs" : "tests run")} on this cluster (steps not shown){names}.";
    }

    /// <summary>Whether one of the responses that contradict each other came between two actions.</summary>
    private static bool HasAnswerOf(Violation? violation, LockstepMove first, LockstepMove last) => violation is not null
        && violation.Core.Any(each => first.TimeNs <= each.Completion?.TimeNs && each.Completion.TimeNs <= last.TimeNs);

    /// <summary>
    /// Whether a request of the scenario was answered only during the final checks, so that no sentence of the scenario mentions it.
    /// </summary>
    private static bool IsLate(WrongAnswer wrong, RunRecord record) =>
        record.Moves.Any(move => move.Kind == MoveKind.Audit && wrong.Asked.TimeNs < move.TimeNs && move.TimeNs <= wrong.Answer.TimeNs);
}

/// <param name="Moves">The actions that the sentence sums up.</param>
/// <param name="IsDecisive">Whether it has the first fault, the test of a rule, or a wrong response. The last such step counts.</param>
internal sealed record StoryStep(string Sentence, LockstepMove[] Moves, bool IsDecisive = false)
{
    /// <summary>The message that its sentence quotes; null for none.</summary>
    public SentMessage? Quoted { get; init; }

    /// <summary>When its actions had ended. The steps that only sum up the result have no end.</summary>
    public long EndNs { get; init; } = long.MaxValue;

    /// <summary>Whether it only says that other tests have run on the cluster.</summary>
    public bool IsAboutEarlierTests { get; init; }
}
