using System.Text.Json;
using Google.Protobuf;
using MessagePack;

namespace RaftTorture.Reporting.Messages.Encodings;

/// <summary>Knows the exceptions by which the decoders and their libraries reject bytes.</summary>
internal static class Malformed
{
    /// <returns>Null if the bytes were rejected.</returns>
    public static T? OrNull<T>(Func<T?> decode)
        where T : class
    {
        try
        {
            return decode();
        }
        catch (Exception rejected) when (rejected is InvalidDataException or FormatException or OverflowException or EndOfStreamException
            or JsonException or MessagePackSerializationException or InvalidProtocolBufferException)
        {
            return null;
        }
    }
}

/// <summary>Limits the values of one message, because a few bytes can describe a huge or a deep tree.</summary>
internal sealed class ValueBudget
{
    public const int MaxDepth = 32, MaxValues = 200_000;

    private int _values;

    /// <exception cref="InvalidDataException">This value is one too many, or lies too deep.</exception>
    public void Spend(int depth)
    {
        if (depth > MaxDepth || ++_values > MaxValues)
            throw new InvalidDataException("The message has too many values, or is nested too deeply.");
    }
}
