using System.Diagnostics;
using RaftTorture.Linux.Clocks;
using RaftTorture.Lockstep;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests.Clocks;

[Platform("Linux", Reason = "ptrace and seccomp are Linux's"), FullTier]
public sealed class TimekeeperTests
{
    private const long Second = 1_000_000_000;
    private const string OpenLog = "libc = ctypes.CDLL(None); file = os.open('disk/log', os.O_CREAT | os.O_RDWR); time.sleep(100)";
    private const string OpenAt2 = "def openat2(name, flags): ctypes.CDLL(None, use_errno=True)"
        + ".syscall(437, -100, name, struct.pack('3Q', flags, 0, 0), 24); return errno.errorcode.get(ctypes.get_errno())";

    private const string GoMonitor = "while True: ctypes.CDLL(None).syscall("
        + "{'x86_64': 35, 'aarch64': 101}[os.uname().machine], struct.pack('2q', 0, 20000), None); note('ran')";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private TemporaryDirectory _directory;
    private Timekeeper _keeper;
    private Process? _process;

    [SetUp]
    public void SetUp()
    {
        Require.Programs("python3");
        Assume.That(Timekeeper.WhyMissing, Is.Null.Or.Not.Contain("x86-64"));
        _directory = new TemporaryDirectory();
        _keeper = new Timekeeper(Path.Combine(_directory.Path, "disk"), Path.Combine(_directory.Path, "calls"));
        Directory.CreateDirectory(Path.Combine(_directory.Path, "disk"));
    }

    [TearDown]
    public void TearDown()
    {
        _keeper?.Dispose();
        _process?.Kill();
        _process?.Dispose();
        _process = null;
        _directory?.Dispose();
    }

    [Test]
    public void The_tracer_works_on_this_machine() => Assert.That(Timekeeper.WhyMissing, Is.Null);

    [Test]
    public void A_script_is_not_idle_while_it_reaps_its_children()
    {
        Start("os.system('for i in $(seq 60); do x=$(echo $(/bin/true) | cat); done'); note('done')");

        Assert.That(Notes(), Is.EqualTo(["done"]));
    }

    [Test]
    public void The_program_gets_every_environment_variable()
    {
        var command = _keeper.Command(["env"], Timekeeper.OffsetOfNow());

        _process = Process.Start(new ProcessStartInfo("env", ["-i", "FIRST=1", "LAST=2", .. command]) { RedirectStandardOutput = true })!;

        Assert.That(_process.StandardOutput.ReadToEnd(), Is.EqualTo("FIRST=1\nLAST=2\n"));
    }

    [TestCase("time.sleep(100)", Description = "an absolute deadline")]
    [TestCase("threading.Event().wait(100)", Description = "a futex")]
    [TestCase("assert select.select([r], [], [], 100) == ([], [], [])")]
    [TestCase("select.poll().poll(100_000)")]
    [TestCase("select.epoll().poll(100)")]
    [TestCase("signal.sigtimedwait([signal.SIGUSR1], 100)")]
    [TestCase("os.system('sleep 100')", Description = "a child, after exec")]
    [TestCase("libc.timerfd_settime(timer, 0, struct.pack('4q', 0, 0, 100, 0), None); os.read(timer, 8)")]
    public void A_timer_fires_when_the_clock_has_advanced_far_enough_and_not_before(string wait)
    {
        Start($"r, w = os.pipe(); libc = ctypes.CDLL(None); timer = libc.timerfd_create(1, 0)\nwhile True: {wait}; note('fired')");

        _keeper.Advance(99 * Second, Limit);
        Assert.That(Notes(), Is.Empty);
        _keeper.Advance(211 * Second, Limit);
        Assert.That(Notes(), Has.Length.EqualTo(3));
    }

