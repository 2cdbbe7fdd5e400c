namespace RaftTorture.Scenarios.Faults.Explicit;

/// <summary>The faults recorded in a run. Any subset can be written as a scenario that refers to nodes by their roles.</summary>
/// <remarks>A fault is identified by its index in <see cref="Faults"/>.</remarks>
public sealed class RecordedFaults
{
    private const long MillisecondNs = 1_000_000;

    /// <summary>
    /// The longest fault-free time that is kept between two faults, and the shortest final wait. Both let the cluster recover.
    /// </summary>
    private const long MaxIdleNs = 2000 * MillisecondNs, MinRestNs = 1000 * MillisecondNs;

    private readonly ImmutableArray<Receipt> _receipts;
    private readonly ImmutableArray<LeaderSeen> _leaders;

    /// <exception cref="PlanException">The run was recorded by a version that did not store faults as steps.</exception>
    public RecordedFaults(ImmutableArray<string> nodes, IEnumerable<Receipt> receipts, ImmutableArray<LeaderSeen> leaders)
    {
        _leaders = leaders.RemoveAll(leader => leader.IsInferred); // A scenario has roles only if the system reports them.
        _receipts = [.. receipts.Where(receipt => receipt.Confirmed || !receipt.Kind.IsAsked()).OrderBy(receipt => receipt.StartNs)];
        Faults = [.. _receipts.Where(receipt => !receipt.IsHeal).Select(receipt => new RecordedFault(
            receipt.Step is null
                ? throw new PlanException("an earlier version made this run and did not record enough about its faults: run it again")
                : FaultTarget.Abbreviate(((ScenarioStep.Inject)ScenarioStep.Parse(receipt.Step)).Fault, nodes),
            receipt,
            HealOf(receipt)))];
    }

    /// <summary>The record of a fault or a heal, with its nodes and links as fields.</summary>
    public static Receipt CreateReceipt(Fault fault, bool confirmed, string evidence, long startNs, long endNs) =>
        new(fault.Kind, fault.F, fault.Description, fault.IsHeal, confirmed, evidence, startNs, endNs)
        {
            HealedBy = fault.Heal?.Description,
            Nodes = FaultTarget.NodesOf(fault),
            Links = (fault as Fault.Partition)?.Cut ?? [],
            Shape = (fault as Fault.Partition)?.Shape,
        };

    /// <summary>In the order of time, without requests that the cluster refused.</summary>
    public ImmutableArray<RecordedFault> Faults { get; }

    /// <summary>The faults that may have caused a failure, the nearest in time first.</summary>
    /// <param name="momentsNs">When the operations that show the failure began and ended. Faults after the last one are left out.</param>
    public ImmutableArray<int> Suspects(IReadOnlyList<long> momentsNs) =>
    [
        .. Faults.Index()
            .Where(fault => fault.Item.Receipt.StartNs <= momentsNs.Max())
            .OrderBy(fault => momentsNs.Min(fault.Item.DistanceNs))
            .ThenByDescending(fault => fault.Index)
            .Select(fault => fault.Index),
    ];

    /// <summary>
    /// Writes the given faults and their heals as steps. They keep their timing, except that long fault-free periods are shortened.
    /// </summary>
    /// <param name="requiresService">Whether clients must be served after each fault and heal.</param>
    public ImmutableArray<ScenarioStep> Scenario(IEnumerable<int> kept, double waitFactor = 1, bool requiresService = false)
    {
        RecordedFault[] faults = [.. kept.Order().Select(index => Faults[index])];
        var (steps, roles) = (new List<ScenarioStep>(), new RoleNames(_leaders));
        var inForce = new List<(RecordedFault Recorded, ScenarioStep.Inject Step)>();
        Receipt? previous = null;
        foreach (var receipt in _receipts.Where(each => faults.Any(fault => fault.Receipt == each || fault.Heal == each)))
        {
            if (previous is not null)
                steps.AddRange(Waits(previous, receipt.StartNs, isIdle: inForce.Count == 0, waitFactor));
            previous = receipt;
            if (faults.FirstOrDefault(fault => fault.Receipt == receipt) is { } fault)
            {
                var step = new ScenarioStep.Inject(roles.Apply(fault, inForce.SelectMany(each => each.Step.Named)));
                steps.Add(step);
                if (fault.Fault.Heal is not null)
                    inForce.Add((fault, step));
            }
            else
            {
                var healed = inForce.First(each => each.Recorded.Heal == receipt).Step;
                inForce.RemoveAll(each => each.Recorded.Heal == receipt);
                var heal = new ScenarioStep.Heal(FaultText.NameOf(healed.Fault), []);
                steps.Add(inForce.Exists(each => heal.Heals(each.Step)) ? heal with { Nodes = FaultText.NodeWords(healed.Fault) } : heal);
            }

            if (requiresService)
                steps.Add(new ScenarioStep.WaitForService());
        }

        var restNs = previous is null ? 0 : (NextStartNs(previous) ?? previous.EndNs) - previous.EndNs;
        steps.Add(new ScenarioStep.Wait(RoundedMs(Math.Clamp(restNs, MinRestNs, MaxIdleNs) * waitFactor)));
        return RoleNames.Simplify(steps);
    }

