using RaftTorture.Engine.Jobs;

namespace RaftTorture.Engine.Tests;

public sealed class MachineCapacityTests
{
    [TestCase(2, 8, 4, 1)]
    [TestCase(64, 256, 66, 32)]
    [TestCase(64, 12, 16, 4)]
    [TestCase(1, 0, 1, 1)]
    public void Clusters_are_limited_by_cores_and_by_memory(int cores, long gibibytes, int inLockstep, int runs)
    {
        var machine = new MachineCapacity(cores, gibibytes << 30);

        Assert.That((machine.LockstepClusters, machine.RunsBesideLockstep), Is.EqualTo((inLockstep, runs)));
    }

    [TestCase(9000, "MemAvailable:    4 kB", ExpectedResult = 4096)]
    [TestCase(3000, "MemAvailable:    4 kB", ExpectedResult = 3000)]
    [TestCase(9000, "", ExpectedResult = 9000)]
    public long Memory_is_what_Linux_has_available_within_the_limit_of_a_container(long limitBytes, string line) =>
        MachineCapacity.Parse(2, limitBytes, ["MemTotal:    8 kB", "MemFree:    1 kB", line]).AvailableBytes;
}
