using RaftTorture.Campaigns;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>How much a campaign tested: totals, a grid of systems by workloads and faults, and the situations.</summary>
internal static class TestedSection
{
    public static Html Render(CampaignSummary outcome)
    {
        Load[] loads = [.. outcome.Cases.Select(each => Load.Of(each.Case)).Distinct()];
        var cells = outcome.Cases.ToLookup(each => (each.Case.World, each.Case.System, Load.Of(each.Case)), each => each.Result);
        var (heads, rows) = (loads.Select(Heading), outcome.Systems.Select(Row));
        var matrix = Html.Of($"<table class=\"matrix\"><thead><tr><th></th>{heads}</tr></thead>\n<tbody>{rows}</tbody></table>");
        var situations = outcome.Systems.Where(system => !system.IsControl).Select(system => Situations(outcome, system));
        return Section(
            "tested", "What was tested", Figures(Totals(outcome)), Scrolling("Runs by system, workload and faults", matrix), situations);

        Html Row(SystemCount system)
        {
            var row = loads.Select(load => Cell(outcome.Plan, system, load, [.. cells[(system.World, system.System, load)]]));
            return Html.Of($"<tr><th scope=\"row\">{system.Name}</th>{row}</tr>\n");
        }
    }

    /// <summary>Sums the situations of a system's paced runs. The section is expanded if the campaign has only that system.</summary>
    private static Html Situations(CampaignSummary outcome, SystemCount system)
    {
        var runs = outcome.Cases.Where(each => (each.Case.World, each.Case.System) == (system.World, system.System))
            .Select(each => each.Result?.Coverage).OfType<IReadOnlyList<SituationCoverage>>().ToList();
        var tested = TestedSituations.Sum(runs.SelectMany(run => run));
        var isOnly = outcome.Systems.Count(each => !each.IsControl) == 1;
        var summary = WithRemark(system.Name, $"{English.Count(runs.Count, "run")} {tested.Sentence()}");
        return tested.IsEmpty ? Html.Empty : Details("more", summary, tested.Render(), isOpen: isOnly);
    }

    private static Html Heading(Load load) => Html.Of($"<th scope=\"col\"><b>{load.Workload}</b>{load.Faults}</th>");

    /// <summary>Returns the totals. As in the summary of the campaign, the runs of controls are counted separately.</summary>
    private static IEnumerable<(string Value, string Name)> Totals(CampaignSummary outcome)
    {
        var planned = outcome.Cases.Where(each => !outcome.Plan.IsControl(each.Case.System)).ToArray();
        CaseResult[] results = [.. planned.Select(each => each.Result).OfType<CaseResult>()];
        yield return ($"{results.Length:#,0}", results.Length == planned.Length ? "runs" : $"runs, of {planned.Length:#,0} planned");
        yield return ($"{results.Sum(result => result.Operations):#,0}", "operations");
        if (results.Any(result => result.Faults is not null))
            yield return ($"{results.Sum(result => result.Faults):#,0}", "faults in real runs");
        yield return (Time(results.Sum(result => result.Seconds)), "total run time");
        if (!outcome.Plan.Controls.IsEmpty)
            yield return ($"{outcome.Systems.Sum(system => system.Played) - results.Length:#,0}", "additional runs of controls");
    }

    private static string Time(double seconds) =>
        seconds >= 3600 ? $"{(long)seconds / 3600} h {(long)seconds / 60 % 60} min" : seconds == 0 ? "0 s" : Duration.Of(seconds * 1e9);

    /// <summary>
    /// Renders a cell in the colour of its worst verdict, with a link to the first run of each verdict. Controls are grey, because they are
    /// meant to fail.
    /// </summary>
    /// <param name="planned">Null for a case that has not run.</param>
    private static Html Cell(CampaignPlan plan, SystemCount system, Load load, CaseResult?[] planned)
    {
        if (planned.Length == 0)
            return Html.Of($"<td></td>");
        var verdicts = planned.OfType<CaseResult>().GroupBy(result => result.Validity).OrderByDescending(same => same.Key).ToArray();
        var colour = system.IsControl || verdicts.Length == 0 ? "muted" : VerdictWords.Word(verdicts[0].Key);
        var left = planned.Count(result => result is null);
        return Html.Of(
            $"""
            <td class="{colour}" data-load="{load.Workload} · {load.Faults}">
              {verdicts.Select(Count)}{(left == 0 ? Html.Empty : Html.Of($"<small>{left:#,0} not run</small>"))}
            </td>
            """);

        Html Count(IGrouping<Validity, CaseResult> same)
        {
            var text = $"{VerdictWords.Symbol(same.Key)} {same.Count():#,0} {VerdictWords.Word(same.Key)}";
            var link = CampaignPage.RunLink(plan, same.First().Directory, text);
            return same == verdicts[0] ? link : Html.Of($"<small>{link}</small>");
        }
    }

    /// <summary>A column of the grid.</summary>
    private sealed record Load(string Workload, string Faults)
    {
        public static Load Of(CampaignCase each) =>
            new(each.Workload ?? "simulated", each.Nemesis?.Replace(",", ", ", StringComparison.Ordinal) ?? "chosen by the seed");
    }
}
