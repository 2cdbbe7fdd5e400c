/* What the parts of the tracer share. Deadlines are nanoseconds on the held monotonic clock. */
#pragma once
#include "linux.h"

#pragma GCC visibility push(hidden)

/* --- threads.c: the traced threads, their memory and their files --- */

enum { PATH_BYTES = 1024, MAX_THREADS = 8192 };

enum nap { NO_NAP, NAP, MONITOR_NAP };

struct thread {
    int id, process;
    int stat, syscall; /* its open files in /proc */
    int memory;        /* of a process whose vDSO is patched: its open file in /proc */
    i64 patch;         /* of such a process: the address of the patch */
    i64 last_reading;  /* of such a process under the seeded scheduler: where it keeps its last reading of the clock */
    int handle;        /* of a process: its pidfd, once a file has been borrowed */
    char is_unpatched; /* of a process: whether it could not be patched, and so is left alone */

    i64 processor_ns;  /* of a process: its processor time when that was last read */
    char call[48];     /* its line in /proc/ID/syscall; empty if its process has run since that was read */
    char may_be_awake; /* whether it was awake when it was last seen, or has been resumed or interrupted since */

    struct stop stop;
    void (*on_return)(struct thread *, registers *); /* null unless the end of its system call is awaited */
    char must_park, is_parked;                       /* whether it spins, and so may run only while time advances */
    char is_held;                                    /* whether it is stopped before a disk call */
    enum nap nap;                                    /* the short sleep before which it is stopped */
    int naps;                                        /* how many of those have ended early in this step */

    struct {
        u64 count;           /* the original number of bytes, or of buffers */
        i64 address, length; /* of a writev: where the length of a buffer was changed, and what it was */
    } short_write;

    struct {
        const struct timed_call *call; /* null unless it waits in one, or is about to restart it */
        u64 timeout;                   /* the original argument */
        i64 deadline;
        char is_absolute, is_due, will_restart;
        char is_nap;         /* under the seeded scheduler: whether it lasts less than a millisecond */
        char is_poll;        /* whether its own timeout was zero */
        int polls;           /* how many such calls it has made in a row */
    } wait;

    struct {
        i64 deadline; /* 0 unless it waits for a socket that has a timeout */
        i64 sleeps;   /* how often it had gone to sleep when it was last seen in a call on a file */
        int result;   /* at the timeout */
        char is_due;
    } socket;

    /* Under the seeded scheduler. An unseen thread is about to stop or to end. A held one waits for the disk or for SIGCONT. */
    enum { UNSEEN, READY, RUNNING, BLOCKED_AT_CALL, IN_KERNEL, HELD } turn;
    int signal;                  /* what it gets with its next turn */
    int vfork_child;             /* the child that must call exec or end first; 0 for none */
    char yields, keeps_turn;     /* whether another thread should run next, or none may */
    char may_sleep, is_detached; /* whether its call is left to the kernel, and whether it has been handed to a debugger */
    i64 first_completion;        /* of an io_submit: where the ring ended before it */

    struct {
        enum blocker { OTHER, FUTEX, TIME, INPUT } on;
        enum wake { STAYS_BLOCKED, WOKEN, TIMED_OUT, HAS_INPUT, INTERRUPTED } wake;
        u64 ticket; /* its place in the queue of a futex */
        registers call;
    } blocked;
};

extern struct thread threads[];
extern int thread_count;
#define EACH_THREAD(t) for (struct thread *t = threads; t < threads + thread_count; t++)

i64 parse(const char *digits, int base);
i64 call_in(const char *line);
i64 argument_in(const char *line, int index);
int starts_with(const char *text, const char *start);
char *append(char *to, const char *text);
char *expand_proc(char *to, const char *pattern, int id);
int open_proc(const char *pattern, int id, int flags);
i64 read_proc(const char *pattern, int id, void *to, int bytes);
i64 proc_field(const char *pattern, int id, const char *label, int base);
i64 status_field(int id, const char *label, int base);
int has_signal(int id, const char *label, int signal);
struct thread *find_thread(int id);
struct thread *thread_of(int id);
void forget_thread(int id);
int outer_thread_id(int process, int inner_id);
int read_memory(int id, i64 address, void *to, i64 bytes);
int write_memory(int id, i64 address, const void *from, i64 bytes);
int read_name(int id, i64 address, char *name);
int borrow_file(int process, int file);
char *link_of(char *to, int id, int file);
char *path_in_proc(char *to, int id, int directory, const char *name);
int stat_regular_file(int id, int file, struct stat *status);
u64 *argument(registers *r, int index);
int get_registers(struct thread *t, registers *r);
void set_registers(const struct thread *t, const registers *r);
void continue_thread(struct thread *t, int signal);
void resume(struct thread *t, int signal);
void request_stop(struct thread *t);
void skip_call(const struct thread *t, registers *r, i64 result);

