using System.Globalization;
using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>How an episode's start differs from the default of its activity, as in <c>lag=3 tail=90 second=led+restart</c>.</summary>
internal sealed record StartingState(ImmutableArray<(string Name, string Value)> Settings)
{
    /// <summary>The setting that limits the crashes of an episode. Only shrinking sets it.</summary>
    public const string Crash = "crash";

    /// <summary>The setting for the rounds of a <see cref="ClientLoad"/>.</summary>
    public const string Load = "clients";

    /// <summary>The setting that reverses the order of the followers. A search sets it after a failed setup.</summary>
    public const string Swap = "swap";

    /// <summary>The setting for the size of each jump of the clocks in <see cref="Uptime"/>.</summary>
    public const string Step = "step";

    /// <summary>The setting for the number of <see cref="RepeatedFailures"/>.</summary>
    public const string Failures = "failures";

    /// <summary>The setting for <see cref="TailBytes"/>.</summary>
    public const string TailValues = "tail-values";

    /// <summary>The settings for <see cref="Trial"/> and <see cref="Node"/>.</summary>
    public const string TrialNumber = "trial", NodeNumber = "node";

    /// <summary>The setting for <see cref="SharedEntries"/>.</summary>
    public const string Shared = "shared";

    public const int MaxEntries = 2000;

    private const int DefaultTail = 5, DefaultMib = 10;

    public static readonly StartingState Default = new([]);

    /// <summary>The values of <see cref="Crash"/>, in the order of <see cref="CrashLimit"/>.</summary>
    private static readonly string[] CrashLimits = ["none", "kill", "power-cut"];

    /// <summary>The settings that name an <see cref="EarlierEvent"/>, in the order of the nodes of an <see cref="EpisodeRun"/>.</summary>
    private static readonly string[] Roles = ["leader", "second", "third"];

    /// <summary>The settings whose value is a number. Their order decides which random numbers each gets.</summary>
    public static ImmutableArray<NumericSetting> Numbers { get; } =
    [
        new("lag", ActivitySettings.Lag, Min: 0, MaxRandom: 200, MaxEntries,
            "The number of writes that the node lacks, counted from the snapshot that it installs. If no node lags, they precede the "
            + "activity. Above 8, it is rounded up to a multiple of 8."),
        new("tail", ActivitySettings.Tail, Min: 1, MaxRandom: 300, MaxEntries,
            $"The number of conflicting entries on a deposed leader. Default: {DefaultTail}."),
        new("entries", ActivitySettings.Entries, Min: 1, MaxRandom: 0, MaxEntries,
            "The least number of writes in the snapshot. "
            + $"Default: as few as the system needs, but {LogActivities.SomeWrites} with `tail`."),
        new(Swap, ActivitySettings.Swap, Min: 1, MaxRandom: 0, Max: 1,
            "The followers swap their roles. The search sets it after a failed setup."),
        new("terms", ActivitySettings.MissedTerms, Min: 1, MaxRandom: 3, Max: 20,
            "The number of extra leader changes that the node misses."),
        new("ahead", ActivitySettings.Ahead, Min: 1, MaxRandom: 3, Max: 20,
            "How often the node times out while isolated. With PreVote it may gain only one term."),
        new("values", ActivitySettings.Values, Min: 100, MaxRandom: Clients.TearingBytes, Max: 60_000,
            "The size in bytes of the last eight values of each batch, which determines the size of the state."),
        new("buffer", ActivitySettings.Buffers, Min: 4096, MaxRandom: 16_384, Max: LinkFaults.OrdinaryBufferBytes,
            "The size in bytes of each connection buffer. Small buffers let a connection close while a snapshot is being sent."),
        new("mib", ActivitySettings.Mib, Min: 1, MaxRandom: 0, Max: 500, $"The size of the state in MiB. Default: {DefaultMib}."),
        new(Step, ActivitySettings.Step, Min: 1, MaxRandom: 0, Max: 3600,
            $"The seconds by which the clocks jump at a time. Default: {Uptime.SmallStepSeconds}."),
        new(Load, ActivitySettings.ClientLoad, Min: 1, MaxRandom: 0, Max: 20,
            "Rounds of reads and writes at the leader and at a follower: one at the start, then one after every six messages. "
            + "The search uses 2."),
        new(TailValues, ActivitySettings.Tail, Min: 100, MaxRandom: Clients.TearingBytes, Max: 60_000,
            "The size in bytes of the last eight conflicting values."),
        new(Failures, ActivitySettings.Failures, Min: 1, MaxRandom: 0, Max: 100_000,
            "The number of failed calls or writes. Default: 300 calls, or 600 writes (32 with a client program)."),
        new(TrialNumber, ActivitySettings.Scenario, Min: 0, MaxRandom: 0, Max: 9999,
            "The variant of the scenario, as with `rules --trial`. Default: 0."),
        new(NodeNumber, ActivitySettings.AnyNode, Min: 1, MaxRandom: 0, Max: 5,
            "The node that has the steps. The first leader is 1. Default: 2."),
        new(Shared, ActivitySettings.Shared, Min: 1, MaxRandom: 100, MaxEntries,
            "The number of uncommitted entries of 4 kB before the conflict, which the next leader has too."),
    ];

