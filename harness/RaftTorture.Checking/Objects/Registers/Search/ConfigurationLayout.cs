using System.Numerics;

namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// Encodes a configuration in words: the state (and the event, for the cache of the depth-first search), the event up to which plain writes
/// may have been hidden, one bit for each open operation that is linearized, and for each class of unknown operations how many were used.
/// </summary>
/// <remarks>
/// An operation's bit is reused after it returns, so the size depends on concurrency and not on the length of the history. Unknown
/// operations never return, but those with the same effect are interchangeable, so a count is enough. The field for a count has one extra
/// bit for <see cref="UsesNoMore"/>.
/// </remarks>
internal sealed class ConfigurationLayout
{
    private const int BitsPerWord = 64;
    private const int StateWord = 0;
    private const int ReleasedWord = 1;
    private const int FirstSlotWord = 2;

    private readonly int _firstUsedWord;
    private readonly int[] _slot;
    private readonly int[] _fieldWord;
    private readonly int[] _fieldShift;
    private readonly ulong[] _fieldMask;
    private readonly ulong[] _guards;

    public ConfigurationLayout(SearchEvents events, UnknownClasses classes, Deadline deadline)
    {
        _slot = new int[events.Columns.Count];
        _firstUsedWord = FirstSlotWord + ((AssignSlots(events, deadline) + BitsPerWord - 1) / BitsPerWord);
        (_fieldWord, _fieldShift, _fieldMask) = (new int[classes.Count], new int[classes.Count], new ulong[classes.Count]);
        Words = AssignFields(classes);
        _guards = new ulong[Words];
        for (var c = 0; c < classes.Count; c++)
            _guards[_fieldWord[c]] |= (_fieldMask[c] + 1) << _fieldShift[c];
    }

    public int Words { get; }

    public static int State(ReadOnlySpan<ulong> configuration) => (int)(uint)configuration[StateWord];

    public static void SetState(Span<ulong> configuration, int state) => configuration[StateWord] = (uint)state;

    /// <summary>Distinguishes equal configurations at different events. The state is kept.</summary>
    public static void SetTime(Span<ulong> configuration, int time) => configuration[StateWord] = ((ulong)(uint)time << 32) | (uint)configuration[StateWord];

    /// <summary>Plain writes that were invoked before this event may have been hidden. See <see cref="PruningRules.Hiding"/>.</summary>
    public static int ReleasedBefore(ReadOnlySpan<ulong> configuration) => (int)configuration[ReleasedWord];

    public static void SetReleasedBefore(Span<ulong> configuration, int time) => configuration[ReleasedWord] = (ulong)time;

    /// <summary>Whether an open certain operation is linearized.</summary>
    public bool IsDone(ReadOnlySpan<ulong> configuration, int operation) =>
        (configuration[FirstSlotWord + (_slot[operation] / BitsPerWord)] >> (_slot[operation] % BitsPerWord) & 1) != 0;

    public void SetDone(Span<ulong> configuration, int operation) =>
        configuration[FirstSlotWord + (_slot[operation] / BitsPerWord)] |= 1UL << (_slot[operation] % BitsPerWord);

    /// <summary>Frees the bit of an operation that returned.</summary>
    public void Clear(Span<ulong> configuration, int operation) =>
        configuration[FirstSlotWord + (_slot[operation] / BitsPerWord)] &= ~(1UL << (_slot[operation] % BitsPerWord));

    /// <summary>The number of unknown operations of a class that were used.</summary>
    public int Used(ReadOnlySpan<ulong> configuration, int unknownClass) =>
        (int)(configuration[_fieldWord[unknownClass]] >> _fieldShift[unknownClass] & _fieldMask[unknownClass]);

    public void Use(Span<ulong> configuration, int unknownClass) => configuration[_fieldWord[unknownClass]] += 1UL << _fieldShift[unknownClass];

    /// <summary>Clears the count of a class that no longer matters.</summary>
    public void Forget(Span<ulong> configuration, int unknownClass) =>
        configuration[_fieldWord[unknownClass]] &= ~(_fieldMask[unknownClass] << _fieldShift[unknownClass]);

    /// <summary>
    /// Whether this configuration has used no more operations of any class than another. Compares all fields of a word with one subtraction
    /// that borrows from guard bits.
    /// </summary>
    public bool UsesNoMore(ReadOnlySpan<ulong> configuration, ReadOnlySpan<ulong> other)
    {
        for (var word = _firstUsedWord; word < Words; word++)
        {
            if ((((other[word] | _guards[word]) - configuration[word]) & _guards[word]) != _guards[word])
                return false;
        }

        return true;
    }

    private int AssignSlots(SearchEvents events, Deadline deadline)
    {
        var (free, count) = (new Stack<int>(), 0);
        for (var time = 0; time < events.Count; time++)
        {
            deadline.Tick();
            var (operation, isReturn) = events.At(time);
            if (isReturn)
                free.Push(_slot[operation]);
            else if (events.Columns.IsCertain(operation))
                _slot[operation] = free.TryPop(out var slot) ? slot : count++;
        }

        return count;
    }

    private int AssignFields(UnknownClasses classes)
    {
        var (word, shift) = (_firstUsedWord, 0);
        for (var c = 0; c < classes.Count; c++)
        {
            var width = BitOperations.Log2((uint)classes.Size(c)) + 1;
            if (shift + width + 1 > BitsPerWord)
                (word, shift) = (word + 1, 0);
            (_fieldWord[c], _fieldShift[c], _fieldMask[c]) = (word, shift, (1UL << width) - 1);
            shift += width + 1;
        }

        return shift == 0 ? word : word + 1;
    }
}
