/*
 * Small programs that deal with time, for TimeProbeTests: time-probes native|held NAME
 *
 * Each prints what it sees, and must print the same natively and under the tracer. Times are counted in units. A unit is 10 ms natively,
 * and 100 s under the tracer, so that a wait which is not held does not end in time. A busy machine can make a native time longer, but
 * never shorter: see report.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/aio_abi.h>
#include <linux/futex.h>
#include <mqueue.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/sem.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/times.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000L
#define MS 1000000L
#define COUNT(array) (sizeof(array) / sizeof *(array))
#define SHOW(call) show(#call, call)

enum { LONG = 10000, NR_FUTEX_WAITV = 449, NR_FUTEX_WAIT = 455, LOCK_PI2 = 13, FUTEX2_U32 = 2 };

static int is_held, silent[2], epoll, word, other_word, owned_lock;
static long unit, started;
static volatile sig_atomic_t handled;
static siginfo_t last_signal;

static long ns_of(struct timespec time) { return time.tv_sec * SECOND + time.tv_nsec; }
static long us_of(struct timeval time) { return time.tv_sec * 1000000 + time.tv_usec; }
static struct timespec spec(long ns) { return (struct timespec){ns / SECOND, ns % SECOND}; }
static struct timeval val(long ns) { return (struct timeval){ns / SECOND, ns % SECOND / 1000}; }
static int ms(long ns) { return ns / MS > INT_MAX ? INT_MAX : ns / MS; }

static long read_clock(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return ns_of(time);
}

/* Pointers that live until the end of the caller's block. A negative time is an invalid one. */
#define IN(ns) ((struct timespec[]){spec(ns)})
#define AT(clock, ns) IN((ns) < 0 ? (ns) : read_clock(clock) + (ns))
#define SETTING(value, interval) (&(struct itimerspec){spec(interval), spec(value)})

static void show(const char *what, long result) { printf("%s: %ld %s\n", what, result, result < 0 ? strerror(errno) : ""); }

/* Prints a number that a delay can only raise. Natively, more than is wanted counts as right; under the tracer it must be exact. */
static void report(const char *what, long number, long wanted) { printf("%s: %ld\n", what, !is_held && number > wanted ? wanted : number); }

/* Prints a time that is left, which a delay can only lower, and a late start of the wait can raise up to what was asked. */
static void report_left(long ns, long wanted) {
    printf("left: %ld\n", !is_held && ns > 0 && ns <= (LONG + 1) * unit ? wanted : (ns + unit / 2) / unit);
}

static void start(void) { started = read_clock(CLOCK_MONOTONIC); }
static void took(long units) { report("took", (read_clock(CLOCK_MONOTONIC) - started + unit / 2) / unit, units); }
static void sleep_units(long units) { for (struct timespec left = spec(units * unit); nanosleep(&left, &left);) continue; }

static void count_signal(int signal, siginfo_t *info, void *context) { (void)signal, (void)context, last_signal = *info, handled++; }

static void handle(int signal, int flags) {
    sigaction(signal, &(struct sigaction){.sa_sigaction = count_signal, .sa_flags = SA_SIGINFO | flags}, NULL);
}

static sigset_t block(int signal) {
    sigset_t set;
    sigemptyset(&set), sigaddset(&set, signal), sigprocmask(SIG_BLOCK, &set, NULL);
    return set;
}

/* The signal repeats, because natively the first one may come before the wait has begun. */
static void signal_each_unit(int flags) {
    handle(SIGALRM, flags);
    setitimer(ITIMER_REAL, &(struct itimerval){val(unit), val(unit)}, NULL);
}

static void stop_signals(void) { setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL); }
static void end_child_after(long units) { if (!fork()) sleep_units(units), _exit(0); }

/* --- Calls that wait for so many nanoseconds for something that never comes --- */

