using System.Collections;
using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Running;

/// <summary>Keeps the secrets among node arguments in environment variables, so that no plan, command or trend contains them.</summary>
/// <remarks>Child processes inherit the variables. Whoever repeats a stored run sets them.</remarks>
public static partial class GivenSecrets
{
    private const string Prefix = "RAFTTORTURE_SECRET_";

    private static readonly Lock Gate = new();

    /// <summary>Learns the secrets among the variables of this process, which nodes inherit.</summary>
    public static void LearnVariables()
    {
        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
        {
            if (!Path.Exists($"{variable.Value}"))
                Secrets.Known.Learn($"{variable.Key}", $"{variable.Value}");
        }
    }

    /// <summary>Replaces each secret by a reference such as <c>${RAFTTORTURE_SECRET_1}</c>, and sets that variable.</summary>
    public static ImmutableArray<string> Hide(ImmutableArray<string> arguments)
    {
        var found = CommandSecrets.Find(arguments).Where(each => IsSecret(arguments[each.Word], each.Part, each.IsCertain));
        var parts = found.ToLookup(each => each.Word, each => each.Part);
        if (parts.Count == 0)
            return arguments;
        return [.. arguments.Select((word, n) => Secrets.Replace(word, parts[n], part => Store(word[part])))];
    }

    /// <summary>Hides the secrets among the values of <c>--node-arg</c> in a command line of the tool.</summary>
    public static string[] HideInFlags(IReadOnlyList<string> flags)
    {
        const string flag = "--node-arg";
        var values = flags
            .Select((word, n) => (Word: n, Start: word.StartsWith($"{flag}=", StringComparison.Ordinal) ? flag.Length + 1 : 0))
            .Where(value => value.Start > 0 || flags.ElementAtOrDefault(value.Word - 1) == flag)
            .ToArray();
        var words = flags.ToArray();
        foreach (var ((word, start), hidden) in values.Zip(Hide([.. values.Select(value => flags[value.Word][value.Start..])])))
            words[word] = words[word][..start] + hidden;
        return words;
    }

    /// <summary>Undoes <see cref="Hide"/>, for the start of nodes.</summary>
    /// <exception cref="PlanException">A variable is not set.</exception>
    public static ImmutableArray<string> Reveal(ImmutableArray<string> arguments) =>
        [.. arguments.Select(word => Reference().Replace(word, reference => ValueOf(reference.Groups[1].Value, word)))];

    /// <summary>A flag such as <c>--tls-key</c> may take a file, or a path in <c>{data}</c>.</summary>
    private static bool IsSecret(string word, Range part, bool isCertain)
    {
        if (Reference().IsMatch(word) || word[part].StartsWith('{') || Path.Exists(word[part]))
            return false;
        return isCertain || CommandSecrets.LooksRandom(word[part]);
    }

    private static string Store(string secret)
    {
        lock (Gate)
        {
            var name = Enumerable.InfiniteSequence(1, 1).Select(number => $"{Prefix}{number}")
                .First(each => (Environment.GetEnvironmentVariable(each) ?? secret) == secret);
            Environment.SetEnvironmentVariable(name, secret);
            return $"${{{name}}}";
        }
    }

    private static string ValueOf(string variable, string argument) => Environment.GetEnvironmentVariable(variable)
        ?? throw new PlanException($"the node argument {argument} has a secret, which is not stored: set {variable} to it");

    [GeneratedRegex($@"\$\{{({Prefix}\d+)\}}")]
    private static partial Regex Reference();
}
