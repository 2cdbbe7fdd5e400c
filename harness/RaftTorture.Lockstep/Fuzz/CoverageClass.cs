using System.Security.Cryptography;
using System.Text;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>
/// A class of faults at a class of steps, in one activity and starting state. The search covers every class before it repeats one.
/// </summary>
internal sealed class CoverageClass(string fault, string step, StartingState start, FaultAt[] instances)
{
    /// <summary>The steps of an activity vary a little, so a class whose fault was not triggered gets a second attempt.</summary>
    private const int MaxMisses = 2;

    /// <summary>Identifies it within its activity, as in <c>crash 3fa2c1</c>. The rest is hashed, because a trend has thousands.</summary>
    public string Key { get; } = $"{fault} {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{step}|{start}")), 0, 3)}";

    public string Fault => fault;

    public string Step => step;

    public StartingState Start => start;

    public IReadOnlyList<FaultAt> Instances => instances;

    /// <summary>How often it was planned, not counting episodes in which an earlier fault kept it from firing.</summary>
    public int Turns { get; set; }

    /// <summary>How often it was the first fault of an episode, and was not seen to take effect.</summary>
    public int Misses { get; set; }

    /// <summary>Whether it has ever failed to fire when it was not the first fault of an episode.</summary>
    public bool WasSkipped { get; set; }

    /// <summary>Whether one of its faults has hit, but a later fault or restart may have repaired the damage.</summary>
    public bool WasMasked { get; set; }

    /// <summary>Whether one of its faults took effect in an episode whose final checks could have shown the damage.</summary>
    public bool IsCovered { get; set; }

    /// <summary>How many validations ago it was covered; 0 if no earlier one has covered it.</summary>
    public int Age { get; private set; }

    /// <summary>Its <see cref="Turns"/>, and one more if the last validation has covered it.</summary>
    public int RecentTurns => Turns + (Age == 1 ? 1 : 0);

    public bool IsUntried => RecentTurns == 0;

    /// <summary>
    /// 1 if it was never tried, and less with each episode. An earlier validation counts as one episode, and fades with each later one.
    /// </summary>
    public double Novelty => Math.Pow((Age == 0 ? 1 : Age / (Age + 1.0)) / (1 + Turns), 2);

    /// <summary>Whether its faults do not fire, so that more time would hardly cover it.</summary>
    public bool IsUnreachable => !IsCovered && Misses >= MaxMisses;

    public ClassState State => IsCovered ? ClassState.Covered
        : IsUnreachable ? ClassState.NotTriggered
        : Age > 0 ? ClassState.Earlier
        : ClassState.Open;

    /// <summary>Returns the <see cref="FuzzFault.Class"/> of a <see cref="Key"/>. At a large message, the key names the fault.</summary>
    public static string FaultOf(string key)
    {
        var name = key.Split(' ')[0];
        return FuzzFault.Find(name)?.Class ?? name;
    }

    /// <summary>Takes over its age, and the state that it had if the search was interrupted.</summary>
    public void Restore(ActivityMemory memory)
    {
        Age = memory.Ages.GetValueOrDefault(Key);
        var state = memory.Classes.GetValueOrDefault(Key);
        (IsCovered, Misses) = (state == ClassState.Covered, state == ClassState.NotTriggered ? MaxMisses : 0);
        Turns = IsCovered ? 1 : Misses;
    }
}
