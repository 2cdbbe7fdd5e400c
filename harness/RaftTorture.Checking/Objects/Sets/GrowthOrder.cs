namespace RaftTorture.Checking.Objects.Sets;

/// <summary>The order of elements that follows from the reads. This is the only difference between lists and sets.</summary>
internal interface IGrowthOrder
{
    /// <summary>Processes a read whose elements are all different.</summary>
    /// <param name="read">The elements in the order of the result.</param>
    /// <param name="at">Position of the read's completion, which its elements have recorded.</param>
    /// <returns>What is impossible about the read, as text after "read"; null if nothing is.</returns>
    string? Admit(IReadOnlyList<StreamedElement> read, long at);
}

/// <summary>Lists show the order of their elements. Of two reads, one must be a prefix of the other.</summary>
internal sealed class PrefixOrder : IGrowthOrder
{
    private readonly List<StreamedElement> _longest = [];

    public string? Admit(IReadOnlyList<StreamedElement> read, long at)
    {
        long latestInvocation = -1;
        for (var i = 0; i < read.Count; i++)
        {
            if (i == _longest.Count)
                _longest.Add(read[i]);
            else if (_longest[i] != read[i])
                return $"shows {read[i].Content} where another read showed {_longest[i].Content}";
            if (read[i].AcknowledgedAt < latestInvocation)
                return $"shows {read[i].Content} after an element that was added only after {read[i].Content} had been acknowledged";
            latestInvocation = Math.Max(latestInvocation, read[i].AddedFrom);
        }

        return null;
    }
}

/// <summary>
/// Of two reads of a set, one must contain the other. All reads together therefore define a sequence of elements, and each read is a prefix
/// of it.
/// </summary>
internal sealed class SubsetOrder : IGrowthOrder
{
    /// <summary>All elements that were read. The order between the sizes of two reads is not determined yet.</summary>
    private readonly List<StreamedElement> _seen = [];
    private readonly SortedSet<int> _sizes = [0];

    public string? Admit(IReadOnlyList<StreamedElement> read, long at)
    {
        var smaller = _sizes.GetViewBetween(0, read.Count).Max;
        var larger = _sizes.GetViewBetween(read.Count, int.MaxValue).Min;
        var isLargest = larger < read.Count; // The view is empty then, and its minimum is 0.
        for (var i = 0; i < smaller; i++)
        {
            if (_seen[i].LastRead != at)
                return $"lacks {_seen[i].Content.Shown()}, although another read with no more elements contained it";
        }

        if (isLargest)
            _seen.AddRange(read.Where(element => !element.IsSeen));
        else if (!MoveUp(smaller, larger, read.Count, at))
            return "shows an element that a larger read lacked";
        _sizes.Add(read.Count);
        return null;
    }

    /// <summary>Sorts a part of the sequence so that the elements of the read come first.</summary>
    /// <returns>False if the read contains elements from after this part.</returns>
    private bool MoveUp(int from, int to, int size, long at)
    {
        var part = _seen.GetRange(from, to - from);
        var shown = part.FindAll(element => element.LastRead == at);
        _seen.RemoveRange(from, to - from);
        _seen.InsertRange(from, [.. shown, .. part.Where(element => element.LastRead != at)]);
        return from + shown.Count == size;
    }
}