    [Test]
    public void A_timer_reaches_its_thread_in_another_PID_namespace()
    {
        Require.Root();
        Start("""
            libc, timer, new_pid_namespace, to_thread = ctypes.CDLL(None), ctypes.c_void_p(), 0x20000000, 4
            assert libc.unshare(new_pid_namespace) == 0
            if os.fork(): os.wait()
            signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
            libc.timer_create(1, struct.pack('q3i44x', 0, signal.SIGUSR1, to_thread, threading.get_native_id()), ctypes.byref(timer))
            libc.timer_settime(timer, 0, struct.pack('4q', 0, 0, 100, 0), None)
            while True: signal.sigwait([signal.SIGUSR1]); note('fired')
            """);

        _keeper.Advance(101 * Second, Limit);

        Assert.That(Notes(), Is.EqualTo(["fired"]));
    }

    [Test]
    public void The_tracer_has_a_readable_name()
    {
        Start("signal.pause()");

        Assert.That(File.ReadAllText($"/proc/{_process!.Id}/comm"), Is.EqualTo("timekeeper\n"));
    }

    [Test]
    public void Only_sockets_that_begin_to_listen_are_counted()
    {
        Start("import socket; s = socket.socket(socket.AF_UNIX); time.sleep(1); attempt(s.listen); s.bind(''); s.listen(); signal.pause()");
        Assert.That(_keeper.Listens, Is.Zero);

        _keeper.Advance(2 * Second, Limit);

        Assert.That((_keeper.Listens, Notes().Single()), Is.EqualTo((1L, "EINVAL")));
    }

    [Test]
    public void A_step_includes_the_work_after_a_few_short_sleeps()
    {
        Start("time.sleep(100); libc = ctypes.CDLL(None); libc.usleep(900); libc.usleep(900); note('done'); signal.pause()");

        _keeper.Jump(101 * Second);
        _keeper.Advance(0, Limit);

        Assert.That(Notes(), Is.EqualTo(["done"]));
    }

    [Test]
    public void A_thread_that_polls_with_short_sleeps_rests_and_goes_on_between_steps()
    {
        Start("time.sleep(100)\nfor _ in range(50): ctypes.CDLL(None).usleep(100)\nnote('done'); signal.pause()");

        Assert.That(_keeper.Advance(101 * Second, Limit), Is.True);

        Assert.That(SpinWait.SpinUntil(() => Notes() is ["done"], Limit), Is.True);
    }

    [Test]
    public void The_monitor_thread_of_Go_sleeps_until_the_clock_advances()
    {
        Start($"time.sleep(100)\n{GoMonitor}");
        _keeper.Advance(101 * Second, Limit);

        _keeper.Advance(0, Limit);
        Assert.That(Notes(), Is.Empty);
        _keeper.Advance(Second, Limit);
        Assert.That(Notes(), Has.Length.EqualTo(1));
    }

    [TestCase("os.read(os.pipe()[0], 1)")]
    [TestCase("os.fsync(os.open('disk', 0))")]
    public void The_monitor_thread_of_Go_runs_while_another_thread_is_blocked_in_a_call(string call)
    {
        Start($"time.sleep(100); threading.Thread(target=lambda: {call}).start()\n{GoMonitor}");
        _keeper.HoldDisk(DiskHold.Flushes);

        _keeper.Advance(101 * Second, Limit);

        Assert.That(Notes(), Has.Length.AtLeast(2));
    }

    [Test]
    public void Both_clocks_advance_by_the_requested_time()
    {
        Start("a, b = time.monotonic(), time.time(); time.sleep(3600); note(round(time.monotonic() - a, -1), round(time.time() - b, -1))");

        _keeper.Advance(7200 * Second, Limit);

        Assert.That(Notes(), Is.EqualTo(["3600.0 3600.0"]));
        Assert.That(_keeper.HasEnded, Is.True);
    }

    [Test]
    public void A_clock_jump_fires_a_timer_only_when_the_clock_is_next_advanced()
    {
        Start("time.sleep(100); note('fired'); signal.pause()");

        _keeper.Jump(200 * Second);
        Assert.That(Notes(), Is.Empty);
        _keeper.Advance(0, Limit);
        Assert.That(Notes(), Is.EqualTo(["fired"]));
    }

