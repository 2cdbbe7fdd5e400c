using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Objects.Banks;
using RaftTorture.Checking.Objects.Counters;
using RaftTorture.Checking.Objects.KeyValues;
using RaftTorture.Checking.Objects.Queues;
using RaftTorture.Checking.Objects.Registers;
using RaftTorture.Checking.Objects.Sets;
using RaftTorture.Checking.Transactions;

namespace RaftTorture.Checking.Models;

/// <summary>All models by name. Each has one descriptor here.</summary>
public static class ModelCatalog
{
    private static readonly ModelDescriptor CasRegister = Register("cas-register") with { Recognises = RegisterHistory.IsIn };

    /// <summary>If several models recognise a history, the last one wins, because it is the most specific.</summary>
    private static readonly ModelDescriptor[] All =
    [
        Register("register"),
        CasRegister,
        Searched<VersionedRegisterModel, VersionedRegisterState>(VersionedRegisterModel.Spell) with
        {
            Recognises = VersionedRegisterModel.IsIn,
        },
        Searched<KvModel, KvState>() with
        {
            Aliases = ["kv-append"],
            FastPath = (search, initial) => new RegisterReduction(search, initial ?? Value.Absent, KvModel.ToRegister),
            Prepare = KvModel.Prepare,
            InferInitial = history => Spellings.EmptyTextIfAbsent(history, "get"),
        },
        Searched<SetModel, ValueBag>(SetModel.Spell) with
        {
            FastPath = (search, initial) => !StartsEmpty(initial) ? search : new CheckerWithFallback(
                new SetChecker { MustReadBack = false },
                ["add", "read"],
                new RegisterReduction(search, SetModel.Absent, SetModel.ToRegister)),
            Weaker = SetFullChecker.ModelName,
        },
        Searched<CounterModel, long>() with { Prepare = CounterModel.Prepare, Weaker = CounterBoundsChecker.ModelName },
        Searched<AppendListModel, Value.Items>(AppendListModel.Spell) with
        {
            FastPath = (search, initial) =>
                StartsEmpty(initial)
                    ? new CheckerWithFallback(new AppendChecker { MustReadBack = false }, ["append", "read"], search)
                    : search,
        },
        Searched<MutexModel, int>(),
        Searched<FencedLockModel, FencedLockState>(FencedLockModel.Spell),
        Queue(Searched<QueueModel, Value.Items>(), isOrdered: true),
        Queue(Searched<UnorderedQueueModel, UnorderedQueueState>(), isOrdered: false),
        Searched<MultiRegisterModel, MultiRegisterState>() with
        {
            FastPath = (search, initial) => new CheckerWithFallback(
                new TransactionChecker(TransactionObjects.Registers, ConsistencyLevel.StrictSerializable, initial), ["txn"], search),
            Objects = TransactionObjects.Registers,
            Prepare = (history, initial) => MicroOperations.Spell(MicroOperations.Prepare(history, TransactionObjects.Registers, initial)),
            Recognises = MicroOperations.AreIn,
        },
        Searched<BankModel, ValueMap>(BankModel.Spell) with { Weaker = BankTotalChecker.ModelName },
        Transactional(TransactionChecker.Append, TransactionObjects.Lists) with
        {
            Aliases = ["list-append"],
            Recognises = history => MicroOperations.AreIn(history) && MicroOperations.AreOnLists(history),
        },
        Transactional(TransactionChecker.Register, TransactionObjects.Registers) with { Aliases = ["rw-register"] },
        Searched<EtcdModel, EtcdState>() with { Recognises = EtcdModel.IsIn },
        new(TotalQueueChecker.ModelName, initial => new TotalQueueChecker(initial)),
        new(SetFullChecker.ModelName, initial => new SetFullChecker(initial)),
        new(CounterBoundsChecker.ModelName, initial => new CounterBoundsChecker(initial)) { Prepare = CounterModel.Prepare },
        new(BankTotalChecker.ModelName, initial => new BankTotalChecker(initial, allowsOverdrafts: false))
        {
            Prepare = SpellEach(BankTotalChecker.Spell),
        },
        new(BankTotalChecker.OverdraftName, initial => new BankTotalChecker(initial, allowsOverdrafts: true))
        {
            Prepare = SpellEach(BankTotalChecker.Spell),
        },
    ];

    /// <summary>In the order of the documentation.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. All.Select(model => model.Name)];

    /// <summary>Whether this is the name of a model, or an alias such as <c>kv-append</c>.</summary>
    public static bool Contains(string name) => Find(name) is not null;

    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="initial">The initial state of each object; null for the model's default.</param>
    /// <exception cref="ArgumentException">There is no such model, or the initial state is invalid.</exception>
    public static IChecker Create(string name, Value? initial = null) =>
        (Find(name) ?? throw new ArgumentException(WhyUnknown(name), nameof(name))).CreateChecker(initial);

    internal static ModelDescriptor? Find(string name) => Array.Find(All, model => model.Name == name || model.Aliases.Contains(name));

    internal static string WhyUnknown(string name) => $"unknown model '{name}'; choose from {string.Join(", ", Names)}";

    /// <summary>
    /// Infers the model from the operations. Null if they are ambiguous: sets and counters, for example, both have <c>add</c> and
    /// <c>read</c>.
    /// </summary>
    internal static ModelDescriptor? Recognise(IReadOnlyList<HistoryEvent> history) =>
        Array.FindLast(All, model => model.Recognises(history));

