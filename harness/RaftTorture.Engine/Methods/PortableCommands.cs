using System.Text.RegularExpressions;
using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Engine.Methods;

/// <summary>Rewrites the commands of a case for another machine, because a nightly report is read on a laptop.</summary>
internal static class PortableCommands
{
    /// <param name="program">How the commands begin.</param>
    public static MethodResult Add(MethodResult details, Method method, string program) =>
        Add(details, method, program, Environment.CurrentDirectory, OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess
            && !NetnsReexec.IsWithoutRoot);

    /// <param name="folder">The working directory, whose place is taken by the reader's clone.</param>
    internal static MethodResult Add(MethodResult details, Method method, string program, string folder, bool isRoot)
    {
        return details with
        {
            Occurrences = [.. details.Occurrences.Select(WithCommand)],
            Ledger = details.Ledger?.Select(entry => entry.Outcome is TrialOutcome.Warned { Command: { } command } warning
                ? entry with { Outcome = warning with { Command = Rewrite(command) } }
                : entry).ToList(),
        };

        // A real-time test chooses its faults from those that it can inject, so its seed means another test without root.
        Occurrence WithCommand(Occurrence seen)
        {
            var crashes = seen.Trigger is { IsTested: true } ? TriggerClass.PowerCut : TriggerClass.Restart;
            var mayNeedPowerCut = seen.Trigger?.Classes.WithImplied().HasFlag(crashes) is true;
            var needsRoot = isRoot && (mayNeedPowerCut || method is Method.Run or Method.Operations or Method.Points);
            return seen with { NeedsRoot = needsRoot, PortableRepeat = RepeatCommand.WithRoot(Rewrite(seen.Repeat), needsRoot) };
        }

        // A version keeps a slash, or it would no longer be a path.
        string Rewrite(string command) => Regex.Replace(
            command.StartsWith($"{program} ", StringComparison.Ordinal) ? RepeatCommand.Installed + command[program.Length..] : command,
            $"(?<=[ '=@,]){Regex.Escape(Path.TrimEndingDirectorySeparator(folder) + Path.DirectorySeparatorChar)}", "./");
    }
}
