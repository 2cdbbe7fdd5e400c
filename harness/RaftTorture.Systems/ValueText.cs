namespace RaftTorture.Systems;

/// <summary>Converts values of a history to the text in the store, and back.</summary>
/// <remarks>
/// Numbers are stored as digits, texts as they are, and lists as their elements, each followed by a line feed. So an append need not know whether it is the
/// first. A malformed list, as after a torn append, is read as a plain text, which the checker then rejects. A text that would be read back as another value is
/// refused.
/// </remarks>
internal static class ValueText
{
    private const char Separator = '\n';

    /// <exception cref="ArgumentException">The store could not return this value unchanged.</exception>
    public static string Scalar(Value value) => value switch
    {
        Value.Number number => number.Content.ToString(),
        Value.Text text when IsPlain(text.Content) => text.Content,
        _ => throw new ArgumentException($"the store could not return this value unchanged: {value}"),
    };

    /// <summary>One element of a list, in the form to append.</summary>
    /// <exception cref="ArgumentException">The store could not return this value unchanged.</exception>
    public static string Element(Value value) => Scalar(value) + Separator;

    /// <param name="text">The stored text; null if the key is absent.</param>
    /// <param name="shape">What the workload stores there.</param>
    public static Value Read(string? text, ValueShape shape) =>
        text is null ? (shape == ValueShape.Number ? Value.Of(0) : Value.Absent)
        : shape == ValueShape.List ? ReadList(text)
        : ReadScalar(text);

    private static Value ReadList(string text) =>
        text.Split(Separator) is [.. { Length: > 0 } elements, ""] && elements.All(element => element.Length > 0)
            ? Value.Of(elements.Select(ReadScalar))
            : Value.Of(text);

    private static Value ReadScalar(string text) => IsNumber(text, out var number) ? Value.Of(number) : Value.Of(text);

    private static bool IsPlain(string text) => text.Length > 0 && !text.Contains(Separator) && !IsNumber(text, out _);

    /// <summary>Accepts only the canonical form of a number: <c>007</c> is a text.</summary>
    private static bool IsNumber(string text, out long number) => long.TryParse(text, out number) && number.ToString() == text;
}

/// <summary>What a workload stores in a key. The stored text alone does not show it.</summary>
public enum ValueShape
{
    /// <summary>One value: the register workload.</summary>
    Scalar,

    /// <summary>A number, 0 while the key is absent: the counter workload.</summary>
    Number,

    /// <summary>A lock that one client can hold at a time.</summary>
    Lock,

    /// <summary>Accounts, one key each.</summary>
    Bank,

    /// <summary>A list of values: the append and set workloads.</summary>
    List,
}

/// <summary>Maps workloads to what they store.</summary>
internal static class WorkloadValueShapes
{
    public static ValueShape Of(string workload) => workload switch
    {
        UpdateWorkloads.Counter => ValueShape.Number,
        LockWorkload.Name => ValueShape.Lock,
        BankWorkload.Name => ValueShape.Bank,
        UpdateWorkloads.Append or UpdateWorkloads.Set or TransactionWorkload.Append => ValueShape.List,
        _ => ValueShape.Scalar,
    };
}
