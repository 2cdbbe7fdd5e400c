using System.Collections.Immutable;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>How a trial has failed.</summary>
/// <param name="Episodes">Those that it had begun. The last one has failed, unless that showed only when the cluster had ended.</param>
/// <param name="Symptom">Equal for two trials that fail in the same way.</param>
/// <param name="Cause">Equal for two failures that are one finding of the search.</param>
internal sealed record EpisodeFailure(ImmutableArray<Episode> Episodes, string Symptom, string Cause)
{
    /// <summary>Those of all its <see cref="TrialFailure"/>s.</summary>
    public ImmutableArray<string> Ids { get; init; } = [];
}

/// <summary>A failure that is being shrunk and repeated. Each attempt is a trial on a new cluster.</summary>
internal sealed class Finding
{
    /// <summary>How often the shortest episodes are run, to say how reliably they fail.</summary>
    private const int Repeats = 3;

    /// <summary>A longer list takes too much time to be repeated.</summary>
    private const int FewEpisodes = 4;

    /// <summary>After so many, no further episodes are left out. A failure that seldom repeats would keep a job from the search.</summary>
    private const int MaxAttempts = 18;

    private readonly Dictionary<string, (int Runs, int Failures)> _attempts = [];
    private readonly IEnumerator<ImmutableArray<Episode>> _candidates;

    public Finding(EpisodeFailure failure)
    {
        Failure = failure;
        Sightings.Add(failure.Episodes[^1]);
        _candidates = Candidates();
    }

    /// <summary>The shortest so far.</summary>
    public EpisodeFailure Failure { get; private set; }

    /// <summary>The episodes in which the search has met this cause.</summary>
    public List<Episode> Sightings { get; } = [];

    public int Attempts => _attempts.Values.Sum(each => each.Runs);

    /// <summary>How often the shortest episodes were run again, and how often they failed in the same way.</summary>
    public (int Runs, int Failures) Repeated => _attempts.GetValueOrDefault(KeyOf(Failure.Episodes));

    public bool IsRunning { get; private set; }

    public bool IsDone { get; private set; }

    /// <summary>The episodes of the next attempt. Only before <see cref="IsDone"/>.</summary>
    public ImmutableArray<Episode> BeginAttempt()
    {
        if (Attempts == 0)
            _candidates.MoveNext();
        IsRunning = true;
        return _candidates.Current;
    }

    /// <summary>Gives it no further attempt.</summary>
    public void Stop() => (IsRunning, IsDone) = (false, true);

    /// <param name="failure">Null if the attempt has passed.</param>
    /// <returns>Whether it has failed in the same way.</returns>
    public bool EndAttempt(EpisodeFailure? failure)
    {
        var isSame = failure?.Symptom == Failure.Symptom;
        Failure = isSame ? failure! : Failure;
        var key = KeyOf(isSame ? Failure.Episodes : _candidates.Current);
        var (runs, failures) = _attempts.GetValueOrDefault(key);
        _attempts[key] = (runs + 1, failures + (isSame ? 1 : 0));
        (IsRunning, IsDone) = (false, !_candidates.MoveNext());
        return isSame;
    }

    private static string KeyOf(ImmutableArray<Episode> episodes) => string.Join(';', episodes);

    /// <summary>Each candidate depends on what the attempts before it have shown.</summary>
    private IEnumerator<ImmutableArray<Episode>> Candidates()
    {
        // The last episode alone, twice because nodes draw their timeouts. Then with more and more of those before it.
        var all = Failure.Episodes;
        for (var attempt = 0; attempt == 0 || Repeated.Failures == 0; attempt++)
        {
            var length = Math.Min(1 << Math.Max(0, attempt - 1), all.Length);
            yield return all[^length..];
            if (length == all.Length && attempt > 0)
                break;
        }

        // Without each half of the earlier ones, without each quarter, and so on.
        for (var size = Failure.Episodes.Length / 2; size > 0 && Repeated.Failures > 0; size = size == 1 ? 0 : (size + 1) / 2)
        {
            for (var end = Failure.Episodes.Length - 1; end > 0 && Attempts < MaxAttempts; end -= size)
            {
                var start = Math.Max(0, end - size);
                if (end < Failure.Episodes.Length && end - start < Failure.Episodes.Length - 1)
                    yield return Failure.Episodes.RemoveRange(start, end - start);
            }
        }

        // A walk has many moves, so a third of them goes at once while that works.
        foreach (var size in new[] { Failure.Episodes[^1].Accidents.Length / 3, 1 }.Where(size => size > 0).Distinct())
        {
            for (var index = Failure.Episodes[^1].Accidents.Length - size; index >= 0 && Repeated.Failures > 0; index -= size)
            {
                if (Failure.Episodes is [.. var earlier, var last] && index + size <= last.Accidents.Length)
                    yield return [.. earlier, last with { Accidents = last.Accidents.RemoveRange(index, size) }];
            }
        }

        foreach (var setting in Failure.Episodes[^1].Start.Settings.Reverse().TakeWhile(_ => Repeated.Failures > 0))
        {
            if (Failure.Episodes is [.. var earlier, var last] && last.Start.Settings.Contains(setting))
                yield return [.. earlier, last with { Start = new(last.Start.Settings.Remove(setting)) }];
        }

        while (Repeated.Runs < Repeats && Failure.Episodes.Length <= FewEpisodes)
            yield return Failure.Episodes;
    }
}
