namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The episodes that have neither passed nor failed, and the queue of their repeats.</summary>
internal sealed class InconclusiveEpisodes
{
    /// <summary>How often an inconclusive episode is repeated. A repeat in which its fault is not triggered decides nothing.</summary>
    private const int MaxRepeats = 4;

    private readonly Dictionary<string, (string Trial, int Repeats)> _open = [];
    private readonly Queue<Episode> _repeats = new();
    private bool _hasStayedInconclusive;

    /// <summary>The latest trial of each.</summary>
    public IEnumerable<string> Trials => _open.Values.Select(each => each.Trial);

    /// <summary>Repeats the episodes that were inconclusive when the search was interrupted, so that a pass can resolve them.</summary>
    public void RepeatFirst(IEnumerable<string> inconclusive)
    {
        foreach (var text in inconclusive.Where(text => Episode.WhyInvalid(text) is null && _open.TryAdd(text, ("", Repeats: 1))))
            _repeats.Enqueue(Episode.Parse(text));
    }

    public bool Contains(Episode episode) => _open.ContainsKey($"{episode}");

    public void Add(Episode episode, string trial) => _open[$"{episode}"] = (trial, _open.GetValueOrDefault($"{episode}").Repeats);

    public void Resolve(Episode episode) => _open.Remove($"{episode}");

    public Episode? TakeRepeat() => _repeats.TryDequeue(out var episode) ? episode : null;

    /// <summary>Queues an episode if it is still open. Once one has stayed inconclusive, no repeat can change the verdict.</summary>
    public void PlanRepeat(Episode episode)
    {
        if (!_open.TryGetValue($"{episode}", out var open))
            return;
        _hasStayedInconclusive |= open.Repeats >= MaxRepeats;
        if (_hasStayedInconclusive)
            return;
        _open[$"{episode}"] = open with { Repeats = open.Repeats + 1 };
        _repeats.Enqueue(episode);
    }
}
