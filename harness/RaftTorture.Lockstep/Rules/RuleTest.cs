using System.Globalization;

namespace RaftTorture.Lockstep;

/// <summary>One test of a rule, written as in <c>one-vote/0</c>.</summary>
/// <param name="Number">The number that <c>--trial</c> takes. It selects the variant of the scenario and the approach to its setup.</param>
internal sealed record RuleTest(Rule Rule, int Number)
{
    /// <summary>The case that it tests; null for an optional variant.</summary>
    public string? Case => Range > 0 ? null : Rule.Cases[Number % Rule.Variants];

    /// <summary>Which of the <see cref="Rule.ExtraVariants"/> it tests, counted from 1; 0 for none of them.</summary>
    public int Range => Math.Min(Number / Rule.TrialsPerRange, Rule.ExtraVariants.Length);

    /// <summary>How many tests of its variant come before it.</summary>
    public int Attempt => (Number - (Range * Rule.TrialsPerRange)) / Rule.Variants;

    public ExtraVariant? Extra => Range > 0 ? Rule.ExtraVariants[Range - 1] : null;

    /// <returns>Null if the text names no test.</returns>
    public static RuleTest? Parse(string text) => text.Split('/') is [var name, var digits] && Rule.Find(name) is { } rule
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new(rule, number)
            : null;

    /// <returns>Null if the text names a test that can precede those of this rule on one cluster.</returns>
    public static string? WhyNotBefore(string text, Rule rule) =>
        Parse(text) is not { } test ? $"'{text}' must be a rule and a test number, such as one-vote/0"
        : !test.Rule.CanShareClusterWith(rule) ? $"{test.Rule.Name} cannot share a cluster with {rule.Name}"
        : null;

    public override string ToString() => $"{Rule.Name}/{Number}";
}

/// <summary>A test that did not fail, after which its cluster ran another test.</summary>
/// <param name="Checks">What the checks completed, waived or warned of during it.</param>
/// <param name="EndNs">When it ended, in real time since the start of the cluster.</param>
internal sealed record EarlierRuleTest(RuleTest Test, TrialResult Result, IReadOnlyList<TrialOutcome> Checks, long EndNs);