    [TestCase("os.fsync(file)")]
    [TestCase("os.fdatasync(file)")]
    [TestCase("mmap.mmap(file, 1).flush()")]
    [TestCase("ctypes.CDLL(None).syncfs(os.pipe()[0])", Description = "of a pipe, because a whole disk may take long")]
    [TestCase("os.write(os.open('data', os.O_RDWR | os.O_DSYNC), b'y')")]
    [TestCase("os.pwrite(os.dup(os.open('data', os.O_RDWR | os.O_SYNC)), b'y', 0)")]
    [TestCase("os.pwritev(file, [b'y'], 0, os.RWF_DSYNC)")]
    public void A_held_fsync_waits_until_it_is_released(string flush)
    {
        Start($"file = os.open('data', os.O_CREAT | os.O_RDWR); os.write(file, b'x'); time.sleep(100); {flush}; note('flushed')");

        _keeper.HoldDisk(DiskHold.Flushes);
        Assert.That(_keeper.Advance(200 * Second, Limit), Is.True);
        Assert.That(Notes(), Is.Empty);
        _keeper.HoldDisk(DiskHold.None);
        _keeper.Advance(0, Limit);
        Assert.That(Notes(), Is.EqualTo(["flushed"]));
    }

    [Test]
    public void Held_fsyncs_renames_and_unlinks_are_released_one_at_a_time()
    {
        Start($"{OpenLog}; os.write(file, b'x'); os.fsync(file); os.symlink('disk', 'link'); os.rename('link/log', 'link/b'); "
            + "os.unlink(os.path.abspath('disk/b')); os.fsync(os.open('disk', 0)); note('end')");
        var calls = new List<string>();

        _keeper.HoldDisk(DiskHold.AllCalls);
        for (_keeper.Advance(200 * Second, Limit); _keeper.HeldDiskCall is { } call && Notes().Length == 0; _keeper.Advance(0, Limit))
        {
            calls.Add($"{call}");
            _keeper.ReleaseDiskCall();
        }

        Assert.That(calls, Is.EqualTo(["fsync on 'log'", "rename on 'log'", "unlink on 'b'", "fsync on its data directory"]));
        Assert.That(Notes(), Is.EqualTo(["end"]));
    }

    [TestCase("libc.sync_file_range(file, 0, 0, 7)", DiskCallKind.Writeback)]
    [TestCase("m = mmap.mmap(file, 1); libc.msync(ctypes.byref(ctypes.c_char.from_buffer(m)), 1, 1)", DiskCallKind.Writeback)]
    [TestCase(
        "c = ctypes.c_long(); libc.syscall(IO_SETUP, 1, ctypes.byref(c)); block = ctypes.c_char_p(struct.pack('16xHxxI40x', 3, file)); "
        + "libc.syscall(IO_SUBMIT, c, ctypes.c_long(1), ctypes.byref(block))", DiskCallKind.AsyncFlush)]
    public void A_call_that_returns_before_its_data_is_durable_is_held_as_a_disk_call_but_not_as_an_fsync(string call, DiskCallKind kind)
    {
        Start($"{OpenLog}; os.write(file, b'x')\nwhile True: {call}; note('passed'); time.sleep(100)");

        _keeper.HoldDisk(DiskHold.Flushes);
        _keeper.Advance(150 * Second, Limit);
        _keeper.HoldDisk(DiskHold.AllCalls);
        _keeper.Advance(100 * Second, Limit);

        Assert.That(Notes(), Is.EqualTo(["passed"]));
        Assert.That((_keeper.HeldDiskCall?.Kind, _keeper.HeldDiskCall?.File), Is.EqualTo((kind, "log")));
    }

    [Test]
    public void A_nonblocking_asynchronous_write_gets_EAGAIN_and_its_blocking_retry_is_held()
    {
        Start($"""
            {OpenLog}; c = ctypes.c_long(); libc.syscall(IO_SETUP, 1, ctypes.byref(c)); libc = ctypes.CDLL(None, use_errno=True)
            for flags in os.RWF_DSYNC | os.RWF_NOWAIT, os.RWF_DSYNC:
                block = ctypes.c_char_p(struct.pack('12xIHxxIQQ24x', flags, 1, file, ctypes.addressof(c), 8))
                note(libc.syscall(IO_SUBMIT, c, ctypes.c_long(1), ctypes.byref(block)) == 1 or ctypes.get_errno())
            """);

        _keeper.HoldDisk(DiskHold.Flushes);
        _keeper.Advance(200 * Second, Limit);
        Assert.That(Notes(), Is.EqualTo(["11"]), "EAGAIN");
        _keeper.HoldDisk(DiskHold.None);
        _keeper.Advance(0, Limit);

        Assert.That(Notes(), Is.EqualTo(["11", "True"]));
    }

