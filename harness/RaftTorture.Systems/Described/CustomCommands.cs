using System.Net;
using RaftTorture.Checking.Checkers;
using RaftTorture.Running;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Masking;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Systems.Described;

/// <summary>A fault of a target file: commands that run on the machine of the harness, with the placeholders of a node.</summary>
/// <param name="Heal">Null if the fault ends by itself.</param>
/// <param name="Probe">Exits with 0 while the effect can be seen. Empty for a fault that only lockstep runs.</param>
internal sealed record FaultCommands(string Name, OperatorCommand Inject, OperatorCommand? Heal, ImmutableArray<Argument> Probe)
{
    private const string Pid = "pid";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>Whether it acts on the node's process. Lockstep controls that process, and cannot step one that is stopped.</summary>
    public bool NamesProcess =>
        Inject.Arguments.SelectMany(argument => argument.Words).Any(word => word.Text.Contains($"{{{Pid}", StringComparison.Ordinal));

    /// <exception cref="PlanException">A fault lacks a command, or has a name that is not allowed.</exception>
    public static ImmutableArray<FaultCommands> Parse(YamlFieldReader? faults, TemplateParser words, bool hasClient) =>
    [
        .. (faults?.Names ?? []).Select(name =>
        {
            var fields = faults!.Fields(name)!.Only("inject", "heal", "probe");
            if (NemesisCatalog.WhyNoCustomName(name) is { } why)
                throw fields.Refusal($"the name of a fault {why}");
            var inject = Command("inject") ?? throw fields.Refusal($"{name} needs an 'inject': the command that applies it");
            var fault = new FaultCommands(name, inject, Command("heal"), words.Arguments(fields, "probe", Pid));
            if (fault.Probe.IsEmpty && fault.NamesProcess)
                throw fields.Refusal($"{name} needs a 'probe': a command that exits 0 while the fault is active");
            return fault;

            OperatorCommand? Command(string field)
            {
                if (fields.Find(field) is not YamlMappingNode)
                    return words.Arguments(fields, field, Pid) is [_, ..] arguments ? new(arguments) : null;
                return hasClient ? OperatorCommands.ParseClientLine(fields.Fields(field)!.Only("client"), words, [])
                    : throw fields.Refusal(field, "is a line for the client program, but the file has no 'client'");
            }
        }),
    ];

    /// <param name="errors">Receives what the client program writes to its standard error.</param>
    public CustomFault ToFault(TargetFile target, ClientErrorOutput errors)
    {
        return new CustomFault(Name, (node, cancellationToken) => RequireAsync(Inject, node, cancellationToken), ProbeAsync)
        {
            Heal = Heal is null ? null : (node, cancellationToken) => RequireAsync(Heal, node, cancellationToken),
        };

        // A probe that hangs or cannot be started has observed nothing, so it must not confirm a heal.
        async Task<bool> ProbeAsync(FaultedNode node, CancellationToken cancellationToken)
        {
            var result = await RunAsync(Probe, node, cancellationToken);
            return result.ExitCode is { } code ? code == 0 : throw new ClusterException(result.WhyFailed!);
        }

        async Task RequireAsync(OperatorCommand command, FaultedNode node, CancellationToken cancellationToken)
        {
            var admin = new CommandAdminApi(target, node.Endpoint, node.All, errors);
            var why = command.IsClientLine
                ? await admin.RunAsync(command, node.Endpoint.Node, cancellationToken)
                : (await RunAsync(command.Arguments, node, cancellationToken)).WhyFailed;
            if (why is not null)
                throw new ClusterException(why);
        }

        Task<CommandResult> RunAsync(ImmutableArray<Argument> command, FaultedNode node, CancellationToken cancellationToken) =>
            RunWords.TryRunAsync(
                [.. NodeWords.Fill(command, target, node.Endpoint, node.All, (Pid, $"{node.ProcessId}"))], Timeout, cancellationToken);
    }
}

/// <summary>
/// A checker of a target file: a program that gets the path of the history as its last argument. The last line of its output is
/// <c>valid</c>, <c>invalid</c> or <c>unknown</c>, followed by a sentence.
/// </summary>
internal sealed class ProgramChecker(string name, ImmutableArray<string> command, TimeSpan timeout) : IChecker
{
    private const int MaxSummaryLength = 1000;

    public string Name => name;

    /// <param name="history">The path of the run's history.</param>
    public static IEnumerable<IChecker> AllOf(TargetFile target, Plan plan, string history)
    {
        // The cluster is down when a checker runs, so there is no node that placeholders could stand for.
        var node = new NodeEndpoint(plan.Nodes[0], IPAddress.None, "");
        return target.Checkers.Select(each => new ProgramChecker(
            each.Key, [.. NodeWords.Fill(each.Value, target, node, [node]), history], TimeSpan.FromSeconds(plan.CheckSeconds)));
    }

    /// <remarks>
    /// If the program crashes or prints anything else, the verdict is unknown. Only <c>valid</c> also requires exit code 0.
    /// </remarks>
    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits)
    {
        var result = RunWords.TryRunAsync(command, timeout, CancellationToken.None).GetAwaiter().GetResult();
        var line = Secrets.Known.OmitFrom(result.Output.TrimEnd().Split('\n')[^1].Trim());
        line = line.Length > MaxSummaryLength ? $"{line[..MaxSummaryLength]}..." : line;
        var words = line.Split([' ', ':'], 2, StringSplitOptions.TrimEntries);
        var summary = words is [_, { Length: > 0 } sentence] ? sentence : $"the checker {name} says {words[0]}";
        var verdict = (words[0].ToLowerInvariant(), result.WhyFailed) switch
        {
            ("invalid", _) => new Verdict(name, Validity.Invalid, summary),
            ("unknown", _) => new Verdict(name, Validity.Unknown, summary),
            ("valid", null) => new Verdict(name, Validity.Valid, summary),
            (_, { } why) => new Verdict(name, Validity.Unknown, $"the checker {name} gave no verdict: {why}"),
            _ => new Verdict(
                name, Validity.Unknown, $"the checker {name} ended with the line '{line}', not with valid, invalid or unknown"),
        };
        return verdict with { Facts = [new("program", string.Join(' ', Secrets.Known.Show(command[..^1])))] };
    }
}
