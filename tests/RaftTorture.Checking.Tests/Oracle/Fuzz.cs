using System.Globalization;

namespace RaftTorture.Checking.Tests.Oracle;

/// <summary>From which seed random histories are made, and how many. The nightly workflow sets another seed each night.</summary>
internal static class Fuzz
{
    private const string SeedVariable = "RAFTTORTURE_FUZZ_SEED";
    private const string LongVariable = "RAFTTORTURE_LONG_FUZZ";
    private const ulong FixedSeed = 20_261_129;
    private const int SeedDigits = 16;

    /// <summary>What was asked for, else always the same.</summary>
    public static ulong Seed { get; } =
        Environment.GetEnvironmentVariable(SeedVariable) is { } given ? ulong.Parse(given, CultureInfo.InvariantCulture) : FixedSeed;

    /// <summary>More on demand, for a long run.</summary>
    public static int Histories(int always, int onDemand) => Environment.GetEnvironmentVariable(LongVariable) is null ? always : onDemand;

    /// <summary>How to make the same histories again, for the messages of failed tests.</summary>
    public static string Repeat(ulong seed) => $"{SeedVariable}={seed}";
}
