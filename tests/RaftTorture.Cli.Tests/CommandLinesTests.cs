using System.CommandLine;
using System.CommandLine.Parsing;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace RaftTorture.Cli.Tests;

/// <summary>Command lines in users' scripts and CI jobs keep working. <c>command-lines.txt</c> has every command, flag and alias.</summary>
public sealed partial class CommandLinesTests
{
    private const string NothingElseIsWrong = "raft-torture: --test-count 0 runs nothing: give 1 or more";

    /// <summary>Folders to skip: build output and the results of runs.</summary>
    private static readonly string[] NoSources = ["bin", "obj", "store"];

    private static IEnumerable<string> Listed => File.ReadLines(PathOf("tests/RaftTorture.Cli.Tests/command-lines.txt")).Where(line => line is not ("" or ['#', ..]));

    private static IEnumerable<string> Documented => Directory.EnumerateFiles(PathOf("."), "*.md", SearchOption.AllDirectories)
        .Where(guide => !Path.GetRelativePath(PathOf("."), guide).Split(Path.DirectorySeparatorChar).Intersect(NoSources).Any())
        .SelectMany(File.ReadLines)
        .Select(line => DocumentedLine().Match(line))
        .Where(found => found.Success)
        .Select(found => found.Groups[1].Value);

    private static IEnumerable<string> All => Listed.Union(Documented);

    [TestCaseSource(nameof(All))]
    public void A_command_line_is_still_accepted(string line)
    {
        var parsed = Parse(line);

        Assert.That(parsed.Errors, Is.Empty);
        Assert.That(NotUnderstood(parsed), Is.Empty);
    }

    [TestCase("run --time-limit 60 --nemesis kill --time-limit=5 --no-report", "run --nemesis kill --time-limit=5 --no-report")]
    [TestCase("run -w set --workload register --workload append", "run --workload append")]
    [TestCase("run --node-arg=--a --node-arg=--b --seed 1 --seed 2 -- --seed 3 --seed 4", "run --node-arg=--a --node-arg=--b --seed 2 -- --seed 3 --seed 4")]
    public void The_last_value_of_a_repeated_option_wins(string line, string same) =>
        Assert.That(Parse(line).Tokens.Select(token => token.Value), Is.EqualTo(Parse(same).Tokens.Select(token => token.Value)));

    [Test]
    public void Every_command_flag_and_alias_is_in_the_list()
    {
        var program = Parse("").RootCommandResult.Command;

        Assert.That(program.Subcommands.SelectMany(command => SpellingsOf(command, command.Name)).Except(Listed.SelectMany(line => SpellingsIn(Parse(line)))), Is.Empty);
    }

