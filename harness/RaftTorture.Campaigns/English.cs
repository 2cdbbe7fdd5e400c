namespace RaftTorture.Campaigns;

public static class English
{
    /// <summary>Puts a number before its noun, such as "1 run" or "1,200 runs".</summary>
    public static string Count(double number, string one, string? many = null) =>
        $"{number:#,0.##} {(number == 1 ? one : many ?? $"{one}s")}";

    public static string Capitalized(string text) => $"{char.ToUpperInvariant(text[0])}{text[1..]}";
}
