using System.Diagnostics;
using RaftTorture.Linux.Clocks;
using RaftTorture.Linux.Processes;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Clocks;

/// <summary>The tracer with a seed. <see cref="TimeProbeTests"/> compares its system calls with the kernel's.</summary>
[Platform("Linux", Reason = "ptrace and seccomp are Linux's")]
public sealed class SeededSchedulerTests
{
    private const long Second = 1_000_000_000, Date = 1_800_000_000 * Second;

    private const string Threads = """
        def work(name):
            for _ in range(20): os.write(os.open('/dev/null', os.O_WRONLY), b'x'); order.append(name)
        order = []; threads = [threading.Thread(target=work, args=(name,)) for name in 'abc']
        for thread in threads: thread.start()
        for thread in threads: thread.join()
        note(''.join(order))
        """;

    private TemporaryDirectory _directory;
    private Timekeeper? _keeper;
    private Process? _process;

    private int ProgramId => ProcessTree.Descendants(_process!.Id).Single();

    [SetUp]
    public void SetUp()
    {
        Require.Programs("python3");
        Assume.That(Timekeeper.CanSeed);
        _directory = new TemporaryDirectory();
    }

    [TearDown]
    public void TearDown()
    {
        Stop();
        _directory?.Dispose();
    }

    [TestCase(Threads, TestName = "The_seed_decides_the_order_of_threads")]
    [TestCase("note(os.urandom(600).hex())", TestName = "The_seed_decides_what_getrandom_returns")]
    [TestCase("note(open('/dev/urandom', 'rb').read(16).hex())", TestName = "The_seed_decides_what_the_random_device_returns")]
    public void The_seed_decides(string program)
    {
        string[] results = [.. new ulong[] { 1, 1, 1, 2, 3 }.Select(seed => Run(program, seed).Single())];

        Assert.That(results[..3], Is.All.EqualTo(results[0]));
        Assert.That(results[2..].Distinct().Count(), Is.GreaterThan(1));
    }

    [Test]
    public void A_program_that_can_be_handed_over_takes_the_same_steps() =>
        Assert.That(Run(Threads, seed: 5, isDebuggable: true), Is.EqualTo(Run(Threads, seed: 5)).And.Not.Empty);

    [Test]
    public void A_program_sees_one_CPU_the_given_date_and_no_counters_of_its_own()
    {
        var notes = Run("note(len(os.sched_getaffinity(0)), os.cpu_count(), int(time.time()), open('/proc/self/stat').read().split()[23])");

        Assert.That(notes, Is.EqualTo(["1 1 1800000001 1"]));
    }

    [Test]
    public void Addresses_and_readings_of_the_clock_repeat()
    {
        const string program = "note(id(object()), time.monotonic_ns(), time.monotonic_ns() - time.monotonic_ns())";

        var (first, second) = (Run(program), Run(program));

        Assert.That(second, Is.EqualTo(first).And.Not.Empty);
    }

    [Test]
    public void The_variables_come_in_one_order()
    {
        using var keeper = new Timekeeper { Seed = 1 };
        string[] arguments = ["-i", "B=1", "C=2", "A=3", .. keeper.Command(["env"], Second)];
        using var env = Process.Start(new ProcessStartInfo("env", arguments) { RedirectStandardOutput = true })!;

        Assert.That(keeper.TryConnect(Hang.Limit) && keeper.Advance(0, Hang.Limit));
        Assert.That(env.StandardOutput.ReadToEnd(), Is.EqualTo("A=3\nB=1\nC=2\n"));
    }

    [Test]
    public void A_signal_from_outside_reaches_a_program_whose_threads_all_wait_but_only_in_a_step()
    {
        Run("signal.signal(signal.SIGTERM, lambda *_: note('stopping')); threading.Event().wait()");

        Signal.Terminate.SendTo(ProgramId);
        _keeper!.Jump(0);
        Assert.That(Notes(), Is.Empty);
        _keeper.Advance(0, Hang.Limit);
        Assert.That(Notes(), Is.EqualTo(["stopping"]));
    }

    [Test]
    public void A_thread_that_has_left_a_signal_to_another_can_still_be_woken([Range(1UL, 8UL)] ulong seed)
    {
        Run("""
            lock = threading.Lock(); lock.acquire()
            threading.Thread(target=lambda: (lock.acquire(), note('woken'))).start()
            signal.signal(signal.SIGTERM, lambda *_: lock.release())
            signals, wakeup = os.pipe(); os.set_blocking(wakeup, False); signal.set_wakeup_fd(wakeup)
            while True: os.read(signals, 1)
            """, seed);

        Signal.Terminate.SendTo(ProgramId);
        _keeper!.Advance(0, Hang.Limit);

        Assert.That(Notes(), Is.EqualTo(["woken"]));
    }

    [Test]
    public void A_script_finishes_all_its_children_within_one_step() =>
        Assert.That(Run("os.system('for i in $(seq 60); do x=$(echo $(/bin/true) | cat); done'); note('done')"), Is.EqualTo(["done"]));

    [Test]
    public void A_thread_that_watches_the_clock_lets_the_others_run_and_does_not_rest()
    {
        Run("""
            time.sleep(1); threading.Thread(target=lambda: (time.sleep(0.0001), note('ran'))).start()
            while True: time.monotonic(); os.sched_yield()
            """);

        Assert.That(_keeper!.Advance(2 * Second, TimeSpan.FromMilliseconds(5)), Is.False);
        Assert.That(Notes(), Is.EqualTo(["ran"]));
    }

    [TestCase(null)]
    [TestCase(1UL)]
    public void A_program_that_was_handed_over_is_not_traced_and_goes_on(ulong? seed)
    {
        Run(
            "threading.Thread(target=lambda: os.read(os.pipe()[0], 1)).start(); signal.signal(signal.SIGTERM, lambda *_: note('ran'))\n"
            + "while True: time.sleep(3600)", seed, isDebuggable: true);

        _keeper!.HandOver();
        Signal.Terminate.SendTo(ProgramId);

        var statuses = ProcessTree.ThreadsOf(ProgramId).Select(thread => File.ReadAllText($"/proc/{Path.GetFileName(thread)}/status"));
        Assert.That(statuses.ToList(), Has.Count.EqualTo(2).And.All.Contain("TracerPid:\t0\n"));
        Assert.That(SpinWait.SpinUntil(() => Notes() is ["ran"], Hang.Limit));
    }

    private string[] Notes() => File.ReadAllLines(Path.Combine(_directory.Path, "notes"));

    /// <summary>Gives a Python program its first step, and returns what it has noted.</summary>
    private string[] Run(string program, ulong? seed = 1, bool isDebuggable = false)
    {
        const string start = """
            import os, signal, threading, time
            notes = open('notes', 'w')
            def note(*words): print(*words, file=notes, flush=True)

            """;
        Stop();
        _keeper = new Timekeeper { Seed = seed, WallOffsetNs = Date, IsDebuggable = isDebuggable };
        var command = _keeper.Command(["/usr/bin/python3", "-S", "-c", start + program], Second);
        _process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = _directory.Path });
        Assert.That(_keeper.TryConnect(Hang.Limit) && _keeper.Advance(0, Hang.Limit));
        return Notes();
    }

    private void Stop()
    {
        _keeper?.Dispose();
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }
}
