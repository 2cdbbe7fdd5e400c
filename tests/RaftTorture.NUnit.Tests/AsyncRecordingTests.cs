using RaftTorture.Checking.Histories;

namespace RaftTorture.NUnit.Tests;

/// <summary>An asynchronous call is recorded until its task completes.</summary>
public sealed class AsyncRecordingTests
{
    private static readonly TestCaseData[] Calls =
    [
        Case("an async write", "Ok 2", (history, cell) => history.Write("k", 2, async () => { await cell; })),
        Case("a write with a Task", "Ok 2", (history, cell) => history.Write("k", 2, () => cell)),
        Case("a write with a ValueTask", "Ok 2", (history, cell) => history.Write("k", 2, () => new ValueTask(cell)).AsTask()),
        Case("an async read", "Ok 7", (history, cell) => history.Read("k", async () => await cell)),
        Case("a read with a ValueTask", "Ok 7", (history, cell) => history.Read("k", () => new ValueTask<int>(cell)).AsTask()),
        Case("an async cas", "Ok [7 8]", (history, cell) => history.Cas("k", 7, 8, async () => await cell == 7)),
        Case("a cas that misses", "Fail [1 2]", (history, cell) =>
            history.Cas("k", 1, 2, async ValueTask<bool> () => await cell == 1).AsTask()),
    ];

    [TestCaseSource(nameof(Calls))]
    public async Task A_call_ends_when_its_task_completes(Func<Recording, Task<int>, Task> start, string end)
    {
        var (history, cell) = (new Recording(), new TaskCompletionSource<int>());
        var call = start(history, cell.Task);
        Assert.That(history.Events, Has.Count.EqualTo(1));

        cell.SetResult(7);
        await call;

        Assert.That($"{history.Events[1].Type} {history.Events[1].Value}", Is.EqualTo(end));
    }

    [TestCaseSource(nameof(Calls))]
    public async Task A_task_that_fails_is_recorded_as_unknown_and_rethrows(Func<Recording, Task<int>, Task> start, string _)
    {
        var history = new Recording();

        await Assert.ThatAsync(() => start(history, Task.FromException<int>(new TimeoutException())), Throws.TypeOf<TimeoutException>());

        Assert.That(history.Events[1].Type, Is.EqualTo(EventType.Info));
    }

    [Test]
    public void A_call_whose_end_cannot_be_observed_throws_and_is_not_recorded_as_finished()
    {
        var history = new Recording();
        Action asyncVoid = async () => await Task.Yield();

        Assert.Throws<ArgumentException>(() => history.Write("k", 1, asyncVoid));
        Assert.Throws<ArgumentException>(() => history.Write("k", 1, () => Task.CompletedTask.ConfigureAwait(false)));
        Assert.Throws<ArgumentException>(() => history.Read("k", () => Task.CompletedTask));
        Assert.Throws<ArgumentException>(() => history.Begin("read").Ok(Task.FromResult(1)));

        Assert.That(history.Events.Select(e => e.Type), Is.All.EqualTo(EventType.Invoke));
    }

    private static TestCaseData Case(string name, string end, Func<Recording, Task<int>, Task> start) =>
        new TestCaseData(start, end).SetArgDisplayNames(name);
}
