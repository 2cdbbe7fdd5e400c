/*
 * Timers that run beside the program: timerfd, the alarm of setitimer and alarm, and those of timer_create. Their settings are kept here.
 * The kernel's own timer is never armed, and the ticks or the signal come from here.
 */
#include "timekeeper.h"

enum { MAX_TIMERS = 16384, ABSOLUTE = 1, SI_TIMER = -2, SIGEV_NONE = 1, SIGEV_THREAD_ID = 4 };

/* A timerfd is known by its real interval, in seconds. Its number says nothing after close, dup or fork. */
#define FIRST_TAG 1000000000L

static struct timer {
    enum kind { FILE_TIMER, ALARM, POSIX_TIMER } kind;
    int process, id; /* id: the number under which the file was last seen, or the id from timer_create */
    i64 tag;
    i64 deadline, interval; /* The deadline is NEVER while it is disarmed. */
    int clock_id, signal, thread, overruns, has_signalled;
    i64 value;
} timers[MAX_TIMERS];

static int timer_count;
static i64 last_tag = FIRST_TAG;

#define EACH_TIMER(t) for (struct timer *t = timers; t < timers + timer_count; t++)

struct signal_info { int signal, error, code, padding, timer, overruns; i64 value; char rest[96]; };

static void drop(struct timer *timer) { *timer = timers[--timer_count]; }

static struct timer *find(enum kind kind, int process, int id) {
    EACH_TIMER(t) if (t->kind == kind && t->process == process && t->id == id) return t;
    return 0;
}

/* --- Files --- */

/* Below zero if the file is no timerfd. */
static i64 tag_of(int file) {
    i64 setting[4];
    return CALL(timerfd_gettime, file, setting) ?: setting[0];
}

static int borrow_if_tagged(struct timer *timer, int process, int number) {
    int file = borrow_file(process, number);
    if (file < 0) return -1;
    if (tag_of(file) != timer->tag) return CALL(close, file), -1;
    timer->process = process, timer->id = number;
    return file;
}

/* Returns -1 if no process has the timer open any more. */
static int borrow_timer(struct timer *timer) {
    int file = borrow_if_tagged(timer, timer->process, timer->id);
    EACH_THREAD(t) {
        if (file >= 0 || t->id != t->process) continue;
        for (int n = 0, count = status_field(t->id, "FDSize:", 10); file < 0 && n < count; n++) file = borrow_if_tagged(timer, t->id, n);
    }
    return file;
}

static void drop_closed_files(void) {
    EACH_TIMER(t) if (t->kind == FILE_TIMER && CALL(close, borrow_timer(t))) drop(t--);
}

static struct timer *add(enum kind kind, int process, int id) {
    if (timer_count == MAX_TIMERS) drop_closed_files();
    if (timer_count == MAX_TIMERS) FAIL("the program has too many timers");
    timers[timer_count] = (struct timer){.kind = kind, .process = process, .id = id, .deadline = NEVER};
    return &timers[timer_count++];
}

/* Returns null if the file is no timerfd. */
static struct timer *timer_of_file(int file, int process, int number) {
    i64 tag = tag_of(file);
    if (tag < 0) return 0;
    EACH_TIMER(t) if (t->kind == FILE_TIMER && t->tag == tag) return t;
    struct timer *timer = add(FILE_TIMER, process, number);
    timer->tag = ++last_tag;
    timer->clock_id = proc_field("/proc/self/fdinfo/#", file, "clockid:", 10);
    i64 setting[] = {timer->tag, 0, 0, 0};
    CALL(timerfd_settime, file, 0, setting);
    return timer;
}

/* Adds to the ticks that the program has not read. A kernel without CONFIG_CHECKPOINT_RESTORE can only be made to tick once. */
static void add_ticks(const struct timer *timer, int file, i64 ticks) {
    enum { TFD_IOC_SET_TICKS = 0x40085400 };
    i64 at_once[] = {timer->tag, 0, 0, 1}, moment[] = {0, 50000};
    ticks += proc_field("/proc/self/fdinfo/#", file, "ticks:", 10);
    if (CALL(ioctl, file, TFD_IOC_SET_TICKS, &ticks)) CALL(timerfd_settime, file, 0, at_once), CALL(nanosleep, moment);
}

/* --- Expiry --- */

