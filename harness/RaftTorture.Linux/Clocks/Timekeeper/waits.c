/*
 * System calls that take a timeout. The call goes on without one, and is interrupted from here at its deadline on the held clock.
 *
 * A traced thread is woken also by signals that it ignores. Its call then begins again with the same deadline, so that it notices nothing.
 */
#include <linux/futex.h>
#include "timekeeper.h"

const struct timed_call timed_calls[] = {
    {__NR_futex, 3, TIMESPEC, -1, -ETIMEDOUT},
    {__NR_futex_waitv, 3, TIMESPEC, -1, -ETIMEDOUT},
    {__NR_futex_wait, 4, TIMESPEC, -1, -ETIMEDOUT},
    {__NR_epoll_wait, 3, MILLISECONDS, -1, 0},
    {__NR_epoll_pwait, 3, MILLISECONDS, -1, 0},
    {__NR_epoll_pwait2, 3, TIMESPEC, -1, 0},
    {__NR_poll, 2, MILLISECONDS, -1, 0},
    {__NR_ppoll, 2, TIMESPEC, 2, 0},
    {__NR_select, 4, TIMEVAL, 4, 0},
    {__NR_pselect6, 4, TIMESPEC, 4, 0},
    {__NR_nanosleep, 0, TIMESPEC, 1, 0},
    {__NR_clock_nanosleep, 2, TIMESPEC, 3, 0},
    {__NR_rt_sigtimedwait, 2, TIMESPEC, -1, -EAGAIN},
    {__NR_semtimedop, 3, TIMESPEC, -1, -EAGAIN},
    {__NR_mq_timedsend, 4, TIMESPEC, -1, -ETIMEDOUT},
    {__NR_mq_timedreceive, 4, TIMESPEC, -1, -ETIMEDOUT},
    {__NR_io_getevents, 4, TIMESPEC, -1, 0},
    {__NR_io_pgetevents, 4, TIMESPEC, -1, 0},
};
const int timed_call_count = COUNT(timed_calls);

/* What clock_of returns besides the id of a clock. */
enum { RELATIVE = -1, NOT_HELD = -2 };

const struct timed_call *timed_call(i64 number) {
    for (int n = 0; n < COUNT(timed_calls); n++)
        if (timed_calls[n].number == number) return &timed_calls[n];
    return 0;
}

static int is_sleep(const struct timed_call *call) { return call->number == __NR_nanosleep || call->number == __NR_clock_nanosleep; }

static int futex_clock(int id) { return id == REALTIME || id == MONOTONIC ? id : NOT_HELD; }

/* The clock on which the call's timeout is an absolute time. Clocks that the call refuses are left to the kernel. */
static int clock_of(const registers *r) {
    enum { ABSOLUTE = 1, SLEEP_CLOCKS = HELD_CLOCKS & ~(1 << MONOTONIC_RAW | 1 << REALTIME_COARSE | 1 << MONOTONIC_COARSE) };
    switch (r->number) {
    case __NR_futex:
        if ((r->arg1 & 127) == FUTEX_WAIT) return RELATIVE;
        return (r->arg1 & 127) == FUTEX_LOCK_PI || r->arg1 & FUTEX_CLOCK_REALTIME ? REALTIME : MONOTONIC;
    case __NR_futex_waitv: return futex_clock(r->arg4);
    case __NR_futex_wait: return futex_clock(r->arg5);
    case __NR_clock_nanosleep: return !is_among(r->arg0, SLEEP_CLOCKS) ? NOT_HELD : r->arg1 & ABSOLUTE ? (int)r->arg0 : RELATIVE;
    case __NR_mq_timedsend:
    case __NR_mq_timedreceive: return REALTIME;
    default: return RELATIVE;
    }
}

/* In nanoseconds, or below zero if the kernel will refuse it. */
static i64 read_timeout(const struct thread *t, const struct timed_call *call, u64 timeout) {
    i64 time[2];
    if (call->format == MILLISECONDS) return (int)timeout * MS_NS;
    if (read_memory(t->id, timeout, time, sizeof time)) return -1;
    if (call->format == TIMEVAL) time[0] += time[1] / 1000000, time[1] %= 1000000; /* select takes any number of microseconds */
    return to_nanoseconds(time, call->format);
}

