using RaftTorture.Engine.Jobs;

namespace RaftTorture.Engine.Tests;

public sealed class MachineCapacityTests
{
    [TestCase(2, 8, 5, 1)]
    [TestCase(64, 256, 67, 32)]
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
    public long Available_memory_is_the_lower_of_MemAvailable_and_the_container_limit(long limitBytes, string line) =>
        MachineCapacity.Parse(2, limitBytes, path => path == "/proc/meminfo" ? ["MemTotal:  8 kB", line] : []).AvailableBytes;

    [TestCase("4:memory:/docker/1", "/memory", "limit_in_bytes", "usage_in_bytes", "", ExpectedResult = 1000)]
    [TestCase("4:memory:/", "/memory", "limit_in_bytes", "usage_in_bytes", "total_inactive_file 500", ExpectedResult = 1500)]
    [TestCase("0::/", "", "max", "current", "active_file 2000", ExpectedResult = 3000)]
    [TestCase("0::/jobs/1", "/jobs", "max", "current", "", ExpectedResult = 1000)]
    [TestCase("0::/jobs/1", "/others", "max", "current", "", ExpectedResult = 6000)]
    public long Memory_in_use_in_a_container_is_not_available(string membership, string group, string limit, string usage, string cache)
    {
        var files = new Dictionary<string, string[]>
        {
            ["/proc/self/cgroup"] = [membership],
            ["/sys/fs/cgroup/jobs/1/memory.max"] = ["max"],
            [$"/sys/fs/cgroup{group}/memory.{limit}"] = ["8000"],
            [$"/sys/fs/cgroup{group}/memory.{usage}"] = ["7000"],
            [$"/sys/fs/cgroup{group}/memory.stat"] = [cache],
        };

        return MachineCapacity.Parse(2, limitBytes: 6000, path => files.GetValueOrDefault(path, [])).AvailableBytes;
    }
}