static long futex(int *address, int operation, struct timespec *timeout) {
    return syscall(SYS_futex, address, operation, 0, timeout, &other_word, FUTEX_BITSET_MATCH_ANY);
}

/* arm64 has no system calls select and time. There the C library builds them from others. */
#ifdef SYS_select
#define select(...) syscall(SYS_select, __VA_ARGS__)
#define time_by_system_call() syscall(SYS_time, NULL)
#else
#define time_by_system_call() time(NULL)
#endif

enum select_call { SELECT, PSELECT };

static long select_silent(enum select_call call, void *timeout) {
    fd_set set;
    FD_ZERO(&set);
    FD_SET(silent[0], &set);
    long result = call == SELECT ? select(FD_SETSIZE, &set, NULL, NULL, timeout)
        : syscall(SYS_pselect6, FD_SETSIZE, &set, NULL, NULL, timeout, NULL);
    return result ?: FD_ISSET(silent[0], &set);
}

static long by_poll(long ns) { return poll(&(struct pollfd){silent[0], POLLIN, 0}, 1, ms(ns)); }
static long by_ppoll(long ns) { return syscall(SYS_ppoll, &(struct pollfd){silent[0], POLLIN, 0}, 1, IN(ns), NULL, 8); }
static long by_select(long ns) { return select_silent(SELECT, (struct timeval[]){val(ns)}); }
static long by_pselect6(long ns) { return select_silent(PSELECT, IN(ns)); }
static long by_epoll_wait(long ns) { return epoll_wait(epoll, &(struct epoll_event){0}, 1, ms(ns)); }
static long by_epoll_pwait(long ns) { return epoll_pwait(epoll, &(struct epoll_event){0}, 1, ms(ns), &(sigset_t){0}); }
static long by_epoll_pwait2(long ns) { return syscall(SYS_epoll_pwait2, epoll, &(struct epoll_event){0}, 1, IN(ns), NULL, 8); }
static long by_nanosleep(long ns) { return syscall(SYS_nanosleep, IN(ns), NULL); }
static long by_clock_nanosleep(long ns) { return syscall(SYS_clock_nanosleep, CLOCK_REALTIME, 0, IN(ns), NULL); }
static long sleep_until(clockid_t clock, long ns) { return syscall(SYS_clock_nanosleep, clock, TIMER_ABSTIME, AT(clock, ns), NULL); }
static long by_sleep_until_monotonic(long ns) { return sleep_until(CLOCK_MONOTONIC, ns); }
static long by_sleep_until_realtime(long ns) { return sleep_until(CLOCK_REALTIME, ns); }
static long by_sleep_until_boottime(long ns) { return sleep_until(CLOCK_BOOTTIME, ns); }
static long by_futex(long ns) { return futex(&word, FUTEX_WAIT_PRIVATE, IN(ns)); }
static long by_futex_monotonic(long ns) { return futex(&word, FUTEX_WAIT_BITSET, AT(CLOCK_MONOTONIC, ns)); }
static long by_futex_realtime(long ns) { return futex(&word, FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME, AT(CLOCK_REALTIME, ns)); }
static long by_futex_lock_pi(long ns) { return futex(&owned_lock, FUTEX_LOCK_PI, AT(CLOCK_REALTIME, ns)); }
static long by_futex_lock_pi2(long ns) { return futex(&owned_lock, LOCK_PI2, AT(CLOCK_MONOTONIC, ns)); }
static long by_futex_requeue_pi(long ns) { return futex(&word, FUTEX_WAIT_REQUEUE_PI, AT(CLOCK_MONOTONIC, ns)); }
static long by_futex_wait(long ns) { return syscall(NR_FUTEX_WAIT, &word, 0L, 1L, FUTEX2_U32, AT(CLOCK_REALTIME, ns), CLOCK_REALTIME); }
static long by_sigtimedwait(long ns) { return sigtimedwait((sigset_t[]){block(SIGUSR2)}, NULL, IN(ns)); }

