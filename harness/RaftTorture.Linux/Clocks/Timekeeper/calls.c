/* The seccomp filter that stops system calls, and who handles each. A stop costs microseconds, so the filter looks at arguments too. */
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/prctl.h>
#include <linux/seccomp.h>
#include "timekeeper.h"

/* Timers and disk calls in a ring could be neither held nor failed. Libraries such as libuv fall back to plain calls. */
static void refuse_ring(struct thread *t, registers *r) { rings.refused++, skip_call(t, r, -ENOSYS); }

/* Besides the disk calls of disk.c and the timed calls of waits.c. */
static const struct {
    short number;
    void (*begin)(struct thread *, registers *);
} handlers[] = {
    {__NR_clock_gettime, begin_clock_call},    {__NR_gettimeofday, begin_clock_call},    {__NR_time, begin_clock_call},
    {__NR_times, begin_clock_call},            {__NR_setsockopt, begin_socket_option},   {__NR_getsockopt, begin_socket_option},
    {__NR_timerfd_settime, begin_timer_call},  {__NR_timerfd_gettime, begin_timer_call}, {__NR_alarm, begin_timer_call},
    {__NR_setitimer, begin_timer_call},        {__NR_getitimer, begin_timer_call},       {__NR_timer_create, begin_timer_call},
    {__NR_timer_settime, begin_timer_call},    {__NR_timer_gettime, begin_timer_call},   {__NR_timer_delete, begin_timer_call},
    {__NR_timer_getoverrun, begin_timer_call}, {__NR_listen, begin_listen},             {__NR_io_uring_setup, refuse_ring},
};

/*
 * Whether the tracer may have to correct the call's EINTR, and can do so only at its exit. Such a call must stop at its entry even
 * without a timeout.
 */
static int needs_exit_stop(i64 number) { return !SIGNAL_STOP_SHOWS_CALL && (fails_at_any_signal(number) || can_wait_for_socket(number)); }

static void await_exit(struct thread *t, i64 number) {
    if (can_wait_for_socket(number)) watch_socket_call(t);
    else t->on_return = restart_unless_handled;
}

void begin_call(struct thread *t, registers *r) {
    if (r->number == __NR_getrandom) return begin_getrandom(t, r);
    if (r->number == __NR_sched_getaffinity) return begin_getaffinity(t, r);
    if (is_seeded && begin_scheduled_call(t, r)) return;
    if (r->number == __NR_execve || r->number == __NR_execveat) return begin_exec(t, r);
    if (needs_exit_stop(r->number)) await_exit(t, r->number);
    for (int n = 0; n < COUNT(handlers); n++)
        if (handlers[n].number == r->number) return handlers[n].begin(t, r);
    for (int n = 0; n < disk_call_count; n++)
        if (disk_calls[n].number == r->number) return begin_disk_call(t, r);
    begin_wait(t, r);
}

/* --- The filter: a block for each call, which begins with its number loaded and ends with a decision. --- */

enum { LOAD = BPF_LD | BPF_W | BPF_ABS, EQUALS = BPF_JMP | BPF_JEQ, HAS_BITS = BPF_JMP | BPF_JSET };
enum { NUMBER = 0, ARCHITECTURE = 4, ARGUMENTS = 16, UPPER_HALF = 4 };

static struct sock_filter filter[768];
static int filter_length;

static void emit(int code, unsigned value, int then, int otherwise) {
    filter[filter_length++] = (struct sock_filter){code, then, otherwise, value};
}

static void load_argument(int index, int half) { emit(LOAD, ARGUMENTS + 8 * index + half, 0, 0); }

static void allow_if(int test, unsigned value) { emit(test, value, 0, 1), emit(BPF_RET, SECCOMP_RET_ALLOW, 0, 0); }

static void allow_unless_among(const unsigned *values, int count) {
    for (int n = 0; n < count; n++) emit(EQUALS, values[n], count - n, 0);
    emit(BPF_RET, SECCOMP_RET_ALLOW, 0, 0);
}

static void allow_without_timeout(const struct timed_call *call) {
    load_argument(call->timeout, 0);
    if (call->format == MILLISECONDS) allow_if(EQUALS, 0);
    if (needs_exit_stop(call->number) || is_seeded) return;
    if (call->format == MILLISECONDS) return allow_if(HAS_BITS, 1U << 31);
    emit(EQUALS, 0, 0, 3), load_argument(call->timeout, UPPER_HALF), allow_if(EQUALS, 0);
}

