/* The seccomp filter that stops system calls, and who handles each. A stop costs microseconds, so the filter looks at arguments too. */
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/prctl.h>
#include <linux/seccomp.h>
#include "timekeeper.h"

static enum disk_hold disk_hold;

static void begin_flush(struct thread *t, registers *r) { t->held_call = disk_hold == FLUSHES || disk_hold == ALL_CALLS ? r->orig_rax : 0; }

static void begin_rename(struct thread *t, registers *r) { t->held_call = disk_hold == ALL_CALLS ? r->orig_rax : 0; }

int held_disk_call(void) {
    EACH_THREAD(t) if (t->held_call) return t->held_call;
    return 0;
}

void release_disk_call(void) {
    EACH_THREAD(t) if (t->held_call) return t->held_call = 0, (void)CALL(ptrace, PTRACE_CONT, t->id);
}

void hold_disk(enum disk_hold hold) {
    disk_hold = hold;
    while (hold == NO_CALLS && held_disk_call()) release_disk_call();
}

/* Besides the timed calls of waits.c. */
static const struct {
    short number;
    void (*begin)(struct thread *, registers *);
} handlers[] = {
    {__NR_clock_gettime, begin_clock_call},    {__NR_gettimeofday, begin_clock_call},    {__NR_time, begin_clock_call},
    {__NR_times, begin_clock_call},            {__NR_setsockopt, begin_socket_option},   {__NR_getsockopt, begin_socket_option},
    {__NR_timerfd_settime, begin_timer_call},  {__NR_timerfd_gettime, begin_timer_call}, {__NR_alarm, begin_timer_call},
    {__NR_setitimer, begin_timer_call},        {__NR_getitimer, begin_timer_call},       {__NR_timer_create, begin_timer_call},
    {__NR_timer_settime, begin_timer_call},    {__NR_timer_gettime, begin_timer_call},   {__NR_timer_delete, begin_timer_call},
    {__NR_timer_getoverrun, begin_timer_call}, {__NR_fsync, begin_flush},                {__NR_fdatasync, begin_flush},
    {__NR_msync, begin_flush},                 {__NR_sync, begin_flush},                 {__NR_syncfs, begin_flush},
    {__NR_sync_file_range, begin_flush},       {__NR_rename, begin_rename},              {__NR_renameat, begin_rename},
    {__NR_renameat2, begin_rename},            {__NR_unlink, begin_rename},              {__NR_unlinkat, begin_rename},
};

void begin_call(struct thread *t, registers *r) {
    for (int n = 0; n < COUNT(handlers); n++)
        if (handlers[n].number == (i64)r->orig_rax) return handlers[n].begin(t, r);
    begin_wait(t, r);
}

/* --- The filter: a block for each call, which begins with its number loaded and ends with a decision. --- */

enum { LOAD = BPF_LD | BPF_W | BPF_ABS, EQUALS = BPF_JMP | BPF_JEQ, HAS_BITS = BPF_JMP | BPF_JSET };
enum { NUMBER = 0, ARCHITECTURE = 4, ARGUMENTS = 16, UPPER_HALF = 4 };

static struct sock_filter filter[512];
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
    if (call->format == MILLISECONDS) return allow_if(EQUALS, 0), allow_if(HAS_BITS, 1U << 31);
    emit(EQUALS, 0, 0, 3), load_argument(call->timeout, UPPER_HALF), allow_if(EQUALS, 0);
}

static void allow_by_arguments(int number) {
    enum { FUTEX_LOCK_PI_2 = 13, PROCESS_CLOCK = 2, THREAD_CLOCK = 3 };
    static const unsigned timed_operations[] = {FUTEX_WAIT, FUTEX_WAIT_BITSET, FUTEX_LOCK_PI, FUTEX_LOCK_PI_2, FUTEX_WAIT_REQUEUE_PI};
    static const unsigned level[] = {SOL_SOCKET}, timeouts[] = {SO_RCVTIMEO, SO_SNDTIMEO, SO_RCVTIMEO_NEW, SO_SNDTIMEO_NEW};
    switch (number) {
    case __NR_futex:
        load_argument(1, 0), emit(BPF_ALU | BPF_AND, 127, 0, 0), allow_unless_among(timed_operations, COUNT(timed_operations));
        break;
    case __NR_clock_gettime:
        load_argument(0, UPPER_HALF), allow_if(EQUALS, REAL_CLOCK_MARK);
        load_argument(0, 0), allow_if(BPF_JMP | BPF_JGT, TAI), allow_if(EQUALS, PROCESS_CLOCK), allow_if(EQUALS, THREAD_CLOCK);
        break;
    case __NR_setsockopt:
    case __NR_getsockopt:
        load_argument(1, 0), allow_unless_among(level, COUNT(level));
        load_argument(2, 0), allow_unless_among(timeouts, COUNT(timeouts));
    }
}

static void emit_block(int number, const struct timed_call *call) {
    int start = filter_length;
    emit(EQUALS, number, 0, 0);
    allow_by_arguments(number);
    if (call) allow_without_timeout(call);
    emit(BPF_RET, SECCOMP_RET_TRACE, 0, 0);
    filter[start].jf = filter_length - start - 1;
}

i64 install_filter(void) {
    static const unsigned architecture[] = {AUDIT_ARCH_X86_64};
    emit(LOAD, ARCHITECTURE, 0, 0), allow_unless_among(architecture, COUNT(architecture)), emit(LOAD, NUMBER, 0, 0);
    for (int n = 0; n < COUNT(handlers); n++) emit_block(handlers[n].number, 0);
    for (int n = 0; n < timed_call_count; n++) emit_block(timed_calls[n].number, &timed_calls[n]);
    emit(BPF_RET, SECCOMP_RET_ALLOW, 0, 0);
    struct sock_fprog all = {filter_length, filter};

    /* The kernel needs no_new_privs only without CAP_SYS_ADMIN. It would turn off setuid programs and file capabilities. */
    if (!CALL(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &all)) return 0;
    return CALL(prctl, PR_SET_NO_NEW_PRIVS, 1) ?: CALL(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &all);
}
