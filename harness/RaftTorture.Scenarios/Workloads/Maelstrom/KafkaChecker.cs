using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Scenarios.Workloads.Maelstrom;

/// <summary>Checks that each log has one order, which consumers see without gaps, and that all acknowledged messages are polled.</summary>
/// <remarks>
/// Maelstrom records a send as <c>[[:send key message]]</c> and <c>[[:send key [offset message]]]</c>, and a poll as <c>[[:poll]]</c> and
/// <c>[[:poll {key [[offset message] ...]}]]</c>. Its <c>crash</c> only replaces a client. In the workload <c>log</c> a poll names
/// one log and its first offset, and returns <c>[[offset message] ...]</c>.
/// </remarks>
internal sealed class KafkaChecker(string name = KafkaWorkload.Name)
    : MaelstromChecker(name, Functions.Send, Functions.Poll, Functions.Assign, "crash")
{
    protected override bool HasKeys => true;

    protected override Verdict Check(IReadOnlyList<Call> calls, CheckLimits limits)
    {
        calls = [.. calls.Select(Normalize)];
        var answers = calls.Where(call => call.IsOk).Select(call => new Answer(call, [.. MessagesOf(call)])).ToList();
        var logs = new SortedDictionary<string, Log>(StringComparer.Ordinal);
        foreach (var send in calls.Where(call => call.F == Functions.Send))
        {
            if (!LogOf(send.Key!).TryAdd(send))
                return Unknown($"{send.Argument} was sent to log {send.Key} twice, but this check needs unique messages");
        }

        (string Why, Call[] Calls)? misplaced = null;
        var offsets = new HashSet<(string Key, long Offset)>();
        foreach (var (call, messages) in answers)
        {
            foreach (var (key, offset, message) in messages)
            {
                if (LogOf(key).Place(offset, message, call) is { } wrong && offsets.Add((key, offset)))
                    misplaced ??= wrong;
            }
        }

        if (misplaced is var (why, evidence))
            return Invalid(offsets.Count == 1 ? why : $"{offsets.Count:N0} offsets have wrong messages; the first: {why}", evidence);
        return Lost(logs) ?? Skipped(answers, logs) ?? Unseen(calls, answers, logs)
            ?? Valid($"all {logs.Values.Sum(log => log.Polled.Count):N0} messages were polled in the order of their logs");

        Log LogOf(string key) => logs.TryGetValue(key, out var log) ? log : logs[key] = new Log(key);
    }

    /// <summary>Gives a call that Maelstrom recorded the form that <see cref="KafkaWorkload"/> describes.</summary>
    private static Call Normalize(Call call) => call switch
    {
        { F: Functions.Send, Key: null } => ArgumentsOf(call.Invocation) is [(Value.Text or Value.Number) and var key, var message]
            ? call with
            {
                Invocation = call.Invocation with { Key = $"{key}", Value = message },
                Completion = call.IsOk && ArgumentsOf(call.Completion!) is [var same, var result] && same == key
                    ? call.Completion! with { Key = $"{key}", Value = result }
                    : call.Completion,
            }
            : throw Unreadable(call.Invocation, "a key and a message"),
        { F: Functions.Poll, IsOk: true, Key: { } key, Argument: Value.Number } =>
            call with { Completion = call.Completion! with { Value = Value.Of([Value.Of([Value.Of(key), call.Result])]) } },
        { F: Functions.Poll, IsOk: true } when ArgumentsOf(call.Completion!) is [var logs] && ArgumentsOf(call.Invocation) is not null =>
            call with { Completion = call.Completion! with { Value = logs } },
        _ => call,
    };

    /// <summary>The arguments in a value such as <c>[[:send key message]]</c>; null if the event has another value.</summary>
    private static Value[]? ArgumentsOf(HistoryEvent e) =>
        e.Value is Value.Items { Content: [Value.Items { Content: [Value.Text f, .. var arguments] }] } && f.Content.TrimStart(':') == e.F
            ? [.. arguments]
            : null;

    /// <summary>The messages that a successful call sent or polled. Null is an empty list.</summary>
    private static IEnumerable<Message> MessagesOf(Call call)
    {
        return call.F switch
        {
            Functions.Send => MessageIn(call.Key!, call.Result) is var sent && sent.Content == call.Argument ? [sent] : throw Refuse(),
            Functions.Poll => ItemsOf(call.Result).SelectMany(log =>
                log is Value.Items { Content: [(Value.Text or Value.Number) and var key, var messages] }
                    ? ItemsOf(messages).Select(message => MessageIn($"{key}", message))
                    : throw Refuse()),
            _ => [],
        };

        IEnumerable<Value> ItemsOf(Value list) => list is Value.Items items ? items.Content : list is Value.Nil ? [] : throw Refuse();

        Message MessageIn(string key, Value pair) =>
            pair is Value.Items { Content: [Value.Number offset, var content] } ? new(key, offset.Content, content) : throw Refuse();

        HistoryFormatException Refuse() =>
            Unreadable(call.Completion!, call.F == Functions.Send ? "an offset and its message" : "keys with lists of [offset message]");
    }

    /// <summary>An acknowledged message is lost if nobody polled it, and somebody polled a later one.</summary>
    private Verdict? Lost(SortedDictionary<string, Log> logs)
    {
        foreach (var (key, log) in logs.Where(log => log.Value.Polled.Count > 0))
        {
            var (lastOffset, later) = log.Polled.MaxBy(polled => polled.Key);
            if (log.Unseen().FirstOrDefault() is (var offset, { } send) && offset < lastOffset)
            {
                var count = log.Unseen().Count(each => each.Offset < lastOffset);
                var total = count == 1 ? "" : $"{count:N0} acknowledged messages, first ";
                var lost = $"log {key} lost {total}{send.Argument}: process {send.Process} sent it to offset {offset}";
                return Invalid($"{lost}, and nobody polled it, although process {later.Process} polled later messages", send, later);
            }
        }

        return null;
    }

    /// <summary>Each process sends and polls a log in ascending order. Between two assignments it leaves out no message.</summary>
    private Verdict? Skipped(List<Answer> answers, SortedDictionary<string, Log> logs)
    {
        var last = new Dictionary<(ProcessId Process, string F, string Key), (long Offset, Call Call)>();
        var assignedAt = new Dictionary<ProcessId, int>();
        foreach (var (call, messages) in answers)
        {
            if (call.F == Functions.Assign)
                assignedAt[call.Process] = call.InvokedAt;
            if (call is { F: Functions.Poll, Key: { } polled, Argument: Value.Number from })
                last[(call.Process, call.F, polled)] = (from.Content - 1, call);
            var since = call.F == Functions.Poll ? assignedAt.GetValueOrDefault(call.Process, -1) : -1;
            foreach (var (key, offset, _) in messages)
            {
                if (last.TryGetValue((call.Process, call.F, key), out var before) && before.Call.InvokedAt > since
                    && WhyNotNext(logs[key], before.Offset, offset, call) is { } why)
                {
                    return Invalid($"process {call.Process} {why}", before.Call, call);
                }

                last[(call.Process, call.F, key)] = (offset, call);
            }
        }

        return null;
    }

    private static string? WhyNotNext(Log log, long before, long offset, Call call) =>
        offset <= before ? $"got offset {offset} of log {log.Key} from a {call.F} after offset {before}"
        : call.F == Functions.Poll && log.Between(before, offset) is { } skipped
            ? $"polled offset {offset} of log {log.Key} after offset {before}, and skipped {skipped}, where there is a message"
        : null;

    /// <summary>
    /// Acknowledged messages that nobody polled are Jepsen's <c>:unseen</c>. A log need not deliver at once, so they are a violation only
    /// if a client that was assigned their log still polled nothing after the pause.
    /// </summary>
    private Verdict? Unseen(IReadOnlyList<Call> calls, List<Answer> answers, SortedDictionary<string, Log> logs)
    {
        var isNothingPolled = logs.Values.All(log => log.Polled.Count == 0);
        Call[] unseen = [.. logs.Values.SelectMany(log => log.Unseen()).Select(each => each.Send).OrderBy(send => send.InvokedAt)];
        if (unseen is [var first, ..])
        {
            var count = $"{unseen.Length:N0} of {answers.Count(answer => answer.Call.F == Functions.Send):N0}";
            var summary = $"{count} acknowledged messages were never polled; the first is {first.Argument} in log {first.Key}";
            if (EmptyFinalPoll(answers, first, calls.Last(call => call.F == Functions.Send)) is { } poll)
                return Invalid(summary, first, poll);
            if (!isNothingPolled)
                return Unknown($"{summary}, and no final poll shows whether it is lost");
        }

        return isNothingPolled ? Unknown("no message was polled, so nothing is known about the logs") : null;
    }

    private static Call? EmptyFinalPoll(List<Answer> answers, Call send, Call lastSend)
    {
        var (key, offset) = (send.Key!, MessagesOf(send).Single().Offset);
        var isAssigned = new Dictionary<ProcessId, bool>();
        foreach (var (call, messages) in answers.Where(answer => IsAfterPause(answer.Call, lastSend)))
        {
            if (call.F == Functions.Assign)
            {
                isAssigned[call.Process] = call.Argument == KafkaWorkload.FromTheBeginning
                    || (call.Argument is Value.Items keys && keys.Content.Any(each => $"{each}" == key));
            }
            else if (call.F == Functions.Poll && messages.Length == 0 && (call.Argument is Value.Number from
                ? call.Key == key && from.Content <= offset
                : isAssigned.GetValueOrDefault(call.Process)))
            {
                return call;
            }
        }

        return null;
    }

    private readonly record struct Message(string Key, long Offset, Value Content);

    private sealed record Answer(Call Call, Message[] Messages);

    /// <summary>What is known of one log.</summary>
    private sealed class Log(string key)
    {
        private readonly SortedDictionary<long, (Value Message, Call Call)> _at = [];
        private readonly SortedSet<long> _offsets = [];
        private readonly Dictionary<Value, (long Offset, Call Call)> _offsetOf = [];
        private readonly Dictionary<Value, Call> _sends = [];

        public string Key => key;

        /// <summary>The offsets that were polled, each with the first poll of it.</summary>
        public Dictionary<long, Call> Polled { get; } = [];

        /// <returns>False if the same message was sent before.</returns>
        public bool TryAdd(Call send) => _sends.TryAdd(send.Argument, send);

        /// <returns>Why the message cannot be there; null if it can.</returns>
        public (string Why, Call[] Calls)? Place(long offset, Value message, Call call)
        {
            if (!_sends.TryGetValue(message, out var send))
                return ($"{Polling()}, which nobody sent", [call]);
            if (send.Outcome == EventType.Fail)
                return ($"{Polling()}, although process {send.Process} had failed to send it", [send, call]);
            if (_at.TryGetValue(offset, out var other) && other.Message != message)
                return Conflict($"offset {offset} of log {key} has {other.Message}", other.Call, $"{message}");
            if (_offsetOf.TryGetValue(message, out var place) && place.Offset != offset)
                return Conflict($"message {message} of log {key} has offset {place.Offset}", place.Call, $"{offset}");
            (_at[offset], _offsetOf[message]) = ((message, call), (offset, call));
            _offsets.Add(offset);
            if (call.F == Functions.Poll)
                Polled.TryAdd(offset, call);
            return null;

            string Polling() => $"process {call.Process} polled {message} from log {key}";

            (string, Call[]) Conflict(string first, Call earlier, string second) =>
                ($"{first} in {Describe(earlier)}, and {second} in {Describe(call)}", [earlier, call]);

            static string Describe(Call each) => $"a {each.F} of process {each.Process}";
        }

        /// <summary>The acknowledged messages that were never polled, by offset.</summary>
        public IEnumerable<(long Offset, Call Send)> Unseen() =>
            _at.Where(each => !Polled.ContainsKey(each.Key)).Select(each => (each.Key, each.Value.Call));

        /// <summary>The first offset with a message between two others.</summary>
        public long? Between(long one, long other)
        {
            if (one + 1 == other)
                return null;
            var between = _offsets.GetViewBetween(one + 1, other - 1);
            return between.Min is var first && between.Contains(first) ? first : null;
        }
    }
}