    [Test]
    public void A_held_call_fails_once_and_its_retry_has_no_new_data()
    {
        Start($"{OpenLog}; os.write(file, b'x'); attempt(os.fsync, file); attempt(os.fsync, file)");
        _keeper.HoldDisk(DiskHold.Flushes);
        _keeper.Advance(200 * Second, Limit);

        _keeper.FailDisk(DiskFault.IoError);
        _keeper.Advance(0, Limit);
        Assert.That((_keeper.FailedDiskCall?.HasNewData, _keeper.HeldDiskCall?.HasNewData), Is.EqualTo((true, false)));
        _keeper.ReleaseDiskCall();
        _keeper.Advance(0, Limit);

        Assert.That(Notes(), Is.EqualTo(["EIO", "None"]));
    }

    [TestCase("a, b = log(), log()", "flush(a, a, b, b, file)", "EIO None EIO None None")]
    [TestCase("a = os.dup(file); b = os.open('disk/other', os.O_CREAT)", "flush(a, b, log())", "None None None")]
    [TestCase("a = log()", "b = os.dup(a); flush(b, a)", "EIO None")]
    [TestCase("a = log(); fcntl.flock(a, fcntl.LOCK_EX)", "os.close(a); fcntl.flock(log(), fcntl.LOCK_EX); flush(a)", "None")]
    [TestCase("a = log(os.O_DSYNC)", "attempt(os.write, a, b'y'); attempt(os.write, a, b'y')", "EIO 1")]
    [TestCase("a = log()", "for flags in 2, 7, 7: note(libc.sync_file_range(a, 0, 0, flags))", "0 -1 0")]
    [TestCase("if not os.fork(): a = log(); time.sleep(200); flush(a, a, file); os._exit(0)", "os.wait()", "EIO None None")]
    public void A_failed_fsync_is_reported_once_to_each_file_description_that_was_open(string before, string after, string results)
    {
        Start($"""
            def log(flags=0): return os.open('disk/log', os.O_RDWR | flags)
            def flush(*files): [attempt(os.fdatasync, each) for each in files]
            {OpenLog}
            {before}
            os.write(file, b'x'); attempt(os.fsync, file)
            {after}
            """);
        _keeper.HoldDisk(DiskHold.Flushes);
        _keeper.Advance(200 * Second, Limit);

        _keeper.FailDisk(DiskFault.IoError);
        _keeper.HoldDisk(DiskHold.None);
        _keeper.Advance(200 * Second, Limit);

        Assert.That(Notes(), Is.EqualTo(["EIO", .. results.Split(' ')]));
    }

    [Test]
    public void A_full_disk_allows_a_partial_write_and_then_fails_only_calls_that_need_space_in_the_data_directory()
    {
        Start($"""
            {OpenLog}; attempt(os.write, file, bytes(9000)); attempt(os.write, file, bytes(9000))
            attempt(os.mkdir, 'disk/new/'); attempt(open, 'disk/new', 'w'); attempt(os.posix_fallocate, file, 0, 99999)
            open('disk/log', 'a'); open('disk-2', 'w'); os.write(os.open('disk/trace.ndjson', os.O_CREAT | os.O_RDWR), b'x')
            time.sleep(200); attempt(os.write, file, bytes(9000))
            """);

        _keeper.FailDisk(DiskFault.Full);
        _keeper.Advance(200 * Second, Limit);
        _keeper.FailDisk(DiskFault.None);
        _keeper.Advance(200 * Second, Limit);

        Assert.That(Notes(), Is.EqualTo(["4096", "ENOSPC", "ENOSPC", "ENOSPC", "ENOSPC", "9000"]));
    }

