using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using RaftTorture.Running;
using RaftTorture.Running.Files;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Systems.Described;

/// <summary>A client that delegates to a program of the user, in any language. Each operation is one line of input, each result one line of output.</summary>
/// <remarks>
/// <see cref="ClientProgramProtocol"/> defines the lines. If the program exits or does not answer, it is killed and started again for the
/// next operation, because a program may end when it loses its connection.
/// </remarks>
/// <param name="errors">Receives what the program writes to its standard error.</param>
internal sealed class ClientProgram(ImmutableArray<string> command, ClientErrorOutput errors) : IClientProgram
{
    private const string NoAnswerInTime = "no answer in time";

    private static readonly TimeSpan StderrTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Process? _program;
    private BoundedLineReader _answers = new(Stream.Null, 0);
    private Task<string> _stderr = Task.FromResult(""), _ended = Task.FromResult("");

    /// <summary>The longest time that the program may need for its first answer.</summary>
    public TimeSpan StartTimeout { get; init; } = ReadyForm.UsualPatience;

    public CasKeySupport CasKeys { get; init; }

    /// <summary>Whether the node must answer reads from its own state.</summary>
    public bool ReadsLocally { get; init; }

    /// <summary>
    /// The workload-specific operations that the program implements, by name. All others are sent as register operations.
    /// </summary>
    public IReadOnlyDictionary<string, OperationSyntax> Syntaxes { get; init; } = ImmutableDictionary<string, OperationSyntax>.Empty;

    /// <summary>The nodes that an answer may name as its source.</summary>
    public IReadOnlyList<NodeEndpoint> Nodes { get; set; } = [];

    public SpaceShortage? Space { get; init; }

    public string? AnsweredBy { get; private set; }

    public string Command => string.Join(' ', Secrets.Known.Show(command));

    public bool HasAnswered { get; private set; }

    public async Task<TimeSpan> StartAsync(CancellationToken cancellationToken)
    {
        using var timeout = cancellationToken.WithTimeout(StartTimeout);
        var start = Stopwatch.GetTimestamp();
        var (answer, _, _) = await AskAsync(ClientProgramProtocol.Request(ProbeOperations.Read), timeout.Token);
        return answer is null ? TimeSpan.Zero : Stopwatch.GetElapsedTime(start);
    }

    public async Task RestartAsync(TimeSpan startTime)
    {
        if (_program is { HasExited: false })
            return;
        await EndAsync();
        if (TryStart(out _) is { } program)
            await program.WaitForExitAsync().EndsWithinAsync(startTime);
    }

    public async Task<Completion> InvokeAsync(Operation operation, CancellationToken deadline)
    {
        if (CasKeys.Excludes(operation))
            return new Completion.Fail(Completion.Unsupported);
        var syntax = Syntaxes.GetValueOrDefault(operation.F);
        var request = ReadsLocally && operation.F == Functions.Read ? $"{ClientProgramProtocol.LocalRead} {operation.Key}"
            : syntax is null ? ClientProgramProtocol.Request(operation)
            : ClientProgramProtocol.Request(operation, syntax);
        errors.Responses.NoteSent(operation);
        var (answer, why, isSent) = await AskAsync(request, deadline);
        var completion = answer is not null ? ClientProgramProtocol.Completion(operation, answer, syntax)
            : !isSent ? new Completion.Fail(why)
            : why == NoAnswerInTime ? OperationSyntax.Unclear(operation, why)
            : OperationSyntax.ClientFailed(operation, why);
        Space?.Record(operation, completion);
        return errors.Responses.OmitFrom(operation, completion);
    }

