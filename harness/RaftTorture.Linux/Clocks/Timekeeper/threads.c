/* The table of traced threads, and access to their registers, memory and files. */
#include "timekeeper.h"

struct thread threads[MAX_THREADS];
int thread_count;
struct rings rings;

/* The compiler may call these two to copy or clear a struct. */
void *memcpy(void *to, const void *from, u64 bytes) {
    while (bytes--) ((char *)to)[bytes] = ((const char *)from)[bytes];
    return to;
}

void *memset(void *to, int value, u64 bytes) {
    while (bytes--) ((char *)to)[bytes] = value;
    return to;
}

i64 parse(const char *digits, int base) {
    for (u64 number = 0;; digits++) {
        int digit = *digits >= 'a' ? *digits - 'a' + 10 : *digits <= '9' ? *digits - '0' : -1;
        if (digit < 0 || digit >= base) return number;
        number = base * number + digit;
    }
}

/* These two read a line of /proc/ID/syscall. The call is -1 if the thread is in none. */
i64 call_in(const char *line) { return *line >= '0' && *line <= '9' ? parse(line, 10) : -1; }

i64 argument_in(const char *line, int index) {
    while (*line && index >= 0) index -= *line++ == 'x';
    return parse(line, 16);
}

int starts_with(const char *text, const char *start) {
    while (*start && *text == *start) text++, start++;
    return !*start;
}

char *append(char *to, const char *text) {
    while ((*to = *text++)) to++;
    return to;
}

/* Writes a path in which each # stands for the id. Returns its end. */
char *expand_proc(char *to, const char *pattern, int id) {
    for (; *pattern; pattern++) {
        if (*pattern != '#') *to++ = *pattern;
        else for (int power = 1000000000; power; power /= 10) if (id >= power || power == 1) *to++ = '0' + id / power % 10;
    }
    *to = 0;
    return to;
}

int open_proc(const char *pattern, int id, int flags) {
    char path[64];
    expand_proc(path, pattern, id);
    return CALL(openat, AT_FDCWD, path, flags);
}

i64 read_proc(const char *pattern, int id, void *to, int bytes) {
    int file = open_proc(pattern, id, 0);
    i64 length = CALL(read, file, to, bytes);
    CALL(close, file);
    return length;
}

/* The last number after the label at the start of a line, or 0 if there is none. */
i64 proc_field(const char *pattern, int id, const char *label, int base) {
    static char text[16384];
    i64 length = read_proc(pattern, id, text, sizeof text - 1);
    text[length > 0 ? length : 0] = 0;
    for (const char *at = text; *at; at++) {
        if (*at != '\n' || !starts_with(at + 1, label)) continue;
        while (at[1] && at[1] != '\n') at++;
        while (at[-1] != ':' && at[-1] != ' ' && at[-1] != '\t') at--;
        return parse(at, base);
    }
    return 0;
}

i64 status_field(int id, const char *label, int base) { return proc_field("/proc/#/status", id, label, base); }

/* Whether a set of signals in the thread's status has this one. */
int has_signal(int id, const char *label, int signal) { return status_field(id, label, 16) >> (signal - 1) & 1; }

/* Returns null if there is none. */
struct thread *find_thread(int id) {
    EACH_THREAD(t) if (t->id == id) return t;
    return 0;
}

/* Adds the thread if it is new. */
struct thread *thread_of(int id) {
    if (find_thread(id)) return find_thread(id);
    if (thread_count == MAX_THREADS) FAIL("the program has too many threads");
    struct thread *t = &threads[thread_count++];
    *t = (struct thread){.id = id, .process = status_field(id, "Tgid:", 10) ?: id};
    t->stat = open_proc("/proc/#/task/#/stat", id, 0);
    t->syscall = open_proc("/proc/#/task/#/syscall", id, 0);
    return t;
}

/* The later threads move up in the table. It stays in the order of their starts, whichever ends first. */
void forget_thread(int id) {
    struct thread *t = thread_of(id);
    CALL(close, t->stat), CALL(close, t->syscall);
    if (t->patch) CALL(close, t->memory);
    if (t->handle > 0) CALL(close, t->handle);
    for (thread_count--; t < threads + thread_count; t++) *t = t[1];
}

/* The id here of a thread that its process, which may be in a PID namespace of its own, knows by another one. */
int outer_thread_id(int process, int inner_id) {
    EACH_THREAD(t) if (t->process == process && status_field(t->id, "NSpid:", 10) == inner_id) return t->id;
    return inner_id;
}

