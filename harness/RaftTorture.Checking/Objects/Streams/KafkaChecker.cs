using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Streams;

/// <summary>Checks that each log has one order, which consumers see without gaps, and that all acknowledged messages are polled.</summary>
/// <remarks>
/// Maelstrom records a send as <c>[[:send key message]]</c> and <c>[[:send key [offset message]]]</c>, and a poll as <c>[[:poll]]</c> and
/// <c>[[:poll {key [[offset message] ...]}]]</c>. Its <c>crash</c> only replaces a client. In the workload <c>log</c> a poll names
/// one log and its first offset, and returns <c>[[offset message] ...]</c>.
/// </remarks>
/// <param name="finalSeconds">
/// A poll that begins at least this long after the last acknowledged send is final: it must find every message.
/// </param>
internal sealed class KafkaChecker(string name, double finalSeconds) : WorkloadChecker(name, Send, Poll, Assign, "crash")
{
    /// <summary>The argument of an assignment that begins at the first message of every log.</summary>
    public static readonly Value FromTheBeginning = Value.Of("from-the-beginning");

    private const string Send = "send", Poll = "poll", Assign = "assign";

    protected override bool HasKeys => true;

    protected override Verdict Check(IReadOnlyList<Call> calls, IReadOnlyList<HistoryEvent> history, Deadline deadline)
    {
        calls = deadline.Watch<Call>([.. calls.Select(Normalize)]);
        var answers = deadline.Watch<Answer>([.. calls.Where(call => call.IsOk).Select(call => new Answer(call, deadline))]);
        var logs = new SortedDictionary<string, Log>(StringComparer.Ordinal);
        foreach (var send in calls.Where(call => call.F == Send))
        {
            if (!LogOf(send.Key!).TryAdd(send))
                return Unknown($"{send.Argument.Shown()} was sent to log {send.Key} twice, but this check needs unique messages");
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
        return Lost(logs) ?? Skipped(answers, logs) ?? Unseen(answers, logs) ?? Stuck(calls, deadline)
            ?? Valid($"all {logs.Values.Sum(log => log.Polled.Count):N0} messages were polled in the order of their logs");

        Log LogOf(string key) => logs.TryGetValue(key, out var log) ? log : logs[key] = new Log(key);
    }

    /// <summary>Converts a call from Maelstrom's format to the one that a run records.</summary>
    private static Call Normalize(Call call) => call switch
    {
        { F: Send, Key: null } => ArgumentsOf(call.Invocation) is [(Value.Text or Value.Number) and var key, var message]
            ? call with
            {
                Invocation = call.Invocation with { Key = $"{key}", Value = message },
                Completion = call.IsOk && ArgumentsOf(call.Completion!) is [var same, var result] && same == key
                    ? call.Completion! with { Key = $"{key}", Value = result }
                    : call.Completion,
            }
            : throw Unreadable(call.Invocation, "a key and a message"),
        { F: Poll, IsOk: true, Key: { } key, Argument: Value.Number } =>
            call with { Completion = call.Completion! with { Value = Value.Of([Value.Of([Value.Of(key), call.Result])]) } },
        { F: Poll, IsOk: true } when ArgumentsOf(call.Completion!) is [var logs] && ArgumentsOf(call.Invocation) is not null =>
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
            Send => MessageIn(call.Key!, call.Result) is var sent && sent.Content == call.Argument ? [sent] : throw Refuse(),
            Poll => ItemsOf(call.Result).SelectMany(log =>
                log is Value.Items { Content: [(Value.Text or Value.Number) and var key, var messages] }
                    ? ItemsOf(messages).Select(message => MessageIn($"{key}", message))
                    : throw Refuse()),
            _ => [],
        };

        IEnumerable<Value> ItemsOf(Value list) => list is Value.Items items ? items.Content : list is Value.Nil ? [] : throw Refuse();

        Message MessageIn(string key, Value pair) =>
            pair is Value.Items { Content: [Value.Number offset, var content] } ? new(key, offset.Content, content) : throw Refuse();

        HistoryFormatException Refuse() =>
            Unreadable(call.Completion!, call.F == Send ? "an offset and its message" : "keys with lists of [offset message]");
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
                var lost = $"log {key} lost {total}{send.Argument.Shown()}: process {send.Process} sent it to offset {offset}";
                return Invalid($"{lost}, and nobody polled it, although process {later.Process} polled later messages", send, later);
            }
        }

        return null;
    }

    /// <summary>Checks that each process sends and polls a log in ascending order, and skips no message between two assignments.</summary>
    private Verdict? Skipped(IReadOnlyList<Answer> answers, SortedDictionary<string, Log> logs)
    {
        var last = new Dictionary<(ProcessId Process, string F, string Key), (long Offset, Call Call)>();
        var assignedAt = new Dictionary<ProcessId, int>();
        foreach (var (call, messages) in answers)
        {
            if (call.F == Assign)
                assignedAt[call.Process] = call.InvokedAt;
            if (call is { F: Poll, Key: { } polled, Argument: Value.Number from })
            {
                if (messages.Take(1).ToArray() is [var first] && WhyNotFirst(logs[polled], from.Content, first.Offset) is { } wrong)
                    return Invalid($"process {call.Process} polled log {polled} from offset {from}, and {wrong}", call);
                last.Remove((call.Process, call.F, polled));
            }

            var since = call.F == Poll ? assignedAt.GetValueOrDefault(call.Process, -1) : -1;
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

    private static string? WhyNotFirst(Log log, long from, long offset) =>
        offset < from ? $"got offset {offset}"
        : log.FirstBetween(from, offset) is { } skipped ? $"skipped {skipped}, where there is a message: it got offset {offset} first"
        : null;

    private static string? WhyNotNext(Log log, long before, long offset, Call call) =>
        offset <= before ? $"got offset {offset} of log {log.Key} from a {call.F} after offset {before}"
        : call.F == Poll && log.FirstBetween(before + 1, offset) is { } skipped
            ? $"polled offset {offset} of log {log.Key} after offset {before}, and skipped {skipped}, where there is a message"
        : null;

    /// <summary>
    /// Acknowledged messages that nobody polled are Jepsen's <c>:unseen</c>. A log need not deliver at once, so they are a violation only
    /// if a client that was assigned their log still polled nothing after the pause.
    /// </summary>
    private Verdict? Unseen(IReadOnlyList<Answer> answers, SortedDictionary<string, Log> logs)
    {
        var isNothingPolled = logs.Values.All(log => log.Polled.Count == 0);
        Call[] unseen = [.. logs.Values.SelectMany(log => log.Unseen()).Select(each => each.Send).OrderBy(send => send.InvokedAt)];
        if (unseen is [var first, ..])
        {
            var count = $"{unseen.Length:N0} of {answers.Count(answer => answer.Call.F == Send):N0}";
            var summary = $"{count} acknowledged messages were never polled; the first is {first.Argument.Shown()} in log {first.Key}";
            if (EmptyFinalPoll(answers, first) is { } poll)
                return Invalid(summary, first, poll);
            if (!isNothingPolled)
                return Unknown($"{summary}, and no final poll shows whether it is lost");
        }

        return isNothingPolled ? Unknown("no message was polled, so nothing is known about the logs") : null;
    }

    /// <summary>
    /// Finds a node whose readers never reached the end of a log. Only polls that name their offset show how far readers got.
    /// </summary>
    private Verdict? Stuck(IReadOnlyList<Call> calls, Deadline deadline)
    {
        foreach (var log in calls.Where(call => call.Key is not null).GroupBy(call => call.Key))
        {
            (Call, long)[] sends = [.. log.Where(call => call is { F: Send, IsOk: true }).Select(send => (send, LastOffset(send)!.Value))];
            StreamRead[] polls =
            [
                .. log.Where(call => call is { F: Poll, Argument: Value.Number })
                    .Select(poll => new StreamRead(poll, ((Value.Number)poll.Argument).Content, LastOffset(poll))),
            ];
            if (StreamReads.FindStuckNode(deadline.Watch(polls), deadline.Watch(sends), "offset") is { } sentence)
                return Unknown(sentence);
        }

        return null;

        long? LastOffset(Call call) => call.IsOk ? new Answer(call, deadline).Messages.Max(message => (long?)message.Offset) : null;
    }

    private Call? EmptyFinalPoll(IReadOnlyList<Answer> answers, Call send)
    {
        var lastSend = answers.Last(answer => answer.Call.F == Send).Call;
        var (key, offset) = (send.Key!, MessagesOf(send).Single().Offset);
        var isAssigned = new Dictionary<ProcessId, bool>();
        foreach (var (call, messages) in answers.Where(answer => IsLater(answer.Call, lastSend, finalSeconds)))
        {
            if (call.F == Assign)
            {
                isAssigned[call.Process] = call.Argument == FromTheBeginning
                    || (call.Argument is Value.Items keys && keys.Content.Any(each => $"{each}" == key));
            }
            else if (call.F == Poll && !messages.Any() && (call.Argument is Value.Number from
                ? call.Key == key && from.Content <= offset
                : isAssigned.GetValueOrDefault(call.Process)))
            {
                return call;
            }
        }

        return null;
    }

    private readonly record struct Message(string Key, long Offset, Value Content);

    /// <summary>
    /// A successful call. Its messages are parsed on each use, so that the messages of all polls are never in memory twice.
    /// </summary>
    private sealed class Answer(Call call, Deadline deadline)
    {
        public Call Call => call;

        public IEnumerable<Message> Messages => MessagesOf(call).Select(message =>
        {
            deadline.Tick();
            return message;
        });

        public void Deconstruct(out Call answered, out IEnumerable<Message> messages) => (answered, messages) = (Call, Messages);
    }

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
            if (send.InvokedAt > call.CompletedAt)
                return ($"{Polling()} before process {send.Process} began to send it", [call, send]);
            if (send.Outcome == EventType.Fail)
                return ($"{Polling()}, although process {send.Process} had failed to send it", [send, call]);
            if (_at.TryGetValue(offset, out var other) && other.Message != message)
                return Conflict($"offset {offset} of log {key} has {other.Message.Shown()}", other.Call, message.Shown());
            if (_offsetOf.TryGetValue(message, out var place) && place.Offset != offset)
                return Conflict($"message {message.Shown()} of log {key} has offset {place.Offset}", place.Call, $"{offset}");
            (_at[offset], _offsetOf[message]) = ((message, call), (offset, call));
            _offsets.Add(offset);
            if (call.F == Poll)
                Polled.TryAdd(offset, call);
            return null;

            string Polling() => $"process {call.Process} polled {message.Shown()} from log {key}";

            (string, Call[]) Conflict(string first, Call earlier, string second) =>
                ($"{first} in {Describe(earlier)}, and {second} in {Describe(call)}", [earlier, call]);

            static string Describe(Call each) => $"a {each.F} of process {each.Process}";
        }

        /// <summary>The acknowledged messages that were never polled, by offset.</summary>
        public IEnumerable<(long Offset, Call Send)> Unseen() =>
            _at.Where(each => !Polled.ContainsKey(each.Key)).Select(each => (each.Key, each.Value.Call));

        /// <summary>The first offset that has a message, from <paramref name="from"/> up to but excluding <paramref name="end"/>.</summary>
        public long? FirstBetween(long from, long end)
        {
            if (from == end)
                return null;
            var between = _offsets.GetViewBetween(from, end - 1);
            return between.Min is var first && between.Contains(first) ? first : null;
        }
    }
}