    /// <summary>Sends a line and waits for the answer. A leading <c>@node</c> goes to <see cref="AnsweredBy"/>.</summary>
    /// <returns>The answer, or null, the reason, and whether the program received the line.</returns>
    public async Task<(string? Answer, string Why, bool IsSent)> AskAsync(string line, CancellationToken deadline)
    {
        AnsweredBy = null;
        if (TryStart(out var whyNot) is not { } program)
            return (null, whyNot, false);
        try
        {
            await program.StandardInput.WriteLineAsync(line.AsMemory(), deadline);
            await program.StandardInput.FlushAsync(deadline);
            if (await _answers.ReadLineAsync(deadline) is not { } answer)
                return (null, $"the client program ended without an answer{LastLine(await EndAsync())}", true);
            if (_answers.IsCut)
            {
                await EndAsync();
                return (null, $"the client program answered with a line of more than {BoundedLineReader.MaxDataBytes >> 20} MiB", true);
            }

            HasAnswered = true;
            if (answer.TrimStart().Split(' ', 2) is [['@', .. var source], var rest])
                (AnsweredBy, answer) = (RedirectResolver.NodeOf(source, Nodes)?.Node, rest);
            return (ClientProgramProtocol.IsError(answer) ? Secrets.Known.OmitFrom(answer) : answer, "", true);
        }
        catch (Exception silent) when (silent is IOException or OperationCanceledException)
        {
            var stderr = await EndAsync(); // A late answer could be mistaken for the next operation's.
            return (null, silent is IOException ? $"the client program ended{LastLine(stderr)}" : NoAnswerInTime, true);
        }
    }

    public async ValueTask DisposeAsync() => await EndAsync();

    /// <summary>May be called concurrently by a timed-out operation and by disposal.</summary>
    /// <returns>What the program wrote to its standard error.</returns>
    private Task<string> EndAsync()
    {
        lock (_gate)
            return Interlocked.Exchange(ref _program, null) is { } program ? _ended = KillAsync(program) : _ended;
    }

    private async Task<string> KillAsync(Process program)
    {
        program.KillTree();
        await program.WaitForExitAsync().EndsWithinAsync(StderrTimeout);

        // A process that it left behind may keep the stream open.
        var stderr = await _stderr.EndsWithinAsync(StderrTimeout) ? Secrets.Known.OmitFrom(await _stderr) : "";
        program.Dispose();
        errors.PrintOnce(stderr);
        return stderr;
    }

    /// <summary>Returns the last line of standard error, where most runtimes put the message of a traceback.</summary>
    private static string LastLine(string stderr) => stderr.TrimEnd().Split('\n')[^1] is { Length: > 0 } last ? $": {last}" : "";

    /// <returns>The program that runs already, or a new one; null if it cannot be started.</returns>
    private Process? TryStart(out string whyNot)
    {
        whyNot = "";
        try
        {
            return _program ??= Start();
        }
        catch (Exception refused) when (refused is Win32Exception or IOException)
        {
            whyNot = $"the client program {command[0]} cannot be started: {refused.Message}";
            return null;
        }
    }

    private Process Start()
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        Secrets.Known.Learn(command);
        var program = Process.Start(start)!;
        _answers = new BoundedLineReader(program.StandardOutput.BaseStream, BoundedLineReader.MaxDataBytes);
        _stderr = ClientErrorOutput.ReadAsync(program.StandardError);
        return program;
    }
}

