using RaftTorture.Checking.Checkers;

namespace RaftTorture.Checking.Streaming;

/// <summary>Forwards each event to the object of its key. Shared by all streaming checkers.</summary>
/// <param name="create">Creates an object in its initial state.</param>
internal sealed class StreamingChecker(Func<IStreamedObject> create) : IStreamingChecker
{
    public const string VerdictName = "streaming";

    // Only for lookup, never enumerated where order matters.
    private readonly Dictionary<int, Open> _openByProcess = [];
    private readonly Dictionary<ObjectName, Followed> _objects = [];
    private Verdict? _violation;
    private long _position;
    private long _keyCount;
    private long _operationCount;
    private long _unsupportedCount;
    private string? _whyUnsupported;

    public string Name => VerdictName;

    /// <summary>The total number of records in memory, see <see cref="IStreamedObject.RetainedCount"/>.</summary>
    internal int RetainedCount => _openByProcess.Count + _objects.Values.Sum(followed => 1 + (followed.Object?.RetainedCount ?? 0));

    public Verdict? Observe(HistoryEvent e)
    {
        if (_violation is not null || e.Process.IsNemesis)
            return null;
        var at = _position++;
        if (e.Type == EventType.Invoke)
            Begin(e, at);
        else
            _violation = End(e, at);
        return _violation;
    }

    public void Retire(string? key)
    {
        if (!_objects.TryGetValue(new ObjectName(key), out var followed))
            return;
        followed.IsRetired = true;
        DropIfOver(new ObjectName(key), followed);
    }

    public Verdict Finish() => _violation ?? new Verdict(Name, Validity.Unknown, Summary())
    {
        Facts = [new("keys", $"{_keyCount}"), new("operations", $"{_operationCount}"), new("keys not followed", $"{_unsupportedCount}")],
    };

    private void Begin(HistoryEvent e, long at)
    {
        var name = new ObjectName(e.Key);
        if (!_objects.TryGetValue(name, out var followed))
        {
            _objects[name] = followed = new Followed(create());
            _keyCount++;
        }

        var call = followed.Object?.Begin(e, at);
        if (!_openByProcess.TryAdd(e.Process.Number, new Open(e, name, followed, call)))
            throw new HistoryFormatException(e.Index + 1, $"process {e.Process} invokes {e.F} before its {_openByProcess[e.Process.Number].Invocation.F} ended");
        followed.OpenCount++;
        _operationCount++;
        StopIfUnsupported(followed);
    }

    private Verdict? End(HistoryEvent e, long at)
    {
        if (!_openByProcess.Remove(e.Process.Number, out var open))
            throw new HistoryFormatException(e.Index + 1, $"process {e.Process} completes {e.F} without having invoked it");
        open.Followed.OpenCount--;
        var finding = open.Followed.Object is null ? null : open.End?.Invoke(e, at);
        DropIfOver(open.Name, open.Followed);
        return finding is null ? null : Invalid(finding, open, e);
    }

    private Verdict Invalid(string finding, Open open, HistoryEvent completion) =>
        new(Name, Validity.Invalid, $"{(open.Name.Key is { } key ? $"key {ShownValue.Cut(key)}" : SummaryParts.OnlyKey)}: "
            + $"the {completion.F} by process {completion.Process} {finding}")
        {
            Key = open.Name.Key,
            Evidence = [open.Invocation, completion],
        };

    /// <summary>Stops checking a key that can no longer be checked during the run, and records the first reason.</summary>
    private void StopIfUnsupported(Followed followed)
    {
        if (followed.Object?.WhyUnsupported is not { } reason)
            return;
        _whyUnsupported ??= reason;
        _unsupportedCount++;
        followed.Object = null;
    }

    private void DropIfOver(ObjectName name, Followed followed)
    {
        if (followed is { IsRetired: true, OpenCount: 0 })
            _objects.Remove(name);
    }

    private string Summary() => _unsupportedCount == 0
        ? "no violation was found during the run; the whole history is checked afterwards"
        : $"no violation was found during the run, but {_unsupportedCount} of {_keyCount} key(s) could not be checked, the first because {_whyUnsupported}";

    /// <summary>A key, or null for none.</summary>
    private readonly record struct ObjectName(string? Key);

    private sealed record Open(HistoryEvent Invocation, ObjectName Name, Followed Followed, EndCall? End);

    /// <summary>The state of a key. Object is null if the key can no longer be checked during the run.</summary>
    private sealed class Followed(IStreamedObject followed)
    {
        public IStreamedObject? Object { get; set; } = followed;

        public int OpenCount { get; set; }

        public bool IsRetired { get; set; }
    }
}

/// <summary>The state of a streaming check for one key.</summary>
internal interface IStreamedObject
{
    /// <summary>Why the key can no longer be checked during the run, as text after "because"; null if it can.</summary>
    string? WhyUnsupported { get; }

    /// <summary>The number of values, zones and open operations in memory.</summary>
    int RetainedCount { get; }

    /// <param name="at">Its position in the history.</param>
    EndCall Begin(HistoryEvent invocation, long at);
}

/// <summary>Completes an open operation.</summary>
/// <param name="at">The position of the completion in the history.</param>
/// <returns>The violation that it causes, as text after the operation; null if there is none.</returns>
internal delegate string? EndCall(HistoryEvent completion, long at);
