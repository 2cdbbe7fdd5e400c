using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Tests.Fakes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Scenarios.Tests.Workloads;

public sealed class MixedWorkloadTests
{
    private static readonly Workload Mixed =
        WorkloadCatalog.Create(new Plan { Seed = 1 }, new PlainData(), Functions.Read, Functions.Write);

    private static readonly Operation[] Load = [.. new Playback<Operation>(workers: 5).Take(Mixed.Load, 2000).Select(each => each.Item)];

    [Test]
    public void The_mixed_workload_needs_only_read_and_write() =>
        Assert.That(Load.Select(operation => operation.F).Distinct(), Is.EquivalentTo(new[] { Functions.Read, Functions.Write }));

    [Test]
    public void Some_keys_are_written_once_and_others_are_contended()
    {
        var writes = Load.Where(operation => operation.F == Functions.Write).CountBy(write => write.Key).ToList();

        var (once, contended) = (writes.FindAll(key => MixedWorkload.IsWrittenOnce(key.Key)), writes.FindAll(key => key.Value > 20));
        Assert.That(once.Select(key => key.Value), Has.Exactly(once.Count).EqualTo(1));
        Assert.That(once, Has.Count.GreaterThan(400));
        Assert.That(contended, Has.Count.EqualTo(10));
    }

    [Test]
    public void Values_are_unique_and_come_in_several_sizes()
    {
        var values = Load.Where(operation => operation.F == Functions.Write).Select(write => $"{write.Value}").ToList();

        Assert.That(values, Is.Unique);
        Assert.That(values.Select(value => (value.Length + 50) / 100).Distinct(), Is.EquivalentTo(new[] { 0, 2, 15, 60 }));
    }

    [Test]
    public void Applying_entries_twice_leaves_a_detectably_wrong_value()
    {
        var (log, state) = Replicate();

        var replayed = Enumerable.Range(1, 10).Select(tenth => Apply(log.TakeLast(tenth * log.Count / 10), new(state)));

        Assert.That(replayed.Select(replica => replica.Except(state).Any()), Is.All.True);
    }

    [Test]
    public void A_cas_chain_detects_any_skipped_entry()
    {
        var (log, state) = Replicate();
        var links = log.Where(entry => entry.F == Functions.Cas && MixedWorkload.IsChain(entry.Key))
            .Where(entry => !$"{entry.Value}".Contains("decoy"));

        var replicas = links.Select(skipped => Apply(log.Where(entry => entry != skipped), []));

        Assert.That(replicas.Select(replica => state.Except(replica).Any()), Is.Not.Empty.And.All.True);
    }

    [Test]
    public void Some_keys_are_deleted_after_their_only_write()
    {
        var plan = new Plan { Seed = 1 };
        var load = WorkloadCatalog.Create(plan, new PlainData(), Functions.Read, Functions.Write, OptionalOperations.Delete).Load;

        var sent = new Playback<Operation>(answer: each => Apply(each.Item, [])).Take(load, 2000).Select(each => each.Item);

        var deleted = sent.Where(each => each.IsWrite).GroupBy(each => each.Key, each => each.IsDelete).Where(key => key.Contains(true));
        Assert.That(deleted.ToList(), Has.Count.InRange(40, 70).And.All.EqualTo(new[] { false, true }));
    }

    [Test]
    public void The_final_reads_cover_every_key()
    {
        string[] keys = [.. Load.Select(operation => operation.Key).Distinct()];

        var reads = new Playback<Operation>(workers: 5).Take(Mixed.Final(keys, 5), int.MaxValue);

        Assert.That(reads.Select(read => read.Item.Key).Distinct().Order(), Is.EqualTo(keys.Order()));
    }

    /// <summary>The log and the state of a correct store with one client.</summary>
    private static (List<Operation> Log, Dictionary<string, Value> State) Replicate()
    {
        var state = new Dictionary<string, Value>();
        var load = WorkloadCatalog.Create(new Plan { Seed = 1 }, new PlainData()).Load;
        var client = new Playback<Operation>(answer: sent => Apply(sent.Item, state));
        List<Operation> log = [.. client.Take(load, 1000).Select(sent => sent.Item)];
        return (log, Apply(log, []));
    }

    private static Dictionary<string, Value> Apply(IEnumerable<Operation> log, Dictionary<string, Value> state)
    {
        foreach (var entry in log)
            Apply(entry, state);
        return state;
    }

    private static Completion Apply(Operation entry, Dictionary<string, Value> state)
    {
        var current = state.GetValueOrDefault(entry.Key, Value.Absent);
        return entry switch
        {
            { F: Functions.Read } => new Completion.Ok(current),
            { Value: Value.Items { Content: [var expected, var next] } } =>
                expected.Equals(current) ? new Completion.Ok(state[entry.Key] = next) : new Completion.Fail(HistoryEvent.CasMiss),
            _ => new Completion.Ok(state[entry.Key] = entry.Value),
        };
    }
}
