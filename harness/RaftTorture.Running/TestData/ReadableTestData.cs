using Bogus;

namespace RaftTorture.Running.TestData;

/// <summary>
/// Generates keys such as <c>amber-otter-17</c> and payloads such as <c>412-turquoise</c> from a seed, with Bogus. They are easy to tell apart in a
/// report.
/// </summary>
public sealed class ReadableTestData : ITestData
{
    /// <summary>The smallest allowed limit for the size of values. Short ones, such as <c>1234567-mint-green</c>, must fit.</summary>
    internal const int MinValueBytes = 32;

    private const int WordCount = 512;

    private readonly ImmutableArray<string> _colours;
    private readonly ImmutableArray<string> _nouns;

    public ReadableTestData(long seed)
    {
        var faker = new Faker { Random = new Randomizer(unchecked((int)(seed ^ (seed >> 32)))) };
        _colours = Words(() => faker.Commerce.Color());
        _nouns = Words(() => faker.Hacker.Noun());
    }

    /// <inheritdoc cref="ITestData.MaxValueBytes"/>
    internal int? MaxValueBytes { get; init; }

    int? ITestData.MaxValueBytes => MaxValueBytes;

    /// <summary>The number makes the key unique; the words make it readable.</summary>
    public string Key(long number) => $"{At(_colours, number)}-{At(_nouns, number)}-{number}";

    public Value Value(long number) => Checking.Histories.Value.Of($"{number}-{At(_colours, number)}");

    private static string At(ImmutableArray<string> words, long number) => words[(int)(number % WordCount)];

    /// <summary>
    /// Generates the words once, into a table. The output of Bogus depends on the number of earlier calls, while an entry of the table
    /// depends only on its index.
    /// </summary>
    private static ImmutableArray<string> Words(Func<string> draw) => [.. Enumerable.Range(0, WordCount).Select(_ => Plain(draw()))];

    private static string Plain(string word) => string.Concat(word.ToLowerInvariant().Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-'));
}
