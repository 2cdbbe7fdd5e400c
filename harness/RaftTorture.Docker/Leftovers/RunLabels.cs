using RaftTorture.Linux.Processes;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Docker.Leftovers;

/// <summary>
/// The labels on everything that a run creates in a container engine. They identify the owner, so that all leftovers can be found.
/// </summary>
internal sealed record RunLabels(string RunId, HarnessIdentity Harness)
{
    public const string RunLabel = "rafttorture.run";
    public const string HarnessLabel = "rafttorture.harness";
    public const string NodeLabel = "rafttorture.node";

    private const int LongestPrefix = 40;

    public static RunLabels OfOwn(string runId) => new(runId, HarnessIdentity.Own);

    /// <summary>The labels of a new run of this harness.</summary>
    public static RunLabels Create() =>
        new($"{DateTimeOffset.UtcNow:yyyyMMddTHHmmss}-{Guid.NewGuid().ToString("n")[..6]}", HarnessIdentity.Outermost);

    /// <summary>
    /// The prefix of all names. It is only for readability: names allow fewer characters than a run's id, so the labels identify the run.
    /// </summary>
    public string Prefix
    {
        get
        {
            var plain = string.Concat(RunId.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-')).ToLowerInvariant();
            return $"rt-{(plain.Length <= LongestPrefix ? plain : plain[^LongestPrefix..])}-{Harness.Process.Pid}";
        }
    }

    /// <summary>Selects everything of this run.</summary>
    public IDictionary<string, IDictionary<string, bool>> Filter => FilterBy($"{RunLabel}={RunId}");

    public ImmutableSortedDictionary<string, string> All => ImmutableSortedDictionary<string, string>.Empty
        .Add(RunLabel, RunId)
        .Add(HarnessLabel, Harness.ToString());

    public ImmutableSortedDictionary<string, string> OfNode(string node) => All.Add(NodeLabel, node);

    /// <summary>A filter for the engine's lists.</summary>
    /// <param name="label"><c>name</c> for any value, or <c>name=value</c>.</param>
    public static IDictionary<string, IDictionary<string, bool>> FilterBy(string label) =>
        new Dictionary<string, IDictionary<string, bool>> { ["label"] = new Dictionary<string, bool> { [label] = true } };
}

/// <summary>Identifies the harness process that created a resource, so that a later harness can tell whether it still runs.</summary>
/// <param name="Machine">The boot id and the PID namespace, in which process ids are valid.</param>
internal sealed record HarnessIdentity(string Machine, ProcessIdentity Process)
{
    private const char Separator = ':';

    public static HarnessIdentity Own { get; } = new(OwnMachine(), ProcessIdentity.Own);

    /// <summary>
    /// The identity of the outer process if this one has its own PID namespace, because other harnesses could not tell when this one has
    /// died.
    /// </summary>
    public static HarnessIdentity Outermost => NetnsReexec.Owner is { } owner ? Parse($"{BootId}/{owner}") ?? Own : Own;

    private static string BootId => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    /// <summary>Whether the harness is known to be dead. That is never true of a harness on another machine or in a container.</summary>
    public bool IsDead => Machine == Own.Machine && !Process.IsAlive;

    /// <summary>The value of the label: <c>machine:pid:start</c>.</summary>
    public override string ToString() => string.Join(Separator, Machine, Process.Pid, Process.Started);

    /// <summary>Parses the value of a label; null if no harness wrote it.</summary>
    public static HarnessIdentity? Parse(string? text) =>
        text?.Split(Separator, 3) is [var machine, var number, var started] && int.TryParse(number, out var pid)
            ? new HarnessIdentity(machine, new ProcessIdentity(pid, started))
            : null;

    private static string OwnMachine() => OperatingSystem.IsLinux() ? $"{BootId}/{NetnsReexec.PidNamespace}" : Environment.MachineName;
}