/* A bad address is the program's mistake, and a thread may be killed at any time. After any other error its time would not be held. */
static int copy_memory(i64 call, int id, i64 address, const void *own, i64 bytes) {
    i64 here[] = {(i64)own, bytes}, there[] = {address, bytes};
    i64 result = system_call(call, id, (i64)here, 1, (i64)there, 1, 0);
    if (result < 0 && result != -EFAULT && result != -ESRCH) FAIL("the kernel denies access to the memory of the program");
    return result == bytes ? 0 : -EFAULT;
}

/* Both return 0 or -EFAULT, as a system call of the thread itself would. */
int read_memory(int id, i64 address, void *to, i64 bytes) { return copy_memory(__NR_process_vm_readv, id, address, to, bytes); }
int write_memory(int id, i64 address, const void *from, i64 bytes) { return copy_memory(__NR_process_vm_writev, id, address, from, bytes); }

/* Reads the name of a file, of at most PATH_BYTES. Returns 0 for a bad address. */
int read_name(int id, i64 address, char *name) {
    enum { PAGE_BYTES = 4096 };
    i64 first = earlier(PATH_BYTES - 1, PAGE_BYTES - address % PAGE_BYTES); /* The next page need not be mapped. */
    name[first] = name[PATH_BYTES - 1] = 0;
    if (read_memory(id, address, name, first)) return 0;
    read_memory(id, address + first, name + first, PATH_BYTES - 1 - first);
    return 1;
}

static int copy_file_of_thread(int id, int file) {
    enum { PIDFD_THREAD = 0200 };
    int owner = CALL(pidfd_open, id, PIDFD_THREAD), copy = CALL(pidfd_getfd, owner, file);
    CALL(close, owner);
    return copy;
}

/* Duplicates a file of the process. The caller closes it at once, because it would outlive a close by the program. */
int borrow_file(int process, int file) {
    struct thread *first = find_thread(process);
    if (first && !first->handle) first->handle = CALL(pidfd_open, process, 0);
    int copy = first ? CALL(pidfd_getfd, first->handle, file) : -ESRCH;
    /* If the main thread has ended, the others still have the files. */
    EACH_THREAD(t) if (copy == -ESRCH && t->process == process) copy = copy_file_of_thread(t->id, file);
    return copy;
}

/* Writes the path in /proc of a descriptor. Returns its end. */
char *link_of(char *to, int id, int file) {
    return expand_proc(expand_proc(to, "/proc/#", id), file == AT_FDCWD ? "/cwd" : "/fd/#", file);
}

/* Writes the path in /proc of a name that the thread passes to a call such as openat. Returns its end. */
char *path_in_proc(char *to, int id, int directory, const char *name) {
    char *start = *name == '/' ? expand_proc(to, "/proc/#/root", id) : link_of(to, id, directory);
    return append(append(start, "/"), name);
}

/* Returns 0 unless the descriptor is that of a regular file. */
int stat_regular_file(int id, int file, struct stat *status) {
    char link[64];
    link_of(link, id, file);
    return !CALL(newfstatat, AT_FDCWD, link, status) && (status->st_mode & FILE_TYPE) == REGULAR_FILE;
}

u64 *argument(registers *r, int index) {
    u64 *all[] = {&r->arg0, &r->arg1, &r->arg2, &r->arg3, &r->arg4, &r->arg5};
    return all[index];
}

/* Returns 0 if the stopped thread has been killed meanwhile. */
int get_registers(struct thread *t, registers *r) { return !read_registers(t->id, &t->stop, r); }

void set_registers(const struct thread *t, const registers *r) { write_registers(t->id, &t->stop, r); }

void continue_thread(struct thread *t, int signal) {
    t->may_be_awake = 1;
    CALL(ptrace, t->on_return || is_debuggable ? PTRACE_SYSCALL : PTRACE_CONT, t->id, 0, signal);
}

/* Under the seeded scheduler, it only waits for its turn then. */
void resume(struct thread *t, int signal) {
    t->signal = signal;
    if (!is_seeded || is_handed_over) continue_thread(t, signal);
    else if (t->turn != BLOCKED_AT_CALL) t->turn = READY;
}

/* Interrupts the thread, and with it any call in which it waits. */
void request_stop(struct thread *t) {
    t->may_be_awake = 1;
    CALL(ptrace, PTRACE_INTERRUPT, t->id);
}

/* Answers the call in place of the kernel. */
void skip_call(const struct thread *t, registers *r, i64 result) {
    r->number = NO_CALL, r->result = result;
    set_registers(t, r);
}
