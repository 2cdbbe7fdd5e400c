/*
 * Hands the program to a debugger, which cannot attach while this process traces it.
 *
 * A seccomp filter cannot be removed, and its calls fail without a tracer. So a program that may be handed over has none. All its calls
 * stop, and those that the filter would allow go on unseen, so that it takes the same steps.
 */
#include <linux/prctl.h>
#include "timekeeper.h"

int is_debuggable, is_handed_over;

/* Returns whether the stop at a call is one that the filter would have caused too, and sets its kind. */
int is_filtered_stop(struct thread *t) {
    struct ptrace_syscall_info call;
    if (CALL(ptrace, PTRACE_GET_SYSCALL_INFO, t->id, sizeof call, &call) <= 0) return 0;
    if (call.op != PTRACE_SYSCALL_INFO_ENTRY) return t->on_return != 0;
    t->stop.kind = CALL_ENTRY;
    return is_handed_over || filter_stops(call.arch, call.entry.nr, call.entry.args);
}

static void end_detach(struct thread *t, registers *r) {
    *r = t->blocked.call;
    repeat_call(r), set_registers(t, r);
    t->is_detached = 1;
    CALL(ptrace, PTRACE_DETACH, t->id, 0, 0);
}

/* For a thread that is stopped before a call. It first turns its cycle counter on again, which only it can do. */
void detach_thread(struct thread *t, registers *r) {
    forget_watched_files(t->id);
    if (!is_seeded) return t->is_detached = 1, (void)CALL(ptrace, PTRACE_DETACH, t->id, 0, 0);
    t->blocked.call = *r, t->on_return = end_detach;
    r->number = __NR_prctl, r->arg0 = PR_SET_TSC, r->arg1 = PR_TSC_ENABLE;
    set_registers(t, r), continue_thread(t, 0);
}

/* Brings each thread to the start of a call. Its clock stays under control, and its timeouts become real. */
void hand_over(void) {
    enum { MAX_WAITS = 500 };
    registers r;
    hold_disk(NO_CALLS), release_naps(NAP), release_naps(MONITOR_NAP);
    is_handed_over = 1;
    EACH_THREAD(t) {
        if (is_seeded && t->turn == BLOCKED_AT_CALL && get_registers(t, &r)) detach_thread(t, &r);
        else if (t->is_parked || (is_seeded && t->turn == READY)) continue_thread(t, t->signal), request_stop(t);
        else request_stop(t);
    }
    for (int n = 0, is_any_traced = 1; n < MAX_WAITS && is_any_traced; n += !handle_stop() && !await_stop(10 * MS_NS)) {
        is_any_traced = 0;
        EACH_THREAD(t) is_any_traced |= !t->is_detached && !is_zombie(t);
    }
}
