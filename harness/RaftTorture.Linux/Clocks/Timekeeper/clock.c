/*
 * The held clocks, as a program reads them through the vDSO or by a system call.
 *
 * The monotonic clock is (real one / 256 + offset), and the wall clock follows it. It does not stand quite still, because some runtimes
 * spin until it has moved. Clocks of processor time stay real.
 *
 * Under the seeded scheduler the clock is the offset alone, and each reading is a microsecond later than the last one of its process. The
 * next ticks make up for that time, so it does not add up.
 */
#include "timekeeper.h"

enum { SLOWDOWN_BITS = 8 };

/* .NET times a loop that grows until it lasts a microsecond. Timekeeper.cs knows how far the readings can get ahead. */
enum { READING_NS = 1025, MAX_AHEAD_NS = 32 * MS_NS };

struct clock {
    volatile i64 offset_ns;
    i64 wall_ns; /* the wall clock minus the monotonic one */
};

/* --- The code that is copied into each vDSO. It must be position independent. --- */

__asm__(".section patch, \"ax\", @progbits\n.balign 16\npatched_clock: .zero 16\npatched_reading: .zero 8\n.text");
extern struct clock patched_clock;
extern i64 *patched_reading; /* where the process keeps its last reading; null under the kernel's scheduler */
extern char __start_patch[], __stop_patch[];
#define PATCHED_CLOCK RELATIVE_ADDRESS(patched_clock)
#define PATCH static __attribute__((section("patch")))

INLINE i64 creeping_time(i64 offset_ns) { return (read_real_clock(MONOTONIC) >> SLOWDOWN_BITS) + offset_ns; }

INLINE i64 reading_after(i64 last, i64 offset_ns) {
    return last < offset_ns ? offset_ns : last + (last - offset_ns < MAX_AHEAD_NS ? READING_NS : 1);
}

/* One reading in 256 yields, because a thread that watches the clock may be waiting for another one. */
PATCH __attribute__((noinline)) i64 patched_now(void) {
    i64 *last = *RELATIVE_ADDRESS(patched_reading), offset_ns = PATCHED_CLOCK->offset_ns;
    if (!last) return creeping_time(offset_ns);
    if (!(*last & 255)) CALL(sched_yield);
    return *last = reading_after(*last, offset_ns);
}

PATCH i64 patched_clock_gettime(int id, i64 *timespec) {
    if (!is_among(id, HELD_CLOCKS)) return CALL(clock_gettime, id, timespec);
    i64 ns = patched_now() + (is_among(id, WALL_CLOCKS) ? PATCHED_CLOCK->wall_ns : 0);
    timespec[0] = ns / SECOND_NS, timespec[1] = ns % SECOND_NS;
    return 0;
}

PATCH i64 patched_gettimeofday(i64 *timeval, void *zone) {
    if (zone) return CALL(gettimeofday, timeval, zone);
    i64 ns = patched_now() + PATCHED_CLOCK->wall_ns;
    if (timeval) timeval[0] = ns / SECOND_NS, timeval[1] = ns % SECOND_NS / 1000;
    return 0;
}

PATCH i64 patched_time(i64 *to) {
    i64 seconds = (patched_now() + PATCHED_CLOCK->wall_ns) / SECOND_NS;
    if (to) *to = seconds;
    return seconds;
}

/* The caller then makes the system call. */
PATCH i64 patched_getrandom(void) { return -ENOSYS; }

/* --- Patching --- */

static struct clock clock;
static const char *own_vdso;
char unpatched_name[16];

i64 auxiliary_value(int id, int kind) {
    i64 entries[128];
    for (i64 n = read_proc("/proc/#/auxv", id, entries, sizeof entries) / 8 - 2; n >= 0; n -= 2)
        if (entries[n] == kind) return entries[n + 1];
    return 0;
}

static i64 vdso_of(int id) { return auxiliary_value(id, AT_SYSINFO_EHDR); }

