using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Models;

namespace RaftTorture.Checking.Objects.KeyValues;

/// <summary>
/// Explains a violation of a key with text: a get returned something that was never there, contains something twice, or lacks an
/// acknowledged write.
/// </summary>
internal sealed class KvReasons(ModelExplanationContext evidence, Value initial)
{
    private readonly Call _culprit = evidence.Culprit;
    private readonly string _seen = KvState.TextOf(evidence.Culprit.Result);

    private string Start => $"process {_culprit.Process} got {_culprit.Result.Shown()}";

    public Reason? Find() =>
        _culprit is { F: "get", IsOk: true } ? NeverThere() ?? OtherKind() ?? Twice() ?? Lacking() ?? Inverted() : null;

    private Reason? NeverThere()
    {
        if (CanBeMadeOf(evidence.Known))
            return null;
        Call[] failedInTime = [.. evidence.Failed.Where(call => call.InvokedAt < _culprit.CompletedAt)];
        if (CanBeMadeOf(evidence.Calls))
            return new Reason(ViolationClass.FutureRead, $"{Start}, but part of it was written only later");
        if (!CanBeMadeOf([.. evidence.Calls, .. evidence.Failed]))
            return ImpossibleValue.Nothing(ViolationClass.GarbageRead, Start, "wrote", _culprit.Result, Written);
        if (!CanBeMadeOf([.. evidence.Known, .. failedInTime]))
            return new Reason(ViolationClass.FutureRead, $"{Start}, but no write of some part of it had started yet");
        var failed = Array.Find(failedInTime, call => CanBeMadeOf([.. evidence.Known, call]))
            ?? failedInTime.First(call => call.F != "get" && Shows(_seen, call));
        return new Reason(
            ViolationClass.AbortedRead, $"{Start}, but {WrongFails.Name(failed)}, which wrote a part of it, {WrongFails.Ending(failed)}")
        {
            Named = [failed],
        };
    }

    private IEnumerable<Value> Written =>
        evidence.Calls.Concat(evidence.Failed).Where(call => call.F is "put" or "append").Select(call => call.Argument);

    /// <summary>The same text was there as another kind of value, such as the number 5 instead of the text "5".</summary>
    private Reason? OtherKind()
    {
        if (!evidence.IsAlone)
            return null;
        Value[] known = [initial, .. Written];
        return !known.Contains(_culprit.Result) && known.Any(_culprit.Result.LooksLike)
            ? ImpossibleValue.Nothing(ViolationClass.GarbageRead, Start, "wrote", _culprit.Result, known)
            : null;
    }

    /// <summary>
    /// Reports a write that was applied twice: all parts of the result were written, but no order of them produces it. This requires that
    /// the result ends in an append. Otherwise it may only be the wrong kind of value, such as the empty text instead of null.
    /// </summary>
    private Reason? Twice() => evidence.IsAlone && _culprit.Result is Value.Text && Made(evidence.Known).EndsInAppend
        ? new Reason(ViolationClass.DuplicateApply, $"{Start}, which is possible only if a write took effect twice")
        : null;

    private Reason? Lacking()
    {
        foreach (var write in evidence.Core.Where(call => call.IsOk && call.F is "put" or "append"))
        {
            if (write.CompletedAt < _culprit.InvokedAt
                && !Shows(_seen, write)
                && (HadBegunBefore(write) || Replacements(write, evidence.Known).All(other => !CanBegin(other))))
                return Lacking(write);
        }

        return null;
    }

    /// <summary>
    /// Whether the core shows that part of the result existed before a write. The text then cannot have been replaced after that write.
    /// </summary>
    private bool HadBegunBefore(Call write) =>
        evidence.Core.Any(call => call.IsOk && call.F is "put" or "append" && call.CompletedAt < write.InvokedAt && Shows(_seen, call));

