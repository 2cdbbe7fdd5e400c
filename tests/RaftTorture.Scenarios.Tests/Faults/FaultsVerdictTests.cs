using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Tests.Faults;

public sealed class FaultsVerdictTests
{
    private static readonly Receipt Killed = new(FaultKind.Kill, "kill", "n1", IsHeal: false, Confirmed: true, "pid 17 gone", 1, 2);
    private static readonly Receipt Started = new(FaultKind.Kill, "start", "n1", IsHeal: true, Confirmed: true, "answers", 3, 4);

    private static readonly Receipt Moved = new(FaultKind.Transfer, "transfer-leadership", "to n2", IsHeal: false, Confirmed: true, "n2 leads", 1, 2);
    private static readonly Receipt Left = new(FaultKind.Membership, "shrink", "n3", IsHeal: false, Confirmed: true, "n3 is gone", 1, 2);
    private static readonly Receipt Back = new(FaultKind.Membership, "grow", "n3", IsHeal: true, Confirmed: true, "n3 is back", 3, 4);

    [Test]
    public void Confirmed_faults_and_heals_are_valid() =>
        Assert.That(FaultsVerdict.Of([FaultKind.Kill], [Killed, Started]).Validity, Is.EqualTo(Validity.Valid));

    [TestCase(true, Validity.Valid)]
    [TestCase(false, Validity.Unknown)]
    public void A_node_may_have_no_file_to_damage_if_some_damage_is_confirmed(bool isConfirmedLater, Validity validity)
    {
        var missed = new Receipt(FaultKind.Corruption, "bitflip", "n1", IsHeal: false, Confirmed: false, Fault.Corrupt.NoData, 1, 2);
        var healed = missed with { F = "mend-data", IsHeal = true, Confirmed = true, Evidence = "answers" };
        Receipt[] receipts = [missed, healed, isConfirmedLater ? missed with { Confirmed = true, Evidence = "flipped" } : missed, healed];

        Assert.That(FaultsVerdict.Of([FaultKind.Corruption], receipts).Validity, Is.EqualTo(validity));
    }

    [Test]
    public void A_heal_may_be_confirmed_only_when_it_is_repeated(
        [Values(FaultKind.Partition, FaultKind.Pause, FaultKind.Clock)] FaultKind kind)
    {
        var (fault, heal) = (Killed with { Kind = kind }, Started with { Kind = kind });

        var verdict = FaultsVerdict.Of([kind], [fault, heal with { Confirmed = false }, heal with { StartNs = 5, EndNs = 6 }]);

        Assert.That((verdict.Validity, verdict.Summary[^25..]), Is.EqualTo((Validity.Valid, "1 heal had to be repeated")));
    }

    [Test]
    public void An_unconfirmed_heal_is_unknown_and_named()
    {
        var verdict = FaultsVerdict.Of([FaultKind.Kill], [Killed, Started with { Confirmed = false, Evidence = "no answer" }]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Is.EqualTo("start (n1) was not confirmed: no answer"));
    }

    [Test]
    public void Requested_faults_that_were_never_applied_are_unknown()
    {
        var verdict = FaultsVerdict.Of([FaultKind.Kill, FaultKind.Pause], []);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Is.EqualTo("no kill, no pause was applied, although the plan asks for it: increase the time limit, or shorten the nemesis interval"));
    }

    [Test]
    public void One_family_that_was_never_applied_makes_the_verdict_unknown()
    {
        var verdict = FaultsVerdict.Of([FaultKind.Kill, FaultKind.Pause], [Killed, Started]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Does.StartWith("no pause was applied"));
    }

    [Test]
    public void A_fault_that_was_never_healed_is_unknown()
    {
        var verdict = FaultsVerdict.Of([FaultKind.Kill], [Killed, Started, Killed]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Is.EqualTo("a kill was never healed: the run ended too early"));
    }

    [Test]
    public void A_heal_ends_all_earlier_matching_faults_and_no_later_ones()
    {
        var cut = new Receipt(FaultKind.Partition, "start-partition", "one: n1>n2", IsHeal: false, Confirmed: true, "silent", 1, 2) { HealedBy = "all links restored" };
        var healed = new Receipt(FaultKind.Partition, "stop-partition", "all links restored", IsHeal: true, Confirmed: true, "heard", 3, 4);

        Assert.That(FaultsVerdict.Of([FaultKind.Partition], [cut, cut, healed]).Validity, Is.EqualTo(Validity.Valid));
        Assert.That(FaultsVerdict.Of([FaultKind.Partition], [cut, healed, healed, cut]).Summary, Is.EqualTo("a partition was never healed: the run ended too early"));
    }

    [Test]
    public void Healing_one_node_does_not_heal_another()
    {
        Receipt[] killed = [Killed with { HealedBy = "n1" }, Killed with { Description = "n2", HealedBy = "n2" }];

        Assert.That(FaultsVerdict.Of([FaultKind.Kill], [.. killed, Started, Started with { Description = "n2" }]).Validity, Is.EqualTo(Validity.Valid));
        Assert.That(FaultsVerdict.Of([FaultKind.Kill], [.. killed, Started, Started]).Summary, Is.EqualTo("a kill was never healed: the run ended too early"));
    }

    [Test]
    public void A_momentary_fault_needs_no_heal() =>
        Assert.That(FaultsVerdict.Of([FaultKind.Transfer], [Moved]).Summary, Is.EqualTo("1 fault was confirmed and healed"));

    [Test]
    public void A_request_may_be_refused_if_another_one_succeeded()
    {
        var verdict = FaultsVerdict.Of([FaultKind.Transfer], [Moved with { Confirmed = false }, Moved]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid));
        Assert.That(verdict.Summary, Is.EqualTo("1 fault was confirmed and healed; 1 nemesis operation was refused"));
    }

    [Test]
    public void A_family_that_was_refused_each_time_is_unknown_with_the_last_reason()
    {
        var refused = Moved with { Confirmed = false, Evidence = "no leader" };
        var verdict = FaultsVerdict.Of([FaultKind.Kill, FaultKind.Transfer], [Killed, Started, refused, refused]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Is.EqualTo("no transfer was confirmed in 2 attempts; the last: no leader"));
    }

    [Test]
    public void A_member_that_rejoined_at_the_second_attempt_counts_as_healed() =>
        Assert.That(FaultsVerdict.Of([FaultKind.Membership], [Left, Back with { Confirmed = false }, Back]).Validity, Is.EqualTo(Validity.Valid));

    [Test]
    public void A_member_that_did_not_rejoin_makes_the_verdict_unknown_with_the_reason()
    {
        var verdict = FaultsVerdict.Of([FaultKind.Membership], [Left, Back, Left, Back with { Confirmed = false, Evidence = "it lags" }]);

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Unknown));
        Assert.That(verdict.Summary, Is.EqualTo("a membership was not confirmed as healed: it lags"));
    }

    [Test]
    public void A_run_that_asks_for_no_faults_is_valid_without_any() =>
        Assert.That(FaultsVerdict.Of([], []).Validity, Is.EqualTo(Validity.Valid));
}
