/*
 * System calls that block, under the seeded scheduler.
 *
 * A thread that waits for a futex, for input or for time stays stopped before its call, until the call can return at once. In the kernel it
 * would wake in real time, and see a varying part of what another thread or the harness is doing. The other calls do sleep in the kernel,
 * and their threads stop again when they return.
 */
#include <linux/futex.h>
#include "timekeeper.h"

enum { POLLIN = 1, POLLPRI = 2, POLLOUT = 4, MSG_DONTWAIT = 0x40, O_NONBLOCK = 04000, MAX_WATCHED = 4096 };

/* The filter stops these whatever their timeout is, besides the timed calls and the disk calls. */
const short scheduled_calls[] = {
    __NR_read, __NR_readv, __NR_recvfrom, __NR_recvmsg, __NR_recvmmsg, __NR_accept, __NR_accept4,
    __NR_sendto, __NR_sendmsg, __NR_sendmmsg, __NR_connect,
    __NR_wait4, __NR_waitid, __NR_pause, __NR_rt_sigsuspend, __NR_flock, __NR_semop,
    __NR_sched_yield, __NR_tkill, __NR_tgkill, __NR_rt_tgsigqueueinfo,
};
const int scheduled_call_count = COUNT(scheduled_calls);

/* Copies of the files for which threads wait, so that one poll covers them all. The kernel keeps such a file open too. */
static struct poll_file watched[MAX_WATCHED];
static int watchers[MAX_WATCHED], watched_count;

static u64 last_ticket;
int may_have_thread_signals;

static void block(struct thread *t, enum blocker blocker) {
    t->turn = BLOCKED_AT_CALL, t->blocked.on = blocker, t->blocked.wake = STAYS_BLOCKED, t->blocked.ticket = ++last_ticket;
}

static void only_stop(struct thread *t, registers *r) { (void)t, (void)r; }

static void leave_to_kernel(struct thread *t, registers *r) {
    t->may_sleep = 1;
    t->on_return = can_wait_for_socket(r->number) ? end_socket_call : only_stop;
}

/* --- Files --- */

static i64 poll_files(struct poll_file *files, int count, i64 ns) {
    i64 timeout[] = {0, ns};
    return CALL(ppoll, files, count, timeout);
}

void forget_watched_files(int id) {
    for (int n = watched_count - 1; n >= 0; n--) {
        if (watchers[n] != id) continue;
        CALL(close, watched[n].file);
        watched_count--, watched[n] = watched[watched_count], watchers[n] = watchers[watched_count];
    }
}

/* Returns 0 if the file is not open, or there are too many. */
static int watch(const struct thread *t, int file, short wanted) {
    int copy = watched_count < MAX_WATCHED ? borrow_file(t->process, file) : -1;
    if (copy >= 0) watchers[watched_count] = t->id, watched[watched_count++] = (struct poll_file){copy, wanted, 0};
    return copy >= 0;
}

static int watch_list(const struct thread *t, i64 address, unsigned count) {
    static struct poll_file files[MAX_WATCHED];
    if (count > MAX_WATCHED || (count && read_memory(t->id, address, files, count * sizeof *files))) return 0;
    for (unsigned n = 0; n < count; n++)
        if (files[n].file >= 0 && !watch(t, files[n].file, files[n].wanted)) return 0;
    return 1;
}

static int watch_set(const struct thread *t, i64 address, unsigned count, short wanted) {
    u64 bits[MAX_WATCHED / 64];
    if (!address || !count) return 1;
    if (count > MAX_WATCHED || read_memory(t->id, address, bits, (count + 63) / 64 * 8)) return 0;
    for (unsigned n = 0; n < count; n++)
        if (bits[n / 64] >> n % 64 & 1 && !watch(t, n, wanted)) return 0;
    return 1;
}

static int is_epoll(i64 call) { return call == __NR_epoll_wait || call == __NR_epoll_pwait || call == __NR_epoll_pwait2; }