/// <summary>Asks the client program of a node about the node itself, one question at a time.</summary>
/// <param name="node">The node's name.</param>
/// <param name="errors">Receives what the program writes to its standard error.</param>
/// <param name="patience">How long a caller waits for the answer; by default a second.</param>
internal sealed class RoleQuery(ImmutableArray<string> command, string node, ClientErrorOutput errors, TimeSpan? patience = null)
    : IDisposable
{
    private readonly ClientProgram _client = new(command, errors);
    private readonly SemaphoreSlim _turn = new(1);
    private Task<string?> _question = Task.FromResult<string?>(null);

    /// <summary>
    /// The timeout after which the program is restarted. It may need seconds to start, so a caller's own timeout does not kill it.
    /// </summary>
    public TimeSpan ProgramTimeout { get; init; } = ReadyForm.UsualPatience;

    /// <inheritdoc cref="ClientProgram.Nodes"/>
    public IReadOnlyList<NodeEndpoint> Nodes { get => _client.Nodes; init => _client.Nodes = value; }

    public DescriptionMonitor? Monitor { get; init; }

    /// <summary>Checks that the voters in a leader's answer can be resolved to nodes; null if the target file needs no voters.</summary>
    public Predicate<string?>? HasVoters { get; init; }

    /// <summary>How long a caller waits for the answer.</summary>
    public TimeSpan Limit { get; } = patience ?? TimeSpan.FromSeconds(1);

    /// <summary>Whether the most recent query exceeded <see cref="Limit"/>.</summary>
    public bool HasTimedOut { get; private set; }

    /// <summary>Why the most recent query returned no role.</summary>
    public string? WhyNone { get; private set; }

    /// <returns>Null if there is no valid answer in time.</returns>
    /// <inheritdoc cref="AskAsync(string, CancellationToken, bool)" path="/param"/>
    public async Task<NodeStatus?> AskAsync(CancellationToken cancellation, bool isIdle = false)
    {
        if (await AskAsync(ClientProgramProtocol.Role, cancellation, isIdle) is not { } answer)
            return null;
        var status = ClientProgramProtocol.Status(node, answer, Monitor);
        WhyNone = status is null ? $"the client program answered '{answer}' to {ClientProgramProtocol.Role}" : null;
        if (status is not null)
            Monitor?.RecordSnapshotField($"'snapshot=' of {ClientProgramProtocol.Role}", status, () => answer);
        else if (!ClientProgramProtocol.IsError(answer))
            Monitor?.RecordIgnoredAnswer($"the answer of {node} to {ClientProgramProtocol.Role} has no known role: '{answer}'");
        if (status is { IsLeader: true } && HasVoters is not null)
            Monitor?.RecordUntilRead($"'voters=' of {ClientProgramProtocol.Role}", node, HasVoters(status.VotersText), QuoteVoters);
        return status;

        string QuoteVoters() => status.VotersText is null ? answer : $"{answer}. It must be {MemberListReader.Forms}";
    }

    /// <param name="isIdle">
    /// Whether the node's clocks are frozen. A cancelled query then ends the program, because the next would wait for it in real time.
    /// </param>
    /// <returns>Null if there is no answer in time.</returns>
    public async Task<string?> AskAsync(string request, CancellationToken cancellation, bool isIdle = false)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            using var soon = StepClock.WithTimeout(Limit, cancellation);
            await _question.WaitAsync(soon.Token); // Wait for an earlier caller's query, whose answer is outdated.
            _question = AskProgramAsync(request);
            var answer = await _question.WaitAsync(soon.Token);
            HasTimedOut = false;
            return answer;
        }
        catch (OperationCanceledException)
        {
            HasTimedOut |= !cancellation.IsCancellationRequested;
            if (isIdle && cancellation.IsCancellationRequested)
                await Task.WhenAll(_client.DisposeAsync().AsTask(), _question);
            return null;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose()
    {
        _client.DisposeAsync().AsTask().GetAwaiter().GetResult();
        _turn.Dispose();
    }

    private async Task<string?> AskProgramAsync(string request)
    {
        using var limit = new CancellationTokenSource(ProgramTimeout);
        var (answer, why, _) = await _client.AskAsync(request, limit.Token);
        if (_client.AnsweredBy is { } other && other != node)
        {
            (answer, why) = (null, $"{other} answered the request {request}, which only {node} may answer");
            Monitor?.RecordIgnoredAnswer(why);
        }

        if (answer is null)
            WhyNone = why;
        return answer;
    }
}

/// <summary>Shows what client programs write to their standard error. Each text is shown once, because a program that fails is started again and again.</summary>
internal sealed class ClientErrorOutput
{
    private const int MaxLines = 200;

    private readonly ConcurrentDictionary<string, bool> _printed = new();

    /// <summary>Omits secrets from the programs' answers.</summary>
    public ResponseSecrets Responses { get; init; } = new();

    /// <returns>The last lines, when the program has ended.</returns>
    public static async Task<string> ReadAsync(StreamReader from)
    {
        var lines = new Queue<string>();
        var reader = new BoundedLineReader(from.BaseStream, BoundedLineReader.MaxLogBytes);
        while (await reader.ReadLineAsync() is { } line)
        {
            lines.Enqueue(line);
            if (lines.Count > MaxLines)
                lines.Dequeue();
        }

        return string.Join('\n', lines);
    }