    /// <summary>A model that the general search can check.</summary>
    /// <param name="spell">Converts an event from another tool to the form that the model expects; null if there is only one form.</param>
    private static ModelDescriptor Searched<TModel, TState>(Func<HistoryEvent, HistoryEvent>? spell = null)
        where TModel : struct, IModel<TState>
        where TState : notnull, IEquatable<TState> =>
        new(TModel.Name, initial => new ModelChecker<TModel, TState>(initial))
        {
            SpansKeys = !TModel.IsPerKey,
            Prepare = spell is null ? (history, _) => history : SpellEach(spell),
        };

    private static PrepareHistory SpellEach(Func<HistoryEvent, HistoryEvent> spell) => (history, _) => Spellings.Rewrite(history, spell);

    private static ModelDescriptor Queue(ModelDescriptor queue, bool isOrdered) => queue with
    {
        Prepare = (history, initial) => Drains.Prepare(history, initial, isOrdered),
        Weaker = TotalQueueChecker.ModelName,
    };

    private static ModelDescriptor Register(string name) => new(name, initial => new LinearizabilityChecker(initial ?? Value.Absent))
    {
        Prepare = (history, initial) => PrepareRegister(name, history, initial),
        InferInitial = history => Spellings.EmptyTextIfAbsent(history, "read"),
    };

    private static ModelDescriptor Transactional(string name, TransactionObjects objects) =>
        new(name, initial => new TransactionChecker(objects, ConsistencyLevel.StrictSerializable, initial))
        {
            SpansKeys = true,
            Objects = objects,
            Prepare = (history, initial) => MicroOperations.Prepare(history, objects, initial),
        };

    /// <summary>Rejects the values of a more specific model, which would look like violations of a register.</summary>
    private static IReadOnlyList<HistoryEvent> PrepareRegister(string name, IReadOnlyList<HistoryEvent> history, Value? initial)
    {
        if (Recognise(history) is { } other && other != CasRegister)
        {
            throw new HistoryFormatException(
                Spellings.Invocations(history).First().Index + 1,
                $"these values belong to a {other.Name}, not to a {name}: choose that model");
        }

        return history.FirstOrDefault(e => e is { Type: EventType.Ok, F: "cas", Value: Value.Text { Content: "false" } }) is { } miss
            ? throw new HistoryFormatException(miss.Index + 1, "this cas is ok but returned false: a rejected cas must have the type fail")
            : Spellings.ValidateShapes(history, [initial], ["write", "cas"], "read");
    }

    /// <summary>The fast checkers and reductions support only collections that start empty.</summary>
    private static bool StartsEmpty(Value? initial) => initial is null or Value.Nil or Value.Items { Content: [] };
}

/// <summary>Normalises a history for a model. This is the only place that validates input, and it runs before any solver.</summary>
/// <param name="initial">Null for the model's default.</param>
/// <exception cref="HistoryFormatException">The model cannot interpret a result.</exception>
internal delegate IReadOnlyList<HistoryEvent> PrepareHistory(IReadOnlyList<HistoryEvent> history, Value? initial);

/// <summary>
/// Everything that depends on the model that a history is checked against. An initial value of null means the model's default.
/// </summary>
/// <param name="Name">The name that users give.</param>
/// <param name="Checker">Creates the checker for any history of the model, given the initial value.</param>
internal sealed record ModelDescriptor(string Name, Func<Value?, IChecker> Checker)
{
    /// <summary>Other names that are accepted, but not listed.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>Whether an operation may use several keys, so that all keys are one object.</summary>
    public bool SpansKeys { get; init; }

    /// <summary>Puts a faster checker for some histories in front of <see cref="Checker"/>, given the initial value.</summary>
    public Func<IChecker, Value?, IChecker> FastPath { get; init; } = (checker, _) => checker;

    /// <summary>What the keys of its transactions hold; null if the model has no transactions, and no consistency levels.</summary>
    public TransactionObjects? Objects { get; init; }

    /// <summary>The name of the weaker model that matches Jepsen's checker for this object; null if there is none.</summary>
    public string? Weaker { get; init; }

    public PrepareHistory Prepare { get; init; } = (history, _) => history;

    /// <summary>Whether the operations of a history show that it is of this model.</summary>
    public Predicate<IReadOnlyList<HistoryEvent>> Recognises { get; init; } = _ => false;

    /// <summary>Returns the initial value that a history shows, or null.</summary>
    public Func<IReadOnlyList<HistoryEvent>, Value?> InferInitial { get; init; } = _ => null;

    /// <exception cref="ArgumentException">The object cannot have this initial value.</exception>
    public IChecker CreateChecker(Value? initial) => FastPath(Checker(initial), initial);
}

/// <summary>
/// Uses a fast checker if the history contains only functions that it supports. If the result is unknown, uses a complete checker for the
/// same object.
/// </summary>
/// <param name="quick">Its valid and invalid verdicts are always correct.</param>
/// <param name="thorough">Supports all functions, but may take long.</param>
internal sealed class CheckerWithFallback(IChecker quick, IReadOnlyList<string> functions, IChecker thorough) : IChecker
{
    public string Name => thorough.Name;

    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits)
    {
        if (!history.All(e => e.Process.IsNemesis || functions.Contains(e.F)))
            return thorough.Check(history, limits);
        var first = quick.Check(history, limits);
        var decided = first.Validity == Validity.Unknown ? thorough.Check(history, limits) : first;
        return decided with { Checker = Name };
    }
}
