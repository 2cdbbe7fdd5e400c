using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Scenarios.Tests;

public class AdviceToOmitTests
{
    [TestCase("no root: {0}", "it", "no root")]
    [TestCase("no root: {0}, or use sudo", "power", "no root: use sudo")]
    [TestCase("no disk: set 'data', or {0}", "power, disk and corruption", "no disk: set 'data'")]
    public void The_advice_to_omit_a_family_is_removed_for_a_user_who_did_not_name_it(string reason, string families, string rest) =>
        Assert.That(WorldCatalog.WithoutAdviceToOmit(reason.Replace("{0}", WorldCatalog.AdviceToOmit(families))), Is.EqualTo(rest));
}
