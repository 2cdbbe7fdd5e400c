using System.Globalization;
using System.Text.RegularExpressions;
using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Reporting.Summaries;

/// <summary>The command that runs a plan again: the seed, and everything that differs from the defaults.</summary>
public static class RepeatCommand
{
    /// <summary>An entry of this name in the run's environment replaces the command. The caller may know more than the plan, such as the path of the node's program.</summary>
    public const string EnvironmentName = "repeat";

    /// <summary>The program in a checkout of this project.</summary>
    public const string FromSources = "dotnet run -c Release --project harness/RaftTorture.Cli --";

    public const string Installed = "raft-torture";

    /// <summary>Runs a command as root if it needs that. sudo drops the variables by which the program and its runtime are found.</summary>
    public static string WithRoot(string command, bool needsRoot)
    {
        var runtime = Environment.GetEnvironmentVariable("DOTNET_ROOT") is null or "" ? "" : "\"DOTNET_ROOT=$DOTNET_ROOT\" ";
        return needsRoot ? $"sudo env \"PATH=$PATH\" {runtime}{command}" : command;
    }

    public static string For(RunRecord record) =>
        record.Environment.FirstOrDefault(entry => entry.Key == EnvironmentName).Value ?? For(record.Plan, FromSources);

    /// <summary>The command for a file that is read elsewhere, where a clone takes the place of the working directory.</summary>
    public static string ForClone(RunRecord record)
    {
        var (command, program) = (For(record), Parts(record).Program);
        var isOwnPath = program != FromSources && command.StartsWith(program, StringComparison.Ordinal);
        return ReplaceFolder(isOwnPath ? Installed + command[program.Length..] : command, Environment.CurrentDirectory, _ => ".");
    }

    /// <summary>Replaces a folder in the paths below it. The slash stays, because a version without one is not a path.</summary>
    /// <param name="replace">Is told whether the path is within quotes.</param>
    public static string ReplaceFolder(string command, string folder, Func<bool, string> replace) => Regex.Replace(
        command,
        $@"(?<=[ '=@,]){Regex.Escape(folder.Replace("'", @"'\''"))}(?=[/\\])",
        path => replace(command[..path.Index].Replace(@"'\''", "").Count(c => c == '\'') % 2 == 1));

    /// <summary>
    /// Returns the command that tests one or more comma-separated rules on the system of a run. It is null unless a command ran that system
    /// as processes on this machine.
    /// </summary>
    public static string? ForRule(RunRecord record, string rule)
    {
        var (plan, world) = (record.Plan, record.Plan.Traits());
        if (world.HasContainers || world.HasRemoteHosts || world.SpeaksMaelstrom
            || !For(record).Contains(" run --seed ", StringComparison.Ordinal))
            return null;
        var rules = new Plan { Seed = plan.Seed, World = WorldCatalog.Lockstep, Rules = [.. rule.Split(',')] };
        rules = rules with { System = plan.System, SystemOptions = plan.SystemOptions, NodeArguments = plan.NodeArguments };
        return For(rules, Parts(record).Program, record.ProgramFlags);
    }

    /// <summary>The program, and its arguments from <c>run</c> on. Both are quoted for a shell.</summary>
    public static (string Program, string Arguments) Parts(RunRecord record)
    {
        var command = For(record);
        var length = command.IndexOf($" {CommandOf(record.Plan)} --seed ", StringComparison.Ordinal);
        return length < 0 ? (FromSources, For(record.Plan, "").TrimStart()) : (command[..length], command[(length + 1)..]);
    }

    /// <param name="program"><see cref="FromSources"/>, <see cref="Installed"/>, or another command that starts the program.</param>
    /// <param name="more">Arguments that are not in the plan, such as the path of the node's program.</param>
    public static string For(Plan plan, string program, params IEnumerable<string> more)
    {
        // Another program may have a flag of the same name, with other values.
        var arguments = !more.Any() && MutantArgument.Find(plan) is { } mutant
            ? [.. Arguments(MutantArgument.Set(plan, null)), MutantArgument.Flag, mutant]
            : Arguments(plan).Concat(more);
        return $"{program} {CommandOf(plan)} {string.Join(' ', arguments.Select(Quoted))}";
    }