/* How often io_uring was refused, and how often that had happened when the program last wrote its data or began to listen. */
extern struct rings { i64 refused, replaced; } rings;

/* --- clock.c: the held clocks --- */

enum {
    WALL_CLOCKS = 1 << REALTIME | 1 << REALTIME_COARSE | 1 << REALTIME_ALARM | 1 << TAI,
    HELD_CLOCKS = WALL_CLOCKS | 1 << MONOTONIC | 1 << MONOTONIC_RAW | 1 << MONOTONIC_COARSE | 1 << BOOTTIME | 1 << BOOTTIME_ALARM,
    REAL_CLOCK_MARK = 0x7ea1c10c, /* In the upper half of a clock's id, which the kernel ignores. The filter lets such a call pass. */
};

/* The nanoseconds in a unit of the second field of a time. */
enum format { MILLISECONDS = 0, TIMESPEC = 1, TIMEVAL = 1000 };

INLINE int is_among(int clock_id, int clocks) { return (unsigned)clock_id <= TAI && clocks >> clock_id & 1; }
INLINE i64 earlier(i64 a, i64 b) { return a < b ? a : b; }

INLINE i64 read_real_clock(int id) {
    i64 time[2];
    return CALL(clock_gettime, (u64)REAL_CLOCK_MARK << 32 | (unsigned)id, time) ? -1 : time[0] * SECOND_NS + time[1];
}

/* The name of the last child process that could not be patched, such as a 32-bit program. It runs on real time. */
extern char unpatched_name[16];

i64 auxiliary_value(int id, int kind);
void start_clock(i64 offset_ns, i64 wall_ns);
i64 now(void);
i64 clock_offset(void);
void set_clock_offset(i64 offset_ns);
void move_wall_clock(i64 ns);
void patch_vdso(struct thread *t);
void adopt_patch(struct thread *t);
i64 to_nanoseconds(const i64 *time, enum format format);
void from_nanoseconds(i64 ns, i64 *time, enum format format);
i64 deadline_at(i64 ns, int clock_id);
void begin_clock_call(struct thread *t, registers *r);

/* --- rest.c: whether the program rests, and its sleeps of less than a millisecond --- */

/* An idle thread waits as Go's scheduler does. A blocked one sleeps in any other call, or is held. */
enum activity { AWAKE, BLOCKED, IDLE };

i64 processor_ns(void);
const char *current_call(struct thread *t);
int is_zombie(const struct thread *t);
int is_asleep(const struct thread *t);
int is_woken(struct thread *t);
enum activity program_activity(void);
void begin_nap(struct thread *t, const registers *r, i64 ns);
int end_naps_at_rest(enum activity activity);
void release_naps(enum nap kind);
void begin_step(int passes_time);
void end_step(int rests);

/* --- waits.c: system calls that take a timeout --- */

struct timed_call {
    short number;
    short timeout, format; /* which argument has the timeout, and in which form */
    short left;            /* which argument gets the time that is left, or -1 */
    short result;          /* at the timeout */
};

extern const struct timed_call timed_calls[];
extern const int timed_call_count;

const struct timed_call *timed_call(i64 number);
int hold_deadline(struct thread *t, registers *r);
void drop_deadline(struct thread *t);
int fails_at_any_signal(i64 call);
void restart_unless_handled(struct thread *t, registers *r);
void begin_wait(struct thread *t, registers *r);
void interrupt_wait(struct thread *t, registers *r, int signal);
i64 next_wait_deadline(void);
void end_due_waits(void);

/* --- sockets.c: SO_RCVTIMEO and SO_SNDTIMEO, and new listeners --- */

extern i64 listen_count;

void begin_listen(struct thread *t, registers *r);
int can_wait_for_socket(i64 call);
void end_socket_call(struct thread *t, registers *r);
void watch_socket_call(struct thread *t);
void begin_socket_option(struct thread *t, registers *r);
void find_socket_waits(void);
void hold_socket_deadline(struct thread *t, const registers *r);
void interrupt_socket_wait(struct thread *t, registers *r, int signal);
i64 next_socket_deadline(void);
void end_due_socket_waits(void);

/* --- timers.c: timerfd, setitimer, alarm and timer_create --- */

