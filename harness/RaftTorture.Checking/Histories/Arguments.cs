namespace RaftTorture.Checking.Models;

/// <summary>
/// Reads the arguments of operations, for models. An invalid argument is an error in the file, and is reported with its line. An invalid
/// result is not a format error: the checker treats it as impossible.
/// </summary>
public static class Arguments
{
    /// <exception cref="HistoryFormatException">The argument is not a number.</exception>
    public static long Number(Call call) =>
        call.Argument is Value.Number number ? number.Content : throw Unreadable(call, $"{call.F} takes a number, not {call.Argument}");

    /// <summary>A list of values.</summary>
    /// <exception cref="HistoryFormatException">The argument is not a list.</exception>
    public static Value.Items List(Call call) =>
        call.Argument as Value.Items ?? throw Unreadable(call, $"{call.F} takes a list, not {call.Argument}");

    /// <summary>The error for an operation that the object does not have.</summary>
    public static HistoryFormatException Unknown(string model, Call call) => Unreadable(call, $"a {model} has no operation '{call.F}'");

    public static HistoryFormatException Unreadable(Call call, string reason) => new(call.Invocation.Index + 1, reason);
}
