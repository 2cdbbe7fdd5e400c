using RaftTorture.Kv;

namespace RaftTorture.Simulation.Clients;

/// <summary>
/// Generates valid commands of every kind, on a few keys that no register operation uses. Many of them fail halfway or test a size limit.
/// </summary>
/// <param name="maxValueChars">The length of the longest value.</param>
internal sealed class StoreCommands(Prng prng, int maxValueChars)
{
    /// <summary>
    /// Above this length, a value's probability falls in proportion to its length, so that every order of magnitude costs the same time.
    /// </summary>
    private const int CheapChars = 4_000;

    /// <summary>Extreme numbers, texts that only look like numbers, and texts whose order depends on the encoding.</summary>
    private static readonly ImmutableArray<string> EdgeValues =
        ["", "0", "1", "-1", "007", "-0", "+1", "9223372036854775807", "-9223372036854775808", "9223372036854775808", "\uFFFD", "😀"];

    private static readonly ImmutableArray<long> Deltas = [-2, -1, 0, 1, 2, long.MinValue, long.MaxValue];
    private static readonly ImmutableArray<string> Keys = ["store-1", "store-2", "store-3", "störe-4"];
    private static readonly string LongestKey = "store-5".PadRight(KvLimits.MaxKeyChars, '.');

    /// <summary>How many more commands may have a value of the maximum length. Each takes as long as a whole ordinary run.</summary>
    private int _longestLeft = 3;

    private int _made;

    public KvCommand Next() => prng.Between(1, 100) switch
    {
        <= 4 when maxValueChars == KvLimits.MaxValueChars && _longestLeft-- > 0 => DrawAtValueLimit(Key()),
        5 => new KvCommand.Txn([], [.. Enumerable.Range(0, KvLimits.MaxTxnItems).Select(_ => DrawSmall())], []),
        <= 20 => new KvCommand.Get(Key()),
        <= 30 => new KvCommand.Cas(Key(), Target(), Value(maxValueChars)),
        <= 65 => new KvCommand.Txn([.. Some(2, DrawCompare)], [.. Some(3, DrawPart)], [.. Some(3, DrawPart)]),
        _ => DrawSimple(maxValueChars),
    };

    /// <summary>Returns a command whose value or reply just fits its limit, or just exceeds it.</summary>
    private KvCommand DrawAtValueLimit(string key)
    {
        var (append, get) = (new KvCommand.Append(key, "+"), new KvCommand.Get(key));
        var put = new KvCommand.Put(key, Text(KvLimits.MaxValueChars - (int)prng.Between(0, 1)));
        return prng.Between(1, 4) switch
        {
            1 => put,
            2 => new KvCommand.Txn([], [put, append], []),
            3 => new KvCommand.Txn([], [put, get, get, new KvCommand.Delete(key)], []),
            _ => new KvCommand.Txn([], [put, get, get, get], []),
        };
    }

    /// <summary>Returns an operation that is small enough for six of them to fit in a transaction.</summary>
    private KvCommand.Simple DrawPart() => DrawSimple(maxValueChars / 4);

    private KvCommand.Simple DrawSmall() => prng.OneIn(2) ? new KvCommand.Put(Key(), prng.Pick(EdgeValues)) : new KvCommand.Delete(Key());

    private KvCommand.Simple DrawSimple(int maxChars) => prng.Between(1, 6) switch
    {
        1 => new KvCommand.Get(Key()),
        2 => new KvCommand.Delete(Key()),
        3 => new KvCommand.Append(Key(), Value(maxChars)),
        4 => new KvCommand.Incr(Key(), prng.Pick(Deltas)),
        _ => new KvCommand.Put(Key(), Value(maxChars)),
    };

    private KvCompare DrawCompare() => (KvRelation)prng.Between(1, 4) is var relation && relation is KvRelation.Equal or KvRelation.NotEqual
        ? new KvCompare(Key(), relation, Target())
        : new KvCompare(Key(), relation, prng.Pick(EdgeValues));

    private IEnumerable<T> Some<T>(int max, Func<T> draw) => Enumerable.Range(0, (int)prng.Between(0, max)).Select(_ => draw());

    private string Key() => prng.OneIn(200) ? LongestKey : prng.Pick(Keys);

    private string? Target() => prng.OneIn(2) ? null : prng.Pick(EdgeValues);

    private string Value(int maxChars)
    {
        var chars = prng.Between(0, maxChars >> (int)prng.Between(0, int.Log2(Math.Max(1, maxChars))));
        return prng.OneIn(2) && prng.Between(0, chars) <= CheapChars ? Text((int)chars) : prng.Pick(EdgeValues);
    }

    /// <summary>A text that differs from earlier ones, unless it is very short. Its characters take one, two or three bytes.</summary>
    private string Text(int chars) => $"s{++_made}".PadRight(chars, prng.Pick(['.', '.', '.', 'é', '€']))[..chars];
}