    public void PrintOnce(string stderr)
    {
        if (stderr.Length > 0 && _printed.TryAdd(stderr, true))
            Console.Error.WriteLine(stderr);
    }
}

/// <summary>
/// The protocol of client programs: one line per request and per answer, words separated by spaces. <c>R key</c> is answered by <c>OK value</c> or <c>NIL</c>,
/// <c>W key value</c> by <c>OK</c>, and <c>C key expected value</c> by <c>OK</c> or <c>MISS value</c>. <c>NIL</c> stands for an absent value.
/// <c>D key</c> deletes, and <c>WRITE-AS id key value</c> is the only write of the client with that id. Both are answered by <c>OK</c>.
/// <c>T</c> has a transaction as <see cref="TransactionJson"/>, which <c>OK</c> repeats with what was read. Every request can also be answered by
/// <c>FAIL why</c> if it certainly did not happen, or <c>INFO why</c> if the outcome is unknown. <c>L</c> asks for the role of the node, and is answered by
/// <c>LEADER</c> or another role, with the term and the applied index if they are known, and then any of <c>snapshot=</c>,
/// <c>voters=</c> and <c>learners=</c>. <c>DIGEST</c> is answered by <c>OK applied hash</c>, and <c>CLOCK</c> by <c>OK time</c>.
/// <c>READ-LOCAL key</c> is answered like <c>R</c>, from the node's own state.
/// <see cref="OperationSyntax"/> has the requests of the other workloads. An answer may begin with <c>@node</c>, the node that gave it.
/// </summary>
internal static class ClientProgramProtocol
{
    public const string Role = "L", Digest = "DIGEST", Clock = "CLOCK", LocalRead = "READ-LOCAL";

    private const string Nothing = "NIL";

    /// <summary>The roles other than leader. Any other word may start an error message, whose code must not be read as a term.</summary>
    private static readonly string[] OtherRoles =
        ["FOLLOWER", "CANDIDATE", "PRECANDIDATE", "LEARNER", "NONVOTER", "OBSERVER", "STANDBY", "WITNESS"];

    /// <exception cref="ArgumentException">The protocol has no such operation, so the workload does not fit.</exception>
    public static string Request(Operation operation) => operation switch
    {
        { F: Functions.Read } => $"R {operation.Key}",
        { IsDelete: true } => $"D {operation.Key}",
        { F: Functions.Write, ClientId: { } id } => $"WRITE-AS {id} {operation.Key} {ValueText.Scalar(operation.Value)}",
        { F: Functions.Write } => $"W {operation.Key} {ValueText.Scalar(operation.Value)}",
        { F: Functions.Cas, Value: Value.Items { Content: [var expected, var next] } } =>
            $"C {operation.Key} {(expected is Value.Nil ? Nothing : ValueText.Scalar(expected))} {ValueText.Scalar(next)}",
        { F: Functions.Txn } => $"T {TransactionJson.Of(operation.Value)}",
        _ => throw new ArgumentException($"the line protocol has no operation {operation}"),
    };

    public static string Request(Operation operation, OperationSyntax syntax) =>
        string.Join(' ', syntax.ArgumentsOf(operation).Select(each => each.Text).Prepend(operation.Key).Prepend(syntax.Verb)
            .Where(word => word != ""));