    [TestCase("os.write, file, bytes(20000)", 8092)]
    [TestCase("os.writev, file, [bytes(5000)] * 4", 8092)]
    [TestCase("os.pwrite, file, bytes(100), 4090", 6)]
    [TestCase("os.write, os.open('disk/log', os.O_WRONLY | os.O_APPEND), bytes(5000)", 3996)]
    public void A_short_write_stops_at_a_page_boundary_and_is_reported_although_the_program_exits(string write, int stored)
    {
        Start($"{OpenLog}; attempt(os.write, file, bytes(100)); attempt({write})");

        _keeper.FailDisk(DiskFault.ShortWrites);
        _keeper.Advance(200 * Second, Limit);

        Assert.That(Notes(), Is.EqualTo(["100", $"{stored}"]));
        Assert.That(new FileInfo(Path.Combine(_directory.Path, "disk", "log")).Length % 4096, Is.Zero);
        Assert.That((_keeper.HasEnded, $"{_keeper.FailedDiskCall}"), Is.EqualTo((true, "write on 'log'")));
    }

    [TestCase("pass", 0)]
    [TestCase("time.sleep(100)", 0)]
    [TestCase("os.write(os.open('disk/log', os.O_CREAT | os.O_RDWR), b'panic')", 0)]
    [TestCase("os.write(os.open('disk/log', os.O_CREAT | os.O_RDWR), b'entry'); time.sleep(100)", 1)]
    [TestCase("import socket; server = socket.create_server(('127.0.0.1', 0)); time.sleep(100)", 1)]
    public void A_program_finds_no_io_uring_and_has_fallen_back_if_it_works_and_goes_on(string then, int replaced)
    {
        Start($"note(ctypes.CDLL(None, use_errno=True).syscall(425, 4, ctypes.create_string_buffer(120)), ctypes.get_errno()); {then}");

        Assert.That((Notes().Single(), _keeper.RefusedRings, _keeper.ReplacedRings), Is.EqualTo(("-1 38", 1, replaced)));
    }

    [TestCase("", "save('vote')", "open('vote').read()", true)]
    [TestCase("", "save('new'); os.rename('new', 'vote')", "open('vote', 'r+').read()", true)]
    [TestCase("", "os.system('echo 7 > vote')", "open('vote', 'a'); open('vote').read()", true)]
    [TestCase("", "os.symlink('../vote', 'disk/link'); save('disk/link')", "open('disk/link').read()", true)]
    [TestCase("", "save('vote'); open('vote').read()", "open('vote', 'a')", false, Description = "a debug log")]
    [TestCase("", "save('vote')", "save('vote'); open('vote').read()", false, Description = "scratch space")]
    [TestCase("save('vote')", "", "open('vote').read()", false, Description = "a generated configuration")]
    [TestCase("", "save('disk/vote')", "open('disk/vote').read()", false)]
    public void A_file_outside_the_data_is_state_if_a_server_writes_it_and_the_next_process_reads_it(
        string atStart, string whileServing, string afterRestart, bool isState)
    {
        const string save = "import socket\ndef save(name): open(name, 'w').write('7')";
        var calls = Path.Combine(_directory.Path, "calls");
        Start($"{save}\n{atStart}\nserver = socket.create_server(('127.0.0.1', 0))\n{whileServing}");
        _keeper.Dispose();
        _keeper = new Timekeeper(Path.Combine(_directory.Path, "disk"), calls);

        Start($"{save}\n{afterRestart}\nnote('done')");

        Assert.That(Notes(), Is.EqualTo(["done"]));
        Assert.That(Timekeeper.FindRereadFiles(calls), isState ? Is.EqualTo([Path.Combine(_directory.Path, "vote")]) : Is.Empty);
    }

    [TestCase("os.copy_file_range, source, file, 1 << 30")]
    [TestCase("os.sendfile, file, source, None, 1 << 30")]
    [TestCase("os.splice, pipe, file, 1 << 30")]
    public void A_copy_into_a_file_is_logged_and_meets_a_full_disk_like_a_write(string copy)
    {
        Start($"""
            open('source', 'wb').write(bytes(20000)); source = os.open('source', os.O_RDONLY)
            pipe, into = os.pipe(); os.write(into, bytes(20000))
            {OpenLog}; attempt({copy}); attempt({copy})
            """);

        _keeper.FailDisk(DiskFault.Full);
        _keeper.Advance(200 * Second, Limit);

        Assert.That(Notes(), Is.EqualTo(["8192", "ENOSPC"]));
        Assert.That(Calls(), Is.EqualTo(["open log", "write log 20000 short", "write log 11808 ENOSPC"]));
    }