static int watch_files(const struct thread *t, const registers *r) {
    if (r->number == __NR_poll || r->number == __NR_ppoll) return watch_list(t, r->arg0, r->arg1);
    if (r->number != __NR_select && r->number != __NR_pselect6) return watch(t, r->arg0, POLLIN);
    return watch_set(t, r->arg1, r->arg0, POLLIN) && watch_set(t, r->arg2, r->arg0, POLLOUT) && watch_set(t, r->arg3, r->arg0, POLLPRI);
}

static int block_for_input(struct thread *t, registers *r) {
    if (!watch_files(t, r)) return forget_watched_files(t->id), 0;
    return block(t, INPUT), 1;
}

/* Returns whether the call is one that can wait for its file. It answers a read of random bytes. */
static int waits_for_file(struct thread *t, registers *r) {
    u64 flags = r->number == __NR_recvfrom || r->number == __NR_sendto ? r->arg3
        : r->number == __NR_recvmsg || r->number == __NR_sendmsg ? r->arg2 : 0;
    if (flags & MSG_DONTWAIT) return 0;
    struct stat status;
    int file = borrow_file(t->process, r->arg0);
    int is_open = !CALL(fstat, file, &status) && !(r->number == __NR_read && read_machine_file(t, r, file, &status));
    int waits = is_open && (status.st_mode & FILE_TYPE) != REGULAR_FILE && !(CALL(fcntl, file, F_GETFL) & O_NONBLOCK);
    CALL(close, file);
    if (waits) hold_socket_deadline(t, r);
    return waits;
}

/* --- Futexes --- */

/* An interrupted thread still waits, because another one may take the signal first. */
static int waits_for_futex(const struct thread *t) {
    return t->turn == BLOCKED_AT_CALL && t->blocked.on == FUTEX && (t->blocked.wake == STAYS_BLOCKED || t->blocked.wake == INTERRUPTED);
}

static int has_changed(const struct thread *t, const registers *wait) {
    int word;
    return read_memory(t->id, wait->arg0, &word, sizeof word) || word != (int)wait->arg2;
}

/* The kernel wakes pthread_join and robust mutexes when a thread ends. A futex in shared memory may have any address in another process. */
void wake_changed_futexes(void) {
    EACH_THREAD(t) {
        if (!waits_for_futex(t) || t->blocked.call.arg1 & FUTEX_PRIVATE_FLAG) continue;
        if (has_changed(t, &t->blocked.call)) t->blocked.wake = WOKEN;
    }
}

static unsigned bitset_of(const registers *r) {
    int operation = r->arg1 & FUTEX_CMD_MASK;
    return operation == FUTEX_WAIT_BITSET || operation == FUTEX_WAKE_BITSET ? r->arg5 : FUTEX_BITSET_MATCH_ANY;
}

/* Wakes the threads that have waited longest, and returns their number. */
static int wake_futex(int process, u64 address, unsigned bitset, int most) {
    for (int count = 0;; count++) {
        struct thread *first = 0;
        EACH_THREAD(t) {
            const registers *wait = &t->blocked.call;
            if (!waits_for_futex(t) || t->process != process || wait->arg0 != address || !(bitset_of(wait) & bitset)) continue;
            if (!first || t->blocked.ticket < first->blocked.ticket) first = t;
        }
        if (!first || (count && count >= most)) return count;
        first->blocked.wake = WOKEN;
    }
}

static int has_futex_in_kernel(void) {
    EACH_THREAD(t) if (t->turn == IN_KERNEL && t->blocked.on == FUTEX) return 1;
    return 0;
}

