namespace RaftTorture.Cli;

/// <summary>An option with a value, and with what <c>--help</c> says about it.</summary>
internal class Flag<T> : Option<T>
{
    /// <param name="value">What the help calls the value, such as <c>FILE</c>.</param>
    public Flag(string name, string? value, string description, params string[] aliases)
        : base(name, aliases) => (HelpName, Description) = (value, description);

    public IEnumerable<string> Choices { init => AcceptOnlyFromAmong([.. value]); }
}

/// <summary>An option without a value.</summary>
internal sealed class Flag(string name, string description, params string[] aliases) : Flag<bool>(name, null, description, aliases);

internal static class ParseResultExtensions
{
    extension(ParseResult parsed)
    {
        public TextWriter Output => parsed.InvocationConfiguration.Output;

        public TextWriter Error => parsed.InvocationConfiguration.Error;

        public void Warn(string problem) => Failure.Say(problem, parsed.Error);

        /// <summary>Whether the user has typed the option, whatever its default is.</summary>
        public bool Has(Option option) => parsed.GetResult(option) is { Implicit: false };
    }
}