    [Test]
    public void A_full_disk_fails_openat2_only_if_it_creates_a_file()
    {
        Start($"{OpenAt2}\ntime.sleep(100); note(openat2(b'disk/a', os.O_RDWR), openat2(b'disk/b', os.O_RDWR | os.O_CREAT))");

        _keeper.FailDisk(DiskFault.Full);
        _keeper.Advance(200 * Second, Limit);

        Assert.That(Notes(), Is.EqualTo(["ENOENT ENOSPC"]));
        Assert.That(Calls(), Is.EqualTo(["open b ENOSPC"]));
    }

    [Test]
    public void The_file_log_lists_the_resolved_paths_of_what_the_program_and_its_children_execute_or_read()
    {
        var log = Path.Combine(_directory.Path, "files");
        _keeper.Dispose();
        _keeper = new Timekeeper(fileLog: log);

        Start($"""
            import shutil
            {OpenAt2}
            for name in 'read', 'second', 'written', 'both': open(name, 'w').close()
            shutil.copyfile('/bin/true', 'interpreter'); open('script', 'w').write('#!./interpreter')
            os.chmod('interpreter', 0o755); os.chmod('script', 0o755); os.symlink('read', 'link')
            open('link'); openat2(b'second', os.O_RDONLY); open('both', 'r+'); os.open('disk', os.O_RDONLY); attempt(open, 'missing')
            os.spawnl(os.P_WAIT, './script', 'script'); note(os.readlink('/proc/self/exe'))
            note(next(line.split()[-1] for line in open('/proc/self/maps') if '/ld-' in line))
            """);

        var files = File.ReadAllLines(log);
        var own = files.Where(file => Path.GetDirectoryName(file) == _directory.Path).Select(Path.GetFileName);
        Assert.That(own, Is.EqualTo(["read", "second", "script", "interpreter"]));
        Assert.That(files, Is.SupersetOf(Notes()[1..]).And.All.StartsWith("/"));
        Assert.That(Notes(), Has.Length.EqualTo(3));
    }

    [Test]
    public void New_disk_calls_can_pass_while_an_earlier_one_is_held()
    {
        Start("""
            import threading
            def flush(after):
                time.sleep(after); os.fsync(os.open('a', os.O_CREAT | os.O_RDWR)); note(str(after))
            threading.Thread(target=flush, args=[100]).start()
            flush(200)
            """);

        _keeper.HoldDisk(DiskHold.AllCalls);
        _keeper.Advance(150 * Second, Limit);
        _keeper.HoldDisk(DiskHold.WaitingCalls);
        _keeper.Advance(100 * Second, Limit);

        Assert.That(Notes(), Is.EqualTo(["200"]));
        Assert.That(_keeper.HeldDiskCall?.Name, Is.EqualTo("fsync"));
    }

    /// <remarks>The call is never released, because it would flush all disks of the machine.</remarks>
    [Test]
    public void The_sync_system_call_is_held_like_an_fsync()
    {
        Start("time.sleep(100); note('begun'); os.sync(); note('flushed')");

        _keeper.HoldDisk(DiskHold.Flushes);
        _keeper.Advance(200 * Second, Limit);

        Assert.That(Notes(), Is.EqualTo(["begun"]));
    }

    [Test]
    public void A_busy_thread_that_is_parked_does_not_run_until_the_clock_is_next_advanced()
    {
        Start("time.sleep(100)\nwhile True: note('spins')");
        _keeper.Advance(101 * Second, TimeSpan.FromSeconds(0.1));
        Assert.That(() => Notes(), Is.Not.Empty.After(30_000, 10));

        _keeper.ParkBusyThreads();

        Assert.That(() => NotesAddedBy(() => Thread.Sleep(300)), Is.Zero.After(30_000, 10));
        Assert.That(() => NotesAddedBy(() => _keeper.Advance(0, TimeSpan.FromSeconds(0.1))), Is.Positive.After(30_000, 10));

        int NotesAddedBy(Action action)
        {
            var before = Notes().Length;
            action();
            return Notes().Length - before;
        }
    }