/* Returns whether it has handled the call. An operation that requeues wakes all instead, which a futex may do at any time. */
static int begin_futex(struct thread *t, registers *r) {
    switch (r->arg1 & FUTEX_CMD_MASK) {
    case FUTEX_WAIT: case FUTEX_WAIT_BITSET:
        if (has_changed(t, r)) return drop_deadline(t), 1;
        return hold_deadline(t, r) && (block(t, FUTEX), 1);
    case FUTEX_WAKE: case FUTEX_WAKE_BITSET: {
        int count = wake_futex(t->process, r->arg0, bitset_of(r), r->arg2);
        if (!(r->arg1 & FUTEX_PRIVATE_FLAG)) wake_changed_futexes();
        if (!has_futex_in_kernel()) skip_call(t, r, count);
        return 1;
    }
    case FUTEX_REQUEUE: case FUTEX_CMP_REQUEUE: case FUTEX_WAKE_OP:
        wake_futex(t->process, r->arg0, FUTEX_BITSET_MATCH_ANY, MAX_THREADS);
        wake_futex(t->process, r->arg4, FUTEX_BITSET_MATCH_ANY, MAX_THREADS);
        return t->keeps_turn = 1;
    default:
        return 0;
    }
}

/* --- Asynchronous writes, which the disk completes in real time --- */

/* The ring of a context begins with its id, size, head and tail. */
static i64 ring_tail(const struct thread *t, i64 context, unsigned *size) {
    unsigned ring[4] = {0, 1, 0, 0};
    read_memory(t->id, context, ring, sizeof ring);
    return *size = ring[1] ?: 1, ring[3];
}

/* Holds the thread until its requests have completed. The kernel signals the eventfd just after it has added to the ring. */
static void end_submission(struct thread *t, registers *r) {
    enum { MAX_WAITS = 200000, EVENT_WAIT_MS = 100 };
    i64 moment[] = {0, 50000}, address;
    unsigned size;
    struct iocb request;
    if (r->result <= 0) return;
    for (int n = 0; n < MAX_WAITS && (ring_tail(t, r->arg0, &size) + size - t->first_completion) % size < r->result; n++)
        CALL(nanosleep, moment);
    if (read_memory(t->id, r->arg2, &address, 8) || read_memory(t->id, address, &request, sizeof request)) return;
    if (!(request.aio_flags & IOCB_FLAG_RESFD)) return;
    struct poll_file event = {borrow_file(t->process, request.aio_resfd), POLLIN, 0};
    poll_files(&event, 1, EVENT_WAIT_MS * MS_NS), CALL(close, event.file);
}

/* --- Entering a call --- */

/* Returns whether it has handled the call. Otherwise the other parts see it too. */
int begin_scheduled_call(struct thread *t, registers *r) {
    unsigned size;
    t->blocked.call = *r, t->blocked.on = r->number == __NR_futex || r->number == __NR_futex_waitv ? FUTEX : OTHER;
    switch (r->number) {
    case __NR_sched_yield:
        return t->yields = 1;
    case __NR_tkill: case __NR_tgkill: case __NR_rt_tgsigqueueinfo:
        return may_have_thread_signals = t->keeps_turn = 1;
    case __NR_io_submit:
        return t->first_completion = ring_tail(t, r->arg0, &size), t->on_return = end_submission, t->keeps_turn = 1, 0;
    case __NR_futex:
        if (begin_futex(t, r)) return t->keeps_turn |= t->turn != BLOCKED_AT_CALL && r->number != NO_CALL, 1;
        break;
    case __NR_nanosleep: case __NR_clock_nanosleep:
        if (hold_deadline(t, r)) return block(t, TIME), 1;
        break;
    case __NR_epoll_wait: case __NR_epoll_pwait: case __NR_epoll_pwait2:
    case __NR_poll: case __NR_ppoll: case __NR_select: case __NR_pselect6:
        if (hold_deadline(t, r) && block_for_input(t, r)) return 1;
        break;
    case __NR_read: case __NR_readv: case __NR_recvfrom: case __NR_recvmsg: case __NR_recvmmsg: case __NR_accept: case __NR_accept4:
        if (!waits_for_file(t, r) || block_for_input(t, r)) return 1;
        break;
    case __NR_write: case __NR_writev: case __NR_sendfile: case __NR_sendto: case __NR_sendmsg: case __NR_sendmmsg: case __NR_connect:
        if (!waits_for_file(t, r)) return 0;
        break;
    case __NR_wait4: case __NR_waitid: case __NR_pause: case __NR_rt_sigsuspend: case __NR_flock: case __NR_semop:
        break;
    default:
        if (!timed_call(r->number)) return 0;
    }
    return leave_to_kernel(t, r), 0;
}

