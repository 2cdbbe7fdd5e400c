using System.Collections.Immutable;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Models;

namespace RaftTorture.NUnit.Tests;

/// <summary>What a user sees whose model is wrong, or finds a violation.</summary>
public sealed class OwnModelTests
{
    [Test]
    public void A_state_that_compares_by_reference_is_refused() => Assert.That(
        () => Is.Linearizable<ArrayModel, ImmutableArray<Value>>().ApplyTo(Writes(3)),
        Throws.InvalidOperationException.With.Message.Contains("value equality"));

    [Test]
    public void A_state_that_is_changed_in_place_is_refused() => Assert.That(
        () => Is.Linearizable<MutatingModel, Cell>().ApplyTo(Writes(3)),
        Throws.InvalidOperationException.With.Message.Contains("in place"));

    [Test]
    public void A_failure_shows_only_the_operations_that_contradict_each_other()
    {
        var history = Writes(70);
        history.Read("k", () => 30);

        var events = EventsIn(Assert.Throws<AssertionException>(() => Assert.That(history, Is.Linearizable<MaxModel, long>()))!);

        Assert.That(events, Has.Length.EqualTo(6).And.Some.EndsWith("write k 30").And.Some.EndsWith("read k 30"));
    }

    [Test]
    public void A_proof_that_needs_every_operation_is_shown_by_its_end()
    {
        var history = new Recording();
        for (var n = 0; n < 70; n++)
            history.Begin("add", "k", 1).Ok();
        history.Read("k", () => 69);

        var events = EventsIn(Assert.Throws<AssertionException>(() => Assert.That(history, Is.Linearizable("counter")))!);

        Assert.That(events, Has.Length.EqualTo(6).And.Some.EndsWith("read k 69"));
    }

    private static string[] EventsIn(AssertionException failure) =>
        [.. failure.Message.Split('\n', StringSplitOptions.TrimEntries).Where(line => line.Contains(" ms  process "))];

    private static Recording Writes(int count)
    {
        var history = new Recording();
        for (var n = 1; n <= count; n++)
            history.Write("k", n, () => { });
        return history;
    }

    private readonly struct MaxModel : IModel<long>
    {
        public static string Name => "max";

        public static long Initial(Value? given) => 0;

        public static bool Step(long state, Call call, out long next)
        {
            next = call.F == "write" ? Math.Max(state, Arguments.Number(call)) : state;
            return call.F != "read" || call.IsUnknown || call.Result == Value.Of(state);
        }
    }

    private readonly struct ArrayModel : IModel<ImmutableArray<Value>>
    {
        public static string Name => "array";

        public static ImmutableArray<Value> Initial(Value? given) => [];

        public static bool Step(ImmutableArray<Value> state, Call call, out ImmutableArray<Value> next)
        {
            next = state.Add(call.Argument);
            return true;
        }
    }

    private readonly struct MutatingModel : IModel<Cell>
    {
        public static string Name => "mutating";

        public static Cell Initial(Value? given) => new();

        public static bool Step(Cell state, Call call, out Cell next)
        {
            state.Writes++;
            next = state;
            return true;
        }
    }

    private sealed record Cell
    {
        public int Writes { get; set; }
    }
}
