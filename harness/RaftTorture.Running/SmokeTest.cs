using System.Runtime.CompilerServices;
using RaftTorture.Checking.Checkers.Logs;
using RaftTorture.Running.Execution;
using RaftTorture.Running.TestData;

namespace RaftTorture.Running;

/// <summary>Tests a running cluster without faults: performs each operation once and compares the result with the expected one.</summary>
/// <remarks>
/// A failure here usually means a mistake in the target file. But once a written value has been read back, reads and writes are known to be
/// described correctly, so a wrong value is a finding.
/// </remarks>
/// <param name="cluster">Already started.</param>
/// <param name="timeLimit">The time limit of each step, because the cluster may be electing a leader.</param>
public sealed class SmokeTest(ICluster cluster, TimeSpan timeLimit)
{
    private const string Key = "rehearsal";
    private const int MaxRereads = 200;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ExitDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>The sizes in bytes that are tried after the largest value has failed.</summary>
    private static readonly int[] SmallerSizes = [1000, 200];

    /// <summary>The system's response for the key before it was written; null if that is not known.</summary>
    private RawAnswer? _absent;
    private bool _hasWritten, _hasReadBack;

    /// <summary>Whether a node has kept answering with an old value. Later reads then try the others too.</summary>
    private bool _hasStaleNode;

    /// <summary>Whether an overwritten value has come back. Later failures then do not show a mistake in the target file.</summary>
    private bool _hasUnstableValues;

    /// <summary>The node that accepted a write after another node gave an indeterminate response; null if that never happened.</summary>
    private string? _writer;

    /// <summary>Whether a leadership transfer must reach the node that it names. Otherwise any new leader will do.</summary>
    public bool NamesSuccessor { get; init; } = true;

    /// <inheritdoc cref="Scenarios.Nodes.NodeChecks.AllowsStaleReads"/>
    public bool AllowsStaleReads { get; init; }

    private string First => cluster.Nodes[0];