/* --- Waking --- */

/* The signals that wait for a stopped thread, or for its whole process. */
static u64 pending_signals(int id, int is_of_process) {
    struct { int signal, rest[31]; } queued[16];
    struct ptrace_peeksiginfo_args wanted = {0, is_of_process ? PTRACE_PEEKSIGINFO_SHARED : 0, COUNT(queued)};
    u64 signals = 0;
    for (i64 n = CALL(ptrace, PTRACE_PEEKSIGINFO, id, &wanted, queued) - 1; n >= 0; n--) signals |= 1UL << (queued[n].signal - 1);
    return signals;
}

/* A wait for input goes to the kernel even for a blocked signal, because it may have its own mask, or wait for a signalfd. */
static int is_interrupted(const struct thread *t, u64 signals) {
    u64 blocked = 0;
    if (signals && t->blocked.on != INPUT) CALL(ptrace, PTRACE_GETSIGMASK, t->id, sizeof blocked, &blocked);
    return (signals & ~blocked) != 0;
}

static int has_call_to_end(const struct thread *t) { return t->turn == BLOCKED_AT_CALL && t->blocked.wake != WOKEN; }

/* Returns whether any thread is interrupted. */
static int find_interrupted(void) {
    u64 of_process = 0, of_threads = 0;
    int process = 0, any = 0;
    EACH_THREAD(t) {
        if (!has_call_to_end(t)) continue;
        if (t->process != process) process = t->process, of_process = pending_signals(t->id, 1);
        u64 own = may_have_thread_signals ? pending_signals(t->id, 0) : 0;
        of_threads |= own;
        t->blocked.wake = t->socket.is_due || is_interrupted(t, of_process | own) ? INTERRUPTED : STAYS_BLOCKED;
        any |= t->blocked.wake;
    }
    may_have_thread_signals = of_threads != 0;
    return any;
}

/*
 * Finds out which blocked calls could return now. Nothing is decided yet, because the next thread may take the input or the signal.
 *
 * Signals come first: a poll from here would take a ready signalfd out of its epoll set, because no signal waits for the tracer.
 */
void find_ready_calls(void) {
    i64 time = now();
    if (find_interrupted()) return;
    EACH_THREAD(t) if (has_call_to_end(t) && t->wait.call && t->wait.deadline <= time) t->blocked.wake = TIMED_OUT;
    if (!watched_count || poll_files(watched, watched_count, 0) <= 0) return;
    for (int n = 0; n < watched_count; n++)
        if (watched[n].seen) thread_of(watchers[n])->blocked.wake = HAS_INPUT;
}

/* Prepares the call of a thread that gets its turn. The common cases need no further stop. */
void end_blocked_call(struct thread *t) {
    registers *r = &t->blocked.call;
    const struct timed_call *call = t->wait.call;
    enum wake wake = t->blocked.wake;
    int has_only_result = t->blocked.on != INPUT || is_epoll(r->number);
    forget_watched_files(t->id);
    if (wake == WOKEN || (wake == TIMED_OUT && has_only_result)) return skip_call(t, r, wake == WOKEN ? 0 : call->result), drop_deadline(t);
    if (wake == HAS_INPUT && (!call || call->left < 0)) return drop_deadline(t);
    if (wake == TIMED_OUT) t->wait.deadline = now();
    leave_to_kernel(t, r);
    if (call) begin_wait(t, r);
}

i64 next_blocked_deadline(void) {
    i64 next = NEVER;
    EACH_THREAD(t) if (has_call_to_end(t) && t->wait.call && !t->wait.is_nap) next = earlier(next, t->wait.deadline);
    return next;
}
