using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.WorldKit;
using RaftTorture.Worlds;
using RaftTorture.Worlds.Faults;

namespace RaftTorture.Worlds.Tests.Worlds;

/// <summary>Tests disk faults against disks that are already slow, and against faults that have no effect.</summary>
public sealed class DiskBreakerTests
{
    private const double NormalMs = 5;

    [TestCase(DiskTrouble.Hung, 0, 150, 900)]
    [TestCase(DiskTrouble.Slow, 20, 18, 20)]
    public async Task A_disk_fault_is_not_confirmed_if_the_disk_was_about_as_slow_before(
        DiskTrouble trouble, int delayMs, double worstMs, double laterMs)
    {
        var effect = await BreakAsync(new Fault.BreakDisk(["n1"], trouble, delayMs), worstMs, laterMs, new PaperNode(), isThere: true);
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [TestCase(DiskTrouble.Hung, 0, 100_000)]
    [TestCase(DiskTrouble.Slow, 100, 100)]
    public async Task A_disk_fault_is_confirmed_if_the_disk_was_fast_before(DiskTrouble trouble, int delayMs, double laterMs)
    {
        var effect = await BreakAsync(new Fault.BreakDisk(["n1"], trouble, delayMs), NormalMs, laterMs, new PaperNode(), isThere: true);
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
    }

    [TestCase(100, 0, "raised to 400 ms")]
    [TestCase(NormalMs, 300, "raised to 316 ms")]
    public async Task The_delay_of_a_slow_disk_is_raised_until_it_can_be_measured(double worstMs, int unseenBelowMs, string evidence)
    {
        var (node, delayMs) = (new PaperNode(), 0);
        var kernel = new ScriptedKernel(request =>
        {
            delayMs = (request as SlowDisk)?.DelayMs ?? delayMs;
            return request is ProbeDisk probe ? Reading(probe, delayMs > unseenBelowMs ? delayMs : worstMs) : null;
        });

        var effect = await new DiskBreaker(kernel, _ => new PaperDisk())
            .BreakAsync(node, node.Process, new Fault.BreakDisk(["n1"], DiskTrouble.Slow, 158), default);

        Assert.That(effect, Has.Property("Confirmed").True.And.Property("Evidence").Contains(evidence));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task A_disk_fault_does_not_excuse_a_node_that_had_already_exited(bool isThere)
    {
        var node = new PaperNode();
        var effect = await BreakAsync(new Fault.BreakDisk(["n1"], DiskTrouble.Hung), NormalMs, 100_000, node, isThere);
        Assert.That((effect.Confirmed, node.Process.IsEndExpected), Is.EqualTo((isThere, isThere)), effect.Evidence);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task A_node_that_exits_during_the_repair_is_restarted_only_if_the_fault_allowed_that_exit(bool isEndExpected)
    {
        var node = new PaperNode();
        var first = node.Process;
        first.IsEndExpected = isEndExpected;
        node.Serves = () =>
        {
            first.End(1);
            return node.Process != first;
        };
        var kernel = new ScriptedKernel(request => request is ProbeDisk probe ? Reading(probe, NormalMs) : null);

        var effect = await new DiskInjector(kernel, node.Alone, _ => new PaperDisk(), node)
            .ApplyAsync(new Fault.MendDisk([node.Id]), default);

        Assert.That(effect.Confirmed, Is.EqualTo(isEndExpected), effect.Evidence);
    }

    /// <param name="worstMs">The latency of the slowest write before the fault.</param>
    /// <param name="laterMs">The latency of every write after the fault was injected.</param>
    private static Task<FaultEffect> BreakAsync(Fault.BreakDisk harm, double worstMs, double laterMs, PaperNode node, bool isThere)
    {
        var (blocks, isPulled) = (0, false);
        var kernel = new ScriptedKernel(request => request switch
        {
            LookAtProcess => new ProcessReading(isThere, false),
            ProbeDisk probe => Reading(probe, isPulled ? laterMs : ++blocks == 3 ? worstMs : NormalMs),
            _ => Pull(),
        });
        return new DiskBreaker(kernel, _ => new PaperDisk()).BreakAsync(node, node.Process, harm, default);

        object? Pull()
        {
            isPulled = true;
            return null;
        }
    }

    private static DiskReading Reading(ProbeDisk probe, double tookMs) => new(tookMs <= probe.PatienceMs ? tookMs : null, null, 1);

    private sealed class PaperDisk : INodeDisk
    {
        public bool IsOwnFilesystem => true;

        public Task<string> OpenAsync(CancellationToken cancellation) => Task.FromResult("/data");

        public Task CloseAsync(CancellationToken cancellation) => Task.CompletedTask;

        public Task ReleaseAsync(CancellationToken cancellation) => Task.CompletedTask;

        public Task WipeAsync(CancellationToken cancellation) => Task.CompletedTask;
    }
}
