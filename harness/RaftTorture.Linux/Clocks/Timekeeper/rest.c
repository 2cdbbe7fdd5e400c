/*
 * Whether the program rests, and its naps, which are sleeps of less than a millisecond.
 *
 * Runtimes nap to wait for their own threads, so a nap cannot wait for the clock. In real time it would cost a timer, and repeat as long
 * as the others work. So during a step the thread stays stopped before its nap, which ends at once when all the others sleep.
 */
#include <linux/futex.h>
#include "timekeeper.h"

/* Go's monitor thread takes the processor from a goroutine that is blocked in a system call. It has nothing else to do within a step. */
enum { MONITOR_NAP_NS = 20000 };

/* A thread that polls never stops napping. The monitor needs two naps to see that a call is blocked. */
enum { NAPS_PER_STEP = 3 };

static int is_stepping;

/* --- Rest --- */

/* The processor time of all processes. The threads of one that has run since the last call may be in other system calls now. */
i64 processor_ns(void) {
    i64 sum = 0;
    EACH_THREAD(first) {
        if (first->id != first->process) continue;
        i64 ns = read_real_clock((int)(~(unsigned)first->id << 3 | 2));
        if (ns != first->processor_ns) EACH_THREAD(t) if (t->process == first->id) *t->call = 0;
        sum += first->processor_ns = ns;
    }
    return sum;
}

/*
 * Returns "running", or the number of its call and the arguments: "202 0x7f3a5c 0x80 ...". The caller has called processor_ns.
 * That of a main thread is always read again: a shell has the state S while it reaps a child, and its processor time lags while it runs.
 */
const char *current_call(struct thread *t) {
    if (*t->call && *t->call != 'r' && t->id != t->process) return t->call;
    i64 length = CALL(pread64, t->syscall, t->call, sizeof t->call - 1, 0);
    t->call[length > 0 ? length : 0] = 0;
    return t->call;
}

/* Its letter in /proc. One that is gone counts as a zombie. */
static char state_of(const struct thread *t) {
    char line[48];
    i64 n = CALL(pread64, t->stat, line, sizeof line, 0) - 3;
    while (n > 0 && line[n] != ')') n--;
    return n <= 0 ? 'Z' : line[n + 2];
}

int is_zombie(const struct thread *t) { return state_of(t) == 'Z'; }

/* Whether it sleeps or has ended, as opposed to waiting for a processor, for the disk or for the tracer. */
int is_asleep(const struct thread *t) {
    char state = state_of(t);
    return state == 'S' || state == 'Z';
}

/* A thread that has been woken, but has not reached its processor, still shows its system call. So its state is read first. */
int is_woken(struct thread *t) { return t->may_be_awake = !t->is_held && !t->nap && !is_asleep(t); }

/* A thread that is preempted on its way into a sleep or out of it has the state S, but "running" in place of a call. */
static enum activity activity_in_call(struct thread *t) {
    if (t->is_held) return BLOCKED;
    if (t->nap) return IDLE;
    const char *line = current_call(t);
    if (line[0] == 'r') return AWAKE;
    i64 call = call_in(line);
    if (call == __NR_epoll_pwait || call == __NR_epoll_wait || call == __NR_pause) return IDLE;
    if (call == __NR_futex) return argument_in(line, 1) == FUTEX_WAIT_PRIVATE ? IDLE : BLOCKED;
    return BLOCKED;
}

/* The activity of the most active thread. Reading /proc is most of the tracer's work, so the likely answers come first. */
enum activity program_activity(void) {
    EACH_THREAD(t) if (t->may_be_awake && is_woken(t)) return AWAKE;
    EACH_THREAD(t) if (is_woken(t)) return AWAKE;
    enum activity most = IDLE;
    EACH_THREAD(t) most = earlier(most, activity_in_call(t));
    return most;
}

/* --- Naps --- */

void begin_nap(struct thread *t, const registers *r, i64 ns) {
    if (is_stepping && !is_seeded) t->nap = r->number == __NR_nanosleep && ns == MONITOR_NAP_NS ? MONITOR_NAP : NAP;
}

static void end_nap(struct thread *t) {
    registers r;
    t->nap = NO_NAP, t->naps++;
    if (get_registers(t, &r)) skip_call(t, &r, 0), resume(t, 0);
}

/* Called when all other threads sleep. Returns whether it has woken a thread. */
int end_naps_at_rest(enum activity activity) {
    int any = 0;
    EACH_THREAD(t) {
        int is_needed = t->nap == NAP || (t->nap == MONITOR_NAP && activity == BLOCKED);
        if (is_needed && t->naps < NAPS_PER_STEP) end_nap(t), any = 1;
    }
    return any;
}

/* Leaves the naps of this kind to the kernel, so that they end in real time. */
void release_naps(enum nap kind) {
    EACH_THREAD(t) if (t->nap == kind) t->nap = NO_NAP, resume(t, 0);
}

void begin_step(int passes_time) {
    is_stepping = 1;
    EACH_THREAD(t) {
        if (t->nap && passes_time) end_nap(t);
        t->naps = 0;
    }
}

/* Only the monitor of a program that rests stays stopped. */
void end_step(int rests) {
    is_stepping = 0;
    release_naps(NAP);
    if (!rests) release_naps(MONITOR_NAP);
}
