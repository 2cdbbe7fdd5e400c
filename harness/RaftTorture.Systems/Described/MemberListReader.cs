using System.Text.Json;

namespace RaftTorture.Systems.Described;

/// <summary>The members that a node reports, translated to the harness's node names.</summary>
internal sealed record ReportedMembers(string[] Voters, string[] Learners);

/// <summary>
/// Parses the member lists in one cluster's statuses. A list that cannot be parsed completely yields null, not a partial list.
/// </summary>
/// <remarks>
/// It has state because one list alone is ambiguous. <c>[1, 2]</c> may count from 0 or from 1, and a node that does not list itself may
/// have been removed or may list only its peers. So it must see every status, from the start of the cluster on.
/// </remarks>
internal sealed partial class MemberListReader
{
    public const string Forms = "the names, numbers or addresses of the nodes, as a JSON list or map, or separated by commas";

    private static readonly char[] Separators = [',', ' ', '\t', '\r', '\n'];

    private readonly Lock _gate = new();

    /// <summary>The number of the first node, 0 or 1; null until a list was seen that fits only one of them.</summary>
    private int? _firstNumber;

    /// <summary>Whether a leader, or a follower, has ever listed itself as a voter.</summary>
    private bool _leadersListThemselves, _followersListThemselves;

    /// <summary>The latest list of the leader with the highest term.</summary>
    private (long Term, ReportedMembers? Members) _ofLeader;

    /// <summary>Whether any entry of a list names a node, or with <paramref name="needsAll"/>, whether every entry does.</summary>
    public static bool NamesNodes(string text, IReadOnlyList<NodeEndpoint> all, bool needsAll)
    {
        string[][] entries = [.. Split(text).Select(entry => entry.Texts)];
        return entries.Length > 0 && Enumerable.Range(0, 2).Any(first =>
            needsAll ? Resolve(entries, first, all) is not null : entries.Any(entry => Resolve([entry], first, all) is not null));
    }

    /// <param name="voters">The text of the field; null if the answer lacks it.</param>
    /// <param name="learners">The text of the learners field; null if the answer lacks it.</param>
    /// <returns>Null if the node lists no voter, or if it is not certain which node an entry means.</returns>
    public ReportedMembers? Read(string node, bool isLeader, long term, string? voters, string? learners, IReadOnlyList<NodeEndpoint> all)
    {
        lock (_gate)
        {
            var byVote = Split(voters).ToLookup(entry => entry.IsLearner, entry => entry.Texts);
            string[][] learning = learners is null ? [.. byVote[true]] : [.. Split(learners).Select(entry => entry.Texts)];
            var listed = ReadNames([.. byVote[false]], learning, all);
            var members = listed is null ? null : AddSelf(listed, node, isLeader);
            if (isLeader && term >= _ofLeader.Term)
                _ofLeader = (term, members);
            return members;
        }
    }

    private ReportedMembers? ReadNames(string[][] voters, string[][] learners, IReadOnlyList<NodeEndpoint> all)
    {
        if (voters.Length == 0)
            return null;
        var (fromZero, fromOne) = (CountingFrom(0), CountingFrom(1));
        if ((fromZero is null) != (fromOne is null))
            _firstNumber ??= fromZero is null ? 1 : 0;
        return _firstNumber switch
        {
            0 => fromZero,
            1 => fromOne,
            _ => voters.Concat(learners).Any(entry => NumberIn(entry) is not null) ? null : fromOne,
        };

        ReportedMembers? CountingFrom(int first) =>
            (Resolve(voters, first, all), Resolve(learners, first, all)) is ({ } voting, { } learning) ? new(voting, learning) : null;
    }

    /// <summary>
    /// Adds the node itself to a list that has only its peers. A leader is a voter. Any other node gets the role that the leader reports
    /// for it, and is left out if the leader does not list it.
    /// </summary>
    private ReportedMembers? AddSelf(ReportedMembers listed, string node, bool isLeader)
    {
        ref var listsItself = ref isLeader ? ref _leadersListThemselves : ref _followersListThemselves;
        listsItself |= listed.Voters.Contains(node);
        if (listsItself || listed.Learners.Contains(node))
            return listed;
        if (!isLeader && _ofLeader.Members is null)
            return null;
        return isLeader || _ofLeader.Members!.Voters.Contains(node) ? listed with { Voters = [.. listed.Voters, node] }
            : _ofLeader.Members.Learners.Contains(node) ? listed with { Learners = [.. listed.Learners, node] }
            : listed;
    }

