namespace RaftTorture.Checking.Models;

/// <summary>
/// Prepares histories from other tools for a model, by converting operations from the forms that Jepsen's tests use. A result that the
/// model cannot interpret is reported as an error in the file, because it would otherwise look like a violation.
/// </summary>
public static class ModelInput
{
    /// <summary>Recognises the object by its operations and their values.</summary>
    /// <returns>A name in <see cref="ModelCatalog"/>; null if several objects have such operations.</returns>
    public static string? Recognise(IReadOnlyList<HistoryEvent> history) => ModelCatalog.Recognise(history)?.Name;

    /// <summary>
    /// Infers the initial value. Some stores return the empty text for an absent key, and others return null. It is the empty text if that
    /// was read, null was never read, and nobody wrote the empty text.
    /// </summary>
    /// <param name="model">A name in <see cref="ModelCatalog"/>.</param>
    /// <returns>The empty text, or null for the model's default.</returns>
    public static Value? InitialOf(string model, IReadOnlyList<HistoryEvent> history) => ModelCatalog.Find(model)?.InferInitial(history);

    /// <param name="model">A name in <see cref="ModelCatalog"/>.</param>
    /// <param name="history">The events of the clients and of the nemesis.</param>
    /// <param name="initial">The initial state of each object; null for the model's default.</param>
    /// <returns>The same history, normalised for the model.</returns>
    /// <exception cref="HistoryFormatException">
    /// The model cannot interpret a result, or the values belong to another kind of object.
    /// </exception>
    public static IReadOnlyList<HistoryEvent> For(string model, IReadOnlyList<HistoryEvent> history, Value? initial = null)
    {
        history = Spellings.RenameFinalReads(history);
        return ModelCatalog.Find(model)?.Prepare(history, initial) ?? history;
    }
}