    /// <summary>Parses the answer to <see cref="Role"/>. Null if it is invalid.</summary>
    /// <param name="monitor">Records whether the numbers in the answer could be parsed.</param>
    public static NodeStatus? Status(string node, string line, DescriptionMonitor? monitor = null)
    {
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var role = words.FirstOrDefault("").Replace("-", "").Replace("_", "").ToUpperInvariant();
        var isLeader = role == "LEADER";
        if (!isLeader && !OtherRoles.Contains(role))
            return null;
        var named = words.Select(word => word.Split('=', 2)).Where(pair => pair.Length == 2).ToLookup(pair => pair[0], pair => pair[1]);
        words = [.. words.TakeWhile(word => word.Split('=') is not ["snapshot" or "voters" or "learners", _, ..])];
        var (term, _) = Number(1, $"the term of {Role}");
        var (applied, whyNoApplied) = Number(2, $"the applied index of {Role}");
        return new NodeStatus(node, Math.Max(0, term ?? 0), isLeader, applied ?? 1, applied ?? long.MaxValue)
        {
            WhyNoApplied = whyNoApplied,
            SnapshotIndex = ReportedNumber.Parse(named["snapshot"].FirstOrDefault()),
            VotersText = named["voters"].FirstOrDefault(),
            LearnersText = named["learners"].FirstOrDefault(),
        };

        (long? Value, string? WhyNone) Number(int index, string field)
        {
            var number = ReportedNumber.Parse(words.ElementAtOrDefault(index));
            return (number, monitor?.Record(field, node, number is not null, isLeader && index < words.Length, () => line));
        }
    }

    public static bool IsError(string line) => WordsOf(line) is ["FAIL" or "INFO", ..];

    /// <summary>What follows <c>OK</c> in an answer; null for any other answer.</summary>
    public static string? ResultOf(string? line) => WordsOf(line ?? "") is ["OK", .. var rest] ? string.Concat(rest).Trim() : null;

    /// <summary>Parses an answer. An invalid answer leaves the outcome unknown.</summary>
    /// <param name="syntax">Null for the operations of registers and transactions.</param>
    public static Completion Completion(Operation operation, string line, OperationSyntax? syntax = null) => WordsOf(line) switch
    {
        ["FAIL", .. var why] => new Completion.Fail(why is [var words] ? words : "failed"),
        ["INFO", .. var why] => OperationSyntax.Unclear(operation, why is [var words] ? words : "unknown"),
        var words => (syntax is null ? RegisterResult(operation, words) : Result(operation, words, syntax))
            ?? Invalid(operation, line, isSuccess: words[0] == "OK"),
    };

    private static Completion Invalid(Operation operation, string line, bool isSuccess)
    {
        var why = $"the client program answered '{line}', which is not valid in the protocol";
        return isSuccess ? OperationSyntax.Unreadable(operation, why) : OperationSyntax.ClientFailed(operation, why);
    }

    private static string[] WordsOf(string line) => line.Trim().Split(' ', 2);

    private static Completion? RegisterResult(Operation operation, string[] words) => (operation.F, words) switch
    {
        (Functions.Read, ["OK", var value]) => new Completion.Ok(Read(value)),
        (Functions.Read, [Nothing]) => new Completion.Ok(Value.Absent),
        (Functions.Write or Functions.Cas, ["OK"]) => new Completion.Ok(operation.Value),
        (Functions.Write, [Nothing]) when operation.IsDelete => new Completion.Ok(Value.Absent),
        (Functions.Cas, ["MISS", var value]) => new Completion.Fail(HistoryEvent.CasMiss, Read(value)),
        (Functions.Cas, ["MISS"]) => new Completion.Fail(HistoryEvent.CasMiss),
        (Functions.Txn, ["OK", var answer]) when TransactionJson.Read(answer, operation.Value) is { } result => new Completion.Ok(result),
        _ => null,
    };

    /// <summary>
    /// Parses a workload-specific result. A bare <c>OK</c> is not an empty result, because a program that forgot to print the value would
    /// then look like data loss.
    /// </summary>
    private static Completion? Result(Operation operation, string[] words, OperationSyntax syntax) => words switch
    {
        ["OK", var text] when text != Nothing && syntax.Parse(operation, text) is { } result => new Completion.Ok(result),
        ["OK"] when !syntax.MayBeAbsent && syntax.Parse(operation, null) is { } result => new Completion.Ok(result),
        [Nothing] or ["OK", Nothing] when syntax.MayBeAbsent => new Completion.Ok(syntax.Parse(operation, null)!),
        ["COMPACTED", var oldest] when operation.F == Functions.Watch => OperationSyntax.Compacted(oldest),
        _ => null,
    };

    private static Value Read(string text) => text == Nothing ? Value.Absent : ValueText.Read(text, ValueShape.Scalar);
}
