using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Systems.Tests;

public sealed class SpaceShortageTests
{
    [TestCase("507 full", true)]
    [TestCase("no rule for the answer RESOURCE_EXHAUSTED", true)]
    [TestCase("500 write wal: ENOSPC", true)]
    [TestCase("503 entry 507 was lost", false)]
    public void A_lack_of_space_is_reported_until_a_write_succeeds(string error, bool isShort)
    {
        var (space, write) = (new SpaceShortage(), new Operation(Functions.Write, "k", Value.Of("v")));

        for (var n = 0; n < SpaceShortage.MinRefusals; n++)
        {
            Assert.That(space.Refusal, Is.Null);
            space.Record(write, new Completion.Unknown(error));
        }

        space.Record(write with { F = Functions.Read }, new Completion.Ok(Value.Absent));
        Assert.That(space.Refusal, Is.EqualTo(isShort ? error : null));

        space.Record(write, new Completion.Ok(write.Value));
        Assert.That(space.Refusal, Is.Null);
    }
}