static long by_futex_waitv(long ns) {
    uint64_t waiter[] = {0, (uintptr_t)&word, FUTEX2_U32};
    return syscall(NR_FUTEX_WAITV, waiter, 1, 0, AT(CLOCK_MONOTONIC, ns), CLOCK_MONOTONIC);
}

static long by_semtimedop(long ns) {
    int semaphore = semget(IPC_PRIVATE, 1, 0600), result = semtimedop(semaphore, &(struct sembuf){0, -1, 0}, 1, IN(ns));
    semctl(semaphore, 0, IPC_RMID);
    return result;
}

static long by_io_getevents(long ns) {
    static aio_context_t context;
    if (!context) syscall(SYS_io_setup, 1, &context);
    return syscall(SYS_io_getevents, context, 1L, 1L, &(struct io_event){0}, IN(ns));
}

static mqd_t new_queue(void) {
    char name[32];
    sprintf(name, "/time-probes-%d", getpid());
    mqd_t queue = mq_open(name, O_CREAT | O_RDWR, 0600, &(struct mq_attr){.mq_maxmsg = 1, .mq_msgsize = 1});
    mq_unlink(name);
    return queue;
}

static long by_mq_timedreceive(long ns) { return mq_timedreceive(new_queue(), (char[1]){0}, 1, NULL, AT(CLOCK_REALTIME, ns)); }

static long by_mq_timedsend(long ns) {
    mqd_t queue = new_queue();
    mq_send(queue, "", 1, 0);
    return mq_timedsend(queue, "", 1, 0, AT(CLOCK_REALTIME, ns));
}

static int limit(int socket, int option, long ns) {
    setsockopt(socket, SOL_SOCKET, option, (struct timeval[]){val(ns)}, sizeof(struct timeval));
    return socket;
}

static int listen_on_loopback(struct sockaddr_in *address) {
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    *address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    if (bind(listener, address, sizeof *address) || listen(listener, 0)) abort();
    getsockname(listener, address, &(socklen_t){sizeof *address});
    return listener;
}

static long by_recv(long ns) { return recv(limit(silent[0], SO_RCVTIMEO, ns), (char[1]){0}, 1, 0); }
static long by_read_of_copy(long ns) { return read(dup(limit(silent[0], SO_RCVTIMEO, ns)), (char[1]){0}, 1); }
static long by_accept(long ns) { return accept(limit(listen_on_loopback(&(struct sockaddr_in){0}), SO_RCVTIMEO, ns), NULL, NULL); }

static long by_write(long ns) {
    static char bytes[65536];
    while (send(silent[0], bytes, sizeof bytes, MSG_DONTWAIT) > 0) continue;
    return write(limit(silent[0], SO_SNDTIMEO, ns), bytes, 1);
}

/* The first connection fills the listener's queue. */
static long by_connect(long ns) {
    struct sockaddr_in address;
    int listener = listen_on_loopback(&address);
    while (connect(socket(AF_INET, SOCK_STREAM, 0), &address, sizeof address)) if (errno != EINTR) abort();
    while (poll(&(struct pollfd){listener, POLLIN, 0}, 1, 0) < 1) continue;
    return connect(limit(socket(AF_INET, SOCK_STREAM, 0), SO_SNDTIMEO, ns), &address, sizeof address);
}

/* What a handler does to a wait, and whether a time of zero or below is a timeout at all. */
enum { FAILS = 0, RESTARTS_IF_ASKED = 1, RESTARTS = 2, ZERO_IS_FOREVER = 4, NEGATIVE_IS_FOREVER = 8, SOCKET = 12 };