    private Reason Lacking(Call write)
    {
        var staleMs = Milliseconds.Between(write.Completion!, _culprit.Invocation);
        var why = $"{write.F} {write.Argument.Shown()} had been acknowledged {Milliseconds.Before("earlier", staleMs)}";
        Call[] gets = [.. evidence.Calls.Where(call => call is { F: "get", IsOk: true } && call.InvokedAt > write.CompletedAt)];
        var replacedAt = evidence.Calls.Where(call => IsLaterReplacement(call, write, gets))
            .Select(call => call.InvokedAt).DefaultIfEmpty(Call.Never).Min();
        Call[] others = [.. gets.Where(call => call.CompletedAt < replacedAt && call.InvokedAt != _culprit.InvokedAt
            && !Shows(KvState.TextOf(call.Result), write))];
        var isFound = gets.Any(call => call.InvokedAt > _culprit.CompletedAt && call.CompletedAt < replacedAt
            && Shows(KvState.TextOf(call.Result), write));
        var finders = gets.Where(call => Shows(KvState.TextOf(call.Result), write));
        return !isFound
            && LostWriteEvidence.Confirmation(_culprit, finders, others, isReplaced: replacedAt != Call.Never, evidence.Calls) is { } second
            ? new Reason(ViolationClass.LostWrite, $"{Start}, but {why}, and no later get returned it: it is lost")
            {
                Named = [second],
                StaleMs = staleMs ?? 0,
            }
            : new Reason(ViolationClass.StaleRead, $"{Start}, but {why}") { StaleMs = staleMs ?? 0 };
    }

    /// <summary>Reports an inversion: an earlier get returned a later state of the text.</summary>
    private Reason? Inverted()
    {
        var others = evidence.Core.Where(call => call.InvokedAt != _culprit.InvokedAt).ToArray();
        if (others is not [{ F: "get", IsOk: true } earlier]
            || earlier.CompletedAt > _culprit.InvokedAt
            || !KvState.TextOf(earlier.Result).StartsWith(_seen, StringComparison.Ordinal))
            return null;
        var reader = earlier.Process == _culprit.Process ? "it" : $"process {earlier.Process}";
        var since = Milliseconds.Before("earlier", Milliseconds.Between(earlier.Completion!, _culprit.Invocation));
        return new Reason(ViolationClass.Inversion,
            $"{Start}, but {reader} had got {earlier.Result.Shown()} ({since}), which is newer");
    }

    /// <summary>
    /// Whether a put or delete may have replaced a write. An unknown one counts if a later get can have returned its text.
    /// </summary>
    private static bool IsLaterReplacement(Call call, Call write, Call[] gets) =>
        call.F is "put" or "delete"
        && call.InvokedAt != write.InvokedAt
        && call.CompletedAt > write.InvokedAt
        && (call.IsOk || gets.Any(get => KvState.TextOf(get.Result).StartsWith(BeginningOf(call), StringComparison.Ordinal)));

    /// <summary>Puts and deletes that may have taken effect after a write, as far as the core tells.</summary>
    private IEnumerable<Call> Replacements(Call write, IReadOnlyList<Call> calls) => calls.Where(call =>
        call.F is "put" or "delete" && call.InvokedAt != write.InvokedAt
        && !(evidence.IsInCore(call) && call.CompletedAt < write.InvokedAt));

    /// <summary>Whether the result can have grown from this text.</summary>
    private bool CanBegin(Call replacement) => _seen.StartsWith(BeginningOf(replacement), StringComparison.Ordinal);

    private static string BeginningOf(Call replacement) => replacement.F == "put" ? KvState.TextOf(replacement.Argument) : "";

    /// <summary>Whether a text can contain a write. A put is at its start, an append can be anywhere.</summary>
    private static bool Shows(string text, Call write) => write.F == "put"
        ? text.StartsWith(KvState.TextOf(write.Argument), StringComparison.Ordinal)
        : text.Contains(KvState.TextOf(write.Argument), StringComparison.Ordinal);

    /// <summary>Whether the result consists of an initial text followed by appended texts, each any number of times.</summary>
    private bool CanBeMadeOf(IReadOnlyList<Call> calls) => Made(calls).IsPossible;

    private (bool IsPossible, bool EndsInAppend) Made(IReadOnlyList<Call> calls)
    {
        var (appended, reached) = (new HashSet<string>(calls.Count), new bool[_seen.Length + 1]);
        Begin(KvState.TextOf(initial));
        foreach (var call in calls)
        {
            if (call.F == "append")
                appended.Add(KvState.TextOf(call.Argument));
            else if (call.F is "put" or "delete")
                Begin(BeginningOf(call));
        }

        for (var at = 0; at < _seen.Length; at++)
        {
            if (!reached[at])
                continue;
            foreach (var text in appended)
            {
                if (_seen.AsSpan(at).StartsWith(text, StringComparison.Ordinal))
                    reached[at + text.Length] = true;
            }
        }

        var endsInAppend =
            appended.Any(text => text != "" && _seen.EndsWith(text, StringComparison.Ordinal) && reached[^(text.Length + 1)]);
        return (reached[^1], endsInAppend);

        void Begin(string beginning)
        {
            if (_seen.StartsWith(beginning, StringComparison.Ordinal))
                reached[beginning.Length] = true;
        }
    }
}