    /// <summary>
    /// The writes that a node lacks, or that precede the activity. Null here, as for the other numbers, means the activity's default.
    /// </summary>
    public int? Lag => Number("lag");

    /// <summary>The number of entries that only a deposed leader has.</summary>
    public int Tail => Number("tail") ?? DefaultTail;

    /// <summary>The size of the last values among them; 0 for short ones.</summary>
    public int TailBytes => Number(TailValues) ?? 0;

    public int? FailureCount => Number(Failures);

    /// <inheritdoc cref="RuleTest.Number"/>
    public int Trial => Number(TrialNumber) ?? 0;

    /// <summary>Which node has the steps, from 1.</summary>
    public int Node => Number(NodeNumber) ?? 2;

    /// <summary>How many entries before the conflict the deposed leader shares with its successor, but has not committed.</summary>
    public int SharedEntries => Number(Shared) ?? 0;

    public bool HasTail => Number("tail") is not null;

    /// <summary>The least number of writes in a snapshot that a follower installs; null for as many as the system needs.</summary>
    public int? Entries => Number("entries");

    public bool SwapsFollowers => Number(Swap) is not null;

    /// <summary>How many further leaders are elected while the lagging node is cut off.</summary>
    public int Terms => Number("terms") ?? 0;

    /// <summary>How many elections the lagging node starts while it is isolated.</summary>
    public int? Ahead => Number("ahead");

    /// <inheritdoc cref="Chains.LastBytes"/>
    public int ValueBytes => Number("values") ?? 0;

    /// <inheritdoc cref="LinkFaults.BufferBytes"/>
    public int? BufferBytes => Number("buffer");

    /// <summary>The size of the state in <see cref="LargeState"/>.</summary>
    public long StateBytes => (long)(Number("mib") ?? DefaultMib) * LargeState.Mib;

    /// <inheritdoc cref="Step"/>
    public int StepSeconds => Number(Step) ?? Uptime.SmallStepSeconds;

    public int ClientRounds => Number(Load) ?? 0;

    /// <summary>Whether logs, values and nodes are as in the default start of the activity.</summary>
    public bool HasDefaultData => Settings.All(each => each.Name is Load or Swap or Step or Failures or TrialNumber or NodeNumber);

    public CrashLimit WorstCrash => Text(Crash) is { } limit ? (CrashLimit)Array.IndexOf(CrashLimits, limit) : CrashLimit.Any;

    /// <summary>What the nodes go through before the episode, each with the index of its role.</summary>
    public IEnumerable<(int Role, EarlierEvent Past)> EarlierEvents =>
        from setting in Settings
        where Roles.Contains(setting.Name)
        from name in setting.Value.Split('+')
        select (Array.IndexOf(Roles, setting.Name), EarlierEvent.All.First(past => past.Name == name));

    /// <summary>The default start with active clients, if the activity can have them.</summary>
    public static StartingState WithClients(Activity activity) => Default.With(Load, "2").For(activity);

    /// <summary>
    /// Sets about half of the numbers, to log-uniform random values. One start in four also gives a node an earlier event.
    /// </summary>
    public static StartingState CreateRandom(
        Activity activity, bool hasTerms, IReadOnlyList<EarlierEvent> possible, ref SeededRandom random)
    {
        var settings = new List<(string, string)>();
        var accepted = hasTerms ? activity.Settings : activity.Settings & ~ActivitySettings.Ahead;
        foreach (var each in Numbers.Where(each => each.MaxRandom > 0 && accepted.HasFlag(each.Flag)))
        {
            var number = (int)((each.Min + 1) * Math.Pow((each.MaxRandom + 2.0) / (each.Min + 1), random.Fraction())) - 1;
            if (random.Below(2) == 0)
                settings.Add((each.Name, $"{number}"));
        }

        if (random.Below(4) == 0 && possible.Count > 0)
            settings.Add((random.Pick(Roles), string.Join('+', random.Shuffle(possible).Take(1 + random.Below(2)))));
        return new([.. settings]);
    }

