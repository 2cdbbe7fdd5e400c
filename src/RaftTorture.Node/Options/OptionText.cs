using System.Globalization;

namespace RaftTorture.Node.Options;

/// <summary>Parses option values. Each method throws a <see cref="FormatException"/> whose message is for the user.</summary>
internal static class OptionText
{
    public static int Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : throw new FormatException($"'{text}' is not a number");

    public static long BigNumber(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : throw new FormatException($"'{text}' is not a number");

    public static int AtLeast(int min, string text) =>
        Number(text) is var number && number >= min ? number : throw new FormatException($"must be at least {min}; got '{text}'");

    public static int Between(int min, int max, string text) =>
        AtLeast(min, text) is var number && number <= max ? number : throw new FormatException($"must be at most {max}; got '{text}'");

    public static int Port(string text) =>
        Number(text) is var port and > 0 and < 65536 ? port : throw new FormatException($"'{text}' is not a port");

    /// <summary>Parses a port. 0 lets the operating system choose a free one.</summary>
    public static int PortOrFree(string text) => text == "0" ? 0 : Port(text);

    public static bool OnOff(string text) => text switch
    {
        "on" => true,
        "off" => false,
        _ => throw new FormatException($"must be on or off; got '{text}'"),
    };

    public static ReadMode ReadMode(string text) => text switch
    {
        "read-index" => Raft.ReadMode.ReadIndex,
        "lease" => Raft.ReadMode.Lease,
        _ => throw new FormatException($"must be read-index or lease; got '{text}'"),
    };

    public static (int Min, int Max) Range(string text) =>
        text.Split('-') is [var min, var max] ? (Number(min), Number(max)) : throw new FormatException($"'{text}' is not a range such as 150-300");

    public static (NodeId Id, string Value) Pair(string text) =>
        text.Split('=', 2) is [var id, var value] ? (NodeId.Parse(id), value) : throw new FormatException($"'{text}' is not of the form n2=...");

    /// <summary>Parses <c>host:7000</c> or <c>[::1]:7000</c>. Only the syntax is checked.</summary>
    public static DnsEndPoint HostAndPort(string text)
    {
        var colon = text.LastIndexOf(':');
        return colon > 0 && Uri.CheckHostName(text[..colon]) != UriHostNameType.Unknown
            ? new DnsEndPoint(text[..colon].Trim('[', ']'), Port(text[(colon + 1)..]))
            : throw new FormatException($"'{text}' is not of the form HOST:PORT");
    }

    public static IPAddress Address(string text) =>
        IPAddress.TryParse(text, out var address) ? address : throw new FormatException($"'{text}' is not an IP address");

    public static Uri Url(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var uri) && (uri.Scheme == Uri.UriSchemeHttp || uri.Scheme == Uri.UriSchemeHttps)
            ? uri
            : throw new FormatException($"'{text}' is not a URL such as http://host:8001");
}
