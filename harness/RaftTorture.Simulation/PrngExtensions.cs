namespace RaftTorture.Simulation;

internal static class PrngExtensions
{
    public static bool OneIn(this Prng prng, int chances) => prng.Between(1, chances) == 1;

    public static bool Permille(this Prng prng, int chances) => chances > 0 && prng.Between(1, 1000) <= chances;

    public static T Pick<T>(this Prng prng, IReadOnlyList<T> choices) => choices[(int)prng.Between(0, choices.Count - 1)];

    /// <summary>
    /// Derives a new generator. Each part of a simulation has its own, so that extra random numbers in one part do not affect the others.
    /// </summary>
    public static Prng Split(this Prng prng) => new((ulong)prng.Next63());
}
