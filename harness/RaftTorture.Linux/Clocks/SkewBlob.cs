using System.Text;
using RaftTorture.Scenarios;

namespace RaftTorture.Linux.Clocks;

/// <summary>The machine code that <c>Blob/build.sh</c> compiled from <c>Blob/skew.c</c>, and the offsets of its functions.</summary>
internal sealed class SkewBlob
{
    /// <summary>The first bytes of the table. Their presence in a vDSO shows that the process is patched.</summary>
    public const ulong Magic = 0x4e4f4c49454b434c;

    /// <summary>Offset of the byte that selects which of the two clock errors is in force.</summary>
    public const int SlotOffset = 8;

    public const int ErrorsOffset = 16;

    /// <summary>Size of the table that precedes the code.</summary>
    public const int TableBytes = ErrorsOffset + 2 * ClockSkewParameters.Bytes;

    private const string ClockGettime = "skewed_clock_gettime";

    /// <summary>The vDSO functions to replace, by both of their names, and their replacements in the blob.</summary>
    private static readonly (string Symbol, string Entry)[] Replacements =
    [
        ("__vdso_clock_gettime", ClockGettime),
        ("clock_gettime", ClockGettime),
        ("__vdso_gettimeofday", "skewed_gettimeofday"),
        ("gettimeofday", "skewed_gettimeofday"),
        ("__vdso_time", "skewed_time"),
        ("time", "skewed_time"),
    ];

    private static readonly Lazy<SkewBlob> OfX64 = new(() => new SkewBlob("skew.x86-64"));

    private readonly Dictionary<string, int> _entries;

    private SkewBlob(string name)
    {
        Code = Resource($"{name}.bin");
        var lines = Encoding.ASCII.GetString(Resource($"{name}.offsets")).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        _entries = lines.Select(line => line.Split(' ')).ToDictionary(pair => pair[0], pair => Hex(pair[1]));
    }

    /// <summary>Why this machine is not supported, or null if it is.</summary>
    public static string? WhyMissing =>
        !OperatingSystem.IsLinux() ? "the clock of one process can be skewed on Linux only"
        : RuntimeInformation.ProcessArchitecture is var architecture and not Architecture.X64
            ? $"skewing the clock of one process is implemented only for x86-64, and this is {architecture}"
        : null;

    /// <exception cref="KernelException">This machine is not supported.</exception>
    public static SkewBlob OfThisMachine => WhyMissing is { } why ? throw new KernelException(why) : OfX64.Value;

    public byte[] Code { get; }

    /// <summary>Offsets in a vDSO that must jump to offsets in the blob. Two names of one function need one jump.</summary>
    /// <exception cref="KernelException">The vDSO has no clock function that could be replaced.</exception>
    public IReadOnlyDictionary<int, int> JumpsFor(IReadOnlyDictionary<string, int> symbols)
    {
        var jumps = new SortedDictionary<int, int>();
        foreach (var (symbol, entry) in Replacements)
        {
            if (symbols.TryGetValue(symbol, out var from))
                jumps[from] = _entries[entry];
        }

        return jumps.ContainsValue(_entries[ClockGettime]) ? jumps : throw new KernelException("the vDSO of this kernel has no clock_gettime");
    }

    private static int Hex(string digits) => int.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static byte[] Resource(string name) => typeof(SkewBlob).Assembly.ReadBytes($"Clocks.{name}");
}
