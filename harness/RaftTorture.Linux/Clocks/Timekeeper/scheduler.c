/*
 * The seeded scheduler. It runs one thread at a time, and only during a step. The seed chooses among the threads that are ready, and at
 * which system calls a thread loses its turn. So the program rests if no thread is ready, and a step without new input does nothing.
 *
 * A thread that spins without any call is stopped in real time, and one that sleeps in an unexpected call goes on when the kernel wakes it.
 * The program still runs then, but it may not repeat.
 */
#include "timekeeper.h"

/* A thread that polls never stops napping, and two can keep waking each other. Go's monitor needs two naps to see a blocked call. */
enum { NAPS_IN_A_ROW = 3, NAPS_PER_EVENT = 60 };

static u64 choices, stops_per_switch;
static int current, naps_in_a_row, naps_of_event, has_spun;

/* Some bugs need many switches, and others need a long run without one. */
void seed_scheduler(u64 seed) {
    choices = ~seed;
    stops_per_switch = 2 << next_random(&choices) % 6;
}

/* Time has passed, or the disk has answered. */
void note_event(void) { naps_in_a_row = naps_of_event = 0; }

/* --- Events of ptrace --- */

/* A killed thread leaves its stop at once, and ends a little later. Its parent must see the whole process end within this step. */
void note_end_or_exec(int id, int process) {
    u64 unused;
    EACH_THREAD(t) {
        if (t->vfork_child == id) t->vfork_child = 0;
        int is_stopped = t->turn == READY || t->turn == BLOCKED_AT_CALL;
        if (t->process == process && is_stopped && CALL(ptrace, PTRACE_GETEVENTMSG, t->id, 0, &unused)) t->turn = UNSEEN;
    }
    forget_watched_files(id);
    wake_changed_futexes();
}

/* --- Turns --- */

static int sleeps_in_kernel(struct thread *t) { return *t->call = 0, is_asleep(t) && *current_call(t) != 'r'; }

/* The harness empties the pipes of the log in real time, so a full one is no reason to switch. */
static int writes_log(struct thread *t) {
    i64 call = call_in(t->call), file = argument_in(t->call, 0);
    return (call == __NR_write || call == __NR_writev) && (file == STDOUT || file == STDERR);
}

/* Lets a thread run until its next stop, or until it sleeps in the kernel. */
static void run_turn(struct thread *t, i64 limit_ns) {
    enum { YIELDS = 2, SHORT_PAUSE_NS = 50000, LONG_PAUSE_NS = 4 * MS_NS, MAX_LOG_WAITS = 250 };
    int id = current = t->id, is_preempted = 0;
    if (t->turn == BLOCKED_AT_CALL) end_blocked_call(t);
    t->turn = RUNNING, t->yields = t->keeps_turn = 0;
    continue_thread(t, t->signal);
    for (i64 waits = -YIELDS, start = -1; (t = find_thread(id)) && t->turn == RUNNING;) {
        if (waits < 0) CALL(sched_yield), waits++;
        if (handle_stop() || waits < 0 || await_stop(t->may_sleep && waits < 20 ? SHORT_PAUSE_NS : LONG_PAUSE_NS)) continue;
        waits++;
        if (sleeps_in_kernel(t) && !(writes_log(t) && waits < MAX_LOG_WAITS)) t->turn = IN_KERNEL, wake_changed_futexes();
        i64 used = processor_ns();
        start = start < 0 ? used : start;
        if (!is_preempted && used - start > (has_spun ? limit_ns / 4 : 2 * SECOND_NS))
            is_preempted = has_spun = t->yields = 1, request_stop(t);
    }
}

/* Waits for the threads that the kernel has started, woken or killed, so that the next choice does not depend on their speed. */
static void await_kernel(void) {
    for (;;) {
        int is_busy = 0, is_any_in_kernel = 0;
        EACH_THREAD(t) {
            if (t->turn == UNSEEN && t->id == t->process && is_zombie(t)) t->turn = IN_KERNEL; /* It ends after its other threads. */
            is_busy |= t->turn == UNSEEN || (t->turn == IN_KERNEL && !sleeps_in_kernel(t));
            is_any_in_kernel |= t->turn == IN_KERNEL;
        }
        if (!is_busy && !(is_any_in_kernel && handle_stop())) return; /* One that seems to sleep may have ended. */
        if (!is_busy || await_stop(100000)) continue;
        EACH_THREAD(t) if (t->turn == IN_KERNEL && !t->on_return && !sleeps_in_kernel(t)) request_stop(t);
    }
}

static int is_ready(const struct thread *t) { return t->turn == READY ? !t->vfork_child : t->turn == BLOCKED_AT_CALL && t->blocked.wake; }

/* Runtimes nap to wait for their own threads, so a nap cannot wait for the clock (rest.c). Returns whether any has ended. */
static int end_naps(void) {
    int any = 0;
    EACH_THREAD(t) if (t->turn == BLOCKED_AT_CALL && !t->blocked.wake && t->wait.call && t->wait.is_nap) any = t->blocked.wake = TIMED_OUT;
    return any;
}

/* Returns null if none is ready. */
static struct thread *choose_among_ready(const struct thread *excluded) {
    u64 count = 0;
    EACH_THREAD(t) count += t != excluded && is_ready(t);
    u64 chosen = count > 1 ? next_random(&choices) % count : 0;
    EACH_THREAD(t) if (t != excluded && is_ready(t) && !chosen--) return t;
    return 0;
}

/* Returns null if the program rests. */
static struct thread *choose_thread(void) {
    struct thread *last = find_thread(current);
    int may_go_on = last && last->turn == READY && is_ready(last) && !last->yields;
    if (may_go_on && (last->keeps_turn || next_random(&choices) % stops_per_switch)) return last;
    await_kernel(), find_ready_calls();
    last = find_thread(current);
    struct thread *spinner = last && last->turn == READY && last->yields ? last : 0;
    if (spinner) end_naps();
    struct thread *next = choose_among_ready(spinner) ?: spinner;
    if (next && next->turn == BLOCKED_AT_CALL && !(next->wait.call && next->wait.is_nap)) naps_in_a_row = 0;
    if (next || naps_in_a_row >= NAPS_IN_A_ROW || naps_of_event >= NAPS_PER_EVENT || !end_naps()) return next;
    naps_in_a_row++, naps_of_event++;
    EACH_THREAD(t) if (is_ready(t)) t->wait.deadline = now();
    return choose_among_ready(0);
}

/* Returns whether the program rests in the end. The limit counts stops, so that it does not depend on the machine. */
int run_threads(i64 limit_ns) {
    enum { STOP_NS = 2500 };
    struct thread *t = choose_thread();
    if (t) naps_of_event = 0;
    for (i64 used_ns = 0; t; t = choose_thread()) {
        run_turn(t, limit_ns);
        if ((used_ns += STOP_NS) > limit_ns || (has_spun && (t = find_thread(current)) && t->yields && t->stop.kind == SIGNAL_STOP))
            return 0;
    }
    return 1;
}
