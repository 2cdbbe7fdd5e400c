using System.Runtime.CompilerServices;

namespace RaftTorture.Running;

/// <summary>The steps of a <see cref="SmokeTest"/> that need a growing log: the digests, and the commands of the operator.</summary>
/// <param name="timeLimit">The time limit of each step.</param>
/// <param name="namesSuccessor">See <see cref="SmokeTest.NamesSuccessor"/>.</param>
internal sealed class OperatorSmokeTest(ICluster cluster, TimeSpan timeLimit, bool namesSuccessor)
{
    private const string Key = "rehearsal-load";

    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(50);

    private int _writes;

    /// <summary>A digest must change with each write, and be equal at equal positions.</summary>
    public async Task<SmokeTestStep> DigestAsync(CancellationToken cancellation)
    {
        const int rounds = 3;
        var seen = new List<StateDigest>();
        for (var round = 0; round < rounds; round++)
        {
            await WriteAsync(cancellation);
            seen.AddRange(await ReadAtRestAsync(cancellation));
        }

        var states = seen.Distinct().GroupBy(digest => digest.Node).MaxBy(own => own.Count())?.ToList() ?? [];
        var differing = seen.Distinct().GroupBy(digest => digest.Position)
            .FirstOrDefault(same => same.DistinctBy(e => e.Value).Count() > 1);
        var why = states.Count == 0 ? "no node reports one"
            : states.Count < 2 || states.DistinctBy(digest => digest.Value).Count() < 2
                ? $"after each of {rounds} writes, {states[0].Node} has {states[0].Value}"
            : differing is not null ? $"at {differing.Key}, {string.Join(" and ", differing.Select(e => $"{e.Node} has {e.Value}"))}"
            : null;
        return new(why is null, "digest", why ?? "it changes with the writes, and is equal at equal indexes")
        {
            Meaning = StepMeaning.Doubt,
            Remedy = why is null ? null : "'digest' must be a hash of all keys and values, with the index up to which it is applied",
        };
    }

    /// <summary>Tries each operator command that the cluster supports while a client writes, and confirms its effect.</summary>
    /// <param name="isUsable">Whether writes and the status are known to work.</param>
    public async IAsyncEnumerable<SmokeTestStep> CommandsAsync(bool isUsable, [EnumeratorCancellation] CancellationToken cancellation)
    {
        (FaultKind Kind, string What, Func<string, Fault> Create)[] all =
        [
            (FaultKind.Snapshot, "'snapshot' of 'operator'", node => new Fault.TakeSnapshot([node])),
            (FaultKind.Transfer, "'transfer' of 'operator'", node => new Fault.Transfer(namesSuccessor ? node : null)),
            (FaultKind.Membership, "'remove' and 'add' of 'operator'", node => new Fault.Replace(node)),
        ];
        foreach (var (kind, what, create) in all.Where(each => isUsable && cluster.WhyUnsupported(each.Kind) is null))
        {
            await WriteAsync(cancellation);
            var leaders = (await cluster.ObserveAsync(cancellation)).Where(status => status.IsLeader).Select(status => status.Node);
            var effect = await ApplyUnderLoadAsync(create(cluster.Nodes.Except(leaders).LastOrDefault(cluster.Nodes[^1])), cancellation);
            var picksSuccessor = kind == FaultKind.Transfer && namesSuccessor && !effect.Confirmed
                && (await ApplyUnderLoadAsync(new Fault.Transfer(null), cancellation)).Confirmed;
            yield return new(effect.Confirmed, what, effect.Evidence)
            {
                Meaning = StepMeaning.Doubt,
                Remedy = picksSuccessor ? "if the system picks the successor, set 'named-successor: false' under 'status-checks'" : null,
            };
        }
    }

    private async Task<FaultEffect> ApplyUnderLoadAsync(Fault fault, CancellationToken cancellation)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var load = WriteAllTheTimeAsync(end.Token);
        try
        {
            return await cluster.ApplyAsync(fault, cancellation);
        }
        catch (ClusterException failed)
        {
            return new FaultEffect(false, failed.Message);
        }
        finally
        {
            await end.CancelAsync();
            await load.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task WriteAllTheTimeAsync(CancellationToken end)
    {
        while (true)
        {
            await WriteAsync(end);
            await Task.Delay(WriteInterval, end);
        }
    }

    /// <summary>Writes a new value of one key, through one node after the other until that succeeds.</summary>
    private async Task WriteAsync(CancellationToken cancellation)
    {
        await using var client = new FailoverClient(cluster, new ProcessId(0), cluster.Nodes[0]);
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < timeLimit / 2; client.MoveOn())
        {
            using var deadline = cancellation.WithTimeout(timeLimit / 10);
            if (await client.InvokeAsync(new(Functions.Write, Key, Value.Of($"{++_writes}-load")), deadline.Token) is Completion.Ok)
                return;
            await Task.Delay(WriteInterval, cancellation);
        }
    }

    /// <summary>Gives the followers a moment to reach the position of the leader.</summary>
    private async Task<IReadOnlyList<StateDigest>> ReadAtRestAsync(CancellationToken cancellation)
    {
        for (var start = Stopwatch.GetTimestamp(); ; await Task.Delay(WriteInterval, cancellation))
        {
            var digests = await cluster.ReadDigestsAsync(cancellation);
            if (digests.DistinctBy(digest => digest.Position).Count() == 1 || Stopwatch.GetElapsedTime(start) > timeLimit / 40)
                return digests;
        }
    }
}
