namespace RaftTorture.Campaigns;

/// <summary>The status of a finding after the latest campaign that ran its system.</summary>
public enum FindingTrend
{
    /// <summary>Found for the first time.</summary>
    New,

    /// <summary>Found again after it was gone.</summary>
    Back,

    /// <summary>Found before, and not gone since.</summary>
    Ongoing,

    /// <summary>Not found, but too few of its replays have passed, or they ran on the build on which it had failed.</summary>
    NotTried,

    /// <summary>Not found any more.</summary>
    Gone,
}

/// <summary>A finding over all campaigns of a trend.</summary>
/// <param name="Signature">Its <see cref="Finding.Id"/>.</param>
public sealed record FindingLife(
    string System, string Signature, FindingTrend Stage, DateTimeOffset FirstSeen, DateTimeOffset LastSeen, int Campaigns)
{
    /// <summary>The name of the campaigns that track it.</summary>
    public string Name { get; init; } = "";

    /// <summary>False once a campaign has followed the one in which it was gone.</summary>
    public bool IsNews { get; init; } = true;

    /// <summary>How many campaigns have run its system since it was last seen.</summary>
    public int UnseenFor { get; init; }

    /// <summary>How many of its replays have passed in the latest campaign.</summary>
    public int Passed { get; init; }

    /// <summary>How many replays must pass in one campaign before it is gone.</summary>
    public int Needed { get; init; } = 1;

    /// <summary>Whether it has failed on the latest build, so that no replay on that can show a fix.</summary>
    public bool FailsOnBuild { get; init; }

    /// <summary>The last commit on which its test had passed before it appeared, and when; null if none is known.</summary>
    public string? GoodCommit { get; init; }

    /// <inheritdoc cref="GoodCommit"/>
    public DateTimeOffset? GoodAt { get; init; }

    /// <summary>When it last came back after it was gone; null if it never has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? BackAt { get; init; }

    /// <summary>The reason of an entry under <c>expected</c> that was written for an earlier bug with this id; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LapsedEntry { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Reproducer? Reproducer { get; init; }

    public bool IsOf(Finding finding) => System == finding.SystemName && Signature == finding.Id;

    /// <summary>Returns the life of a finding that a campaign has hit.</summary>
    /// <param name="before">Null if it is new.</param>
    /// <param name="earlier">The campaigns before this one.</param>
    internal static FindingLife Seen(
        FindingLife? before, CampaignFinding finding, Reproducer? test, TrendPoint night, IEnumerable<TrendPoint> earlier)
    {
        var stage = before?.Stage switch
        {
            null => FindingTrend.New,
            FindingTrend.Gone => FindingTrend.Back,
            _ => FindingTrend.Ongoing,
        };
        var subject = test?.Subject ?? test?.Method?.Word();
        var good = earlier.LastOrDefault(each => each.Name == night.Name && each.Commit is not null
            && each.PassedTests?.Contains(subject) is true && each.Findings?.Contains(finding) is not true);
        return new(finding.System, finding.Signature, stage, before?.FirstSeen ?? night.At, night.At, (before?.Campaigns ?? 0) + 1)
        {
            Name = night.Name,
            Reproducer = test,
            Needed = test?.PassesToClear ?? 1,
            FailsOnBuild = true,
            BackAt = stage == FindingTrend.Back ? night.At : before?.BackAt,

            // A campaign since it appeared may have passed its test without hitting it, so that one does not count.
            GoodCommit = stage == FindingTrend.Ongoing ? before!.GoodCommit : good?.Commit,
            GoodAt = stage == FindingTrend.Ongoing ? before!.GoodAt : good?.At,
        };
    }

    /// <summary>Returns its life after a campaign that has not hit it.</summary>
    /// <param name="passes">The replays that count towards a fix.</param>
    internal FindingLife Unseen(int passes, bool failsOnBuild) => Stage == FindingTrend.Gone
        ? this with { UnseenFor = UnseenFor + 1, IsNews = false }
        : this with
        {
            Stage = passes >= Needed ? FindingTrend.Gone : FindingTrend.NotTried,
            UnseenFor = UnseenFor + 1,
            Passed = passes,
            FailsOnBuild = failsOnBuild,
        };
}
