using RaftTorture.Linux.Clocks;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Clocks;

/// <summary>Tests the fallback to libfaketime where the vDSO cannot be patched.</summary>
public sealed class FaketimeTests
{
    private static readonly FaketimeLibrary None = new(Path: null);

    private readonly ScriptedKernel _refuses = new(request => request is TrySkew ? Ability.Missing("the memory of processes cannot be written", "none") : null);

    private readonly ScriptedKernel _patches = new(request => request is TrySkew ? new Ability(true, "through its vDSO") : null);

    [Test, FullTier]
    public async Task Libfaketime_is_used_and_its_limits_are_reported_if_the_vdso_cannot_be_patched()
    {
        Require.Faketime();
        var ability = await ProbeAsync(_refuses, ClockMethod.Auto, FaketimeLibrary.Installed);
        Assert.That(ability, Is.TypeOf<FaketimeAbility>().With.Property(nameof(FaketimeAbility.Library)).EqualTo(FaketimeLibrary.Installed.Path));
        Assert.That(ability.Words, Does.Contain("or Go").And.EndsWith("because the memory of processes cannot be written"));
    }

    [Test]
    public async Task The_vdso_is_preferred_if_it_can_be_patched() =>
        Assert.That(await ProbeAsync(_patches, ClockMethod.Auto, FaketimeLibrary.Installed), Is.EqualTo(new Ability(true, "through its vDSO")));

    [Test, FullTier]
    public async Task Libfaketime_can_be_chosen_explicitly()
    {
        Require.Faketime();
        Assert.That(await ProbeAsync(_patches, ClockMethod.Faketime, FaketimeLibrary.Installed), Is.TypeOf<FaketimeAbility>());
    }

    [Test]
    public async Task The_vdso_method_does_not_fall_back_to_libfaketime() =>
        Assert.That((await ProbeAsync(_refuses, ClockMethod.Vdso, FaketimeLibrary.Installed)).Works, Is.False);

    [TestCase(ClockMethod.Auto)]
    [TestCase(ClockMethod.Faketime)]
    public async Task The_remedy_for_a_missing_libfaketime_is_the_command_that_installs_it(ClockMethod method)
    {
        var ability = await ProbeAsync(_refuses, method, None);
        Assert.That((ability.Works, ability.Remedy), Is.EqualTo((false, "apt-get install libfaketime")));
    }

    [Test]
    public async Task A_world_without_libfaketime_reports_why_the_vdso_cannot_be_patched()
    {
        var vdso = await ProbeAsync(_refuses, ClockMethod.Vdso, None);

        var ability = await ClockAbility.ProbeWithoutFaketimeAsync(
            _refuses, ClockMethod.Auto, "which it lacks", "use another world", CancellationToken.None);

        Assert.That((ability.Works, ability.Words, ability.Remedy), Is.EqualTo((false, vdso.Words, "use another world")));
    }

    [Test]
    public async Task A_library_that_has_no_effect_is_detected_by_the_probe()
    {
        var ability = await ProbeAsync(_refuses, ClockMethod.Faketime, new FaketimeLibrary("/nowhere/libnothing.so"));
        Assert.That((ability.Works, ability.Words), Is.EqualTo((false, "a program with /nowhere/libnothing.so still reads the correct time")));
    }

    [TestCase(0, 0, "+0.000000 x1.000000\n", TestName = "a correct clock has an explicit rate, because the last one would stay")]
    [TestCase(-250, 0, "-0.250000 x1.000000\n", TestName = "a quarter of a second back")]
    [TestCase(0, 500_000, "-5.000000 x1.500000\n", TestName = "what a rate would have gained since the process started is subtracted")]
    [TestCase(1000, -20_000, "+1.200000 x0.980000\n", TestName = "a slow clock that starts ahead")]
    public void The_offset_in_the_control_file_counts_from_the_start_of_the_process(double offsetMs, int ppm, string line) =>
        Assert.That(new FakedTime(offsetMs, ppm).Line(TimeSpan.FromSeconds(10)), Is.EqualTo(line));

    private static Task<Ability> ProbeAsync(IKernel kernel, ClockMethod method, FaketimeLibrary library) =>
        ClockAbility.ProbeAsync(kernel, method, library, CancellationToken.None);
}
