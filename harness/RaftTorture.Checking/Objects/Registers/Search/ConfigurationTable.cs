using System.Numerics;

namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>A configuration of <see cref="BitmaskSearch"/>.</summary>
internal readonly record struct Configuration(int Due, int State, ulong Placed, ulong MayHide, ulong Used)
{
    /// <summary>
    /// Whether every order that completes another configuration completes this one too: it has used no more unknown operations, and may hide
    /// the same writes.
    /// </summary>
    public bool Dominates(Configuration other) => IsLike(other) && (Used & ~other.Used) == 0 && (other.MayHide & ~MayHide) == 0;

    private bool IsLike(Configuration other) => Due == other.Due && State == other.State && Placed == other.Placed;
}

/// <summary>Configurations that need not be explored again, in an open-addressing hash table.</summary>
/// <param name="tables">Supplies the initial slots, and receives the larger ones when the table grows.</param>
internal sealed class ConfigurationTable(SearchBudget budget, BitmaskTables tables)
{
    private const int BytesPerSlot = 32;
    private const int MostNeighbours = 32;
    private const ulong Multiplier = 0x9E3779B97F4A7C15;

    /// <summary>A bit that marks a slot as in use. Event numbers never reach it.</summary>
    private const int Taken = 1 << 31;

    private Configuration[] _slots = tables.FreeSlots();
    private int _count;

    /// <summary>Whether the table has a configuration that dominates this one.</summary>
    public bool Covers(Configuration configuration) => _slots[Find(Marked(configuration))].Due != 0;

    /// <returns>False if one that dominates it is already there, or if there is no memory, which the budget records.</returns>
    public bool TryAdd(Configuration configuration) => (2 * _count < _slots.Length || TryGrow()) && TryPut(Marked(configuration));

    private static Configuration Marked(Configuration configuration) => configuration with { Due = configuration.Due | Taken };

    private bool TryPut(Configuration marked)
    {
        var at = Find(marked);
        if (_slots[at].Due != 0)
            return false;
        _slots[at] = marked;
        _count++;
        return true;
    }

    /// <returns>
    /// The slot of a configuration that dominates this one, or a free slot. Configurations that can dominate each other hash to
    /// neighbouring slots. Only the first few neighbours are compared; beyond them, only equal configurations are found.
    /// </returns>
    private int Find(Configuration marked)
    {
        // Multiplicative hashing, as in VisitedConfigurations.
        var hash = (((((ulong)(uint)marked.Due << 32) | (uint)marked.State) * Multiplier) ^ marked.Placed) * Multiplier;
        var at = (int)(hash >> 33) & (_slots.Length - 1);
        for (var seen = 1; _slots[at].Due != 0 && !_slots[at].Dominates(marked); seen++)
        {
            if (seen == MostNeighbours)
                at = (int)(((hash ^ marked.MayHide ^ BitOperations.RotateLeft(marked.Used, 32)) * Multiplier) >> 33);
            at = (at + 1) & (_slots.Length - 1);
        }

        return at;
    }

    private bool TryGrow()
    {
        var old = _slots;
        if (!budget.TryTake(2L * BytesPerSlot * old.Length))
            return false;
        (_slots, _count) = (new Configuration[2 * old.Length], 0);
        tables.Slots = _slots;
        foreach (var marked in old)
        {
            if (marked.Due != 0)
                TryPut(marked);
        }

        return true;
    }
}

/// <summary>
/// The tables of a <see cref="BitmaskSearch"/>. An explanation runs dozens of short searches in sequence, and they are faster if each
/// reuses the previous one's tables.
/// </summary>
internal sealed class BitmaskTables
{
    private const int FirstFrames = 8;
    private const int FirstMoves = 32;
    private const int FirstSlots = 32;

    /// <summary>
    /// A larger table is replaced instead of reused, because clearing it would take longer than starting with a small one.
    /// </summary>
    private const int MostSlots = 1_024;

    /// <summary>The configurations on the path.</summary>
    public BitmaskSearch.Frame[] Frames { get; set; } = new BitmaskSearch.Frame[FirstFrames];

    /// <summary>The untried moves of the configurations on the path.</summary>
    public (int Worth, int Move)[] Moves { get; set; } = new (int, int)[FirstMoves];

    /// <summary>The latest slots of a <see cref="ConfigurationTable"/>.</summary>
    public Configuration[] Slots { get; set; } = [];

    /// <returns>Empty slots for a new table.</returns>
    public Configuration[] FreeSlots()
    {
        if (Slots.Length is 0 or > MostSlots)
            Slots = new Configuration[FirstSlots];
        else
            Array.Clear(Slots);
        return Slots;
    }
}