    /// <param name="refusal">Creates the exception for an invalid setting.</param>
    public static StartingState Parse(Activity activity, string[] words, Func<string, Exception> refusal)
    {
        var names = NamesFor(activity);
        var known = $"{string.Join("=, ", names)}=";
        var settings = new List<(string Name, string Value)>();
        foreach (var word in words)
        {
            if (word.Split('=') is not [var name, var value] || !names.Contains(name))
                throw refusal($"'{word}' is not a setting of {activity}: choose from {known}");
            if (settings.Exists(each => each.Name == name))
                throw refusal($"'{name}' is set twice");
            if (Numbers.FirstOrDefault(each => each.Name == name) is { } number && !number.Allows(value))
                throw refusal($"'{name}' must be a number from {number.Min} to {number.Max}, not '{value}'");
            if (name == Crash && !CrashLimits.Contains(value))
                throw refusal($"'{Crash}' must be power-cut, kill or none, not '{value}'");
            if (Roles.Contains(name) && value.Split('+').Except(EarlierEvent.All.Select(past => past.Name)).FirstOrDefault() is { } unknown)
                throw refusal($"unknown earlier event '{unknown}': choose from {string.Join(", ", EarlierEvent.All)}, joined by '+'");
            settings.Add((name, value));
        }

        return settings is [] ? Default : new([.. settings]);
    }

    /// <summary>Formats the settings, each with a leading space.</summary>
    public override string ToString() => string.Concat(Settings.Select(each => $" {each.Name}={each.Value}"));

    /// <summary>Removes the settings that an activity does not have.</summary>
    public StartingState For(Activity activity) => new(Settings.RemoveAll(each => !NamesFor(activity).Contains(each.Name)));

    /// <summary>Returns this starting state, and the <see cref="Activity.Boundaries"/> that follow from it.</summary>
    public StartingState[] AndBoundaries(Activity activity, SystemProfile profile) => [this, .. activity.Boundaries(this, profile)];

    /// <summary>Returns the starting states in which the steps are those of each other node, the last one first.</summary>
    public StartingState[] AtOtherNodes(int count) =>
        [.. Enumerable.Range(1, count).Reverse().Where(node => node != Node).Select(node => With(NodeNumber, $"{node}"))];

    public StartingState With(string name, string value) => new(Without(name).Settings.Add((name, value)));

    public StartingState Without(string name) => new(Settings.RemoveAll(each => each.Name == name));

    public StartingState WithWorstCrash(CrashLimit limit) => With(Crash, CrashLimits[(int)limit]);

    private static string[] NamesFor(Activity activity) =>
    [
        .. Numbers.Where(each => each.Applies(activity)).Select(each => each.Name),
        .. activity.Settings.HasFlag(ActivitySettings.EarlierEvents) ? Roles : [],
        Crash,
    ];

    private string? Text(string name) => Settings.FirstOrDefault(each => each.Name == name).Value;

    private int? Number(string name) => Text(name) is { } value ? int.Parse(value, CultureInfo.InvariantCulture) : null;
}

/// <param name="Flag">The activities that have this flag accept the setting.</param>
/// <param name="MaxRandom">The largest value in a random starting state; 0 if those never have the setting.</param>
/// <param name="Meaning">Its description in the manual.</param>
internal sealed record NumericSetting(string Name, ActivitySettings Flag, int Min, int MaxRandom, int Max, string Meaning)
{
    public bool Applies(Activity activity) => activity.Settings.HasFlag(Flag);

    public bool Allows(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) && n >= Min && n <= Max;
}

/// <summary>The settings that an activity accepts. All activities accept <see cref="StartingState.Crash"/>.</summary>
[Flags]
internal enum ActivitySettings
{
    None = 0,
    Lag = 1 << 0,
    Tail = 1 << 1,
    Entries = 1 << 2,
    Swap = 1 << 3,
    MissedTerms = 1 << 4,
    Ahead = 1 << 5,
    Values = 1 << 6,
    Buffers = 1 << 7,
    Mib = 1 << 8,
    Step = 1 << 9,

    /// <summary>A recovery must not have it: it has its own write in flight, and further ones would hide its loss.</summary>
    ClientLoad = 1 << 10,
    EarlierEvents = 1 << 11,
    Failures = 1 << 12,
    Scenario = 1 << 13,
    Shared = 1 << 14,
    AnyNode = 1 << 15,

    Basic = Swap | EarlierEvents,
    Usual = Basic | Lag | Values | Buffers | ClientLoad,
    WithoutLag = Usual & ~Lag,
    WithoutClients = Usual & ~ClientLoad,
    OfCatchUp = Usual | MissedTerms | Ahead,
}
