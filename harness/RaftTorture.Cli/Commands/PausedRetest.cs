using RaftTorture.Cli.Campaigns;
using RaftTorture.Cli.Progress;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Markup;
using RaftTorture.Running.Lockstep;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Cli.Commands;

/// <summary><c>retest --pause-at</c>: replays one finding, and keeps its cluster at a step of the timeline.</summary>
/// <param name="pauseAt">The number of the step before which it stops; null for the failure.</param>
internal sealed class PausedRetest(Plan plan, int? pauseAt, TextWriter output, CancellationTokenSource quit)
{
    public const string AtFailure = "failure";

    private const string Commands = "Type 'step' (or Enter), 'continue' to run to the failure, 'debug NODE', or 'quit'.";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly int _tests = plan.Episodes?.Length ?? ((plan.AfterRules?.Length ?? 0) + 1);
    private int? _pauseAt = pauseAt;
    private int _begunTests, _lastStep;
    private bool _hasPaused;
    private string _runDirectory = "";

    /// <summary>A prefix that runs a command in the namespaces of the cluster. Their process ids are not known here.</summary>
    private static string Enter =>
        $"nsenter --all --wd {(NetnsReexec.IsWithoutRoot ? "--preserve-credentials " : "")}"
        + $"--target $(pgrep --parent $(pgrep --parent {NetnsReexec.Owner!.Split(':')[1]}))";

    /// <returns>The exit code of the one test. It changes no status, because a debugger changes the run.</returns>
    public static async Task<int> RunAsync(ParseResult parsed, PreparedValidation validation, Reproducer finding, string step, string store)
    {
        int? pauseAt = int.TryParse(step, out var number) && number > 0 ? number : null;
        if (pauseAt is null && step != AtFailure)
            throw new PlanException($"--pause-at must be the number of a step of the timeline or '{AtFailure}', not '{step}'");
        if (finding.Method is not (Method.Rules or Method.Fuzz))
            throw new PlanException($"{finding.Id} was not found in lockstep: only findings of rules and fuzz have steps to pause at");
        var resolved = ResolvedPlan.Resolve(validation.Subject.PlanOf(finding), PlanOrigin.CommandLine, validation.Run.System);
        WorldSelector.Enter(resolved);

        var (plan, problems) = (resolved.Plan with { IsDebuggable = true }, new RunProblems(parsed.Error));
        using var interrupt = new Interrupt("Taking the cluster down.");
        using var quit = CancellationTokenSource.CreateLinkedTokenSource(interrupt.Token);
        var session = new PausedRetest(plan, pauseAt, parsed.Output, quit);
        var schedule = finding.OwnRecording is { } recording ? LockstepSchedule.ForRecording(recording, plan) : resolved.Schedule;
        if (finding.OwnRecording is not { IsExact: not false })
            problems.Warn($"{finding.Id} has no exact recording, so this run may take other steps than its timeline, and may pass");
        var run = problems.TestRunOf(plan, store) with
        {
            System = resolved.System,
            Programs = new NodeProgramOptions(),
            Schedule = (LockstepSchedule)schedule with { Watch = session.Watch },
            Observe = directory => session.Begin(directory),
        };
        var console = Terminal.Open(parsed.Output);
        var (show, _) = await RunConclusion.AwaitAsync(() => run.RunAsync(quit.Token), console, problems, quit.Token);
        return show();
    }

    private Running.NoObserver Begin(RunDirectory directory)
    {
        _runDirectory = Path.GetFullPath(directory.Path);
        output.WriteLine($"replaying, files in {RunConclusion.Shown(directory.Path)}");
        return new();
    }

    /// <summary>Numbers the steps as the timeline does, in which all earlier tests of the cluster are the first step.</summary>
    /// <param name="move">Null at the end of the test.</param>
    private void Watch(LockstepMove? move, ISteppedWorld world)
    {
        if (move?.Kind == MoveKind.Scenario)
            _lastStep = ++_begunTests > 1 ? 1 : 0;
        if (move is null)
            Pause("Paused at the end of the test, or at its failure.", world);
        if (_begunTests < _tests || move?.Kind is not (MoveKind.Scenario or MoveKind.Sentence))
            return;
        if (move.Kind == MoveKind.Sentence)
            output.WriteLine(VisibleText.Of($"{++_lastStep,3}. {move.Text}"));
        if (_lastStep + 1 >= _pauseAt)
            Pause($"Paused before step {_lastStep + 1}.", world);
    }

    private void Pause(string where, ISteppedWorld world)
    {
        if (quit.IsCancellationRequested)
            return;
        output.WriteLine(where);
        if (!_hasPaused || _pauseAt is null)
            ShowNodes(world);
        _hasPaused = true;
        while (!Obey(ReadCommand(world), world))
            continue;
    }

    private void ShowNodes(ISteppedWorld world)
    {
        foreach (var (node, place) in plan.Nodes.Select(node => (node, world.Locate(node))))
        {
            output.WriteLine(VisibleText.Of($"  {node}  {(place.Pid > 0 ? $"process {place.Pid}" : "down")}, address {place.Address}"));
            output.WriteLine(VisibleText.Of($"      data  {place.Data}"));
            output.WriteLine(VisibleText.Of($"      log   {_runDirectory}/nodes/{node}/node.log"));
        }

        output.WriteLine($"To reach their processes, data and ports, run this in another terminal:\n  {Enter}\n{Commands}");
    }

    /// <summary>Lets the nodes answer the user's own requests meanwhile. The end of the input ends the cluster.</summary>
    private string[] ReadCommand(ISteppedWorld world)
    {
        output.Write("> ");
        output.Flush();
        var line = Task.Run(Console.In.ReadLine);
        while (!line.IsCompleted && !quit.IsCancellationRequested)
            world.Serve(PollInterval);
        return (line.IsCompleted ? line.Result : null)?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? ["quit"];
    }

    /// <returns>Whether the pause is over.</returns>
    private bool Obey(string[] command, ISteppedWorld world)
    {
        switch (command)
        {
            case [] or ["step"]:
                _pauseAt = 0;
                return true;
            case ["continue"]:
                _pauseAt = null;
                return true;
            case ["quit"]:
                quit.Cancel();
                return true;
            case ["debug", var node]:
                HandOver(node, world);
                return false;
            default:
                output.WriteLine(Commands);
                return false;
        }
    }

    private void HandOver(string node, ISteppedWorld world)
    {
        if (!plan.Nodes.Contains(node) || world.Locate(node) is not { Pid: > 0 and var pid })
        {
            output.WriteLine(VisibleText.Of($"'{node}' must be a node that runs: {string.Join(", ", plan.Nodes)}"));
            return;
        }

        world.HandOver(node);
        output.WriteLine($"{node} is no longer traced, so its steps may differ from now on. In another terminal, run one of these:");
        output.WriteLine($"  {Enter} gdb -ex 'handle SIGPIPE nostop' --pid {pid}\n  {Enter} dlv attach {pid}");
        output.WriteLine("Set a breakpoint, let the node continue, and then type 'step' here.");
    }
}