#define WAIT(name, habits) {#name, by_##name, habits}
static const struct wait { const char *name; long (*call)(long ns); int habits; } waits[] = {
    WAIT(poll, NEGATIVE_IS_FOREVER), WAIT(ppoll, FAILS), WAIT(select, FAILS), WAIT(pselect6, FAILS),
    WAIT(epoll_wait, NEGATIVE_IS_FOREVER), WAIT(epoll_pwait, NEGATIVE_IS_FOREVER), WAIT(epoll_pwait2, FAILS),
    WAIT(nanosleep, FAILS), WAIT(clock_nanosleep, FAILS),
    WAIT(sleep_until_monotonic, FAILS), WAIT(sleep_until_realtime, FAILS), WAIT(sleep_until_boottime, FAILS),
    WAIT(futex, FAILS), WAIT(futex_monotonic, FAILS), WAIT(futex_realtime, FAILS),
    WAIT(futex_lock_pi, RESTARTS), WAIT(futex_lock_pi2, RESTARTS), WAIT(futex_requeue_pi, RESTARTS),
    WAIT(futex_wait, RESTARTS_IF_ASKED), WAIT(futex_waitv, RESTARTS_IF_ASKED),
    WAIT(semtimedop, FAILS), WAIT(sigtimedwait, FAILS), WAIT(io_getevents, NEGATIVE_IS_FOREVER),
    WAIT(mq_timedreceive, RESTARTS_IF_ASKED), WAIT(mq_timedsend, RESTARTS_IF_ASKED),
    WAIT(recv, SOCKET), WAIT(read_of_copy, SOCKET), WAIT(accept, SOCKET), WAIT(write, SOCKET), WAIT(connect, SOCKET),
};

static void probe_wait(const struct wait *wait) {
    long result;
    start(), show("alone", result = wait->call(2 * unit));
    if (result < 0 && errno == ENOSYS) return;
    took(2);
    start(), end_child_after(1), end_child_after(2), show("ignored signals", wait->call(3 * unit)), took(3);

    int restarts = wait->habits & (RESTARTS | RESTARTS_IF_ASKED);
    start(), signal_each_unit(SA_RESTART), show("handled signals", wait->call((restarts ? 3 : LONG) * unit)), took(restarts ? 3 : 1);
    stop_signals();
    start(), show("after a handler", wait->call(2 * unit)), took(2);

    if (!(wait->habits & RESTARTS)) {
        start(), signal_each_unit(0), show("30 years", wait->call(30 * 365 * 86400 * SECOND)), took(1);
        stop_signals();
    }
    if (!(wait->habits & ZERO_IS_FOREVER)) start(), show("zero", wait->call(0)), took(0);
    if (!(wait->habits & NEGATIVE_IS_FOREVER)) show("invalid", wait->call(-MS));
}

/* --- Other probes --- */

static void *write_later(void *file) { return sleep_units(2), (void *)write(*(int *)file, "x", 1); }

static void waits_that_succeed(void) {
    pthread_t writer;
    struct timeval timeout = val(LONG * unit);
    start(), pthread_create(&writer, NULL, write_later, &silent[1]);
    SHOW(select_silent(SELECT, &timeout)), took(2), report_left(us_of(timeout) * 1000, LONG - 2);
    SHOW(by_recv(LONG * unit));

    /* A deadline in the past does not keep a call from succeeding. */
    SHOW(futex(&word, FUTEX_LOCK_PI, IN(1)));
    SHOW(futex(&word, FUTEX_WAIT_BITSET, IN(1)));
}

static void ignored_signals_without_a_timeout(void) {
    pthread_t writer;
    start(), end_child_after(1), pthread_create(&writer, NULL, write_later, &silent[1]);
    SHOW(epoll_wait(epoll, &(struct epoll_event){0}, 1, -1)), took(2);
    sigset_t set = block(SIGUSR1);
    if (!fork()) sleep_units(2), kill(getppid(), SIGUSR1), _exit(0);
    end_child_after(1), SHOW(sigwaitinfo(&set, NULL));
}