/* Moves the deadline on, and returns how often it has passed. Periods count from the deadline, so a late step loses none. */
static i64 take_expiries(struct timer *timer) {
    i64 late = now() - timer->deadline, count = timer->interval ? 1 + late / timer->interval : 1;
    timer->deadline = timer->interval ? timer->deadline + count * timer->interval : NEVER;
    return count;
}

/* A timer has at most one signal pending. Further expiries are its overruns. */
static void send_signal(struct timer *timer, i64 count) {
    enum { MAX_OVERRUNS = 0x7fffffff };
    const char *pending = timer->thread ? "SigPnd:" : "ShdPnd:";
    int is_pending = timer->has_signalled && has_signal(timer->thread ?: timer->process, pending, timer->signal);
    timer->overruns = earlier(is_pending ? timer->overruns + count : count - 1, MAX_OVERRUNS);
    if (is_pending) return;
    struct signal_info info = {.signal = timer->signal, .code = SI_TIMER, .timer = timer->id, .overruns = timer->overruns};
    info.value = timer->value, timer->has_signalled = 1;
    may_have_thread_signals |= timer->thread;
    if (timer->thread) CALL(rt_tgsigqueueinfo, timer->process, timer->thread, timer->signal, &info);
    else CALL(rt_sigqueueinfo, timer->process, timer->signal, &info);
}

/* Returns 0 if the timer has been closed. */
static int fire(struct timer *timer) {
    i64 count = take_expiries(timer);
    if (timer->kind == ALARM) CALL(kill, timer->process, SIGALRM);
    if (timer->kind == POSIX_TIMER && timer->signal) send_signal(timer, count);
    if (timer->kind != FILE_TIMER) return 1;
    int file = borrow_timer(timer);
    if (file >= 0) add_ticks(timer, file, count), CALL(close, file);
    return file >= 0;
}

/* Of timers with the same signal only one fires. The next does after the program has rested, because the kernel would merge the two. */
void fire_due_timers(void) {
    i64 time = now();
    u64 sent = 0;
    EACH_TIMER(t) {
        u64 signal = t->signal ? 1UL << (t->signal - 1) : 0;
        if (t->deadline > time || sent & signal) continue;
        sent |= signal;
        if (!fire(t)) drop(t--);
    }
}

i64 next_timer_deadline(void) {
    i64 next = NEVER;
    EACH_TIMER(t) next = earlier(next, t->deadline);
    return next;
}

/* A time up to which no timer with a period of a millisecond or more expires twice. */
i64 before_second_expiry(void) {
    i64 limit = NEVER;
    EACH_TIMER(t) if (t->deadline != NEVER && t->interval >= MS_NS)
        limit = earlier(limit, t->deadline + earlier(t->interval, SECOND_NS) / 4 * 3);
    return limit;
}

/* Called before a thread gets a signal. Its overruns have been counted since it was queued. */
void report_overruns(const struct thread *t, int signal) {
    struct signal_info info;
    EACH_TIMER(timer) {
        if (timer->process != t->process || timer->signal != signal || !timer->overruns) continue;
        if (CALL(ptrace, PTRACE_GETSIGINFO, t->id, 0, &info) || info.code != SI_TIMER || info.timer != timer->id) continue;
        info.overruns = timer->overruns;
        CALL(ptrace, PTRACE_SETSIGINFO, t->id, 0, &info);
    }
}

/* For a process that has ended, or has called exec, which only its alarm survives. A file may live on elsewhere. */
void forget_timers(int process, int keeps_alarm) {
    EACH_TIMER(t) if (t->process == process && (t->kind == POSIX_TIMER || (t->kind == ALARM && !keeps_alarm))) drop(t--);
}

/* --- System calls. Those with wrong arguments are left to the kernel, which knows the error. --- */

/* Never 0 for a timer that is armed, because 0 means disarmed. */
static i64 time_left(const struct timer *timer) {
    i64 left = timer->deadline - now();
    return timer->deadline == NEVER ? 0 : left < 1000 ? 1000 : left;
}

static int write_setting(const struct thread *t, const struct timer *timer, i64 address, enum format format) {
    i64 setting[4];
    from_nanoseconds(timer->interval, setting, format), from_nanoseconds(time_left(timer), setting + 2, format);
    return write_memory(t->id, address, setting, sizeof setting);
}