    /// <summary>The arguments after <c>run</c>, without quotes.</summary>
    public static IEnumerable<string> Arguments(Plan plan)
    {
        var usual = new Plan { Seed = plan.Seed, Operation = plan.Operation };
        var nemesis = plan.Nemesis.IsEmpty ? "none"
            : string.Join(',', plan.Nemesis.SelectMany(name => name == NemesisCatalog.Custom ? plan.CustomFaults ?? [name] : [name]));
        return
            plan.Traits().IsStepped ?
                RuleArguments(plan, usual with { World = plan.World, Activities = plan.Activities ?? plan.Episodes }) :
        [
            "--seed", Text(plan.Seed),
            .. Unless("--system", plan.System, usual.System),
            .. plan.SystemOptions.Select(option => $"--system-option={option}"),
            .. Unless("--operation", $"{plan.Operation}", ""),
            "--workload", plan.Workload,
            .. Unless("--consistency", plan.Consistency, usual.Consistency),
            .. Unless("--availability", Text(plan.Availability), Text(usual.Availability)),
            .. Unless("--min-ok", plan.MinOk is { } percent ? Text(percent) : "", ""),
            .. Unless("--queue-guarantees", string.Join(',', plan.QueueGuarantees ?? []), ""),
            .. plan.Operation is null ? ["--nemesis", nemesis, "--time-limit", Text(plan.TimeLimitSeconds)] : Array.Empty<string>(),
            .. Unless("--partition-targets", string.Join(',', plan.PartitionTargets), ""),
            .. Unless("--db-node-targets", string.Join(',', plan.NodeTargets), ""),
            .. Unless("--packet-behaviors", string.Join(',', plan.PacketBehaviors), ""),
            .. Unless("--clock-faults", string.Join(',', plan.ClockFaults), ""),
            .. Unless("--clock-method", plan.ClockMethod, usual.ClockMethod),
            .. Unless("--power-tails", string.Join(',', plan.PowerTails), ""),
            .. Unless("--disk-faults", string.Join(',', plan.DiskFaults), ""),
            .. Unless("--corruptions", string.Join(',', plan.Corruptions), ""),
            .. Unless("--point-effects", string.Join(',', plan.PointEffects), ""),
            .. Unless("--nodes", string.Join(',', plan.Nodes), string.Join(',', usual.Nodes)),
            .. plan.NodeArguments.Select(argument => $"--node-arg={argument}"),
            .. Unless("--snapshot-threshold", Text(plan.SnapshotThreshold), Text(usual.SnapshotThreshold)),
            .. Unless("--concurrency", Text(plan.Concurrency), Text(PlanDefaults.ClientsPerNode(plan) * plan.Nodes.Length)),
            .. Unless("--name", plan.Name, Plan.UsualName(plan.System, plan.Workload)),
            .. Unless("--world", plan.World, plan.Operation is null ? Plan.UsualWorld(plan.System) : WorldCatalog.Netns),
            .. Unless("--username", $"{plan.Username}", ""),
            .. Unless("--ssh-private-key", $"{plan.SshPrivateKey}", ""),
            .. Unless("--ssh-config", $"{plan.SshConfig}", ""),
            .. Unless("--rate", Text(plan.RateHz), Text(usual.RateHz)),
            .. Unless("--nemesis-interval", Text(plan.NemesisIntervalSeconds), Text(usual.NemesisIntervalSeconds)),
            .. Unless("--nemesis-stable-period", Text(plan.NemesisStablePeriodSeconds), Text(usual.NemesisStablePeriodSeconds)),
            .. plan.Triggers.Select(trigger => $"--trigger={trigger}"),
            .. plan.Scenario.Select(step => $"--step={step}"),
            .. Unless("--initial-quiet-period", Text(plan.QuietSeconds), Text(usual.QuietSeconds)),
            .. Unless("--liveness-limit", Text(plan.LivenessSeconds), Text(usual.LivenessSeconds)),
            .. Unless("--timeout", Text(plan.OperationTimeoutMs), Text(usual.OperationTimeoutMs)),
            .. Unless("--key-count", Text(plan.KeyCount), Text(usual.KeyCount)),
            .. Unless("--ops-per-key", Text(plan.OperationsPerKey), Text(usual.OperationsPerKey)),
            .. Unless("--max-txn-length", Text(plan.MaxTransactionLength), Text(usual.MaxTransactionLength)),
            .. Unless("--latency", Text(plan.LatencyMs), Text(usual.LatencyMs)),
            .. Unless("--latency-dist", plan.LatencyDist, usual.LatencyDist),
            .. Unless("--topology", $"{plan.Topology}", ""),
            .. Unless("--reads-per-element", $"{plan.ReadsPerElement}", ""),
            .. plan.Logged.Select(what => $"--log-{what}"),
            .. plan.Ext4Defaults ? new[] { "--ext4-defaults" } : [],
            .. plan.WriteBack ? new[] { "--write-back" } : [],
            .. plan.StopAtViolation ? new[] { "--stop-at-violation" } : [],
            .. Unless("--check-time-limit", Text(plan.CheckSeconds), Text(usual.CheckSeconds)),
            .. Unless("--check-memory", Text(plan.CheckBytes), Text(usual.CheckBytes)),
            .. Unless("--defer-situations", string.Join(',', plan.DeferredSituations ?? []), ""),
        ];
    }

