namespace RaftTorture.Scenarios.Workloads;

/// <summary>Distributes a workload over keys. A key is retired after the plan's number of operations and replaced by a new one.</summary>
internal static class KeyedLoad
{
    /// <summary>A key is also retired after this many unknown operations, far fewer than a search can handle (about 200).</summary>
    private const int UnknownPerKey = 25;

    /// <param name="load">Creates the endless load of one key, from its own random stream.</param>
    /// <param name="unknownPerKey">The number of unknown operations after which a key is retired.</param>
    public static RotatingKeys Over(
        Plan plan, ITestData data, Func<string, SeededRandom, IGenerator<Operation>> load, int unknownPerKey = UnknownPerKey) =>
        Over(plan, data.Key, load, unknownPerKey);

    /// <param name="keyOf">The n-th key.</param>
    public static RotatingKeys Over(
        Plan plan, Func<long, string> keyOf, Func<string, SeededRandom, IGenerator<Operation>> load, int unknownPerKey = UnknownPerKey)
    {
        var random = new SeededRandom(plan.Seed).Fork("workload");
        return new RotatingKeys(plan.KeyCount, random.Fork("keys"), Open);

        KeyOperations Open(long number)
        {
            var key = keyOf(number);
            var bounded = new UnknownLimit<Operation>(unknownPerKey, load(key, random.Fork(number)));
            return new KeyOperations(key, new Limit<Operation>(plan.OperationsPerKey, bounded));
        }
    }
}
