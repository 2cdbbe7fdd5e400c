namespace RaftTorture.Linux.Processes;

/// <summary>The policy <c>SCHED_BATCH</c> of sched(7): a woken thread lets its waker finish, which saves context switches.</summary>
internal static class BatchScheduling
{
    private const int Batch = 3;

    /// <summary>Applies it to the calling thread and to what that starts. A refusal costs only speed, and is ignored.</summary>
    public static void Use() => _ = SetScheduler(thread: 0, Batch, priority: 0);

    [DllImport("libc", EntryPoint = "sched_setscheduler")]
    private static extern int SetScheduler(int thread, int policy, in int priority);
}