    [Test]
    public void A_program_that_spins_is_not_reported_as_idle()
    {
        Start("time.sleep(100)\nwhile True: pass");

        Assert.That(_keeper.Advance(200 * Second, TimeSpan.FromMilliseconds(20)), Is.False);
    }

    [TestCase("os._exit(7)", 7)]
    [TestCase("os.abort()", 128 + 6)]
    public void The_tracer_exits_with_the_exit_code_of_the_program(string end, int code)
    {
        Start($"resource.setrlimit(resource.RLIMIT_CORE, (0, 0)); time.sleep(100); {end}");

        _keeper.Advance(200 * Second, Limit);

        Assert.That(_process!.WaitForExit(Limit), Is.True);
        Assert.That(_process.ExitCode, Is.EqualTo(code));
    }

    [Test]
    public void The_calls_that_change_the_data_are_logged_in_order_and_no_others()
    {
        Start("""
            file = os.open('disk/a', os.O_CREAT | os.O_RDWR); os.write(file, b'12345'); os.fdatasync(file); os.ftruncate(file, 2)
            os.rename('disk/a', 'disk/b\tc'); os.fsync(os.open('disk', os.O_RDONLY)); attempt(os.unlink, 'disk/missing')
            os.write(os.open('disk/b\tc', os.O_CREAT | os.O_RDWR | os.O_TRUNC | os.O_DSYNC), b'1'); os.write(os.pipe()[1], b'1')
            os.writev(os.open('disk/b\tc', os.O_RDWR), [b'12', b'345'])
            time.sleep(100)
            """);

        Assert.That(Calls(), Is.EqualTo([
            "open a", "write a 5", "fdatasync a", "truncate a 2", "rename a b?c", "fsync .", "truncate b?c 0", "sync-write b?c 1",
            "write b?c 5",
        ]));
    }

    [Test]
    public void The_log_of_calls_has_the_faults_that_hit_them()
    {
        Start($"{OpenLog}; attempt(os.write, file, bytes(20000)); attempt(os.write, file, b'1'); attempt(os.fsync, file); time.sleep(100)");
        _keeper.FailDisk(DiskFault.Full);
        _keeper.HoldDisk(DiskHold.Flushes);
        _keeper.Advance(100 * Second, Limit);

        _keeper.FailDisk(DiskFault.IoError);

        Assert.That(Calls(), Is.EqualTo(["open log", "write log 20000 short", "write log 1 ENOSPC", "fsync log EIO"]));
    }

    private IEnumerable<string> Calls() => DiskCallLog.Parse(File.ReadLines(Path.Combine(_directory.Path, "calls")), 0)
        .Select(call => string.Join(' ', new[] { call.Name, call.File, call.NewName, $"{call.Bytes}", call.Fault }.Where(e => e != "")));

    private string[] Notes() => File.ReadAllLines(Path.Combine(_directory.Path, "notes"));

    /// <summary>Starts a Python program, and waits until it is idle.</summary>
    private void Start(string program)
    {
        const string start = """
            import ctypes, errno, fcntl, mmap, os, resource, select, signal, struct, threading, time
            IO_SETUP, IO_SUBMIT = {'x86_64': (206, 209), 'aarch64': (0, 2)}[os.uname().machine]
            notes = open('notes', 'w')
            def note(*words): print(*words, file=notes, flush=True)
            def attempt(call, *arguments):
                try: note(call(*arguments))
                except OSError as error: note(errno.errorcode[error.errno])

            """;
        var command = _keeper.Command(["python3", "-c", start + program], Timekeeper.OffsetOfNow());
        _process = Process.Start(new ProcessStartInfo(command[0], command[1..]) { WorkingDirectory = _directory.Path });
        Assert.That(_keeper.TryConnect(Limit) && _keeper.Advance(0, Limit), Is.True);
    }
}
