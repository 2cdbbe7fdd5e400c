using RaftTorture.Engine.Sweeps;

namespace RaftTorture.Engine.Tests;

public sealed class TrialAdmissionTests
{
    [Test]
    public async Task A_job_waits_until_there_is_capacity_for_it()
    {
        var capacity = 1;
        var turn = new TrialAdmission(() => Volatile.Read(ref capacity)).AwaitTurnAsync(job: 1, CancellationToken.None);
        Assert.That(turn.IsCompleted, Is.False);

        Volatile.Write(ref capacity, 2);

        Assert.That(await turn, Is.True);
    }

    [Test]
    public async Task A_node_that_never_becomes_ready_alone_is_not_retried_and_the_machine_is_not_blamed()
    {
        var (admission, attempts) = (new TrialAdmission(() => 4), 0);

        await RunAsync(admission, () => ++attempts < 0);

        Assert.That((attempts, admission.Limit, admission.WasOverloaded), Is.EqualTo((1, 4, false)));
    }

    [Test]
    public async Task A_start_that_times_out_beside_other_clusters_is_retried_with_a_lower_limit_until_the_machine_keeps_up_again()
    {
        var (admission, attempts, other) = (new TrialAdmission(() => 4), 0, new TaskCompletionSource<bool>());
        _ = admission.RunAsync(() => other.Task, isReady => !isReady, _ => { }, CancellationToken.None);

        var isReady = await RunAsync(admission, () => ++attempts > 1);

        Assert.That((isReady, admission.Limit, admission.WasOverloaded), Is.EqualTo((true, 3, true)));
        for (var start = 0; start < 8; start++)
            await RunAsync(admission, () => true);
        Assert.That(admission.Limit, Is.EqualTo(4));
    }

    [Test]
    public async Task A_cluster_that_does_not_start_with_fewer_others_either_leaves_the_limit_as_it_was()
    {
        var (admission, attempts, other) = (new TrialAdmission(() => 3), 0, new TaskCompletionSource<bool>());
        _ = admission.RunAsync(() => other.Task, isReady => !isReady, _ => { }, CancellationToken.None);

        var isReady = await RunAsync(admission, () => ++attempts == 2 && other.TrySetResult(true) && attempts < 0);

        Assert.That((isReady, attempts, admission.Limit, admission.WasOverloaded), Is.EqualTo((false, 3, 3, false)));
    }

    private static Task<bool> RunAsync(TrialAdmission admission, Func<bool> becomesReady) =>
        admission.RunAsync(() => Task.FromResult(becomesReady()), isReady => !isReady, _ => { }, CancellationToken.None);
}
