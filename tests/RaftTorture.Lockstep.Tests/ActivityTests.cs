using System.Runtime.CompilerServices;
using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Stored ids and reproducers depend on the triggers and settings of the released activities, which a file records.</summary>
public sealed class ActivityTests
{
    private static readonly LockstepAbilities Able = new(true, null, null, OwnsClocks: true, MaxOpenRequests: 16, Voters: null)
    {
        CanTransfer = true,
        CanSnapshot = true,
        CanChangeMembers = true,
    };

    private static readonly SystemProfile Measured = new() { IsMeasured = true, HasTerms = true, IsAppliedComparable = true };

    /// <summary>Systems that each lack one thing.</summary>
    private static readonly (string Lack, LockstepAbilities Abilities, SystemProfile Profile)[] Systems =
    [
        ("nothing", Able, Measured),
        ("leader", Able with { ReportsLeader = false }, Measured),
        ("voters", Able with { Voters = 2 }, Measured),
        ("transfer", Able with { CanTransfer = false }, Measured),
        ("snapshot", Able with { CanSnapshot = false }, Measured),
        ("remove", Able with { CanChangeMembers = false }, Measured),
        ("restarts", Able with { WhyNoRestart = "it keeps no data" }, Measured),
        ("tracer", Able with { OwnsClocks = false }, Measured),
        ("applied", Able, Measured with { IsAppliedComparable = false }),
        ("snapshots", Able, Measured with { SnapshotEntries = 0 }),
        ("one-voter", Able, Measured with { ShrinksToOne = false }),
        ("term", Able, Measured with { HasTerms = false }),
    ];

    private static readonly string[] Settings =
    [
        "lag=1", "tail=1", "entries=1", "swap=1", "terms=1", "ahead=1", "values=100", "buffer=4096", "mib=1", "step=1", "clients=1",
        "tail-values=100", "failures=1", "leader=led", "second=led", "third=led", "crash=kill",
    ];

    private static IEnumerable<TestCaseData> Released =>
        from block in File.ReadAllText(PathOf("released-activities.txt")).ReplaceLineEndings("\n").TrimEnd().Split("\n\n")
        let lines = block.Split('\n')
        select new TestCaseData(lines[0], lines[1..]).SetArgDisplayNames(lines[0]);

    [TestCaseSource(nameof(Released))]
    public void A_released_activity_keeps_its_triggers_settings_and_prerequisites(string id, string[] recorded) =>
        Assert.That(Describe(Episode.Parse(id)), Is.EqualTo(recorded));

    [Test]
    public void A_simpler_episode_lacks_the_class_that_it_removes_from_the_trigger()
    {
        var replacements =
            from activity in Activity.All
            from each in activity.Simpler
            select (Has: activity.Trigger.HasFlag(each.Without), Keeps: TriggerOf(Episode.Parse(each.Episode)).HasFlag(each.Without));

        Assert.That(replacements, Is.Not.Empty.And.All.EqualTo((true, false)));
    }

    private static IEnumerable<string> Describe(Episode episode)
    {
        var activity = episode.Activity;
        var limited = from limit in (CrashLimit[])[CrashLimit.PowerCut, CrashLimit.Kill, CrashLimit.None]
                      select episode with { Start = episode.Start.WithWorstCrash(limit) };
        var variants = limited.Prepend(episode).DistinctBy(TriggerOf).ToList();
        var settings = Settings.Where(each => Episode.WhyInvalid($"{activity} {each}") is null).Select(each => each.Split('=')[0]);
        var lacks = Systems.Where(each => activity.WhyUntestable(each.Abilities, each.Profile) is not null).Select(each => each.Lack);

        yield return $"settings: {string.Join(' ', settings)}";
        yield return $"prerequisites: {string.Join(' ', lacks)}";
        foreach (var start in episode.Start.AndBoundaries(activity, Measured with { SnapshotEntries = 20 }).Skip(1))
            yield return $"also starts with:{start}";
        foreach (var variant in variants)
        {
            var trigger = TriggerOf(variant);
            yield return $"trigger{variant.Start}: {trigger}";
            foreach (var single in Enum.GetValues<TriggerClass>().Where(each => (trigger & each) != 0))
                yield return $"  without {single}: {(EpisodeTriggers.Without([variant], single) is [var weaker] ? weaker : "impossible")}";
        }
    }

    private static TriggerClass TriggerOf(Episode episode) => EpisodeTriggers.Of([episode]);

    private static string PathOf(string file, [CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, file);
}
