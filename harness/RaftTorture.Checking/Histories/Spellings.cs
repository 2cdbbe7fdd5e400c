namespace RaftTorture.Checking.Histories;

/// <summary>Helpers with which the models validate and normalise the events of other tools.</summary>
internal static class Spellings
{
    /// <summary>Jepsen's name for the read at the end of a test.</summary>
    public const string FinalRead = "final-read";

    public static IReadOnlyList<HistoryEvent> RenameFinalReads(IReadOnlyList<HistoryEvent> history) =>
        history.Any(e => e.F == FinalRead) ? [.. history.Select(e => e.F == FinalRead ? e with { F = "read" } : e)] : history;

    /// <summary>Rewrites each event of a client.</summary>
    public static HistoryEvent[] Rewrite(IReadOnlyList<HistoryEvent> history, Func<HistoryEvent, HistoryEvent> spell) =>
        [.. history.Select(e => e.Process.IsNemesis ? e : spell(e))];

    public static IEnumerable<HistoryEvent> Invocations(IReadOnlyList<HistoryEvent> history) =>
        history.Where(e => e.Type == EventType.Invoke && !e.Process.IsNemesis);

    public static bool IsAnswer(HistoryEvent e, string f) => e.Type == EventType.Ok && e.F == f;

    /// <exception cref="HistoryFormatException">The result does not have the required form.</exception>
    public static HistoryEvent Require(HistoryEvent e, bool isReadable, string form) =>
        isReadable ? e : throw new HistoryFormatException(e.Index + 1, $"this {e.F} must return {form}, not {e.Value.Shown()}");

    /// <summary>Rejects a set where the order of the elements would affect the verdict.</summary>
    /// <exception cref="HistoryFormatException">The list is a set.</exception>
    public static HistoryEvent RequireOrder(HistoryEvent e, Value list) => list is Value.Items { IsUnordered: true, Span.Length: > 1 }
        ? throw new HistoryFormatException(e.Index + 1, $"this {e.F} returned a set, which does not show the order of a list")
        : e;

    /// <summary>Rejects functions that a checker does not support.</summary>
    /// <exception cref="HistoryFormatException">A client invokes another function.</exception>
    public static void RequireFunctions(IReadOnlyList<HistoryEvent> history, string model, params string[] functions)
    {
        if (Invocations(history).FirstOrDefault(e => !functions.Contains(e.F)) is { } other)
            throw new HistoryFormatException(other.Index + 1, $"{model} has no operation '{other.F}', only {string.Join(", ", functions)}");
    }

    /// <returns>The value of a field of a map, which is a list of pairs; null if there is none.</returns>
    public static Value? FieldOf(Value map, params string[] names) => map is not Value.Items fields ? null : fields.Content
        .OfType<Value.Items>()
        .FirstOrDefault(field => field.Content is [Value.Text { Content: var name }, _] && names.Contains(name.TrimStart(':')))?.Content[1];

    /// <summary>Returns the empty text if the history shows that absent keys are read as the empty text; otherwise null.</summary>
    /// <param name="reader">The function that reads a key.</param>
    public static Value? EmptyTextIfAbsent(IReadOnlyList<HistoryEvent> history, string reader)
    {
        var empty = Value.Of("");
        var answers = history.Where(e => IsAnswer(e, reader)).Select(e => e.Value);
        return answers.Contains(empty) && !answers.Contains(Value.Absent) && !history.Any(WritesEmpty) ? empty : null;

        bool WritesEmpty(HistoryEvent e) =>
            e.Type == EventType.Invoke && (e.Value == empty || (e.Value is Value.Items { Content: [_, var next] } && next == empty));
    }

    /// <summary>
    /// Checks that results have the same shape as the written values. If only 1 and 2 were written and a read returns the list [1 2], that
    /// is not a violation: the object is a set or a list, and the wrong model was chosen.
    /// </summary>
    /// <param name="initial">The initial values of the objects.</param>
    /// <param name="writers">The functions whose arguments are written.</param>
    /// <param name="reader">The function that returns one of them.</param>
    /// <exception cref="HistoryFormatException">A result has a shape that was never written.</exception>
    public static IReadOnlyList<HistoryEvent> ValidateShapes(
        IReadOnlyList<HistoryEvent> history, IEnumerable<Value?> initial, string[] writers, string reader)
    {
        var written = new HashSet<int>();
        foreach (var value in initial)
            Add(value ?? Value.Absent);
        foreach (var e in history)
        {
            if (e.Type != EventType.Invoke || !writers.Contains(e.F))
                continue;
            if (e is { F: "cas", Value: Value.Items pair })
            {
                foreach (var value in pair.Content)
                    Add(value);
            }
            else
            {
                Add(e.Value);
            }
        }

        if (written.Count == 0)
            written.Add(0);
        var odd = history.FirstOrDefault(e =>
            IsAnswer(e, reader) && !e.Process.IsNemesis && e.Value is not Value.Nil && !written.Contains(DepthOf(e.Value)));
        return odd is null ? history : throw new HistoryFormatException(
            odd.Index + 1,
            $"this {reader} returned {(odd.Value is Value.Items ? "a list" : "a single value")}, which nobody wrote here "
            + $"({odd.Value.Shown()}): choose the model of this object, such as set, append-list or bank");

        void Add(Value value)
        {
            if (value is not Value.Nil)
                written.Add(DepthOf(value));
        }
    }

    private static int DepthOf(Value value) => value is Value.Items list ? 1 + list.Content.Select(DepthOf).DefaultIfEmpty(0).Max() : 0;
}