    /// <summary>
    /// Yields the result of each step as soon as it is known. It stops at the first crash, because later steps would only show its effects.
    /// </summary>
    public async IAsyncEnumerable<SmokeTestStep> PlayAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var strict in StepsAsync(cancellation))
        {
            var isStale = strict.Meaning is StepMeaning.StaleNode or StepMeaning.StaleAfterRestart or StepMeaning.ValueCameBack;
            var step = isStale && AllowsStaleReads ? new(true, strict.What, "an old value, which 'stale-reads' allows") : strict;

            // The exit of a process is seen a moment after its connections break.
            if (!step.IsRight)
                await Task.Delay(ExitDelay, cancellation);
            var exits = cluster.UnexpectedExits;
            if (step.IsRight || exits.Count == 0)
                yield return _hasUnstableValues && step.Meaning == StepMeaning.Unusable ? step with { Meaning = StepMeaning.Doubt } : step;
            foreach (var exit in exits)
            {
                yield return new SmokeTestStep(false, $"{exit.Node} crashed, during or before this step ({step.What})", exit.Sentence)
                {
                    Meaning = _hasWritten && !exit.IsFromOutside ? StepMeaning.Crash : StepMeaning.Unusable,
                    Exit = exit,
                };
            }

            if (exits.Count > 0)
                yield break;
        }
    }

    private async IAsyncEnumerable<SmokeTestStep> StepsAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var operated = new OperatorSmokeTest(cluster, timeLimit, NamesSuccessor);
        yield return await ExpectAsync("read of a key that is absent", First, Read(Key), new Completion.Ok(Value.Absent), cancellation);
        var written = Value.Of("1-amber");
        yield return await ExpectAsync("write", First, new Operation(Functions.Write, Key, written), new Completion.Ok(written), cancellation);
        await foreach (var step in ReadThroughEachAsync(written, cancellation))
            yield return step;
        if (await LocalReadAsync(written, cancellation) is { } local)
            yield return local with { Meaning = StepMeaning.Doubt };
        if (await LogAsync(written, cancellation) is { } log)
            yield return log with { Meaning = StepMeaning.Doubt };
        if (cluster.Operations.Contains(Functions.Cas))
        {
            await foreach (var finding in CasAsync(written, cancellation))
            {
                if (!finding.IsRight && _hasReadBack && !_hasUnstableValues && await OverwriteAsync(cancellation) is { } back)
                    yield return back;
                yield return finding;
            }
        }

        await foreach (var finding in WriteThroughOthersAsync(cancellation))
            yield return finding;
        if (_hasReadBack && cluster.Operations.Contains(OptionalOperations.Delete))
            yield return await DeleteAsync(cancellation);
        if (await LargeValueAsync(cancellation) is { } large)
            yield return large;
        yield return await LeaderAsync(cancellation) with { MayBeMisread = true };
        await foreach (var finding in FieldsAsync(cancellation))
            yield return finding with { Meaning = StepMeaning.Doubt, MayBeMisread = finding.Remedy is not null };
        if (_hasReadBack && cluster.HasDigests && cluster.UnreadableFields.Count == 0)
            yield return await operated.DigestAsync(cancellation);
        if (cluster.WhyUnsupported(FaultKind.Kill) is null)
        {
            await foreach (var finding in KillAllAsync(cancellation))
                yield return finding;
        }

        var isWhole = true;
        await foreach (var finding in operated.CommandsAsync(_hasReadBack && cluster.UnreadableFields.Count == 0, cancellation))
        {
            isWhole &= finding.IsRight;
            yield return finding;
        }

        if (isWhole && await ReadWithoutMajorityAsync(cancellation) is { } alone)
            yield return alone;
    }

    private async IAsyncEnumerable<SmokeTestStep> ReadThroughEachAsync(
        Value written, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var expected = new Completion.Ok(written);
        _hasReadBack = _hasWritten
            && (await AskEachAsync(Read(Key), cancellation)).Any(each => SmokeTestComparison.IsRight(each.Result, expected));
        var hasStaleNode = false;
        foreach (var node in cluster.Nodes)
        {
            var limit = _hasReadBack && hasStaleNode ? timeLimit / 8 : timeLimit;
            var step = await ExpectAsync("read of what was written", node, Read(Key), expected, cancellation, limit, timeLimit / 4);
            _hasReadBack |= step.IsRight;
            hasStaleNode |= IsWrongValue(step);
            yield return IsWrongValue(step) ? step with { Meaning = StepMeaning.StaleNode } : step;
        }

        _hasStaleNode = hasStaleNode;
    }

    /// <summary>Whether a read has returned another value, although reads are known to work and no rule has misread its answer.</summary>
    private bool IsWrongValue(SmokeTestStep read) => _hasReadBack && read is { IsRight: false, Result: Completion.Ok, Remedy: null };

    /// <summary>Sends an operation once to each node, without following a redirect.</summary>
    /// <returns>The leader first.</returns>
    private async Task<(string Name, Completion Result, RawAnswer? Answer)[]> AskEachAsync(
        Operation operation, CancellationToken cancellation)
    {
        var leader = (await cluster.ObserveAsync(cancellation)).Where(status => status.IsLeader).MaxBy(status => status.Term)?.Node;
        using var timeout = cancellation.WithTimeout(timeLimit / 8);
        return await Task.WhenAll(cluster.Nodes.OrderBy(node => node != leader).Select(async (node, number) =>
        {
            await using var client = cluster.OpenDirectClient(new ProcessId(number + 1), node);
            var result = await InvokeAsync(client, operation, timeout.Token);
            return (node == leader ? $"{node}, the leader" : node, result, client.LastAnswer);
        }));
    }

    /// <summary>
    /// Writes through the other nodes, because the clients of a run do, and followers respond differently from the leader.
    /// </summary>
    private async IAsyncEnumerable<SmokeTestStep> WriteThroughOthersAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var node in _hasWritten ? cluster.Nodes.Skip(1) : [])
        {
            var write = new Operation(Functions.Write, $"{Key}-{node}", Value.Of("5-olive"));
            yield return await ExpectAsync("another write", node, write, new Completion.Ok(write.Value), cancellation);
        }
    }

    /// <summary>Writes a key, deletes it and reads it.</summary>
    /// <returns>The first of these steps that is wrong, or else the read.</returns>
    private async Task<SmokeTestStep> DeleteAsync(CancellationToken cancellation)
    {
        var (write, absent) = (new Operation(Functions.Write, $"{Key}-deleted", Value.Of("9-slate")), new Completion.Ok(Value.Absent));
        var step = await ExpectAsync("write", First, write, new Completion.Ok(write.Value), cancellation);
        if (step.IsRight)
            step = await ExpectAsync("delete", First, Operation.Delete(write.Key), absent, cancellation, timeLimit / 2);
        return step.IsRight ? await ExpectAsync("read after a delete", First, Read(write.Key), absent, cancellation, timeLimit / 2) : step;
    }

    /// <summary>Writes and reads the largest value of the default workload. If that fails, finds a size that works.</summary>
    /// <returns>Null if not even a short value could be written.</returns>
    private async Task<SmokeTestStep?> LargeValueAsync(CancellationToken cancellation)
    {
        var step = _hasWritten ? await WriteAndReadAsync(cluster.MaxValueBytes) : null;
        if (step is not { IsRight: false })
            return step;
        var limit = ReadableTestData.MinValueBytes;
        foreach (var bytes in SmallerSizes.Where(bytes => !(bytes >= cluster.MaxValueBytes) && limit == ReadableTestData.MinValueBytes))
            limit = (await WriteAndReadAsync(bytes)).IsRight ? bytes : limit;
        return step with
        {
            Meaning = step.IsRead && IsWrongValue(step) ? StepMeaning.WrongLargeValue : StepMeaning.Doubt,
            MayBeMisread = false,
            Remedy = $"the tests write values of this size: if the system limits their size, add 'max-value-bytes: {limit}'",
        };

        async Task<SmokeTestStep> WriteAndReadAsync(int? maxBytes)
        {
            var value = MixedWorkload.LargestValue(new ReadableTestData(seed: 1) { MaxValueBytes = maxBytes });
            var (size, ok) = ($"{value}".Length, new Completion.Ok(value));
            var write = new Operation(Functions.Write, $"{Key}-{size}-bytes", value);
            var written = await ExpectAsync($"large value, write of {size} bytes", First, write, ok, cancellation, timeLimit / 4);
            return written.IsRight
                ? await ExpectAsync($"large value, read of {size} bytes", First, Read(write.Key), ok, cancellation, timeLimit / 4)
                : written;
        }
    }

    /// <summary>Provokes errors, which a rule for absent keys must not match: a run would report them as lost writes.</summary>
    /// <returns>Null if no rules interpret the answers, or if nodes cannot be stopped.</returns>
    private async Task<SmokeTestStep?> ReadWithoutMajorityAsync(CancellationToken cancellation)
    {
        Fault[] ways = [new Fault.Pause([.. cluster.Nodes.Skip(1)]), new Fault.Kill([.. cluster.Nodes.Skip(1)])];
        if (_absent is null || !_hasWritten || ways.LastOrDefault(way => cluster.WhyUnsupported(way.Kind) is null) is not { } stop)
            return null;
        await cluster.ApplyAsync(stop, cancellation); // It is the last step, and taking the cluster down heals it.
        using var timeout = cancellation.WithTimeout(timeLimit / 8);
        await using var client = cluster.OpenClient(new ProcessId(0), First);
        string? remedy = null;
        while (remedy is null && !timeout.IsCancellationRequested)
        {
            remedy = WhyNotAbsent(await InvokeAsync(client, Read(Key), timeout.Token), client.LastAnswer);
            await Task.Delay(RetryInterval, timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        cancellation.ThrowIfCancellationRequested();
        var words = remedy is null ? "no error was mistaken for an absent key" : "absent, although the key was written";
        return new(remedy is null, $"read without a majority, through {First}", words) { Remedy = remedy, MayBeMisread = true };
    }

    /// <summary>Returns advice if a rule has interpreted a response as an absent key, although it differs from the real one.</summary>
    private string? WhyNotAbsent(Completion read, RawAnswer? answer) =>
        read is Completion.Ok { Value: Value.Nil } && answer is not null && _absent is not null
        && !SmokeTestComparison.IsAlike(answer, _absent)
            ? $"the rule in line {answer.RuleLine} reads '{SmokeTestComparison.Words(answer)}' as absent, but the answer for an absent "
                + $"key is '{SmokeTestComparison.Words(_absent)}': add a 'status' or 'matches' that fits only the latter"
            : null;

    /// <summary>Uses plain writes and reads to distinguish a wrongly described compare-and-set from a system whose values change.</summary>
    /// <returns>Null unless the first value was read again after the second.</returns>
    private async Task<SmokeTestStep?> OverwriteAsync(CancellationToken cancellation)
    {
        var (key, old, next) = ($"{Key}-twice", Value.Of("7-ivory"), Value.Of("8-lilac"));
        foreach (var value in (Value[])[old, next])
        {
            if (!(await ExpectAsync("write", First, new(Functions.Write, key, value), new Completion.Ok(value), cancellation)).IsRight)
                return null;
        }

        using var timeout = cancellation.WithTimeout(timeLimit / 8);
        await using var client = new FailoverClient(cluster, new ProcessId(0), First);
        for (var (reads, hasSeenNext) = (0, false); reads < MaxRereads && !timeout.IsCancellationRequested && !_hasUnstableValues; reads++)
        {
            var found = (await InvokeAsync(client, Read(key), timeout.Token) as Completion.Ok)?.Value;
            (_hasUnstableValues, hasSeenNext) = (hasSeenNext && old.Equals(found), hasSeenNext || next.Equals(found));
        }

        return !_hasUnstableValues ? null : new(false, $"read after two writes, through {client.Node}", $"{next}, and then {old} again")
        {
            Meaning = StepMeaning.ValueCameBack,
        };
    }

    private async IAsyncEnumerable<SmokeTestStep> CasAsync(Value held, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var (next, never) = (Value.Of("2-blue"), Value.Of("3-coral"));
        var miss = new Completion.Fail(HistoryEvent.CasMiss, next);
        yield return await ExpectAsync("cas that expects the current value", First, Cas(Key, held, next), new Completion.Ok(Value.Cas(held, next)), cancellation);
        yield return await ExpectAsync("cas that expects something else", First, Cas(Key, held, never), miss, cancellation);
        yield return await ExpectAsync("read after both", First, Read(Key), new Completion.Ok(next), cancellation);
        var fresh = $"{Key}-2";
        var made = new Completion.Ok(Value.Cas(Value.Absent, next));
        yield return await ExpectAsync("cas that expects an absent key", First, Cas(fresh, Value.Absent, next), made, cancellation);
    }

    /// <summary>
    /// Repeats an operation until the result is as expected, because the cluster may be electing a leader. After a refusal or an
    /// indeterminate response it tries the other nodes, because followers may not accept requests. An operation that gets no response is
    /// not repeated.
    /// </summary>
    /// <param name="staleLimit">How long a wrong value is tolerated once reads are known to work; null for the whole limit.</param>
    private async Task<SmokeTestStep> ExpectAsync(
        string what, string node, Operation operation, Completion expected, CancellationToken cancellation, TimeSpan? limit = null,
        TimeSpan? staleLimit = null)
    {
        var start = Stopwatch.GetTimestamp();
        using var timeout = cancellation.WithTimeout(limit ?? timeLimit);
        var first = operation.F != Functions.Read && node == First ? _writer ?? node : node;
        await using var client = new FailoverClient(cluster, new ProcessId(0), first);
        Completion? actual = null;
        Completion? answer = null; // The last response. An attempt that timed out has none, and does not help to explain the mistake.
        string? remedy = null;
        var (isOpen, wasOpen) = (false, false);
        do
        {
            if (isOpen || (_hasStaleNode && actual is Completion.Ok))
                client.MoveOn();
            actual = await InvokeAsync(client, operation, timeout.Token);
            isOpen = !timeout.IsCancellationRequested && SmokeTestComparison.LeavesOpen(actual, client.LastAnswer);
            wasOpen |= isOpen;
            if (SmokeTestComparison.IsRight(actual, expected))
            {
                _absent ??= operation.Key == Key && expected is Completion.Ok { Value: Value.Nil } ? client.LastAnswer : null;
                _hasWritten |= operation.F == Functions.Write;
                _writer = wasOpen ? client.Node : _writer;
                return Passed();
            }

            // A system need not distinguish a failed compare-and-set from other errors. The next read shows whether it wrote.
            if (isOpen && expected is Completion.Fail)
                return Passed();
            if (actual is Completion.Fail { Error: Completion.Unsupported } unsupported)
                return new SmokeTestStep(true, $"{what}, through {node}", unsupported.Error);
            if (answer is null || !timeout.IsCancellationRequested)
                (answer, remedy) = (actual, SmokeTestComparison.MissingRule(operation, expected, client.LastAnswer));
            if (operation.Key == Key && WhyNotAbsent(actual, client.LastAnswer) is { } wrongRule)
            {
                (answer, remedy) = (actual, wrongRule);
                break;
            }

            if (_hasReadBack && actual is Completion.Ok && Stopwatch.GetElapsedTime(start) > staleLimit)
                break;
            await Task.Delay(RetryInterval, timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while ((isOpen || SmokeTestComparison.MayRepeat(operation, actual) || MayBePassingRefusal())
            && !timeout.IsCancellationRequested && cluster.UnexpectedExits.Count == 0);
        cancellation.ThrowIfCancellationRequested();
        var words = $"{SmokeTestComparison.Words(answer)}; it must be {(operation.IsDelete ? "ok" : SmokeTestComparison.Words(expected))}";

        // A repeated compare-and-set may have a different result, and a write that takes effect late would disturb later steps.
        var again = operation.F == Functions.Write ? operation with { Key = $"{Key}-again" } : operation;
        var answers = operation.F == Functions.Cas || cluster.UnexpectedExits.Count > 0 ? [] : await AskEachAsync(again, cancellation);
        return new SmokeTestStep(false, $"{what}, through {Route()}", words)
        {
            Remedy = remedy is null || answer is Completion.Ok ? remedy
                : answers.Select(each => SmokeTestComparison.MissingRule(operation, expected, each.Answer)).FirstOrDefault() ?? remedy,
            Answers = [.. answers.Select(each => $"{each.Name}: {SmokeTestComparison.Words(each.Result, each.Answer)}")],
            Result = answer,
            IsRead = operation.F == Functions.Read,
            MayBeMisread = operation.F != Functions.Cas && (!_hasReadBack || remedy is not null),
        };

        // An error that no rule matches is a mistake in the target file only if the node keeps returning it.
        bool MayBePassingRefusal() =>
            client.LastAnswer is { RuleLine: null } last && !GrpcStatus.IsSuccess(last.Status)
            && Stopwatch.GetElapsedTime(start) < timeLimit / 10;

        SmokeTestStep Passed() => new(true, $"{what}, through {Route()}", SmokeTestComparison.Words(actual))
        {
            Answers = client.Node != node && client.ErrorOf(node) is { } error ? [$"{node}: {error}"] : [],
        };

        string Route() => client.Node == node ? node
            : $"{client.Node}, because {node} {(wasOpen || first != node ? "gives an indeterminate response" : "refuses")}";
    }

    private static async Task<Completion> InvokeAsync(IClient client, Operation operation, CancellationToken deadline)
    {
        try
        {
            return await client.InvokeAsync(operation, deadline).WaitAsync(deadline);
        }
        catch (OperationCanceledException)
        {
            return new Completion.Unknown("no answer in time");
        }
    }

    /// <summary>Tests local reads. One node with the value shows that they are described correctly, because the others may lag.</summary>
    /// <returns>Null if nodes cannot be read locally.</returns>
    private async Task<SmokeTestStep?> LocalReadAsync(Value written, CancellationToken cancellation)
    {
        if (!cluster.HasLocalReads || !_hasWritten)
            return null;
        using var timeout = cancellation.WithTimeout(timeLimit / 4);
        var (expected, words) = (new Completion.Ok(written), (string?)null);
        for (var attempt = 0; words is null || !timeout.IsCancellationRequested; attempt++)
        {
            var node = cluster.Nodes[attempt % cluster.Nodes.Count];
            await using var client = cluster.OpenLocalClient(node);
            var actual = await InvokeAsync(client, Read(Key), timeout.Token);
            if (SmokeTestComparison.IsRight(actual, expected))
                return new SmokeTestStep(true, $"local read, through {node}", SmokeTestComparison.Words(actual));
            words = words is null || !timeout.IsCancellationRequested ? SmokeTestComparison.Words(actual) : words;
            await Task.Delay(RetryInterval, timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        cancellation.ThrowIfCancellationRequested();
        return new SmokeTestStep(false, "local read", $"{words}; it must be {SmokeTestComparison.Words(expected)}");
    }

    /// <summary>Yields a failed step for each described field that cannot be read, and for each node whose status times out.</summary>
    private async IAsyncEnumerable<SmokeTestStep> FieldsAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        const string remedy = "correct the field or remove it. If no response has the value in that form, a client program can report it";
        for (var start = Stopwatch.GetTimestamp(); ; await Task.Delay(RetryInterval, cancellation))
        {
            await cluster.TryFieldsAsync(cancellation);
            if ((cluster.UnreadableFields.Count == 0 && LateNodes() is []) || Stopwatch.GetElapsedTime(start) > timeLimit / 10)
                break;
            await cluster.ObserveAsync(cancellation);
        }

        foreach (var why in cluster.UnreadableFields)
            yield return new SmokeTestStep(false, "described field", why) { Remedy = remedy };
        foreach (var node in LateNodes())
            yield return new SmokeTestStep(false, $"status of {node}", cluster.WhyStatusIsLate(node)!);

        string[] LateNodes() => [.. cluster.Nodes.Where(node => cluster.WhyStatusIsLate(node) is not null)];
    }

    /// <returns>Null if nodes do not report what is committed.</returns>
    private async Task<SmokeTestStep?> LogAsync(Value written, CancellationToken cancellation)
    {
        const string what = "committed log";
        var logs = await CommittedLogReader.ReadAsync(cluster, cancellation);
        if (logs.Count == 0)
            return null;
        if (CommittedLog.WhyUnsettled(logs) is { } why)
            return new SmokeTestStep(false, what, why);
        var entries = logs[0].Entries;
        return entries.FirstOrDefault(entry => entry.Key == Key && entry.Value == $"{written}") is { } write
            ? new SmokeTestStep(true, what, $"{entries.Count} entries on each node; {write.Index} is the write")
            : new SmokeTestStep(false, what, $"none of its {entries.Count} entries is {Key} = {written}{(entries is [.., var last] ? $"; the last is {last}" : "")}");
    }

    /// <summary>
    /// Waits until exactly one node claims to lead. Nodes may learn of an election later than clients do, and a new NATS replica reports
    /// itself as the leader at first.
    /// </summary>
    private async Task<SmokeTestStep> LeaderAsync(CancellationToken cancellation)
    {
        for (var start = Stopwatch.GetTimestamp(); ; await Task.Delay(RetryInterval, cancellation))
        {
            var step = await AskForLeaderAsync(cancellation);
            if (step.IsRight || Stopwatch.GetElapsedTime(start) > timeLimit / 4)
                return step;
        }
    }

    private async Task<SmokeTestStep> AskForLeaderAsync(CancellationToken cancellation)
    {
        if (cluster.InfersLeader)
        {
            const string words = "only one node accepts requests, so real-time tests can find the leader; most rules, "
                + "and faults that target a role, still need 'leader'";
            return new SmokeTestStep(true, "leader", words);
        }

        var answers = await cluster.ObserveAsync(cancellation);
        var claims = answers.Where(status => status.IsLeader).ToArray(); // A follower may report the new term sooner than its leader.
        var leaders = claims.Where(status => status.Term == claims.Max(other => other.Term)).Select(status => status.Node).ToArray();
        return !cluster.TellsStatus
            ? new SmokeTestStep(true, "leader",
                "the system does not report its leader, so faults cannot target it: add 'leader' to the target file")
            : new SmokeTestStep(leaders.Length == 1, "leader", leaders switch
            {
                [] => $"{answers.Count} nodes report their status, and none of them is the leader",
                [var one] => $"{one} leads",
                _ => $"{string.Join(" and ", leaders)} lead the same term",
            });
    }

    /// <summary>Kills all nodes at once, so that the next read must come from their disks.</summary>
    private async IAsyncEnumerable<SmokeTestStep> KillAllAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var last = Value.Of("4-denim");
        yield return await ExpectAsync("last write", First, new Operation(Functions.Write, Key, last), new Completion.Ok(last), cancellation);
        var killed = await cluster.ApplyAsync(new Fault.Kill([.. cluster.Nodes]), cancellation);
        yield return new SmokeTestStep(killed.Confirmed, "kill of all nodes", killed.Evidence);
        var started = await cluster.ApplyAsync(new Fault.Start([.. cluster.Nodes]), cancellation);
        yield return new SmokeTestStep(started.Confirmed, "start with the existing data", started.Evidence)
        {
            Meaning = started.ExitsAtStart.IsEmpty ? StepMeaning.Unusable : StepMeaning.Crash,
            Exit = started.ExitsAtStart.FirstOrDefault(),
        };
        var read = await ExpectAsync(
            "read of the last write", First, Read(Key), new Completion.Ok(last), cancellation, staleLimit: timeLimit / 2);
        yield return read.IsRight ? read : await ReadAfterWriteAsync(read, last, cancellation);
    }

    /// <summary>
    /// Distinguishes lost data from data that are not applied yet. A leader without a no-op entry commits entries of earlier terms only
    /// with the next write (Raft, section 5.4.2).
    /// </summary>
    /// <param name="before">The read that did not return the value.</param>
    private async Task<SmokeTestStep> ReadAfterWriteAsync(SmokeTestStep before, Value last, CancellationToken cancellation)
    {
        const string gone = "the data is gone after a restart: if the system keeps it only in memory, add 'durable: false'; "
            + "otherwise give it {data} as its data directory";
        const string late = "the data survived the restart, but is applied only after the next write, and reads are stale until then: "
            + "a new leader must commit an entry of its term before it serves reads (Raft, section 8)";
        const string down = "reads and writes worked before the restart, and neither works now: "
            + "read the node logs, and check that 'command' also starts a node that has data";
        var write = new Operation(Functions.Write, $"{Key}-restart", Value.Of("6-ochre"));
        if (!(await ExpectAsync("write", First, write, new Completion.Ok(write.Value), cancellation, timeLimit / 4)).IsRight)
            return _hasReadBack && before.Result is not Completion.Ok ? before with { Remedy = down, MayBeMisread = false } : before;
        var what = "read of the last write, after another write";
        var after = await ExpectAsync(what, First, Read(Key), new Completion.Ok(last), cancellation, timeLimit / 4);
        var isAbsent = after.Result is Completion.Ok { Value: Value.Nil };
        if (IsWrongValue(after))
            return after with { Meaning = StepMeaning.LostAfterRestart, Remedy = isAbsent ? gone : null };
        return !after.IsRight || before.Result is not Completion.Ok ? after
            : IsWrongValue(before) ? before with { Meaning = StepMeaning.StaleAfterRestart, Remedy = late }
            : before;
    }

    private static Operation Read(string key) => new(Functions.Read, key, Value.Absent);

    private static Operation Cas(string key, Value expected, Value next) => new(Functions.Cas, key, Value.Cas(expected, next));
}
