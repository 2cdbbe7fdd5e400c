using System.Diagnostics;
using RaftTorture.Linux.Memory;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests;

[FullTier]
public sealed class MemoryGroupsTests
{
    [Test]
    public async Task An_empty_group_that_a_running_harness_has_locked_is_not_removed()
    {
        Require.Root();
        await using var groups = new MemoryGroups();
        using var process = Process.Start("sleep", "30");
        try
        {
            var group = groups.Make(process.Id, "story");
            File.WriteAllText(Path.Combine(MemoryHierarchy.Find()!.Root, "cgroup.procs"), $"{process.Id}");
            MemoryGroups.RemoveEmpty();
            Assert.That(Directory.Exists(group.Directory), "it is held");
        }
        catch (KernelException absent)
        {
            Require.That(false, absent.Message);
        }
        finally
        {
            process.Kill();
        }
    }

    [Test]
    public void An_empty_group_without_a_lock_is_removed()
    {
        Require.Root();
        Require.That(MemoryHierarchy.Find() is not null, "memory control groups");
        var left = Directory.CreateDirectory(Path.Combine(MemoryHierarchy.Find()!.Root, $"{MemoryGroup.Prefix}left-{Guid.NewGuid():n}")).FullName;
        MemoryGroups.RemoveEmpty();
        Assert.That(Directory.Exists(left), Is.False);
    }
}