    /// <summary>Names are validated before the number of runs. So if the count of 0 is the only error, the names were accepted.</summary>
    [TestCase("--workload", "register", "append", "set", "reads", "counter", "lock", "bank", "lin-kv")]
    [TestCase("--world=docker --nemesis", "partition,kill,pause,packet,clock,power,disk,corruption,cpu,memory,restart,transfer,snapshot,membership,pause-kill,part-kill", "all", "none")]
    [TestCase("--partition-targets", "one,halves,majority,majorities-ring,bridge,one-way,primary")]
    [TestCase("--db-node-targets", "one,minority,minority-third,majority,primary,primaries,all")]
    [TestCase("--world=docker --packet-behaviors", "delay,loss,duplicate,reorder,corrupt,rate")]
    [TestCase("--clock-faults", "bump,strobe,drift")]
    [TestCase("--clock-method", "auto", "vdso", "faketime")]
    [TestCase("--power-tails", "lost,torn")]
    [TestCase("--disk-faults", "full,slow,hung,failing")]
    [TestCase("--corruptions", "bitflip,truncate,wipe")]
    [TestCase("--world=local --nemesis=point --point-effects", "kill,eio,enospc,stall")]
    [TestCase("--trigger", "kill primary before flush wal", "eio before flush wal 2 during restart", "kill after rename snap during election", "power all before flush wal and all later")]
    [TestCase("--trigger", "kill primary when leader-elected after 5ms", "partition when follower-behind 500", "pause one when snapshot-sent", "kill when write-in-flight")]
    [TestCase("--trigger", "kill when message RequestVote 3", "kill when message VoteReply 3", "kill when message AppendEntries 3", "kill when message AppendReply 3")]
    [TestCase("--trigger", "kill when message InstallSnapshot 3", "kill when message SnapshotReply 3", "kill when message TimeoutNow 3", "kill when message ReadIndexRequest 3", "kill when message ReadIndexReply 3")]
    [TestCase("--world", "local", "docker")]
    [TestCase("--world=local --nemesis=kill --system", "reference", "etcd", "redis", "zookeeper")]
    [TestCase("--world=local --nemesis=kill --system=etcd --system-option", "reads=linearizable", "reads=serializable")]
    [TestCase("--world=local --nemesis=kill --system=redis --system-option", "writes=fast", "writes=wait")]
    [TestCase("--world=local --nemesis=kill --system=zookeeper --system-option", "reads=sync", "reads=local")]
    [TestCase("--bin=my-raft --latency-dist", "constant", "uniform", "exponential")]
    [TestCase("--bin=my-raft --topology", "grid", "line", "total", "tree", "tree2", "tree3", "tree4")]
    public async Task The_run_command_still_accepts_each_published_name(string flags, params string[] names)
    {
        foreach (var name in names)
        {
            var answer = await Invocation.OfAsync(["run", "--test-count=0", .. flags.Split(' '), name]);
            Assert.That((answer.ExitCode, answer.Error.TrimEnd()), Is.EqualTo((ExitCode.BadArguments, NothingElseIsWrong)), name);
        }
    }

    /// <summary>
    /// The names are validated before the history is read. So if the missing history is the only error, they were accepted.
    /// </summary>
    [TestCase("--model", "register", "cas-register", "kv", "set", "counter", "append-list", "mutex", "fenced-lock", "queue", "unordered-queue", "multi-register")]
    [TestCase("--initial=[10,0] --model", "bank")]
    [TestCase("--workload", "register", "append", "set", "reads", "counter", "lock", "bank")]
    public async Task The_check_command_still_accepts_each_published_name(string flags, params string[] names)
    {
        foreach (var name in names)
        {
            var answer = await Invocation.OfAsync(["check", "no-such-history", .. flags.Split(' '), name]);
            Assert.That(answer.Error, Does.StartWith("raft-torture: no-such-history: "), name);
        }
    }

    private static ParseResult Parse(string line) => CommandLine.Parse([.. CommandLineParser.SplitCommandLine(line)]);

    /// <summary>
    /// <c>run</c> treats unknown words as arguments of the tested program, so the parser does not report an unknown flag.
    /// </summary>
    private static IEnumerable<string> NotUnderstood(ParseResult parsed) =>
        parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash).Where((token, i) =>
            token.Type == TokenType.Argument && token.Value.StartsWith('-') && (i == 0 || parsed.Tokens[i - 1].Type != TokenType.Option)).Select(token => token.Value);

    /// <summary>As in <c>mutants shrink --seed</c>.</summary>
    private static IEnumerable<string> SpellingsOf(Command command, string path) =>
    [
        path,
        .. command.Options.SelectMany(option => option.Aliases.Prepend(option.Name)).Select(name => $"{path} {name}"),
        .. command.Subcommands.SelectMany(below => SpellingsOf(below, $"{path} {below.Name}")),
    ];

    private static IEnumerable<string> SpellingsIn(ParseResult parsed)
    {
        var words = parsed.Tokens.Where(token => token.Type == TokenType.Command).Select(token => token.Value).ToArray();
        var path = string.Join(' ', words);
        return
        [
            .. words.Select((_, i) => string.Join(' ', words[..(i + 1)])),
            .. parsed.Tokens.Where(token => token.Type == TokenType.Option).Select(token => $"{path} {token.Value}"),
        ];
    }

    private static string PathOf(string file, [CallerFilePath] string here = "") => Path.GetFullPath(Path.Combine(here, "../../..", file));

    [GeneratedRegex(@"^\W*(?:raft-torture|dotnet run -c Release --project harness/RaftTorture\.Cli --) ([^`#]*[^`# ])(?: +#.*)?$")]
    private static partial Regex DocumentedLine();
}