static void time_that_is_left(void) {
    struct timespec time = spec(2 * unit);
    start(), end_child_after(1);
    for (int n = 0; n < 3; n++) syscall(SYS_nanosleep, &time, &time);
    took(6);
    signal_each_unit(0), SHOW(nanosleep(IN(LONG * unit), &time)), report_left(ns_of(time), LONG - 1);
    SHOW(nanosleep(IN(LONG * unit), (struct timespec *)"read only memory"));
    time = spec(LONG * unit), SHOW(syscall(SYS_ppoll, NULL, 0, &time, NULL, 8)), report_left(ns_of(time), LONG - 1);
}

static void clocks_by_system_call(void) {
    static const clockid_t clocks[] = {CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_MONOTONIC_RAW, CLOCK_BOOTTIME, CLOCK_TAI};
    for (unsigned n = 0; n < COUNT(clocks); n++) {
        struct timespec later;
        long before = read_clock(clocks[n]);
        sleep_units(2), syscall(SYS_clock_gettime, clocks[n], &later);
        report("clock_gettime", (ns_of(later) - before + unit / 2) / unit, 2);
    }
    struct timeval before, later;
    long ticks = times(NULL);
    gettimeofday(&before, NULL), sleep_units(4), syscall(SYS_gettimeofday, &later, NULL);
    report("gettimeofday", ((us_of(later) - us_of(before)) * 1000 + unit / 2) / unit, 4);
    report("times, in threes", ((times(NULL) - ticks) * 10 * MS + unit / 2) / unit / 3, 1);
    long first = time(NULL), second = time_by_system_call(), third = time(NULL);
    SHOW(first <= second && second <= third);
    SHOW(syscall(SYS_clock_gettime, CLOCK_MONOTONIC, "read only memory"));
    SHOW(syscall(SYS_clock_gettime, 10, &later));
}

static long ticks_of(int timer) {
    uint64_t ticks;
    return read(timer, &ticks, sizeof ticks) < 0 ? -1 : (long)ticks;
}

static int is_readable_within(int file, long units) { return poll(&(struct pollfd){file, POLLIN, 0}, 1, ms(units * unit)); }

static void timerfd_settings(void) {
    struct itimerspec old;
    int timer = timerfd_create(CLOCK_REALTIME, 0);
    timerfd_settime(timer, 0, SETTING(LONG * unit, 7 * unit), NULL), sleep_units(2);
    SHOW(timerfd_gettime(timer, &old)), report_left(ns_of(old.it_value), LONG - 2), SHOW(ns_of(old.it_interval) / unit);
    start(), SHOW(timerfd_settime(timer, TFD_TIMER_ABSTIME, SETTING(read_clock(CLOCK_REALTIME) + 2 * unit, 0), &old));
    report_left(ns_of(old.it_value), LONG - 2), SHOW(ticks_of(timer)), took(2);
    SHOW(timerfd_gettime(timer, &old)), SHOW(ns_of(old.it_value) + ns_of(old.it_interval));
    start(), timerfd_settime(timer, TFD_TIMER_ABSTIME, SETTING(1, 0), NULL), SHOW(is_readable_within(timer, LONG)), took(0);
    timerfd_settime(timer, 0, SETTING(0, 0), NULL), SHOW(is_readable_within(timer, 1));
    SHOW(timerfd_settime(timer, 0, SETTING(-1, 0), NULL));
    SHOW(timerfd_settime(silent[0], 0, SETTING(unit, 0), NULL));
    timer = timerfd_create(CLOCK_MONOTONIC, 0);
    timerfd_settime(timer, TFD_TIMER_ABSTIME, SETTING(40 * 365 * 86400 * SECOND, 0), NULL), SHOW(is_readable_within(timer, 1));
}

static void timerfd_periods(void) {
    int timer = timerfd_create(CLOCK_MONOTONIC, 0);
    timerfd_settime(timer, 0, SETTING(unit, 2 * unit), NULL), sleep_units(10);
    report("unread periods", ticks_of(timer), 5);
    timerfd_settime(timer, 0, SETTING(MS, MS), NULL), start();
    long ticks = 0;
    while (read_clock(CLOCK_MONOTONIC) - started < 50 * MS) ticks += ticks_of(timer);
    SHOW(ticks + ticks_of(timer) >= 50);
}

