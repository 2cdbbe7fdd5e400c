/*
 * The timeouts of sockets, SO_RCVTIMEO and SO_SNDTIMEO.
 *
 * The kernel gets a timeout that is longer by decades. So it never fires, and still follows the socket through dup, fork and accept.
 * Tracing each read and write would be slow. Instead, before the clock moves, /proc shows which threads sleep in one. A thread is still in
 * the same wait if it has not gone to sleep again since.
 */
#include "timekeeper.h"

#define EXTRA_SECONDS 1000000000L

static int has_timeouts;

/* The harness looks for new ports only when this has grown, because listing them is slow. */
i64 listen_count;

static void end_listen(struct thread *t, registers *r) { (void)t, listen_count += !r->result, rings.replaced = rings.refused; }

void begin_listen(struct thread *t, registers *r) { (void)r, t->on_return = end_listen; }

/* The option that limits a call, or 0. All of these have the socket as their first argument. */
static int option_of(i64 call) {
    switch (call) {
    case __NR_read: case __NR_readv: case __NR_recvfrom: case __NR_recvmsg: case __NR_recvmmsg: case __NR_accept: case __NR_accept4:
        return SO_RCVTIMEO;
    case __NR_write: case __NR_writev: case __NR_sendto: case __NR_sendmsg: case __NR_sendmmsg: case __NR_sendfile: case __NR_connect:
        return SO_SNDTIMEO;
    default:
        return 0;
    }
}

int can_wait_for_socket(i64 call) { return option_of(call) != 0; }

/* Reads the timeout as the program has set it. Returns 0 if the file has none that is held. */
static int get_timeout(int socket, int option, i64 *timeval) {
    int bytes = 2 * sizeof *timeval;
    if (CALL(getsockopt, socket, SOL_SOCKET, option, timeval, &bytes) || timeval[0] < EXTRA_SECONDS) return 0;
    timeval[0] -= EXTRA_SECONDS;
    return 1;
}

static void set_option(struct thread *t, registers *r, int socket) {
    i64 time[2];
    if ((int)r->arg4 < (int)sizeof time || read_memory(t->id, r->arg3, time, sizeof time) || to_nanoseconds(time, TIMEVAL) <= 0) return;
    if (time[0] > NEVER - EXTRA_SECONDS) return;
    time[0] += EXTRA_SECONDS, has_timeouts = 1;
    skip_call(t, r, CALL(setsockopt, socket, SOL_SOCKET, r->arg2, time, sizeof time));
}

static void get_option(struct thread *t, registers *r, int socket) {
    i64 time[2];
    int bytes;
    if (!get_timeout(socket, r->arg2, time) || read_memory(t->id, r->arg4, &bytes, sizeof bytes) || bytes < 0) return;
    bytes = earlier(bytes, sizeof time);
    skip_call(t, r, write_memory(t->id, r->arg3, time, bytes) ?: write_memory(t->id, r->arg4, &bytes, sizeof bytes));
}

/* A call that is wrong, or that sets no timeout, is left to the kernel. */
void begin_socket_option(struct thread *t, registers *r) {
    int socket = borrow_file(t->process, r->arg0);
    if (socket < 0) return;
    (r->number == __NR_setsockopt ? set_option : get_option)(t, r, socket);
    CALL(close, socket);
}

static i64 count_sleeps(const struct thread *t) { return status_field(t->id, "voluntary_ctxt_switches:", 10); }

static void begin_socket_wait(struct thread *t, i64 call, int file) {
    enum { AF_UNIX = 1 };
    int socket = borrow_file(t->process, file), domain = 0, bytes = sizeof domain;
    i64 time[2];
    t->socket.deadline = get_timeout(socket, option_of(call), time) ? now() + to_nanoseconds(time, TIMEVAL) : 0;
    if (call == __NR_connect) CALL(getsockopt, socket, SOL_SOCKET, SO_DOMAIN, &domain, &bytes);
    t->socket.result = call == __NR_connect && domain != AF_UNIX ? -EINPROGRESS : -EAGAIN;
    CALL(close, socket);
}

/* How often a thread sleeps from an ignored signal until it waits again: at each stop, and in the restarted call. */
static int sleeps_of_restart(const registers *r) {
    if (!SIGNAL_STOP_SHOWS_CALL) return 4; /* It stops at the exit, for the signal, and at the filter. */
    int stops_at_filter = (r->number == __NR_write || r->number == __NR_writev) && r->arg0 != STDOUT && r->arg0 != STDERR;
    return 2 + stops_at_filter;
}

/* Makes an interrupted call time out or restart. One that has moved some bytes returns their number, as it does at a real timeout. */
void end_socket_call(struct thread *t, registers *r) {
    int is_due = t->socket.is_due;
    t->socket.is_due = 0;
    if (!has_timeouts || r->result != -EINTR || !option_of(r->number)) return;
    r->result = is_due ? t->socket.result : -ERESTARTNOHAND;
    set_registers(t, r);
    if (is_seeded) t->socket.sleeps = !is_due;
    else if (!is_due && count_sleeps(t) == t->socket.sleeps + 1) t->socket.sleeps += sleeps_of_restart(r);
}

static void find_socket_wait(struct thread *t) {
    const char *line = !t->on_return || t->on_return == end_socket_call ? current_call(t) : "";
    i64 call = call_in(line);
    if (!option_of(call)) return (void)(t->socket.deadline = t->socket.sleeps = 0);
    i64 sleeps = count_sleeps(t);
    if (sleeps != t->socket.sleeps) begin_socket_wait(t, call, argument_in(line, 0));
    t->socket.sleeps = sleeps;
}

/* Gives a deadline to each thread that has begun to wait since the last time. */
void find_socket_waits(void) {
    if (!has_timeouts) return;
    processor_ns();
    EACH_THREAD(t) {
        if (!is_seeded && !t->socket.is_due) find_socket_wait(t);
        int is_blocked = t->turn == BLOCKED_AT_CALL || t->turn == IN_KERNEL;
        if (is_seeded && !(is_blocked && option_of(t->blocked.call.number))) t->socket.deadline = 0;
    }
}

/* The seeded scheduler sees each call begin. Its count of sleeps only marks a call that restarts. */
void hold_socket_deadline(struct thread *t, const registers *r) {
    if (has_timeouts && !t->socket.sleeps) begin_socket_wait(t, r->number, r->arg0);
    t->socket.sleeps = 0;
}

/* Called like interrupt_wait. After a handler, the next call is a new wait. */
void interrupt_socket_wait(struct thread *t, registers *r, int signal) {
    end_socket_call(t, r);
    if (t->socket.sleeps && signal && has_signal(t->id, "SigCgt:", signal)) t->socket.sleeps = 0;
}

/* For an architecture on which the stop for a signal comes too late. */
void watch_socket_call(struct thread *t) {
    if (has_timeouts) t->on_return = end_socket_call;
}

i64 next_socket_deadline(void) {
    i64 next = NEVER;
    EACH_THREAD(t) if (t->socket.deadline) next = earlier(next, t->socket.deadline);
    return next;
}

void end_due_socket_waits(void) {
    i64 time = now();
    EACH_THREAD(t) {
        if (!t->socket.deadline || t->socket.deadline > time) continue;
        t->socket.deadline = 0, t->socket.is_due = 1;
        request_stop(t);
    }
}