static void allow_by_arguments(int number) {
    enum { FUTEX_LOCK_PI_2 = 13, PROCESS_CLOCK = 2, THREAD_CLOCK = 3 };
    static const unsigned timed_operations[] = {FUTEX_WAIT, FUTEX_WAIT_BITSET, FUTEX_LOCK_PI, FUTEX_LOCK_PI_2, FUTEX_WAIT_REQUEUE_PI};
    static const unsigned level[] = {SOL_SOCKET}, timeouts[] = {SO_RCVTIMEO, SO_SNDTIMEO, SO_RCVTIMEO_NEW, SO_SNDTIMEO_NEW};
    switch (number) {
    case __NR_futex:
        if (is_seeded) break;
        load_argument(1, 0), emit(BPF_ALU | BPF_AND, 127, 0, 0), allow_unless_among(timed_operations, COUNT(timed_operations));
        break;
    case __NR_clock_gettime:
        load_argument(0, UPPER_HALF), allow_if(EQUALS, REAL_CLOCK_MARK);
        load_argument(0, 0), allow_if(BPF_JMP | BPF_JGT, TAI), allow_if(EQUALS, PROCESS_CLOCK), allow_if(EQUALS, THREAD_CLOCK);
        break;
    case __NR_write:
    case __NR_writev:
        load_argument(0, 0), allow_if(EQUALS, STDOUT), allow_if(EQUALS, STDERR);
        break;
    case __NR_setsockopt:
    case __NR_getsockopt:
        load_argument(1, 0), allow_unless_among(level, COUNT(level));
        load_argument(2, 0), allow_unless_among(timeouts, COUNT(timeouts));
    }
}

static void emit_block(int number, const struct timed_call *call) {
    if (number < 0) return;
    int start = filter_length;
    emit(EQUALS, number, 0, 0);
    allow_by_arguments(number);
    if (call) allow_without_timeout(call);
    emit(BPF_RET, SECCOMP_RET_TRACE, 0, 0);
    filter[start].jf = filter_length - start - 1;
}

void build_filter(void) {
    enum { CALL_NUMBERS = 512 };
    static const unsigned architecture[] = {AUDIT_ARCHITECTURE};
    emit(LOAD, ARCHITECTURE, 0, 0), allow_unless_among(architecture, COUNT(architecture)), emit(LOAD, NUMBER, 0, 0);
    if (logs_files()) emit_block(__NR_execve, 0), emit_block(__NR_execveat, 0);
    for (int n = 0; n < COUNT(handlers); n++) emit_block(handlers[n].number, 0);
    for (int n = 0; n < disk_call_count; n++) emit_block(disk_calls[n].number, 0);
    for (int n = 0; n < timed_call_count; n++) emit_block(timed_calls[n].number, &timed_calls[n]);
    for (int n = 0; is_seeded && n < scheduled_call_count; n++) emit_block(scheduled_calls[n], 0);
    if (is_seeded) emit_block(__NR_getrandom, 0), emit_block(__NR_sched_getaffinity, 0);
    for (int number = 0; number < CALL_NUMBERS; number++)
        if (needs_exit_stop(number)) emit_block(number, 0); /* If the call has a block above, that one decides. */
    emit(BPF_RET, SECCOMP_RET_ALLOW, 0, 0);
}

/* Runs the filter here, as the kernel would. */
int filter_stops(unsigned architecture, int number, const void *arguments) {
    unsigned words[16] = {number, architecture}, value = 0;
    for (int n = 0; n < 12; n++) words[ARGUMENTS / 4 + n] = ((const unsigned *)arguments)[n];
    for (const struct sock_filter *at = filter;; at++) {
        if (at->code == BPF_RET) return at->k == SECCOMP_RET_TRACE;
        int holds = at->code == EQUALS ? value == at->k : at->code == HAS_BITS ? (value & at->k) != 0 : value > at->k;
        if (at->code == LOAD) value = words[at->k / 4];
        else if (at->code == (BPF_ALU | BPF_AND)) value &= at->k;
        else at += holds ? at->jt : at->jf;
    }
}

i64 install_filter(void) {
    struct sock_fprog all = {filter_length, filter};

    /* The kernel needs no_new_privs only without CAP_SYS_ADMIN. It would turn off setuid programs and file capabilities. */
    if (!CALL(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &all)) return 0;
    return CALL(prctl, PR_SET_NO_NEW_PRIVS, 1) ?: CALL(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &all);
}