/*
 * Relative waits below a millisecond are not held: runtimes use them to wait for their own threads (rest.c). A timeout of zero is ended
 * from here if the kernel would sleep for its timer slack, because the thread would seem to rest meanwhile.
 */
static int stays_real(const struct timed_call *call, i64 ns) {
    return ns ? ns < MS_NS : !(is_sleep(call) || call->number == __NR_futex || call->number == __NR_semtimedop);
}

/*
 * A thread that polls in a loop with a timeout of zero stops here at each call, which starves the whole node. So once it has polled a
 * thousand times in a row, every few polls wait until a file is ready or the clock moves, as if the thread had been descheduled.
 */
static int must_throttle(struct thread *t, const struct timed_call *call, i64 ns) {
    enum { FIRST_POLLS = 1000, LATER_POLLS = 8 };
    if (ns || !stays_real(call, ns)) return t->wait.polls = 0;
    if (++t->wait.polls < FIRST_POLLS) return 0;
    t->wait.polls -= LATER_POLLS;
    return 1;
}

/* Returns 0 if the wait is left to the kernel. */
static int set_deadline(struct thread *t, registers *r, const struct timed_call *call) {
    int clock_id = clock_of(r);
    i64 ns = read_timeout(t, call, *argument(r, call->timeout));
    if ((t->wait.is_poll = clock_id == RELATIVE && call->number != __NR_futex && must_throttle(t, call, ns))) ns = 10 * MS_NS;
    if (clock_id == RELATIVE && is_sleep(call) && ns > 0 && stays_real(call, ns)) begin_nap(t, r, ns);
    if (clock_id == NOT_HELD || ns < 0 || (clock_id == RELATIVE && stays_real(call, ns))) return 0;
    t->wait.is_absolute = clock_id != RELATIVE;
    t->wait.deadline = t->wait.is_absolute ? deadline_at(ns, clock_id) : now() + ns;
    return 1;
}

static int write_time_left(const struct thread *t, registers *r) {
    const struct timed_call *call = t->wait.call;
    i64 left = t->wait.deadline - now(), time[2];
    if (call->left < 0 || t->wait.is_absolute || t->wait.is_poll || !*argument(r, call->left)) return 0;
    from_nanoseconds(left > 0 ? left : 0, time, call->format);
    return write_memory(t->id, *argument(r, call->left), time, sizeof time);
}

/* Empties the three sets of select. The kernel touches no more bits than the table of open files has. */
static int empty_sets(const struct thread *t, registers *r) {
    static char zeros[4096];
    i64 files = (int)r->arg0 <= 64 ? (int)r->arg0 : earlier((int)r->arg0, status_field(t->id, "FDSize:", 10));
    i64 bytes = (files + 63) / 64 * 8;
    for (int set = 1; set <= 3; set++)
        for (i64 done = 0; *argument(r, set) && done < bytes; done += sizeof zeros)
            if (write_memory(t->id, *argument(r, set) + done, zeros, earlier(bytes - done, sizeof zeros))) return -EFAULT;
    return 0;
}

/* Whether the call may begin again after a handler, as with SA_RESTART. The others fail with EINTR then, if they have a timeout. */
static int restarts_after_handler(const struct thread *t, const registers *r) {
    return t->wait.is_absolute && !(r->number == __NR_futex && (r->arg1 & 127) == FUTEX_WAIT_BITSET);
}

/* Gives the thread its registers back, with the result that the call would have had with its timeout. */
static void end_wait(struct thread *t, registers *r) {
    const struct timed_call *call = t->wait.call;
    i64 error = -r->result;
    int is_interrupted = error == EINTR || (error >= ERESTARTSYS && error <= ERESTART_RESTARTBLOCK);
    *argument(r, call->timeout) = t->wait.timeout;
    r->number = call->number;
    if (is_interrupted && t->wait.is_due)
        r->result = call->number == __NR_select || call->number == __NR_pselect6 ? empty_sets(t, r) : call->result;
    else if (is_interrupted && !restarts_after_handler(t, r))
        r->result = -ERESTARTNOHAND, t->wait.will_restart = 1; /* Not by restart_syscall, which would go on without a timeout. */
    if (!is_sleep(call)) write_time_left(t, r);             /* Like the kernel, select and ppoll ignore an error here. */
    if (!t->wait.will_restart) t->wait.call = 0;
    set_registers(t, r);
}