static void timerfd_files(void) {
    int closed = timerfd_create(CLOCK_MONOTONIC, 0);
    timerfd_settime(closed, 0, SETTING(unit, unit), NULL), close(closed);
    int reused = timerfd_create(CLOCK_MONOTONIC, 0);
    SHOW(reused == closed), SHOW(is_readable_within(reused, 2));

    start(), timerfd_settime(reused, 0, SETTING(2 * unit, 0), NULL);
    int copy = dup(reused);
    close(reused), SHOW(ticks_of(copy)), took(2);

    start(), timerfd_settime(copy, 0, SETTING(2 * unit, 0), NULL);
    if (!fork()) SHOW(ticks_of(copy)), took(2), _exit(0);
    close(copy), wait(NULL);
}

static void alarms(void) {
    struct itimerval setting;
    sigset_t set = block(SIGALRM);
    SHOW(alarm(1000)), SHOW(alarm(0) > 500), SHOW(alarm(0));
    start(), setitimer(ITIMER_REAL, &(struct itimerval){val(LONG * unit), val(2 * unit)}, NULL), SHOW(sigwaitinfo(&set, NULL)), took(2);
    sleep_units(1), getitimer(ITIMER_REAL, &setting), report_left(us_of(setting.it_value) * 1000, LONG - 1);
    if (!fork()) getitimer(ITIMER_REAL, &setting), SHOW(us_of(setting.it_value)), _exit(0);
    wait(NULL);

    /* The alarm survives exec, and ends the program. */
    int status;
    start();
    if (!fork()) {
        sigprocmask(SIG_UNBLOCK, &set, NULL), setitimer(ITIMER_REAL, &(struct itimerval){.it_value = val(2 * unit)}, NULL);
        execlp("sleep", "sleep", "infinity", NULL);
    }
    wait(&status), SHOW(WTERMSIG(status)), took(2);
}

static timer_t new_timer(clockid_t clock, struct sigevent *event, long value, long interval) {
    timer_t timer;
    if (timer_create(clock, event, &timer) || timer_settime(timer, 0, SETTING(value, interval), NULL)) abort();
    return timer;
}

static void write_silent(union sigval value) { (void)!write(silent[1], &value, 1); }

static void posix_timers(void) {
    struct itimerspec setting;
    siginfo_t info;
    sigset_t set = block(SIGRTMIN), alarm_set = block(SIGALRM);
    start(), new_timer(CLOCK_REALTIME, NULL, 2 * unit, 0), new_timer(CLOCK_REALTIME, NULL, 2 * unit, 0);
    SHOW(sigwaitinfo(&alarm_set, &info)), SHOW(info.si_code == SI_TIMER), SHOW(sigwaitinfo(&alarm_set, &info)), took(2);

    timer_t timer = new_timer(CLOCK_MONOTONIC, &(struct sigevent){.sigev_notify = SIGEV_NONE}, LONG * unit, 0);
    sleep_units(2), timer_gettime(timer, &setting), report_left(ns_of(setting.it_value), LONG - 2);

    struct sigevent in_thread = {.sigev_notify = SIGEV_THREAD, .sigev_notify_function = write_silent};
    start(), new_timer(CLOCK_BOOTTIME, &in_thread, 2 * unit, 0), SHOW(read(silent[0], (char[1]){0}, 1)), took(2);

    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGRTMIN, .sigev_value = {.sival_int = 42}};
    timer_delete(new_timer(CLOCK_MONOTONIC, &event, is_held ? unit : LONG * unit, 0)), SHOW(sigtimedwait(&set, NULL, IN(2 * unit)));

    /* A blocked signal is queued once. */
    timer = new_timer(CLOCK_MONOTONIC, &event, unit, 2 * unit), handle(SIGRTMIN, 0), sleep_units(10), sigsuspend(&alarm_set);
    SHOW(handled), SHOW(last_signal.si_value.sival_int), report("overruns", last_signal.si_overrun, 4);
    report("timer_getoverrun", timer_getoverrun(timer), 4);
}

