using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Counters;

/// <summary>Jepsen's <c>counter</c>: every read is within its <see cref="CounterBounds"/>. Reads need not agree with each other.</summary>
internal sealed class CounterBoundsChecker(Value? initial) : SinglePassChecker(ModelName, "add", "increment", "read")
{
    public const string ModelName = "counter-bounds";

    private readonly long _initial = CounterModel.Initial(initial);

    protected override Verdict Check(IReadOnlyList<Call> calls, Deadline deadline)
    {
        var history = new ModelHistory(calls, CounterModel.IsReadOnly, looksAtProcess: false, deadline);
        var outside = new CounterBounds(history, Array.ConvertAll(history.Calls, CounterModel.Amount), _initial, deadline).Outside;
        var reads = history.IsReadOnly.Count(isRead => isRead);
        var verdict = outside is [var (read, least, most), ..]
            ? Invalid(
                $"process {read.Process} read {read.Result}, but the additions allow only {least} to {most}; "
                + $"{outside.Count} of {reads} reads are out of bounds",
                outside.Select(each => each.Read))
            : new Verdict(Name, Validity.Valid, $"all {reads} reads are within the bounds that the additions allow");
        return verdict with
        {
            Figures = [("reads", reads), ("out of bounds", outside.Count)],
            Facts = [new("reads", $"{reads}"), new("out of bounds", $"{outside.Count}")],
        };
    }
}