/* The vDSO is not writable, so a process keeps its last reading in the unused word at the top of its stack, after its file name. */
static i64 find_last_reading(int id) {
    char name[PATH_BYTES];
    i64 address = auxiliary_value(id, AT_EXECFN);
    return read_name(id, address, name) ? address + (append(name, name) + 1 - name) : 0;
}

/* The offset of the unused zero bytes at the end of the vDSO, which is the same in all processes. */
static i64 patch_offset(void) {
    const Elf64_Ehdr *header = (const void *)own_vdso;
    i64 used = header->e_shoff + header->e_shnum * sizeof(Elf64_Shdr), offset = (used + 63) / 64 * 64;
    if (offset + (__stop_patch - __start_patch) > (used + 4095) / 4096 * 4096) FAIL("the vDSO of this kernel has no room for the patch");
    return offset;
}

enum { READ_WRITE = 2 };

/*
 * Writes to pages that the process itself cannot write. Nothing is written, without an error, once it has ended or called exec.
 *
 * From Linux 7.1 that works only through a thread that still has the address space. The main thread may have ended before the others.
 */
static void write_vdso(const struct thread *t, i64 address, const volatile void *from, i64 bytes) {
    if (!t->patch || CALL(pwrite64, t->memory, from, bytes, address) >= 0) return;
    i64 vdso = t->patch - patch_offset();
    EACH_THREAD(other) {
        if (other->process != t->id) continue;
        int memory = open_proc("/proc/#/mem", other->id, READ_WRITE);
        i64 written = vdso_of(other->id) == vdso ? CALL(pwrite64, memory, from, bytes, address) : 0;
        CALL(close, memory);
        if (written > 0) return;
        if (written < 0 && vdso_of(other->id) == vdso) FAIL("the clock of the program cannot be written");
    }
}

/* Opens the memory of a stopped process. The open file stays with this address space, so a later write cannot hit the next program. */
static void open_vdso(struct thread *t) {
    registers r;
    if (t->patch) CALL(close, t->memory);
    i64 vdso = vdso_of(t->id);
    t->memory = vdso ? open_proc("/proc/#/mem", t->id, READ_WRITE) : -1;
    t->patch = t->memory >= 0 ? vdso + patch_offset() : 0;
    t->last_reading = is_seeded && t->patch ? find_last_reading(t->id) : 0;
    t->is_unpatched = !t->patch && get_registers(t, &r);
    if (!t->is_unpatched) return;
    i64 length = read_proc("/proc/#/comm", t->id, unpatched_name, sizeof unpatched_name);
    unpatched_name[length > 0 ? length - 1 : 0] = 0;
}

/* For a process that has called exec. */
void patch_vdso(struct thread *t) {
    const Elf64_Ehdr *header = (const void *)own_vdso;
    const Elf64_Shdr *sections = (const void *)(own_vdso + header->e_shoff), *table = sections;
    open_vdso(t);
    write_vdso(t, t->patch, __start_patch, __stop_patch - __start_patch);
    write_vdso(t, t->patch, &clock, sizeof clock);
    write_vdso(t, t->patch + sizeof clock, &t->last_reading, sizeof t->last_reading);
    while (table->sh_type != SHT_DYNSYM) table++;
    for (u64 at = 0; at < table->sh_size; at += sizeof(Elf64_Sym)) {
        const Elf64_Sym *symbol = (const void *)(own_vdso + table->sh_offset + at);
        const char *name = own_vdso + sections[table->sh_link].sh_offset + symbol->st_name;
        char *code = starts_with(name, VDSO_PREFIX "clock_gettime") ? (char *)patched_clock_gettime
            : starts_with(name, VDSO_PREFIX "gettimeofday") ? (char *)patched_gettimeofday
            : __NR_time >= 0 && starts_with(name, VDSO_PREFIX "time") ? (char *)patched_time
            : is_seeded && starts_with(name, VDSO_PREFIX "getrandom") ? (char *)patched_getrandom
            : 0;
        if (!code) continue;
        struct code jump = encode_jump(own_vdso + symbol->st_value, own_vdso + patch_offset() + (code - __start_patch));
        write_vdso(t, t->patch - patch_offset() + symbol->st_value, &jump.bytes, jump.length);
    }
}

