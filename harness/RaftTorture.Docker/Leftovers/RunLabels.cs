using System.Collections.Immutable;
using RaftTorture.Linux.Processes;
using RaftTorture.Worlds.Netns;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker.Leftovers;

/// <summary>The labels of all that a run makes in a container engine: whose it is, so that nothing is left that nobody finds.</summary>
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

    /// <summary>The beginning of all names. Names allow fewer characters than a run's id, so the labels identify the run.</summary>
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

/// <summary>The process that made something, so that a later harness can tell whether it still runs.</summary>
/// <param name="Machine">The boot id and the PID namespace, in which process ids are valid.</param>
/// <param name="Process">The harness.</param>
internal sealed record HarnessIdentity(string Machine, ProcessIdentity Process)
{
    private const char Separator = ':';

    public static HarnessIdentity Own { get; } = new(OwnMachine(), ProcessIdentity.Own);

    /// <summary>That of the process outside, if this one has its own PID namespace: nobody could tell when this one is dead.</summary>
    public static HarnessIdentity Outermost => NetnsReexec.Owner is { } owner ? Parse($"{BootId}/{owner}") ?? Own : Own;

    private static string BootId => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    /// <summary>True only if that can be known from here. A harness on another machine or in a container is never called dead.</summary>
    public bool IsDead => Machine == Own.Machine && !Process.IsAlive;

    /// <summary>The value of the label: <c>machine:pid:start</c>.</summary>
    public override string ToString() => string.Join(Separator, Machine, Process.Pid, Process.Started);

    /// <summary>Null if no harness wrote this text.</summary>
    public static HarnessIdentity? Parse(string? text) =>
        text?.Split(Separator, 3) is [var machine, var number, var started] && int.TryParse(number, out var pid)
            ? new HarnessIdentity(machine, new ProcessIdentity(pid, started))
            : null;

    private static string OwnMachine() => OperatingSystem.IsLinux() ? $"{BootId}/{NetnsReexec.PidNamespace}" : Environment.MachineName;
}
