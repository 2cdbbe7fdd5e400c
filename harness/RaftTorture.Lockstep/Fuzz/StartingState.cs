using System.Collections.Immutable;
using System.Globalization;
using RaftTorture.Scenarios;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>How an episode's start differs from the default of its activity, as in <c>lag=3 tail=90 second=led+restart</c>.</summary>
internal sealed record StartingState(ImmutableArray<(string Name, string Value)> Settings)
{
    /// <summary>The setting that limits the crashes of an episode. Only shrinking sets it.</summary>
    public const string Crash = "crash";

    /// <summary>The setting for the rounds of a <see cref="ClientLoad"/>.</summary>
    private const string Load = "clients";

    /// <summary>The setting that reverses the order of the followers. A search sets it after a failed setup.</summary>
    public const string Swap = "swap";

    /// <summary>The setting for the size of each jump of the clocks in <see cref="Uptime"/>.</summary>
    public const string Step = "step";

    private const int MaxEntries = 2000;

    public static readonly StartingState Default = new([]);

    /// <summary>The values of <see cref="Crash"/>, in the order of <see cref="CrashLimit"/>.</summary>
    private static readonly string[] CrashLimits = ["none", "kill", "power-cut"];

    /// <summary>The settings that name an <see cref="EarlierEvent"/>, in the order of the nodes of an <see cref="EpisodeRun"/>.</summary>
    private static readonly string[] Roles = ["leader", "second", "third"];

    private static readonly Quantity[] Quantities =
    [
        new("lag", Min: 0, MaxRandom: 200, MaxEntries,
            activity => activity is { IsRecovery: false, Name: not ("forward" or "read"), Id: not "transfer/no-majority" }
                && !activity.TestsScale),
        new("tail", Min: 1, MaxRandom: 300, MaxEntries, activity => activity is { HasConflict: true, Name: not "failover" }),
        new("entries", Min: 1, MaxRandom: 0, MaxEntries, activity => activity.Name == "install-snapshot"),
        new(Swap, Min: 1, MaxRandom: 0, Max: 1, activity => !activity.IsFirstStart),
        new("terms", Min: 1, MaxRandom: 3, Max: 20, activity => activity.IsCatchUp),
        new("ahead", Min: 1, MaxRandom: 3, Max: 20, activity => activity.IsCatchUp || activity.Id == "election/higher-term"),
        new("values", Min: 100, MaxRandom: Clients.TearingBytes, Max: 60_000, activity => !activity.IsRecovery && !activity.TestsScale),
        new("buffer", Min: 4096, MaxRandom: 16_384, Max: LinkFaults.OrdinaryBufferBytes,
            activity => !activity.IsRecovery && !activity.TestsScale),
        new("mib", Min: 1, MaxRandom: 0, Max: 500, activity => activity.Name == Activity.LargeStateName),
        new(Step, Min: 1, MaxRandom: 0, Max: 3600, activity => activity.Id is "uptime/idle" or "uptime/follower-down"),

        // A recovery has its own write in flight, and further ones would hide its loss.
        new(Load, Min: 1, MaxRandom: 0, Max: 20,
            activity => activity is { IsRecovery: false, IsWalk: false, TestsScale: false, Id: not "failover/idle" }),
    ];

    /// <summary>
    /// The writes that a node lacks, or that precede the activity. Null here, as for the other numbers, means the activity's default.
    /// </summary>
    public int? Lag => Number("lag");

    /// <summary>The number of entries that only a deposed leader has.</summary>
    public int Tail => Number("tail") ?? 5;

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
    public long StateBytes => (long)(Number("mib") ?? 10) * LargeState.Mib;

    /// <inheritdoc cref="Step"/>
    public int StepSeconds => Number(Step) ?? Uptime.SmallStepSeconds;

    public int ClientRounds => Number(Load) ?? 0;

    /// <summary>Whether logs, values and nodes are as in the default start of the activity.</summary>
    public bool HasDefaultData => Settings.All(each => each.Name is Load or Swap or Step);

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
        foreach (var each in Quantities.Where(each => each.MaxRandom > 0 && each.Applies(activity) && (hasTerms || each.Name != "ahead")))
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
        var quantities = Array.FindAll(Quantities, each => each.Applies(activity));
        var names = NamesFor(activity);
        var known = $"{string.Join("=, ", names)}=";
        var settings = new List<(string Name, string Value)>();
        foreach (var word in words)
        {
            if (word.Split('=') is not [var name, var value] || !names.Contains(name))
                throw refusal($"'{word}' is not a setting of {activity}: choose from {known}");
            if (settings.Exists(each => each.Name == name))
                throw refusal($"'{name}' is set twice");
            if (Array.Find(quantities, each => each.Name == name) is { } quantity && !quantity.Allows(value))
                throw refusal($"'{name}' must be a number from {quantity.Min} to {quantity.Max}, not '{value}'");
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

    /// <summary>
    /// Returns this starting state, and those at the edge cases of a snapshot installation, where implementations branch.
    /// </summary>
    public StartingState[] AndBoundaries(Activity activity, SystemProfile profile)
    {
        // The snapshot has the new leader's first entry, and the writes with their decoys.
        var entries = 1 + (((profile.SnapshotEntries ?? 0) + Chains.Count - 1) / Chains.Count * (Chains.Count + 1));
        var sized = profile.SnapshotEntries < LogActivities.SomeWrites ? With("entries", $"{profile.SnapshotEntries}") : this;
        return activity.Id switch
        {
            "install-snapshot/behind" => [this, With("lag", "0")],
            "install-snapshot/deposed" =>
                [this, sized.With("tail", $"{entries}"), sized.With("tail", $"{Math.Min(entries * 3 / 2, MaxEntries)}")],
            "install-snapshot/large" => [this, With("buffer", "16384")],
            _ => [this],
        };
    }

    public StartingState With(string name, string value) => new(Without(name).Settings.Add((name, value)));

    public StartingState Without(string name) => new(Settings.RemoveAll(each => each.Name == name));

    public StartingState WithWorstCrash(CrashLimit limit) => With(Crash, CrashLimits[(int)limit]);

    private static string[] NamesFor(Activity activity) =>
        [.. Quantities.Where(each => each.Applies(activity)).Select(each => each.Name), .. activity.IsFirstStart ? [] : Roles, Crash];

    private string? Text(string name) => Settings.FirstOrDefault(each => each.Name == name).Value;

    private int? Number(string name) => Text(name) is { } value ? int.Parse(value, CultureInfo.InvariantCulture) : null;

    private sealed record Quantity(string Name, int Min, int MaxRandom, int Max, Predicate<Activity> Applies)
    {
        public bool Allows(string text) =>
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) && n >= Min && n <= Max;
    }
}
