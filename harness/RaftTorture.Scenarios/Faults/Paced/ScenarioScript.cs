using RaftTorture.Scenarios.Faults.Explicit;

namespace RaftTorture.Scenarios.Faults.Paced;

/// <summary>Turns the steps of a plan's scenario into actions. It chooses the node for each role when a step needs it.</summary>
internal sealed class ScenarioScript(Scene scene, SeededRandom random)
{
    private const long MillisecondNs = 1_000_000;

    private readonly ImmutableArray<ScenarioStep> _steps = ScenarioStep.Of(scene.Plan);
    private readonly ImmutableArray<string> _nodes = scene.Plan.Nodes;
    private readonly Dictionary<string, string> _roles = [];
    private readonly List<(ScenarioStep.Inject Step, Fault Fault)> _applied = [];

    /// <summary>The number of elections when the last fault or heal began.</summary>
    private long _elections;

    private long LimitNs => (long)(scene.Plan.LivenessSeconds * 1e9);

    public IEnumerable<Move> Moves()
    {
        var endNs = scene.NowNs + (long)(scene.Plan.TimeLimitSeconds * 1e9);
        _elections = scene.View.Observations.Elections;
        for (var round = 0; round == 0 || (_steps[^1] is ScenarioStep.Repeat && scene.NowNs < endNs && !scene.HasOutage); round++)
        {
            _roles.Clear();
            for (var index = 0; index < _steps.Length; index++)
            {
                scene.Begin(ScenarioStep.CauseOf(index), random.Fork(round).Fork(index));
                yield return MoveOf(index);
            }
        }
    }

    private Move MoveOf(int index) => _steps[index] switch
    {
        ScenarioStep.Inject inject => new Move.Call(Inject(inject, index)),
        ScenarioStep.Heal heal => new Move.Call(Heal(heal)),
        ScenarioStep.Wait wait => new Move.Wait(() => false, wait.Ms * MillisecondNs),
        ScenarioStep.WaitForLeader wait => scene.AwaitElection(_elections, (wait.LimitMs * MillisecondNs) ?? LimitNs),
        ScenarioStep.WaitForService => scene.AwaitService(),
        // The wait lets time pass, or a round in which every step is skipped would never end.
        ScenarioStep.Repeat => new Move.Call([new Move.Call(Heal(new(null, []))), new Move.Wait(() => false, MillisecondNs)]),
    };

    private IEnumerable<Move> Inject(ScenarioStep.Inject step, int index)
    {
        var needsLeader = step.Fault.Kind.IsAsked() || step.Named.Any(word => word is Roles.Followers || IsNewRole(word));
        if (needsLeader && scene.ReportsLeader && scene.Spare >= 0)
            yield return new Move.Wait(() => scene.View is { Leader: not null, IsLeaderless: false }, LimitNs);
        var named = ChooseNodes(step.Named, index);
        var fault = FaultTarget.MapNodes(step.Fault, word => named[word]);

        // As in random schedules, a node that is stopped cannot be stopped again: neither fault could be confirmed.
        if (!fault.Holds.IsEmpty)
            fault = FaultTarget.MapNodes(fault, node => scene.View.InForce.Any(other => other.Holds.Contains(node)) ? [] : [node]);
        if ((!step.Named.IsEmpty && FaultTarget.NodesOf(fault).IsEmpty) || WouldDestroyData(fault))
            yield break;
        _elections = scene.View.Observations.Elections;
        _applied.Add((step, fault));
        yield return fault;
    }

    private IEnumerable<Move> Heal(ScenarioStep.Heal step)
    {
        foreach (var fault in _applied.Where(each => step.Heals(each.Step)).Select(each => each.Fault).OrderBy(fault => fault.Kind))
        {
            if (!scene.View.InForce.Contains(fault)) // One heal ends all partitions.
                continue;
            if (fault.Kind.NeedsLeaderToHeal())
                yield return new Move.Wait(() => !scene.View.IsLeaderless, LimitNs);
            _elections = scene.View.Observations.Elections;
            yield return scene.Undo(fault);
        }

        _applied.RemoveAll(each => !scene.View.InForce.Contains(each.Fault));
    }

    /// <summary>No Raft survives damage to the data of a majority, so a run must not blame it for that.</summary>
    private bool WouldDestroyData(Fault fault) => fault is Fault.Corrupt or Fault.Replace
        && FaultTarget.NodesOf(fault).Except(scene.View.Damaged).Count() > CorruptionFaultGenerator.MaxAdditional(_nodes, scene.View);

    private bool IsNewRole(string word) =>
        (Roles.IsLeader(word) || Roles.IsFollower(word)) && !_nodes.Contains(word) && !_roles.ContainsKey(word);

    /// <returns>The nodes for each of the words; none if the cluster has no node left for a role.</returns>
    private Dictionary<string, ImmutableArray<string>> ChooseNodes(ImmutableArray<string> words, int index)
    {
        var leader = scene.View.Leader;
        foreach (var role in words.Where(word => IsNewRole(word) && Roles.IsLeader(word) && leader is not null))
        {
            // A follower that has become the leader passes its role to another node. Otherwise a fault for two nodes would hit only one.
            foreach (var displaced in _roles.Where(each => each.Value == leader && Roles.IsFollower(each.Key)).ToList())
                _roles.Remove(displaced.Key);
            _roles[role] = leader!;
        }

        var needed = _steps.Skip(index).SelectMany(step => step.Named).ToHashSet();
        foreach (var role in words.Where(word => IsNewRole(word) && Roles.IsFollower(word)))
        {
            var free = scene.Shuffle(_nodes.RemoveRange(words.SelectMany(NodesOf)).RemoveAll(node => node == leader))
                .OrderBy(node => NodeTargets.IsHeld(node, scene.View))
                .ThenBy(node => _roles.Any(each => each.Value == node && needed.Contains(each.Key)))
                .ThenBy(_roles.ContainsValue);
            if (free.FirstOrDefault() is { } chosen)
                _roles[role] = chosen;
        }

        var others = _nodes.RemoveRange(words.SelectMany(NodesOf));
        var named = words.Distinct().ToDictionary(word => word, word => word == Roles.Others ? others : [.. NodesOf(word)]);
        _roles.Remove(Roles.Leader);
        _roles.Remove(Roles.Follower);
        return named;

        IEnumerable<string> NodesOf(string word) => word switch
        {
            _ when _nodes.Contains(word) => [word],
            Roles.All => _nodes,
            Roles.Followers => _nodes.RemoveAll(node => node == leader),
            _ => _roles.TryGetValue(word, out var node) ? [node] : [],
        };
    }
}
