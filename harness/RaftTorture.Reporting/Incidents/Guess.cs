using RaftTorture.Lockstep;

namespace RaftTorture.Reporting.Incidents;

/// <summary>A typical bug in Raft implementations that leaves evidence which can be seen from outside.</summary>
/// <param name="Rules">The names of the rules of <c>rules</c> that it may break, or the text of a rule that has no scenario there.</param>
internal sealed record Mistake(string Id, string Sentence, params string[] Rules)
{
    private const string SameState = "All nodes apply the same entries in the same order (figure 3).";

    public static readonly Mistake
        SecondVote = new("second-vote", "A node voted for two candidates in one term, or a vote was counted wrongly.", "one-vote"),
        ForgottenVote = new("forgotten-vote", "A node forgot its vote after a restart, and voted again in that term.", "durable-vote"),
        ForgottenOwnVote = new("forgotten-own-vote", "A leader forgot its vote for itself after a restart, and voted again.", "own-vote"),
        ForgottenTerm = new("forgotten-term", "Nodes do not store their term, or do not read it when they start.", "durable-term"),
        MissingFlush = new("missing-flush", "An fsync is missing: nodes reply before their data is on disk.", "durable-entry"),
        LostInRestart = new("lost-in-restart", "Nodes acknowledge entries that they do not have after a restart.", "durable-entry"),
        IgnoredDiskError = new("ignored-disk-error", "A node continued after a write to its disk had failed.", "durable-entry"),
        OldLogElected = new("old-log-elected", "Voters elected a node whose log lacked committed entries.", "up-to-date"),
        LostOrOldLog = new(
            "lost-or-old-log",
            "A voter either lost acknowledged entries in a crash, or voted for a node whose log lacked them.",
            "durable-entry",
            "up-to-date"),
        MinorityCommit = new("minority-commit", "A leader counts an entry as committed without a majority.", "majority"),
        KeptConflict = new("kept-conflict", "A deposed leader kept its own entries where its successor had others.", "previous-entry"),
        DivergedReplica = new("diverged-replica", "One replica has skipped or lost an entry that the others have applied.", SameState),
        DivergedSinceRestart = new("diverged-since-restart", "One replica differs since a restart or a snapshot.", SameState),
        DeposedRead = new("deposed-read", "A deposed leader answered a read without confirming its term with a majority.", "deposed-read"),
        EarlyRead = new("early-read", "A new leader answered a read before it had applied all committed entries.", "first-read"),
        FollowerRead = new("follower-read", "A follower answered a read from its own state.", "Only a confirmed leader reads (§8)."),
        CutOffRead = new("cut-off-read", "Nodes that were cut off from the leader answered a read.", "deposed-read"),
        MismatchedAnswer = new("mismatched-answer", "Responses are matched with the wrong requests.", "deposed-answer"),
        DeposedAnswer = new(
            "deposed-answer",
            "A deposed leader either answered with the result of another entry at that index, or kept its own entry there.",
            "deposed-answer",
            "previous-entry"),
        FailedWriteApplied = new(
            "failed-write-applied",
            "A node reported a failure for a write that was already in its log, or the target file mistakes that response for a failure.",
            "An entry may be committed after its leader is deposed (§5.4.2)."),
        AppliedTwice = new(
            "applied-twice", "A command was applied twice, by a retry or a replay of the log.", "A command is executed once (§8)."),
        ErrorAsAbsent = new(
            "error-as-absent", "The target file mistakes an error for an absent key.", "A key is absent only if the response says so."),
        UnreadableData = new(
            "unreadable-data",
            "A node cannot start from its own data: a file is torn or was not fsynced, or the wrong file was kept.",
            "A node recovers from its stable storage after a crash (§2)."),
        StuckReplication = new(
            "stuck-replication",
            "The leader does not bring a follower up to date, by entries or by a snapshot.",
            "A leader retries until every follower has its log (§5.3, §7)."),
        NoElection = new("no-election", "Elections never produce a leader.", "A connected majority elects a leader (§5.2).");
}

/// <summary>A bug that would explain a failure.</summary>
/// <param name="AtNs">When the bug probably took effect.</param>
internal sealed record Guess(Mistake Mistake, long AtNs, string Evidence)
{
    public LikelyCause ToCause(RunRecord run)
    {
        var texts = Mistake.Rules.Select(name => Rule.Find(name) is { } rule ? $"{rule.Statement.TrimEnd('.')} ({rule.Source})." : name);
        return new(Mistake.Id, Mistake.Sentence, Evidence, string.Join(' ', texts))
        {
            Command = Rule.Find(Mistake.Rules[0]) is null ? null : RepeatCommand.ForRule(run, string.Join(',', Mistake.Rules)),
        };
    }
}
