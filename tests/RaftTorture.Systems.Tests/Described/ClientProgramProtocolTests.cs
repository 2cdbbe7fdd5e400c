using System.Diagnostics;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Described;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>The harness takes a client program's answers literally, and assumes nothing beyond them.</summary>
public sealed class ClientProgramProtocolTests
{
    private static readonly Operation Read = new(Functions.Read, "k", Value.Absent);
    private static readonly Operation Write = new(Functions.Write, "k", Value.Of("b"));
    private static readonly Operation Cas = new(Functions.Cas, "k", Value.Cas(Value.Of("a"), Value.Of("b")));

    private static readonly Operation Transaction = MicroOperation.Transaction(
        [new MicroOperation(MicroOperation.Read, "x", Value.Absent), new MicroOperation(MicroOperation.Append, "y", Value.Of(3))]);

    private static readonly Value Read12 = MicroOperation.ValueOf(
        [new MicroOperation(MicroOperation.Read, "x", Value.Of([Value.Of(1), Value.Of(2)])), new MicroOperation(MicroOperation.Append, "y", Value.Of(3))]);

    private static TestCaseData[] Lines =>
    [
        new(Read, "OK 7-blue", new Completion.Ok(Value.Of("7-blue"))),
        new(Read, "NIL", new Completion.Ok(Value.Absent)),
        new(Read, "INFO timeout", new Completion.Fail("timeout")),
        new(Read, "OK", new Completion.Fail("the client program answered 'OK', which is not valid in the protocol")),
        new(Write, "OK", new Completion.Ok(Value.Of("b"))),
        new(Write, "FAIL not leader", new Completion.Fail("not leader")),
        new(Write, "INFO", new Completion.Unknown("unknown")),
        new(Write, "Traceback (most recent call last):",
            ClientFailure("the client program answered 'Traceback (most recent call last):', which is not valid in the protocol")),
        new(Write, "NIL", ClientFailure("the client program answered 'NIL', which is not valid in the protocol")),
        new(Operation.Delete("k"), "OK", new Completion.Ok(Value.Absent)),
        new(Operation.Delete("k"), "NIL", new Completion.Ok(Value.Absent)),
        new(Cas, "OK", new Completion.Ok(Cas.Value)),
        new(Cas, "MISS c", new Completion.Fail(HistoryEvent.CasMiss, Value.Of("c"))),
        new(Cas, "MISS NIL", new Completion.Fail(HistoryEvent.CasMiss, Value.Absent)),
        new(Cas, "MISS", new Completion.Fail(HistoryEvent.CasMiss)),
        new(Transaction, """OK [["r", "x", [1, 2]], ["append", "y", 3]]""", new Completion.Ok(Read12)),
        new(Transaction, "FAIL conflict", new Completion.Fail("conflict")),
        new(Transaction, """OK [["append", "y", 3]]""", OperationSyntax.Unreadable(
            Transaction, """the client program answered 'OK [["append", "y", 3]]', which is not valid in the protocol""")),
    ];

    [TestCaseSource(nameof(Lines))]
    public void An_answer_determines_the_outcome_of_the_operation(Operation operation, string line, Completion completion) =>
        Assert.That(ClientProgramProtocol.Completion(operation, line), Is.EqualTo(completion));

    [Test]
    public void A_delete_and_a_write_that_will_be_resent_have_their_own_lines() => Assert.That(
        new[] { Operation.Delete("k"), Write with { ClientId = 7 }, Write }.Select(each => ClientProgramProtocol.Request(each)),
        Is.EqualTo(["D k", "WRITE-AS 7 k b", "W k b"]));

    [TestCase("LEADER 3 17", true, 3, 17)]
    [TestCase("FOLLOWER", false, 0, long.MaxValue)]
    public void A_program_may_report_the_role_of_its_node(string line, bool leads, long term, long applied)
    {
        var status = ClientProgramProtocol.Status("n1", line)!;
        Assert.That((status.IsLeader, status.Term, status.AppliedIndex), Is.EqualTo((leads, term, applied)));
    }

    [TestCase("LEADER 3 17 snapshot=12 voters=1,2 learners=3", 3, 12, "1,2", "3")]
    [TestCase("LEADER voters=n1", 0, null, "n1", null)]
    [TestCase("LEADER 3 17", 3, null, null, null)]
    public void A_program_may_report_its_snapshot_and_members(string line, long term, long? snapshot, string? voters, string? learners)
    {
        var status = ClientProgramProtocol.Status("n1", line)!;
        Assert.That(
            (status.Term, status.SnapshotIndex, status.VotersText, status.LearnersText), Is.EqualTo((term, snapshot, voters, learners)));
    }

    [Test]
    public void Each_operation_is_sent_as_one_line()
    {
        Assert.That(new[] { Read, Write, Cas }.Select(ClientProgramProtocol.Request), Is.EqualTo(new[] { "R k", "W k b", "C k a b" }));
        Assert.That(ClientProgramProtocol.Request(Transaction), Is.EqualTo("""T [["r","x",null],["append","y",3]]"""));
        Assert.That(ClientProgramProtocol.Request(Cas with { Value = Value.Cas(Value.Absent, Value.Of("b")) }), Is.EqualTo("C k NIL b"));
    }