static void socket_options(void) {
    struct sockaddr_in address;
    struct timeval timeout;
    int listener = limit(listen_on_loopback(&address), SO_RCVTIMEO, 5 * SECOND), client = socket(AF_INET, SOCK_STREAM, 0);
    SHOW(connect(client, &address, sizeof address));
    int accepted = accept(listener, NULL, NULL);
    SHOW(getsockopt(accepted, SOL_SOCKET, SO_RCVTIMEO, &timeout, &(socklen_t){sizeof timeout})), SHOW(us_of(timeout));
    SHOW(getsockopt(accepted, SOL_SOCKET, SO_SNDTIMEO, &timeout, &(socklen_t){sizeof timeout})), SHOW(us_of(timeout));
    SHOW(setsockopt(accepted, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){1, 1000000}, sizeof timeout));
    SHOW(setsockopt(epoll, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){1, 0}, sizeof timeout));

    /* Each call has the whole timeout, and returns what it has got by then. */
    start(), limit(accepted, SO_RCVTIMEO, 2 * unit);
    for (int n = 0; n < 2; n++) SHOW(recv(accepted, (char[1]){0}, 1, 0));
    took(4);
    start(), send(silent[1], "x", 1, 0), SHOW(recv(limit(silent[0], SO_RCVTIMEO, 2 * unit), (char[2]){0}, 2, MSG_WAITALL)), took(2);
}

static void *exec_sleep(void *unused) { return execlp("sleep", "sleep", is_held ? "200" : "0.02", NULL), unused; }

static void exec_by_a_thread(void) {
    pthread_t thread;
    start();
    if (!fork()) pthread_create(&thread, NULL, exec_sleep, NULL), sleep_units(LONG);
    wait(NULL), took(2);
}

#define PROBE(name) {#name, name}
static const struct { const char *name; void (*run)(void); } probes[] = {
    PROBE(waits_that_succeed), PROBE(ignored_signals_without_a_timeout), PROBE(time_that_is_left), PROBE(clocks_by_system_call),
    PROBE(timerfd_settings), PROBE(timerfd_periods), PROBE(timerfd_files), PROBE(alarms), PROBE(posix_timers), PROBE(socket_options),
    PROBE(exec_by_a_thread),
};

static void *own_lock(void *ready) {
    sigset_t all;
    sigfillset(&all), pthread_sigmask(SIG_BLOCK, &all, NULL);
    owned_lock = gettid(), pthread_barrier_wait(ready);
    for (;;) pause();
    return NULL;
}

static void prepare(void) {
    static pthread_barrier_t ready;
    pthread_t owner;
    setvbuf(stdout, NULL, _IONBF, 0);
    socketpair(AF_UNIX, SOCK_STREAM, 0, silent);
    epoll_ctl(epoll = epoll_create1(0), EPOLL_CTL_ADD, silent[0], &(struct epoll_event){.events = EPOLLIN});
    pthread_barrier_init(&ready, NULL, 2), pthread_create(&owner, NULL, own_lock, &ready), pthread_barrier_wait(&ready);
}

int main(int count, char **arguments) {
    if (count != 3) return 2;
    is_held = !strcmp(arguments[1], "held");
    unit = is_held ? 100 * SECOND : 10 * MS;
    prepare();
    for (const struct wait *wait = waits; wait < waits + COUNT(waits); wait++)
        if (!strcmp(arguments[2], wait->name)) return probe_wait(wait), 0;
    for (unsigned n = 0; n < COUNT(probes); n++)
        if (!strcmp(arguments[2], probes[n].name)) return probes[n].run(), 0;
    return 2;
}
