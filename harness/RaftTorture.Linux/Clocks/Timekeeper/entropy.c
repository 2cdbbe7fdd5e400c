/*
 * What a program learns from its machine, made a function of the seed: random bytes, addresses, the cycle counter and the number of CPUs.
 *
 * Process ids, the times of files, the clocks of processor time and the instruction rdrand stay real.
 */
#include <linux/prctl.h>
#include "timekeeper.h"

int is_seeded;
static u64 entropy;

/* SplitMix64 */
u64 next_random(u64 *state) {
    u64 z = *state += 0x9e3779b97f4a7c15;
    z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
    z = (z ^ z >> 27) * 0x94d049bb133111eb;
    return z ^ z >> 31;
}

void seed_entropy(u64 seed) { is_seeded = 1, entropy = next_random(&seed); }

static int comes_before(const char *one, const char *other) {
    while (*one && *one == *other) one++, other++;
    return *one < *other;
}

/* The harness passes its variables in a random order, and a program allocates memory for them in that order. */
static void sort(const char **environment) {
    for (const char **next = environment; *next; next++) {
        const char *variable = *next, **at = next;
        for (; at > environment && comes_before(variable, at[-1]); at--) *at = at[-1];
        *at = variable;
    }
}

/* Runs in the child, before its exec. Its own children inherit all of this. */
void prepare_seeded_program(const char **environment) {
    enum { ADDR_NO_RANDOMIZE = 0x40000 };
    sort(environment);
    CALL(personality, ADDR_NO_RANDOMIZE);
    CALL(prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
}

/* Returns the result of a read. */
static i64 write_random(const struct thread *t, i64 address, u64 bytes) {
    u64 chunk[64], done = 0;
    while (done < bytes) {
        i64 length = bytes - done < sizeof chunk ? bytes - done : sizeof chunk;
        for (int n = 0; 8 * n < length; n++) chunk[n] = next_random(&entropy);
        if (write_memory(t->id, address + done, chunk, length)) return done ? (i64)done : -EFAULT;
        done += length;
    }
    return done;
}

/* Replaces the 16 random bytes that the kernel gives to a process at its exec. */
void seed_program(const struct thread *t) { write_random(t, auxiliary_value(t->id, AT_RANDOM), 16); }

void begin_getrandom(struct thread *t, registers *r) { skip_call(t, r, write_random(t, r->arg0, r->arg1)); }

/* Runtimes size their thread pools by this. With one CPU they also do not spin, which would be in vain here. */
void begin_getaffinity(struct thread *t, registers *r) {
    u64 first_cpu = 1;
    if (r->arg1 >= sizeof first_cpu) skip_call(t, r, write_memory(t->id, r->arg2, &first_cpu, sizeof first_cpu) ?: (i64)sizeof first_cpu);
}

/* The C library counts CPUs in this file. */
static int is_cpu_list(const struct stat *file) {
    static struct stat list;
    if (!list.st_ino && CALL(newfstatat, AT_FDCWD, "/sys/devices/system/cpu/online", &list)) list.st_ino = -1;
    return file->st_ino == list.st_ino && file->st_dev == list.st_dev;
}

static int is_own_stat(const struct thread *t, const struct stat *file) {
    char path[64];
    struct stat own;
    expand_proc(path, "/proc/#/stat", t->process);
    return !file->st_size && !CALL(newfstatat, AT_FDCWD, path, &own) && file->st_ino == own.st_ino && file->st_dev == own.st_dev;
}

/* Servers tell their peers how much CPU and memory they use. So the counters in /proc/self/stat are all 1. Returns the new length. */
static i64 flatten_counters(char *line, i64 length) {
    enum { FIRST_COUNTER = 10, LAST_COUNTER = 24, PROCESSOR = 39 };
    i64 from = length, to;
    while (from > 0 && line[from - 1] != ')') from--;
    for (int field = (to = from, 2); from < length; from++) {
        field += line[from] == ' ';
        int is_counter = from > 0 && line[from] != ' ' && ((field >= FIRST_COUNTER && field <= LAST_COUNTER) || field == PROCESSOR);
        if (!is_counter || line[to - 1] == ' ') line[to++] = is_counter ? '1' : line[from];
    }
    return to;
}

/* Answers a read of /dev/random, /dev/urandom, the list of CPUs or the process's own counters. Returns 0 for any other file. */
int read_machine_file(struct thread *t, registers *r, int file, const struct stat *status) {
    enum { RANDOM = 0x108, URANDOM = 0x109 };
    char text[1024];
    if ((status->st_mode & FILE_TYPE) == CHARACTER_DEVICE && (status->st_rdev == RANDOM || status->st_rdev == URANDOM))
        return skip_call(t, r, write_random(t, r->arg1, r->arg2)), 1;
    if ((status->st_mode & FILE_TYPE) != REGULAR_FILE || r->arg2 < 2 || !(is_cpu_list(status) || is_own_stat(t, status))) return 0;
    i64 length = CALL(read, file, text, r->arg2 < sizeof text ? r->arg2 : sizeof text);
    if (length > 0) length = is_cpu_list(status) ? append(text, "0\n") - text : flatten_counters(text, length);
    return skip_call(t, r, length > 0 ? write_memory(t->id, r->arg1, text, length) ?: length : length), 1;
}

/* Returns whether a SIGSEGV came from a read of the cycle counter, which it then answers. Go seeds its scheduler from that. */
int answer_cycle_read(struct thread *t, registers *r) {
    enum { CYCLES_PER_NS = 3, CYCLES_PER_READ = 100 };
    static u64 reads;
    unsigned char code[3];
    if (read_memory(t->id, instruction_address(r), code, sizeof code)) return 0;
    if (!emulate_cycle_read(r, code, CYCLES_PER_NS * now() + CYCLES_PER_READ * (reads + 1))) return 0;
    return reads++, set_registers(t, r), 1;
}
