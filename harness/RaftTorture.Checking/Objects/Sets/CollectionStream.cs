using RaftTorture.Checking.Streaming;

namespace RaftTorture.Checking.Objects.Sets;

/// <summary>
/// Checks one grow-only collection with unique elements during a run. Every read must contain all elements acknowledged before it started,
/// and none that was never added. It must also be consistent with every other read, and must not contain an element added after an
/// acknowledged one that it lacks.
/// </summary>
/// <param name="addition">The function that adds an element.</param>
/// <param name="order">How this kind of collection grows.</param>
internal sealed class CollectionStream(string addition, IGrowthOrder order) : IStreamedObject
{
    // Only for lookup, never enumerated.
    private readonly Dictionary<Value, StreamedElement> _elements = [];

    /// <summary>In order of acknowledgement.</summary>
    private readonly List<StreamedElement> _acknowledged = [];

    /// <summary>The completion and size of each read that was larger than all earlier ones.</summary>
    private readonly List<(long At, int Size)> _records = [];

    public string? WhyUnsupported { get; private set; }

    public int RetainedCount => _elements.Count + _acknowledged.Count + _records.Count;

    public EndCall Begin(HistoryEvent invocation, long at)
    {
        if (invocation.F == addition)
            return BeginAddition(invocation.Value, at);
        if (invocation.F != CollectionRead.F)
            WhyUnsupported ??= $"a collection with {addition} has no operation {invocation.F}";
        return (completion, end) => completion.Type == EventType.Ok ? Read(completion.Value, at, end) : null;
    }

    private EndCall BeginAddition(Value content, long call)
    {
        var element = new StreamedElement(content, call);
        if (!_elements.TryAdd(content, element))
            WhyUnsupported ??= $"{content} is added twice";
        return (completion, at) =>
        {
            if (completion.Type != EventType.Ok)
                return completion.Type == EventType.Fail ? Failed(element) : null;
            element.AcknowledgedAt = at;
            _acknowledged.Add(element);
            return null;
        };
    }

    private string? Failed(StreamedElement element)
    {
        if (element.IsSeen)
            return $"failed to add {element.Content.Shown()}, but that was read";
        _elements.Remove(element.Content);
        return null;
    }

    /// <summary>A read completed.</summary>
    /// <param name="call">Position of its invocation.</param>
    private string? Read(Value answer, long call, long at)
    {
        var read = new List<StreamedElement>();
        foreach (var content in CollectionRead.ElementsOf(answer).Span)
        {
            if (!_elements.TryGetValue(content, out var element))
                return $"shows {content}, which was never added";
            if (element.LastRead == at)
                return $"shows {content} twice, but it was added once";
            element.LastRead = at;
            read.Add(element);
        }

        if ((order.Admit(read, at) ?? WhyTooSmall(read, call, at)) is { } reason)
            return reason;
        foreach (var element in read)
            element.IsSeen = true;
        if (read.Count > _records.LastOrDefault().Size)
            _records.Add((at, read.Count));
        return null;
    }

    private string? WhyTooSmall(List<StreamedElement> read, long call, long at)
    {
        if (_records.FindLast(record => record.At < call) is var (_, size) && size > read.Count)
            return "shows less than another read had shown before it began";
        var after = read.Select(element => element.AddedFrom).Append(call).Max();
        var mustShow = read.Count(element => element.AcknowledgedAt < after);
        var lacking = AcknowledgedBefore(after) == mustShow ? null : _acknowledged.Find(element => element.LastRead != at);
        if (lacking is null)
            return null;
        return lacking.AcknowledgedAt < call
            ? $"lacks {lacking.Content}, which had been acknowledged before it began"
            : $"lacks {lacking.Content}, and shows what was added only after {lacking.Content} had been acknowledged";
    }

    private int AcknowledgedBefore(long time) => _acknowledged.CountBelow(time, element => element.AcknowledgedAt);
}

/// <summary>An element whose addition was invoked and has not failed.</summary>
internal sealed class StreamedElement(Value content, long addedFrom)
{
    public Value Content { get; } = content;

    /// <summary>Position of the invocation of its addition.</summary>
    public long AddedFrom { get; } = addedFrom;

    /// <summary>Position of the completion of its addition.</summary>
    public long AcknowledgedAt { get; set; } = long.MaxValue;

    public bool IsSeen { get; set; }

    /// <summary>The last read that returned it, as the position of its completion.</summary>
    public long LastRead { get; set; } = -1;
}
