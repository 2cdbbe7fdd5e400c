using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

public class CampaignCaseTests
{
    private static readonly CampaignPlan Plan = new() { Seeds = 20, Systems = ["reference", "other"], Controls = ["C1", "C2"], Worlds = ["sim", "local"], Workloads = ["register", "set"] };

    [Test]
    public void Only_real_worlds_have_a_case_for_each_workload_and_nemesis()
    {
        var cases = CampaignCase.Of(Plan);

        Assert.That(cases.Count(each => each.World == "sim"), Is.EqualTo(20 * 4));
        Assert.That(cases.Count(each => each is { World: "local", Workload: not null, Nemesis: not null }), Is.EqualTo(20 * 4 * 2));
        Assert.That(cases.Select(each => each.Number), Is.EqualTo(Enumerable.Range(0, cases.Count)));
    }

    [Test]
    public void Each_case_is_in_exactly_one_shard_and_each_shard_has_every_system()
    {
        Shard[] shards = [.. Enumerable.Range(0, 4).Select(index => Shard.Parse($"{index}/4"))];
        var cases = CampaignCase.Of(Plan);

        Assert.That(cases, Has.All.Matches<CampaignCase>(each => shards.Count(shard => shard.Has(each!)) == 1));
        Assert.That(shards.Select(shard => cases.Where(shard.Has).Select(each => (each.World, each.System)).Distinct().Count()), Has.All.EqualTo(8));
    }

    [Test]
    public void Shards_are_equally_large_with_any_number_of_systems([Range(1, 5)] int systems)
    {
        var cases = CampaignCase.Of(new CampaignPlan { Seeds = 8, Systems = [.. Enumerable.Range(0, systems).Select(n => $"{n}")] });

        Assert.That(Enumerable.Range(1, 4).Select(index => cases.Count(new Shard(index, 4).Has)), Has.All.EqualTo(2 * systems));
    }

    [TestCase("5/4")]
    [TestCase("0/0")]
    [TestCase("1")]
    [TestCase("a/b")]
    public void A_malformed_shard_is_refused(string text) => Assert.That(() => Shard.Parse(text), Throws.TypeOf<PlanException>());
}