    /// <summary>
    /// The waits before the next step. Election times vary between runs, so if an election came first, the wait is measured from it.
    /// </summary>
    private IEnumerable<ScenarioStep> Waits(Receipt previous, long untilNs, bool isIdle, double factor)
    {
        var sinceNs = previous.EndNs;
        var election = _leaders.FirstOrDefault(leader => leader.TimeNs > previous.StartNs && leader.TimeNs < NextStartNs(previous));
        if (election is not null && !isIdle)
        {
            yield return new ScenarioStep.WaitForLeader(RoundedMs((2 * (election.TimeNs - previous.StartNs)) + MaxIdleNs));
            sinceNs = Math.Max(sinceNs, election.TimeNs);
        }

        if (RoundedMs(Math.Min(untilNs - sinceNs, isIdle ? MaxIdleNs : long.MaxValue) * factor) is > 0 and var ms)
            yield return new ScenarioStep.Wait(ms);
    }

    private long? NextStartNs(Receipt receipt) => _receipts.FirstOrDefault(next => next.StartNs > receipt.StartNs)?.StartNs;

    private Receipt? HealOf(Receipt fault) => _receipts.FirstOrDefault(heal =>
        heal.IsHeal && heal.StartNs > fault.StartNs && heal.Kind == fault.Kind && heal.Description == fault.HealedBy);

    /// <summary>Rounds a time, because more precision would only reproduce the noise of the recorded run.</summary>
    private static int RoundedMs(double ns)
    {
        var unitMs = ns < 1000 * MillisecondNs ? 50 : 100;
        return (int)Math.Round(ns / MillisecondNs / unitMs) * unitMs;
    }

    /// <summary>Replaces the names of nodes by the roles that they had. Without a known leader the names stay.</summary>
    private sealed class RoleNames(ImmutableArray<LeaderSeen> leaders)
    {
        private readonly Dictionary<string, (string Role, LeaderSeen? Term)> _roles = [];
        private int _count;

        /// <summary>Renumbers the roles from 1, and drops the number from roles that occur only once.</summary>
        public static ImmutableArray<ScenarioStep> Simplify(List<ScenarioStep> steps)
        {
            var names = new Dictionary<string, string>();
            foreach (var kind in (string[])[Roles.Leader, Roles.Follower])
            {
                bool IsOfKind(string word) => word.StartsWith(kind, StringComparison.Ordinal) && Roles.IsRole(word);

                var number = 0;
                foreach (var role in steps.SelectMany(step => step.Named).Where(IsOfKind).Distinct())
                {
                    var isOnly = steps.FindAll(step => step.Named.Contains(role)) is [var step] && step.Named.Count(IsOfKind) == 1;
                    names[role] = isOnly ? kind : $"{kind}{++number}";
                }
            }

            return [.. steps.Select(step => step switch
            {
                ScenarioStep.Inject inject => new ScenarioStep.Inject(FaultTarget.MapNodes(inject.Fault, word => [Renamed(word)])),
                ScenarioStep.Heal heal => heal with { Nodes = [.. heal.Nodes.Select(Renamed)] },
                _ => step,
            })];

            string Renamed(string word) => names.GetValueOrDefault(word, word);
        }

        /// <param name="struck">The roles that active faults name. A leader among them may be down, so it cannot be looked up
        /// again.</param>
        public Fault Apply(RecordedFault fault, IEnumerable<string> struck)
        {
            if (leaders.IsEmpty)
                return fault.Fault;
            var leader = leaders.LastOrDefault(each => each.TimeNs <= fault.Receipt.StartNs);
            foreach (var node in FaultTarget.NodesOf(fault.Fault).Where(node => !Roles.IsRole(node)))
            {
                var isKnown = _roles.TryGetValue(node, out var known);
                if (node == leader?.Node && !(known.Term == leader && struck.Contains(known.Role)))
                    _roles[node] = ($"{Roles.Leader}{++_count}", leader);
                else if (!isKnown)
                    _roles[node] = ($"{Roles.Follower}{++_count}", null);
            }

            return FaultTarget.MapNodes(fault.Fault, node => [_roles.TryGetValue(node, out var known) ? known.Role : node]);
        }
    }
}

/// <summary>A fault of a recorded run.</summary>
/// <param name="Fault">With the names of the nodes that it hit.</param>
/// <param name="Heal">The first attempt to heal it; null if there was none.</param>
public sealed record RecordedFault(Fault Fault, Receipt Receipt, Receipt? Heal)
{
    /// <summary>The time between a moment and the fault; 0 if the fault was active then.</summary>
    internal long DistanceNs(long momentNs) => Math.Max(0, Math.Max(Receipt.StartNs - momentNs, momentNs - (Heal ?? Receipt).EndNs));
}