/* For a forked process. It has inherited the patch, but the clock may have moved since. */
void adopt_patch(struct thread *t) {
    open_vdso(t);
    write_vdso(t, t->patch, &clock, sizeof clock);
}

/* --- Time --- */

/* Only the seeded scheduler has a given wall clock. */
void start_clock(i64 offset_ns, i64 wall_ns) {
    if (!(own_vdso = (const char *)vdso_of(CALL(getpid)))) FAIL("this kernel has no vDSO");
    clock.offset_ns = offset_ns;
    clock.wall_ns = is_seeded ? wall_ns : read_real_clock(REALTIME) - read_real_clock(MONOTONIC);
    patch_offset();
}

i64 now(void) { return is_seeded ? clock.offset_ns : creeping_time(clock.offset_ns); }

i64 clock_offset(void) { return clock.offset_ns; }

void set_clock_offset(i64 offset_ns) {
    if (offset_ns == clock.offset_ns) return;
    clock.offset_ns = offset_ns, note_event();
    EACH_THREAD(t) write_vdso(t, t->patch, &clock.offset_ns, sizeof clock.offset_ns);
}

/* Moves only the wall clock. A wait that has begun keeps its deadline. */
void move_wall_clock(i64 ns) {
    clock.wall_ns += ns;
    EACH_THREAD(t) write_vdso(t, t->patch, &clock, sizeof clock);
}

/* Returns -1 for a time that the kernel refuses. More than 146 years count as that, so that a sum does not overflow. */
i64 to_nanoseconds(const i64 *time, enum format format) {
    if (time[0] < 0 || time[1] < 0 || time[1] >= SECOND_NS / format) return -1;
    return time[0] >= NEVER / 2 / SECOND_NS ? NEVER / 2 : time[0] * SECOND_NS + time[1] * format;
}

void from_nanoseconds(i64 ns, i64 *time, enum format format) { time[0] = ns / SECOND_NS, time[1] = ns % SECOND_NS / format; }

/* The deadline at which that clock reads this time. */
i64 deadline_at(i64 ns, int clock_id) { return is_among(clock_id, WALL_CLOCKS) ? ns - clock.wall_ns : ns; }

/* --- System calls that read a clock --- */

static int write_time(const struct thread *t, i64 address, i64 ns, enum format format) {
    i64 time[2];
    from_nanoseconds(ns, time, format);
    return write_memory(t->id, address, time, sizeof time);
}

static void end_times(struct thread *t, registers *r) {
    enum { TICK_NS = 10 * MS_NS };
    if (r->result != -EFAULT) r->result = now() / TICK_NS;
    set_registers(t, r);
}

static i64 take_reading(const struct thread *t) {
    i64 address = thread_of(t->process)->last_reading, ns;
    if (!address || read_memory(t->id, address, &ns, sizeof ns)) return now();
    ns = reading_after(ns, clock.offset_ns);
    return write_memory(t->id, address, &ns, sizeof ns), ns;
}

void begin_clock_call(struct thread *t, registers *r) {
    i64 ns = take_reading(t), wall_ns = ns + clock.wall_ns, seconds = wall_ns / SECOND_NS, zone;
    switch (r->number) {
    case __NR_clock_gettime:
        if (!is_among(r->arg0, HELD_CLOCKS)) return;
        return skip_call(t, r, write_time(t, r->arg1, is_among(r->arg0, WALL_CLOCKS) ? wall_ns : ns, TIMESPEC));
    case __NR_gettimeofday:
        CALL(gettimeofday, 0, &zone);
        if (r->arg0 && write_time(t, r->arg0, wall_ns, TIMEVAL)) return skip_call(t, r, -EFAULT);
        return skip_call(t, r, r->arg1 ? write_memory(t->id, r->arg1, &zone, sizeof zone) : 0);
    case __NR_time:
        return skip_call(t, r, r->arg0 && write_memory(t->id, r->arg0, &seconds, sizeof seconds) ? -EFAULT : seconds);
    case __NR_times:
        t->on_return = end_times;
    }
}