    /// <remarks>Only an unknown outcome replaces the client. An unanswered read counts as failed, so its client continues.</remarks>
    [Test]
    [Platform("Linux", Reason = "the client program is a shell's")]
    public async Task A_restarted_program_gets_its_startup_time_and_no_request_before_the_next_operation()
    {
        await using var client = new ClientProgram(["sh", "-c", "sleep 0.3; read f key; echo OK $key"], new ClientErrorOutput());
        var startTime = await client.StartAsync(CancellationToken.None);
        await client.DisposeAsync();

        var watch = Stopwatch.StartNew();
        await client.RestartAsync(startTime);
        var waited = watch.Elapsed;

        Assert.That(waited, Is.GreaterThan(TimeSpan.FromSeconds(0.25)));
        Assert.That(
            await client.InvokeAsync(new Operation(Functions.Read, "k", Value.Absent), CancellationToken.None),
            Is.EqualTo(new Completion.Ok(Value.Of("k"))));
    }

    [Test]
    [Platform("Linux", Reason = "the client program is a shell's")]
    public async Task A_program_that_exits_is_restarted_for_the_next_operation()
    {
        await using var client = new ClientProgram(["sh", "-c", "read line; echo OK 7-blue; read line"], new ClientErrorOutput());

        Assert.That(await client.InvokeAsync(Read, CancellationToken.None), Is.TypeOf<Completion.Ok>());
        Assert.That(await client.InvokeAsync(Read, CancellationToken.None), Is.TypeOf<Completion.Fail>());
        Assert.That(await client.InvokeAsync(Read, CancellationToken.None), Is.TypeOf<Completion.Ok>());
    }

    [Test]
    [Platform("Linux", Reason = "the client program is a shell's")]
    public async Task A_write_during_which_the_program_exits_is_unknown()
    {
        await using var client = new ClientProgram(["sh", "-c", "read line; echo of nothing >&2"], new ClientErrorOutput());

        Assert.That(
            await client.InvokeAsync(Write, CancellationToken.None),
            Is.EqualTo(ClientFailure("the client program ended without an answer: of nothing")));
    }

    [Test]
    [Platform("Linux", Reason = "the client program is a shell's")]
    public async Task An_answer_that_comes_too_late_is_not_taken_for_the_next_one()
    {
        await using var client = new ClientProgram(["sh", "-c", "read f key; [ $key = slow ] && sleep 1; echo OK $key"], new ClientErrorOutput());
        using var late = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));

        Assert.That(await client.InvokeAsync(Read with { Key = "slow" }, late.Token), Is.TypeOf<Completion.Fail>());
        Assert.That(await client.InvokeAsync(Read, CancellationToken.None), Is.EqualTo(new Completion.Ok(Value.Of("k"))));
    }

    [Test]
    [Platform("Linux", Reason = "the client program is a shell's")]
    public async Task A_program_that_starts_slowly_reports_its_role_once_it_is_up()
    {
        using var role = new RoleQuery(["sh", "-c", "sleep 0.5; while read line; do echo LEADER; done"], "n1", new ClientErrorOutput(), TimeSpan.FromMilliseconds(100));

        Assert.That(await role.AskAsync(CancellationToken.None), Is.Null);
        Assert.That(async () => await role.AskAsync(CancellationToken.None), Is.Not.Null.After(10_000, 50));
    }

    [TestCase(true, true)]
    [TestCase(false, null)]
    [Platform("Linux", Reason = "the client program is a shell's")]
    public async Task A_cancelled_query_holds_up_the_next_one_unless_the_clocks_are_frozen(bool isIdle, bool? leads)
    {
        const string program = "while read line; do [ $line = L ] || sleep 60; echo LEADER; done";
        using var role = new RoleQuery(["sh", "-c", program], "n1", new ClientErrorOutput(), TimeSpan.FromSeconds(3));
        using var abandon = new CancellationTokenSource();
        var blocked = role.AskAsync("blocked", abandon.Token, isIdle);

        await abandon.CancelAsync();

        Assert.That(await blocked, Is.Null);
        Assert.That((await role.AskAsync(CancellationToken.None, isIdle))?.IsLeader, Is.EqualTo(leads));
    }

    [TestCase("while read line; do echo I lead; done", "the client program answered 'I lead' to L")]
    [TestCase("exit", "the client program ended")]
    [Platform("Linux", Reason = "the client program is a shell's")]
    public async Task A_role_that_cannot_be_read_has_a_reason(string program, string reason)
    {
        using var role = new RoleQuery(["sh", "-c", program], "n1", new ClientErrorOutput(), TimeSpan.FromSeconds(10));

        Assert.That(await role.AskAsync(CancellationToken.None), Is.Null);
        Assert.That(role.WhyNone, Does.StartWith(reason));
    }

    [TestCase("CANDIDATE 4 7", false)]
    [TestCase("Pre-Candidate 4 7", false)]
    [TestCase("LEARNER 4 7", false)]
    [TestCase("@n1 LEADER 4 7", true)]
    [TestCase("@n2 LEADER 4 7", null, "n2 answered the request L, which only n1 may answer")]
    [TestCase("ERROR 4", null, "the answer of n1 to L has no known role: 'ERROR 4'")]
    [TestCase("INFO refused", null)]
    [Platform("Linux", Reason = "the client program is a shell's")]
    public async Task A_role_counts_only_if_it_is_known_and_comes_from_the_queried_node(string answer, bool? leads, string? unread = null)
    {
        var monitor = new DescriptionMonitor();
        using var role = new RoleQuery(["sh", "-c", $"read line; echo {answer}"], "n1", new ClientErrorOutput(), TimeSpan.FromSeconds(10))
        {
            Nodes = [new("n1", System.Net.IPAddress.Loopback, "/data"), new("n2", System.Net.IPAddress.Loopback, "/data")],
            Monitor = monitor,
        };

        var status = await role.AskAsync(CancellationToken.None);

        Assert.That((status?.IsLeader, monitor.IgnoredAnswers.SingleOrDefault()), Is.EqualTo((leads, unread)));
    }

    private static Completion.Unknown ClientFailure(string why) => new(why) { IsClientFailure = true };
}
