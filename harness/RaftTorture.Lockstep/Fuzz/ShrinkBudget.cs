namespace RaftTorture.Lockstep.Fuzz;

/// <summary>Divides the clusters' time between searching and shrinking, so that a few frequent bugs cannot use all of it.</summary>
/// <remarks>All times are shares of the time limit.</remarks>
internal sealed class ShrinkBudget
{
    /// <summary>The largest share of the time for shrinking a new failure, and for shrinking a probable duplicate.</summary>
    private const double ShareForNew = 0.5, ShareForDuplicates = 0.2;

    /// <summary>From this moment on, new failures come first, so that the report can give their triggers.</summary>
    private const double LastPhase = 0.8;

    private double _now, _searched, _shrunk;

    /// <summary>The number of clusters that are searching.</summary>
    public int Searching { get; set; }

    /// <summary>The number of clusters that are shrinking a failure.</summary>
    public int Shrinking { get; set; }

    /// <summary>The time that has passed, without the share that shrinking has taken of it.</summary>
    public double Searched => _shrunk > 0 ? _now * _searched / (_searched + _shrunk) : _now;

    /// <summary>Charges the time since the last call to the clusters that are running.</summary>
    public void AdvanceTo(double now)
    {
        var passed = Math.Max(0, now - _now);
        (_now, _searched, _shrunk) = (_now + passed, _searched + (Searching * passed), _shrunk + (Shrinking * passed));
    }

    /// <param name="isCostly">Whether node starts are costly. Each attempt needs a new cluster, so most wait for the last phase.</param>
    public bool Allows(bool mayBeDuplicate, bool isCostly = false) => (_now > LastPhase && !mayBeDuplicate)
        || _shrunk <= (mayBeDuplicate || isCostly ? ShareForDuplicates : ShareForNew) * (_searched + _shrunk);
}