void begin_timer_call(struct thread *t, registers *r);
void forget_timers(int process, int keeps_alarm);
void report_overruns(const struct thread *t, int signal);
i64 next_timer_deadline(void);
i64 before_second_expiry(void);
void fire_due_timers(void);

/* --- writeback.c: the error of a failed fsync, for the other open descriptions of its file --- */

extern int has_writeback_errors;

void spread_writeback_error(const struct thread *caller, int file);
int take_writeback_error(const struct thread *t, int file);

/* --- calllog.c: the log of the calls that change the node's data --- */

void start_call_log(const char *path);
int logs_calls(void);
void log_call(const char *name, i64 bytes, const char *fault, const char *file, const char *new_name);

/* --- filelog.c: the log of the files that the program executes or reads --- */

void name_file_log(const char *path);
int logs_files(void);
void open_file_log(void);
void log_opened_file(struct thread *t, registers *r);
void begin_exec(struct thread *t, registers *r);
void log_mapped_files(int id);

/* --- disk.c: disk calls, which can be held and can fail --- */

/* These three are DiskHold, DiskCallKind and DiskFault in C#, which describe them. */
enum disk_hold { NO_CALLS, FLUSHES, ALL_CALLS, WAITING_CALLS, CALLS_AND_WRITES };
enum disk_kind { NO_DISK_CALL, FLUSH, NAME, WRITEBACK, SYNC_WRITE, ASYNC_FLUSH, WRITE, ALLOCATION };
enum disk_fault { NO_FAULT, IO_ERROR, FULL, SHORT_WRITES };

enum { O_ACCMODE = 3, O_CREAT = 0100, NAME_OF_CALL_BYTES = 16 };

/* The variants of a call share one name, which is the same on every architecture. */
struct named_call { short number; char name[NAME_OF_CALL_BYTES]; };

extern const struct named_call disk_calls[];
extern const int disk_call_count;

struct disk_call {
    i64 kind, thread;
    i64 address;           /* of an msync, which has no path */
    i64 follows_write;     /* whether a file of the node's data was written since the last call that was held */
    char name[NAME_OF_CALL_BYTES];
    char path[PATH_BYTES]; /* empty if it has none */
};

struct disk_report {
    struct disk_call held, failed; /* the first that waits, and the first that the last fault has hit */
};

void find_open_path(const struct thread *t, int file, char *path);
const char *name_in_data(const char *path);
void start_disk(const char *data_directory);
void begin_disk_call(struct thread *t, registers *r);
void hold_disk(enum disk_hold hold);
void fail_disk(enum disk_fault fault);
void release_disk_call(void);
const struct disk_report *report_disk(void);

/* --- outside.c: state that the node keeps outside its data directory. It and disk.c use each other. --- */

void open_outside_table(const char *call_log);
void note_written_file(const struct thread *t, int file);
void note_read_file(const struct thread *t, int file);

/* --- calls.c: which system calls are stopped, and who handles them --- */

void build_filter(void);
i64 install_filter(void);
int filter_stops(unsigned architecture, int number, const void *arguments);
void begin_call(struct thread *t, registers *r);

/* --- entropy.c: random bytes, addresses, cycles and CPUs as a function of the seed --- */

extern int is_seeded;

u64 next_random(u64 *state);
void seed_entropy(u64 seed);
void prepare_seeded_program(const char **environment);
void seed_program(const struct thread *t);
void begin_getrandom(struct thread *t, registers *r);
void begin_getaffinity(struct thread *t, registers *r);
int read_machine_file(struct thread *t, registers *r, int file, const struct stat *status);
int answer_cycle_read(struct thread *t, registers *r);

/* --- blocking.c: the calls at which threads wait under the seeded scheduler --- */

extern const short scheduled_calls[];
extern const int scheduled_call_count;
extern int may_have_thread_signals;

int begin_scheduled_call(struct thread *t, registers *r);
void forget_watched_files(int id);
void wake_changed_futexes(void);
void find_ready_calls(void);
void end_blocked_call(struct thread *t);
i64 next_blocked_deadline(void);

/* --- scheduler.c: one thread at a time, in an order that the seed chooses --- */

void seed_scheduler(u64 seed);
void note_event(void);
void note_end_or_exec(int id, int process);
int run_threads(i64 limit_ns);

/* --- debugger.c: handing the program to a debugger --- */

extern int is_debuggable, is_handed_over;

int is_filtered_stop(struct thread *t);
void detach_thread(struct thread *t, registers *r);
void hand_over(void);

/* --- timekeeper.c: the stops of threads --- */

int handle_stop(void);
int await_stop(i64 ns);
