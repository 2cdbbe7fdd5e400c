using RaftTorture.Simulation.Runs;

namespace RaftTorture.Cli.Simulations;

/// <summary>Counts the runs that reached each limit and rare branch. Thread-safe.</summary>
internal sealed class CoverageTally
{
    private static readonly CoverageGoal[] Goals = Enum.GetValues<CoverageGoal>();

    private readonly int[] _runs = new int[Goals.Length];

    public void Add(Coverage run)
    {
        foreach (var goal in run.Reached)
            Interlocked.Increment(ref _runs[(int)goal]);
    }

    public void Write(TextWriter output)
    {
        output.WriteLine();
        output.WriteLine("   runs  reached");
        foreach (var goal in Goals.Where(goal => _runs[(int)goal] > 0))
            output.WriteLine($"{_runs[(int)goal],7}  {Coverage.Describe(goal)}");

        foreach (var goal in Goals.Where(goal => _runs[(int)goal] == 0))
            output.WriteLine($"  never  {Coverage.Describe(goal)}");
    }
}
