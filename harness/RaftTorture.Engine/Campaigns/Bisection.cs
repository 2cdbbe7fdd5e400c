using System.Collections.Immutable;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Finds the first version that fails, by a campaign for each version that must be known.</summary>
/// <param name="versions">Systems in the order of their release.</param>
/// <param name="play">Plays the campaign of a system, and returns its exit code.</param>
public sealed class Bisection(ImmutableArray<string> versions, Func<string, Task<int>> play, TextWriter output)
{
    /// <summary>The plan for one of its systems. Failures are not repeated, because one is enough.</summary>
    public static CampaignPlan Only(CampaignPlan plan, string system) => plan with
    {
        Name = $"{plan.Name}-{SystemName.Parse(system).Label}",
        Systems = [system],
        Controls = [],
        Reruns = 0,
    };

    private readonly List<string> _unsure = [];

    /// <returns>One of <see cref="ExitCode"/>: <see cref="ExitCode.Invalid"/> if a version fails.</returns>
    public async Task<int> FindAsync()
    {
        var (good, bad) = (0, versions.Length - 1);
        if (!await FailsAsync(versions[bad]))
            return Tell(_unsure.Count > 0 ? ExitCode.Unknown : ExitCode.Valid, $"{versions[bad]}, the last one, did not fail");
        if (bad == 0 || await FailsAsync(versions[good]))
            return Tell(ExitCode.Invalid, $"{versions[good]}, the first one, already fails");
        while (bad - good > 1)
        {
            var middle = (good + bad) / 2;
            if (await FailsAsync(versions[middle]))
                bad = middle;
            else
                good = middle;
        }

        return Tell(ExitCode.Invalid, $"{versions[bad]} is the first that fails; {versions[good]} did not");
    }

    private async Task<bool> FailsAsync(string version)
    {
        var code = await play(version);
        if (code is not (ExitCode.Valid or ExitCode.Invalid))
            _unsure.Add(version);
        return code is ExitCode.Invalid;
    }

    private int Tell(int exitCode, string sentence)
    {
        output.WriteLine(_unsure.Count == 0 ? sentence : $"{sentence}; unknown, and taken as not failing: {string.Join(", ", _unsure)}");
        return exitCode;
    }
}
