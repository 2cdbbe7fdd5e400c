using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.LinkProbes;

/// <summary>The results of sent datagrams.</summary>
/// <param name="DelaysMs">Latencies, milliseconds, in the order of arrival. Of duplicates only the first counts.</param>
/// <param name="Duplicated">Duplicates that arrived.</param>
/// <param name="Reordered">Datagrams that arrived after a later one.</param>
/// <param name="Corrupt">Datagrams that arrived with changed content.</param>
/// <param name="SpanMs">The time from the first arrival to the last, milliseconds.</param>
internal sealed record Arrivals(int Sent, ImmutableArray<double> DelaysMs, int Duplicated, int Reordered, int Corrupt, double SpanMs)
{
    public int Received => DelaysMs.Length;

    /// <summary>Datagrams that never arrived, neither correct nor changed.</summary>
    public int Lost => Math.Max(0, Sent - Received - Corrupt);

    public double LeastMs => DelaysMs.DefaultIfEmpty().Min();

    public double MedianMs => Received == 0 ? 0 : DelaysMs.Order().ElementAt(Received / 2);

    public double MostMs => DelaysMs.DefaultIfEmpty().Max();

    public static Arrivals Sum(IEnumerable<Arrivals> links)
    {
        Arrivals[] all = [.. links];
        return new Arrivals(
            all.Sum(each => each.Sent),
            [.. all.SelectMany(each => each.DelaysMs)],
            all.Sum(each => each.Duplicated),
            all.Sum(each => each.Reordered),
            all.Sum(each => each.Corrupt),
            all.Select(each => each.SpanMs).DefaultIfEmpty().Max());
    }

    /// <summary>Such as <c>398 of 400 arrived after 0.1-0.9 ms (median 0.2), 2 lost</c>.</summary>
    public override string ToString() =>
        (Received == 0 ? $"none of {Sent} arrived" : $"{Received} of {Sent} arrived after {LeastMs:0.0}-{MostMs:0.0} ms (median {MedianMs:0.0})")
        + Part(Lost, "lost") + Part(Duplicated, "doubled") + Part(Reordered, "overtaken") + Part(Corrupt, "corrupt");

    private string Part(int count, string fate) => count > 0 ? $", {count} {fate} ({100.0 * count / Sent:0.#} %)" : "";
}

/// <summary>Counts the datagrams that arrive over one link.</summary>
internal sealed class LinkTally(Link link)
{
    private readonly List<double> _delaysMs = [];
    private readonly HashSet<int> _known = [];
    private int _highest = -1;
    private int _duplicated;
    private int _reordered;
    private int _corrupt;
    private long _firstAt;
    private long _lastAt;

    public Link Link => link;

    public int Sent { get; set; }

    public int Received => _delaysMs.Count;

    /// <param name="datagram">Null if its content has changed.</param>
    /// <param name="at">The arrival time, on the same clock as the time of sending.</param>
    public void Arrived(Datagram? datagram, long at)
    {
        if (datagram is not { } whole)
            _corrupt++;
        else if (_known.Add(whole.Number))
            First(whole, at);
        else
            _duplicated++;
    }

    public LinkSeen Seen => new(
        link, new Arrivals(Sent, [.. _delaysMs], _duplicated, _reordered, _corrupt, Stopwatch.GetElapsedTime(_firstAt, _lastAt).TotalMilliseconds));

    private void First(Datagram datagram, long at)
    {
        _delaysMs.Add(Math.Round(Stopwatch.GetElapsedTime(datagram.SentAt, at).TotalMilliseconds, 3));
        if (datagram.Number < _highest)
            _reordered++;
        _highest = Math.Max(_highest, datagram.Number);
        _firstAt = _firstAt == 0 ? at : _firstAt;
        _lastAt = at;
    }
}
