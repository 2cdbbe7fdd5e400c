namespace RaftTorture.Checking.Formats.Edn;

/// <summary>The part of an EDN text that is in memory. It begins between two forms and may end anywhere.</summary>
internal sealed class EdnWindow(Stream stream, int usualBytes) : TextWindow(stream, usualBytes)
{
    private readonly RecentForms _recent = new();

    /// <summary>Reads more of the file, and moves to the next form or closing bracket.</summary>
    /// <returns>False at the end of the file.</returns>
    /// <exception cref="HistoryFormatException">A form is too long, a discarded one is not valid, or the compression is damaged.</exception>
    public bool MoveToForm()
    {
        // Keep reading while the window cannot contain the end of the next map, because parsing it would be wasted.
        do
            Fill();
        while (!TrySkipBlanks() || (!IsLast && Text[0] == '{' && !Text.Contains((byte)'}')));
        return !Text.IsEmpty;
    }

    /// <returns>False if the blanks may continue beyond the window.</returns>
    private bool TrySkipBlanks()
    {
        var parser = new EdnParser(Text, Line, _recent);
        try
        {
            parser.MoveToForm();
        }
        catch (HistoryFormatException) when (parser.IsCutOff && !IsLast)
        {
            return false;
        }

        if (!IsLast && "#_"u8.StartsWith(parser.Rest))
            return false;
        Skip(Text.Length - parser.Rest.Length);
        return true;
    }
}
