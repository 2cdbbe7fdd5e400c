using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace RaftTorture.Mutants;

/// <summary>
/// A known bug: a replica in which exactly one rule, effect, disk or clock is wrong. It marks the class that has the bug, which derives
/// from <see cref="RaftRules"/> or <see cref="ReplicaRules"/>, or implements <see cref="IHooksMutant"/>.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
[SuppressMessage("Naming", "CA1710", Justification = "Outside this project it is a value, not an attribute.")]
public sealed class Mutant(string id, Property breaks) : Attribute
{
    /// <summary>
    /// A letter for the part of Raft, and a number: E elections, R replication, C commitment, D durability, S snapshots, M membership, Q
    /// reads, K clients, L liveness, N network code.
    /// </summary>
    public string Id => id;

    /// <summary>The real system in which the bug occurred, with a reference.</summary>
    public required string Source { get; init; }

    /// <summary>The bug in one sentence.</summary>
    public required string Bug { get; init; }

    public Property Breaks => breaks;

    /// <summary>What must happen in a cluster so that the bug has an effect.</summary>
    public required string Exposure { get; init; }

    /// <summary>The hooks that introduce the bug.</summary>
    public ReplicaHooks Hooks { get; private set; } = ReplicaHooks.None;

    /// <summary>
    /// Whether a real node with this mutant uses the wall clock instead of a monotonic one. In the simulator, <see cref="Hooks"/> imitates
    /// that clock.
    /// </summary>
    public bool IsOnWallClock { get; init; }

    /// <summary>
    /// Why the mutant is equivalent: its bug breaks the protocol core, but can never show in a whole replica. Null if it can show.
    /// </summary>
    public string? Equivalent { get; init; }

    /// <summary>The mutant that a class implements.</summary>
    public static Mutant Of<T>() => MutantCatalog.Find(typeof(T).GetCustomAttribute<Mutant>()!.Id)!;

    public override string ToString() => $"{Id}: {Bug}";

    /// <returns>Null if the class is not marked as a mutant.</returns>
    internal static Mutant? Read(Type type)
    {
        var mutant = type.GetCustomAttribute<Mutant>();
        mutant?.Hooks = Activator.CreateInstance(type) switch
        {
            RaftRules rules => new ReplicaHooks { Rules = rules },
            ReplicaRules rules => new ReplicaHooks { ReplicaRules = rules },
            IHooksMutant other => other.Hooks,
            _ => throw new InvalidOperationException($"the mutant {type.Name} replaces no rule and no hook"),
        };
        return mutant;
    }
}

/// <summary>A mutant whose bug is in the effects, the disk or the clock.</summary>
public interface IHooksMutant
{
    ReplicaHooks Hooks { get; }
}

/// <summary>A mutant that looks at each effect of the core on its own.</summary>
public abstract class EffectMutant : IHooksMutant
{
    public ReplicaHooks Hooks => new() { Effects = effects => [.. effects.Select(Break)] };

    protected abstract Effect Break(Effect effect);
}

/// <summary>The guarantee that a mutant violates, named as in the paper's Figure 3 where it has a name.</summary>
public enum Property
{
    /// <summary>Each term has at most one leader.</summary>
    ElectionSafety,

    /// <summary>If two logs have an entry with the same index and term, they are identical up to that entry.</summary>
    LogMatching,

    /// <summary>Committed entries are in the logs of all later leaders.</summary>
    LeaderCompleteness,

    /// <summary>No two state machines apply different entries at an index.</summary>
    StateMachineSafety,

    /// <summary>Acknowledged writes survive crashes.</summary>
    Durability,

    /// <summary>Clients see each key as one register that changes atomically.</summary>
    Linearizability,

    /// <summary>The cluster makes progress while a quorum can communicate.</summary>
    Availability,
}