    private static string CommandOf(Plan plan) =>
        !plan.Traits().IsStepped ? "run" : (plan.Activities ?? plan.Episodes) is null ? "rules" : "fuzz";

    private static string[] RuleArguments(Plan plan, Plan usual) =>
    [
        "--seed", Text(plan.Seed),
        .. Unless("--system", plan.System, usual.System),
        .. plan.SystemOptions.Select(option => $"--system-option={option}"),
        .. Unless("--rule", string.Join(',', plan.Rules ?? []), ""),
        .. Unless("--trial", $"{plan.Trial}", ""),
        .. Unless("--after-rule", string.Join(',', plan.AfterRules ?? []), ""),
        .. plan.Activities is { } activities ? Unless("--activity", string.Join(',', activities), Activity.Any) : [],
        .. (plan.Episodes ?? []).SelectMany(episode => (string[])["--episode", episode]),
        .. plan.Trial is not null && usual.Nodes.AsSpan().StartsWith(plan.Nodes.AsSpan())
            ? []
            : Unless("--nodes", string.Join(',', plan.Nodes), string.Join(',', usual.Nodes)),
        .. plan.NodeArguments.Select(argument => $"--node-arg={argument}"),
        .. Unless("--snapshot-threshold", Text(plan.SnapshotThreshold), Text(usual.SnapshotThreshold)),
        .. Unless("--time-limit", Text(plan.TimeLimitSeconds), Text(usual.TimeLimitSeconds)),
        .. Unless("--liveness-limit", plan.GivenLivenessSeconds is { } limit ? Text(limit) : "", ""),
        .. Unless("--scheduler", $"{plan.Scheduler}", ""),
        .. plan.Ext4Defaults ? new[] { "--ext4-defaults" } : [],
        .. plan.WriteBack ? new[] { "--write-back" } : [],
        .. plan.StopAtViolation ? new[] { "--stop-at-violation" } : [],
    ];

    private static string[] Unless(string flag, string value, string usual) => value == usual ? [] : [flag, value];

    private static string Text(IFormattable number) => number.ToString(null, CultureInfo.InvariantCulture);

    /// <summary>
    /// Quotes for a POSIX shell, if necessary. Line breaks and other invisible characters are left to <c>printf</c>, because reports
    /// do not show them as they are, and dash has no <c>$'…'</c>.
    /// </summary>
    public static string Quoted(string argument)
    {
        if (argument.Length > 0 && argument.All(c => char.IsAsciiLetterOrDigit(c) || "-_.,:/=+@".Contains(c)))
            return argument;
        if (argument.EnumerateRunes().All(IsVisible))
            return $"'{argument.Replace("'", @"'\''")}'";

        // $(…) drops the line breaks at its end. The third character of IFS is one.
        var text = argument.TrimEnd('\n');
        var lineBreaks = string.Concat(Enumerable.Repeat("${IFS#??}", argument.Length - text.Length));
        return $"\"$(printf %b {Quoted(string.Concat(text.EnumerateRunes().Select(Escape)))}){lineBreaks}\"";

        static bool IsVisible(Rune rune) => !Rune.IsControl(rune) && !VisibleText.IsDirectionMark(rune);

        static string Escape(Rune rune) => rune.Value switch
        {
            '\\' => @"\\",
            '\n' => @"\n",
            _ when IsVisible(rune) => $"{rune}",
            _ => string.Concat(Encoding.UTF8.GetBytes($"{rune}").Select(octet => $@"\0{Convert.ToString(octet, 8).PadLeft(3, '0')}")),
        };
    }
}
