using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;

namespace RaftTorture.Worlds.Tests.Faults;

/// <summary>Tests faults on a node that is already up or down. They are confirmed only after the node has been checked.</summary>
public sealed class DownAndUpTests
{
    [TestCase(true)]
    [TestCase(false)]
    public async Task Starting_a_running_node_is_confirmed_only_if_it_answers(bool serves)
    {
        var node = new PaperNode { Serves = () => serves };
        var effect = await new KillInjector((_, _) => Task.FromResult(TimeSpan.Zero)).StartAsync([node], default);
        Assert.That(effect.Confirmed, Is.EqualTo(serves), effect.Evidence);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task A_kill_is_confirmed_unless_another_process_answers_at_the_address_of_the_node(bool answers)
    {
        var node = new PaperNode { Serves = () => answers, IsGhost = true };
        var killed = await KillInjector.KillAsync([node], default);
        Assert.That(killed.Confirmed, Is.EqualTo(!answers), killed.Evidence);
    }

    [Test]
    public async Task A_kill_is_confirmed_although_the_port_closes_just_after_the_start_script_has_ended()
    {
        var probes = 0;
        var node = new PaperNode { Serves = () => ++probes == 1, IsGhost = true };
        var killed = await KillInjector.KillAsync([node], default);
        Assert.That((killed.Confirmed, probes), Is.EqualTo((true, 2)), killed.Evidence);
    }

    [Test, Slow]
    public async Task A_kill_is_confirmed_although_the_engine_reports_the_exit_seconds_later()
    {
        var node = new PaperNode { EndsAtOnce = false };
        var killing = KillInjector.KillAsync([node], default);
        await Task.Delay(TimeSpan.FromSeconds(2.5));
        node.Process.End(137);
        Assert.That((await killing).Confirmed);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Killing_or_pausing_a_dead_node_is_confirmed_unless_its_address_still_answers(bool answers)
    {
        var node = new PaperNode { Serves = () => answers, IsGhost = true };
        node.Process.End(3);
        var (killed, paused) = (await KillInjector.KillAsync([node], default), await PauseInjector.PauseAsync([node], default));
        Assert.That((killed.Confirmed, paused.Confirmed), Is.EqualTo((!answers, !answers)), $"{killed.Evidence} / {paused.Evidence}");
        Assert.That(killed.Evidence, Does.Contain("ended with code 3"));
    }
}
