using System.Text.Json;

namespace RaftTorture.Replica.Tracing;

/// <summary>The changes of one step, in the order in which Raft makes them: role, log, configuration, commit.</summary>
public sealed partial class Tracer
{
    private void ChangeRole(TraceView after)
    {
        var entersTerm = after.Term > _state.Term;
        if (entersTerm && after.Role is Role.Candidate or Role.Leader)
            Become(TraceEvent.BecomeCandidate, Role.Candidate, after, after.VotedFor); // A single-node cluster becomes leader in the same step.
        if (after.Role == Role.Leader && _state.Role != Role.Leader)
            Become(TraceEvent.BecomeLeader, Role.Leader, after, after.VotedFor);
        if (after.Role == Role.PreCandidate && _state.Role != Role.PreCandidate)
            Become(TraceEvent.BecomePreCandidate, Role.PreCandidate, after, after.VotedFor);
        if (after.Role == Role.Follower && (entersTerm || _state.Role != Role.Follower))
            Become(TraceEvent.BecomeFollower, Role.Follower, after, entersTerm ? null : after.VotedFor);
        if (after.VotedFor != _state.VotedFor)
            Vote(after.VotedFor);
        if (after.Leader != _state.Leader)
            Follow(after.Leader);
    }

    private void Become(TraceEvent kind, Role role, TraceView after, NodeId? votedFor)
    {
        var leader = role == after.Role ? after.Leader : null;
        _state.Become(role, after.Term, votedFor, leader);
        Write(kind, inExtra: json => json.WriteNode("leader", leader));
    }

    private void Vote(NodeId? votedFor)
    {
        _state.VotedFor = votedFor;
        Write(TraceEvent.Vote);
    }

    private void Follow(NodeId? leader)
    {
        _state.Leader = leader;
        Write(TraceEvent.LeaderKnown, inExtra: json => json.WriteNode("leader", leader));
    }

    private void SetTimer(TraceView after)
    {
        if (after.ElectionDeadlineMs == _state.ElectionDeadlineMs)
            return;
        _state.ElectionDeadlineMs = after.ElectionDeadlineMs;
        if (after.Role != Role.Leader)
            Write(TraceEvent.ElectionTimer, inExtra: json => json.WriteNumber("dueInMs", after.ElectionDeadlineMs - after.NowMs));
    }

    private void ChangeLog(ImmutableArray<Effect> effects)
    {
        foreach (var effect in effects)
        {
            if (effect is Effect.Persist { Entries: { IsEmpty: false } entries })
                Append(entries);
            else if (effect is Effect.InstallSnapshot install)
                Install(install);
        }
    }

    private void Append(ImmutableArray<Entry> entries)
    {
        if (entries[0].Index <= _state.LastIndex)
        {
            _state.LastIndex = entries[0].Index.Previous;
            Write(TraceEvent.Truncate);
        }

        if (_state.Role == Role.Leader)
            Announce(entries);
        _state.LastIndex = entries[^1].Index;
        Write(TraceEvent.Append, inExtra: json => json.WriteEntries(entries));
    }

    /// <summary>Traces a leader's new entries before they are in the log, as etcd raft does.</summary>
    private void Announce(ImmutableArray<Entry> entries)
    {
        var members = _state.Configuration;
        foreach (var entry in entries)
        {
            if (entry.Kind != EntryKind.Configuration)
            {
                Write(TraceEvent.Replicate);
                continue;
            }

            var (from, to) = (members, ConfigurationCodec.Decode(entry.Payload.Span));
            Write(TraceEvent.ChangeConf, json => ConfigurationJson.WriteChanges(json, from, to));
            members = to;
        }
    }

    private void Install(Effect.InstallSnapshot install)
    {
        var last = install.Snapshot.LastIndex;
        _state.LastIndex = install.KeepsLog ? LogIndex.Max(_state.LastIndex, last) : last;
        _state.CommitIndex = LogIndex.Max(_state.CommitIndex, last);
        Write(TraceEvent.SnapshotInstalled, inExtra: json =>
        {
            json.WritePosition("snapshot", last, install.Snapshot.LastTerm);
            json.WriteBoolean("keepsLog", install.KeepsLog);
        });
    }

    private void ChangeConfiguration(ImmutableArray<Effect> effects)
    {
        foreach (var configured in effects.OfType<Effect.Configured>())
        {
            var configuration = configured.Configuration;
            Write(
                TraceEvent.ApplyConfChange,
                json => ConfigurationJson.WriteResult(json, configuration),
                json => json.WriteLearners(configuration));
            _state.Configuration = configuration; // After the line, which shows the old configuration as in etcd raft.
        }
    }

    private void Commit(ImmutableArray<Effect> effects, LogIndex commitIndex)
    {
        foreach (var apply in effects.OfType<Effect.Apply>())
            CommitTo(apply.Entries[^1].Index);
        CommitTo(commitIndex);
    }

    private void CommitTo(LogIndex index)
    {
        if (index <= _state.CommitIndex)
            return;
        _state.CommitIndex = index;
        Write(_state.Role == Role.Leader ? TraceEvent.Commit : TraceEvent.FollowerCommit);
    }
}

/// <summary>Configuration changes in the format of etcd raft, under <c>prop.cc</c>.</summary>
internal static class ConfigurationJson
{
    /// <summary>The requested changes, one per server.</summary>
    public static void WriteChanges(Utf8JsonWriter json, Configuration from, Configuration to)
    {
        Begin(json);
        json.WriteStartArray("changes");
        foreach (var (node, action) in Changes(from, to))
        {
            json.WriteStartObject();
            json.WriteNode("nid", node);
            json.WriteString("action", action);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        End(json);
    }

    public static void WriteResult(Utf8JsonWriter json, Configuration configuration)
    {
        Begin(json);
        json.WriteNodes("newconf", configuration.Voters);
        End(json);
    }

    private static IEnumerable<(NodeId Node, string Action)> Changes(Configuration from, Configuration to)
    {
        foreach (var member in to.Members.Where(member => from.Find(member.Id)?.IsVoter != member.IsVoter))
            yield return (member.Id, member.IsVoter ? "AddNewServer" : "AddLearner");
        foreach (var gone in from.Members.Where(member => to.Find(member.Id) is null))
            yield return (gone.Id, "RemoveServer");
    }

    private static void Begin(Utf8JsonWriter json)
    {
        json.WriteStartObject("prop");
        json.WriteStartObject("cc");
    }

    private static void End(Utf8JsonWriter json)
    {
        json.WriteEndObject();
        json.WriteEndObject();
    }
}