static void end_if_due(struct thread *t, i64 time) {
    if (t->wait.deadline <= time) t->wait.is_due = 1, request_stop(t);
}

static int is_restart(const struct thread *t, const struct timed_call *call, u64 timeout) {
    return t->wait.will_restart && t->wait.call == call && t->wait.timeout == timeout;
}

void drop_deadline(struct thread *t) { t->wait.call = 0, t->wait.will_restart = 0; }

/*
 * Notes the deadline of a call that does not begin yet, if it has one. A later begin_wait keeps it, as after a restart. Returns 0 if the
 * timeout is one that only the kernel can handle.
 */
int hold_deadline(struct thread *t, registers *r) {
    const struct timed_call *call = timed_call(r->number);
    u64 timeout = *argument(r, call->timeout);
    if (is_restart(t, call, timeout)) return 1;
    drop_deadline(t);
    if (call->format == MILLISECONDS ? (int)timeout < 0 : !timeout) return !is_sleep(call);
    int clock_id = clock_of(r);
    i64 ns = read_timeout(t, call, timeout);
    if (clock_id == NOT_HELD || ns < 0) return 0;
    t->wait.call = call, t->wait.timeout = timeout, t->wait.will_restart = 1;
    t->wait.is_absolute = clock_id != RELATIVE, t->wait.is_nap = clock_id == RELATIVE && ns < MS_NS;
    t->wait.deadline = t->wait.is_absolute ? deadline_at(ns, clock_id) : now() + ns;
    return 1;
}

/* Takes the timeout out of a call. One whose deadline has passed is still made, because it may succeed without waiting. */
void begin_wait(struct thread *t, registers *r) {
    const struct timed_call *call = timed_call(r->number);
    if (!call) return;
    u64 *timeout = argument(r, call->timeout);
    int keeps_deadline = is_restart(t, call, *timeout);
    drop_deadline(t), t->wait.is_due = 0;
    if (!keeps_deadline && !set_deadline(t, r, call)) return;
    t->wait.call = call, t->wait.timeout = *timeout, t->on_return = end_wait;
    *timeout = call->format == MILLISECONDS ? -1 : 0;
    if (is_sleep(call)) r->number = __NR_pause;
    set_registers(t, r);
    end_if_due(t, now());
}

/* These fail with EINTR at any wake-up, also without a timeout. */
int fails_at_any_signal(i64 call) {
    return call == __NR_epoll_wait || call == __NR_epoll_pwait || call == __NR_epoll_pwait2 || call == __NR_rt_sigtimedwait
        || call == __NR_semop || call == __NR_semtimedop || call == __NR_io_getevents;
}

/* Makes an interrupted call fail only if a handler runs. */
void restart_unless_handled(struct thread *t, registers *r) {
    if (r->result == -EINTR) r->result = -ERESTARTNOHAND, set_registers(t, r);
}

/* Called before the thread gets a signal, or with 0 when it was interrupted from here. */
void interrupt_wait(struct thread *t, registers *r, int signal) {
    if (t->wait.will_restart && signal && has_signal(t->id, "SigCgt:", signal)) {
        if (is_sleep(t->wait.call) && write_time_left(t, r)) r->result = -EFAULT, set_registers(t, r);
        drop_deadline(t);
    }
    if (timed_call(r->number) || r->number == __NR_semop) restart_unless_handled(t, r);
}

static int is_waiting(const struct thread *t) { return t->on_return == end_wait && !t->wait.is_due; }

i64 next_wait_deadline(void) {
    i64 next = NEVER;
    EACH_THREAD(t) if (is_waiting(t)) next = earlier(next, t->wait.deadline);
    return next;
}

void end_due_waits(void) {
    i64 time = now();
    EACH_THREAD(t) if (is_waiting(t)) end_if_due(t, time);
}