    /// <returns>Null unless each entry names one node, and no node is named twice.</returns>
    private static string[]? Resolve(string[][] entries, int firstNumber, IReadOnlyList<NodeEndpoint> all)
    {
        string[] nodes = [.. entries.Select(NodeOf).OfType<string>().Distinct()];
        return nodes.Length == entries.Length ? nodes : null;

        string? NodeOf(string[] entry) => NumberIn(entry) is { } number
            ? all.ElementAtOrDefault((number < 100 * NodeWords.IdStep ? number % NodeWords.IdStep : -1) - firstNumber)?.Node
            : entry.Select(text => RedirectResolver.NodeOf(text, all)?.Node).OfType<string>().Distinct().ToArray() is [var only] ? only
            : null;
    }

    private static int? NumberIn(string[] entry) =>
        entry is [var text] && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>Splits a JSON list or map, or a text with commas or spaces. Each entry has the texts that may name its node.</summary>
    private static (string[] Texts, bool IsLearner)[] Split(string? text)
    {
        if (HashicorpServer().Matches(text ?? "") is [_, ..] servers)
            return [.. servers.Select(server => ((string[])[server.Groups["address"].Value], server.Groups["suffrage"].Value != "Voter"))];
        if (JsonText.Read(text ?? "[]", SplitJson) is { } entries)
            return entries;
        var words = text!.Trim().Trim('[', ']', '{', '}').Split(Separators, StringSplitOptions.RemoveEmptyEntries);
        return [.. words.Select(word => ((string[])[word.Trim('\'', '"')], false))];
    }

    private static (string[] Texts, bool IsLearner)[]? SplitJson(JsonElement members) => members.ValueKind switch
    {
        JsonValueKind.Array => [.. members.EnumerateArray().Select(entry => (TextsOf(entry), IsLearner(entry)))],
        JsonValueKind.Object => [.. members.EnumerateObject().Select(entry => (TextsOf(entry), IsLearner(entry.Value)))],
        JsonValueKind.Null => [],
        _ => null,
    };

    /// <summary>An object names a node by a name or an address, or else by its id. Other numbers may be terms or indexes.</summary>
    private static string[] TextsOf(JsonElement entry) => entry.ValueKind != JsonValueKind.Object ? [$"{entry}"]
        : NamesIn(entry) is [_, ..] names ? names
        : [.. entry.EnumerateObject().Where(field => IdField().IsMatch(field.Name)).Select(field => $"{field.Value}").Take(1)];

    /// <summary>
    /// The key of a map entry is a name, an address or an id. An address in the entry's value takes precedence over a numeric id.
    /// </summary>
    private static string[] TextsOf(JsonProperty entry) =>
        NumberIn([entry.Name]) is null ? [entry.Name, .. NamesIn(entry.Value)]
        : NamesIn(entry.Value) is [_, ..] names ? names
        : [entry.Name];

    /// <summary>The texts that may be a name or an address.</summary>
    private static string[] NamesIn(JsonElement entry) =>
        [.. StringsIn(entry).Where(text => NumberIn([text]) is null && !StateWord().IsMatch(text))];

    private static bool IsLearner(JsonElement entry) => StringsIn(entry).Any(LearnerWord().IsMatch)
        || (entry.ValueKind == JsonValueKind.Object && entry.EnumerateObject().Any(field => field.Value.ValueKind switch
        {
            JsonValueKind.True => LearnerWord().IsMatch(field.Name),
            JsonValueKind.False => VoterWord().IsMatch(field.Name),
            _ => false,
        }));

    /// <summary>An entry of <c>latest_configuration</c> in the statistics of hashicorp/raft, which Consul and others pass on.</summary>
    [GeneratedRegex(@"\{Suffrage:(?<suffrage>\w+) ID:\S+ Address:(?<address>[^\s}]+)}")]
    private static partial Regex HashicorpServer();

    [GeneratedRegex("^(node|server|member|peer)?[_-]?id$", RegexOptions.IgnoreCase)]
    private static partial Regex IdField();

    [GeneratedRegex("^(is)?[_-]?(learner|non[_-]?vot(er|ing))$", RegexOptions.IgnoreCase)]
    private static partial Regex LearnerWord();

    [GeneratedRegex("^(is)?[_-]?vot(er|ing)$", RegexOptions.IgnoreCase)]
    private static partial Regex VoterWord();

    [GeneratedRegex("^(leader|follower|candidate|learner|(non[_-]?)?vot(er|ing)|online|offline|up|down|alive|)$", RegexOptions.IgnoreCase)]
    private static partial Regex StateWord();

    private static IEnumerable<string> StringsIn(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(field => StringsIn(field.Value)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(StringsIn),
        JsonValueKind.String => [value.GetString()!],
        _ => [],
    };
}