/* Answers a call that sets the timer, and that returns the old setting if `old` is not 0. */
static void set(struct thread *t, registers *r, struct timer *timer, int is_absolute, i64 address, i64 old) {
    enum format format = timer->kind == ALARM ? TIMEVAL : TIMESPEC;
    i64 setting[4] = {0};
    if ((address || timer->kind != ALARM) && read_memory(t->id, address, setting, sizeof setting)) return;
    i64 interval = to_nanoseconds(setting, format), value = to_nanoseconds(setting + 2, format);
    if (interval < 0 || value < 0) return;
    skip_call(t, r, old ? write_setting(t, timer, old, format) : 0);
    timer->interval = value || timer->kind == FILE_TIMER ? interval : 0;
    timer->deadline = !value ? NEVER : is_absolute ? deadline_at(value, timer->clock_id) : now() + value;
    timer->overruns = timer->has_signalled = 0;
    if (timer->kind == FILE_TIMER) {
        i64 no_ticks[] = {timer->tag, 0, 0, 0};
        int file = borrow_timer(timer);
        CALL(timerfd_settime, file, 0, no_ticks), CALL(close, file);
    }
    if (timer->deadline <= now()) fire(timer);
}

static void begin_file_call(struct thread *t, registers *r) {
    enum { KNOWN_FLAGS = 3 };
    int file = borrow_file(t->process, r->arg0);
    struct timer *timer = timer_of_file(file, t->process, r->arg0);
    CALL(close, file);
    if (!timer) return;
    timer->process = t->process, timer->id = r->arg0;
    if (r->number == __NR_timerfd_gettime) skip_call(t, r, write_setting(t, timer, r->arg1, TIMESPEC));
    else if (!((int)r->arg1 & ~KNOWN_FLAGS)) set(t, r, timer, r->arg1 & ABSOLUTE, r->arg2, r->arg3);
    if (timer->deadline == NEVER && !timer->interval) drop(timer); /* Most files are closed in this state, and a close is not seen. */
}

static void begin_alarm_call(struct thread *t, registers *r) {
    enum { ITIMER_REAL = 0 };
    if (r->number != __NR_alarm && (int)r->arg0 != ITIMER_REAL) return;
    struct timer *timer = find(ALARM, t->process, 0) ?: add(ALARM, t->process, 0);
    timer->signal = SIGALRM;
    if (r->number == __NR_setitimer) return set(t, r, timer, 0, r->arg1, r->arg2);
    if (r->number == __NR_getitimer) return skip_call(t, r, write_setting(t, timer, r->arg1, TIMEVAL));
    i64 left = time_left(timer), seconds = (unsigned)r->arg0;
    timer->interval = 0, timer->deadline = seconds ? now() + seconds * SECOND_NS : NEVER;
    skip_call(t, r, left && left < SECOND_NS ? 1 : (left + SECOND_NS / 2) / SECOND_NS);
}

static void end_timer_create(struct thread *t, registers *r) {
    struct { i64 value; int signal, notify, thread; } event = {.signal = SIGALRM};
    int id;
    if (r->result || read_memory(t->id, r->arg2, &id, sizeof id)) return;
    if (r->arg1 && read_memory(t->id, r->arg1, &event, sizeof event)) return;
    struct timer *timer = add(POSIX_TIMER, t->process, id);
    timer->clock_id = r->arg0;
    timer->value = r->arg1 ? event.value : id;
    timer->signal = event.notify == SIGEV_NONE ? 0 : event.signal;
    timer->thread = event.notify == SIGEV_THREAD_ID ? outer_thread_id(t->process, event.thread) : 0;
}

static void begin_posix_call(struct thread *t, registers *r) {
    struct timer *timer = find(POSIX_TIMER, t->process, r->arg0);
    if (!timer) return;
    switch (r->number) {
    case __NR_timer_settime: return set(t, r, timer, r->arg1 & ABSOLUTE, r->arg2, r->arg3);
    case __NR_timer_gettime: return skip_call(t, r, write_setting(t, timer, r->arg1, TIMESPEC));
    case __NR_timer_getoverrun: return skip_call(t, r, timer->overruns);
    case __NR_timer_delete: return drop(timer);
    }
}

void begin_timer_call(struct thread *t, registers *r) {
    switch (r->number) {
    case __NR_timerfd_settime: case __NR_timerfd_gettime: return begin_file_call(t, r);
    case __NR_alarm: case __NR_setitimer: case __NR_getitimer: return begin_alarm_call(t, r);
    case __NR_timer_create: return (void)(t->on_return = is_among(r->arg0, HELD_CLOCKS) ? end_timer_create : 0);
    default: return begin_posix_call(t, r);
    }
}
