/*
 * Replaces the clock functions of the vDSO in a process whose clock is to be wrong: reads the clock from the kernel and adds an error.
 *
 * The code is copied as bytes into the unused zero bytes at the end of the vDSO. So it must be position independent, without a library, a stack
 * protector or relocations. The table comes first, so that the harness can find it by its magic number and change the error. build.sh compiles
 * this file; PatchedVdso.cs writes the table. Size matters more than speed, because the newest kernels leave only about 800 bytes.
 */
typedef long i64;
typedef unsigned long u64;
typedef unsigned char u8;

struct clock_error {
    i64 base_ns;          /* on CLOCK_MONOTONIC; rates and the strobe are counted from here */
    i64 wall_offset_ns;   /* at base_ns */
    i64 wall_ppm;
    i64 monotonic_offset_ns;
    i64 monotonic_ppm;
    i64 strobe_delta_ns;  /* added to the wall clock in every other period, including the first */
    i64 strobe_period_ns; /* 0 for no strobe */
};

/*
 * Two errors, of which the lowest bit of slot selects one. The writer changes the other one first and then slot, which is a single byte. So
 * the error in force is complete even if the writer dies. A reader repeats its work if slot has changed meanwhile.
 */
struct table {
    u64 magic;
    volatile u8 slot;
    u8 unused[7];
    struct clock_error errors[2];
};

__asm__(".section .text.table, \"ax\", @progbits\n.globl table\n.hidden table\ntable: .quad 0x4e4f4c49454b434c\n.zero 120\n.text");
extern __attribute__((visibility("hidden"))) struct table table;

_Static_assert(sizeof(struct table) == 128, "must match the size in the assembler code above");

enum { SYS_GETTIMEOFDAY = 96, SYS_CLOCK_GETTIME = 228 };
enum { REALTIME, MONOTONIC, MONOTONIC_RAW = 4, REALTIME_COARSE, MONOTONIC_COARSE, BOOTTIME, REALTIME_ALARM, BOOTTIME_ALARM, TAI = 11 };
enum {
    WALL_CLOCKS = 1 << REALTIME | 1 << REALTIME_COARSE | 1 << REALTIME_ALARM | 1 << TAI,
    STEADY_CLOCKS = 1 << MONOTONIC | 1 << MONOTONIC_RAW | 1 << MONOTONIC_COARSE | 1 << BOOTTIME | 1 << BOOTTIME_ALARM,
};

#define SECOND_NS 1000000000L
#define BARRIER() __asm__ volatile("" ::: "memory")

static inline long system_call(long number, long first, long second)
{
    long result;
    __asm__ volatile("syscall" : "=a"(result) : "a"(number), "D"(first), "S"(second) : "rcx", "r11", "memory");
    return result;
}

/* Whole millions first, so that days at any rate do not overflow. Same as ClockError.Gained in C#. */
static inline i64 gained(i64 elapsed_ns, i64 ppm)
{
    return elapsed_ns / 1000000 * ppm + elapsed_ns % 1000000 * ppm / 1000000;
}

/* A function of its own, because the compiler would copy it for each kind of clock. */
static __attribute__((noinline)) i64 error_ns(const struct clock_error *set, int is_wall)
{
    i64 ppm = is_wall ? set->wall_ppm : set->monotonic_ppm;
    i64 error = is_wall ? set->wall_offset_ns : set->monotonic_offset_ns;
    i64 period_ns = is_wall ? set->strobe_period_ns : 0;
    i64 now[2];
    if (!(ppm | period_ns) || system_call(SYS_CLOCK_GETTIME, MONOTONIC, (long)now))
        return error;
    i64 elapsed_ns = now[0] * SECOND_NS + now[1] - set->base_ns;
    if (period_ns > 0 && !(elapsed_ns / period_ns & 1))
        error += set->strobe_delta_ns;
    return error + gained(elapsed_ns, ppm);
}

__attribute__((section(".text.clock_gettime"))) long skewed_clock_gettime(int clock, i64 *timespec)
{
    i64 ns;
    u8 slot;
    do {
        slot = table.slot;
        BARRIER();
        long failure = system_call(SYS_CLOCK_GETTIME, clock, (long)timespec);
        if (failure || (unsigned)clock > TAI || !((WALL_CLOCKS | STEADY_CLOCKS) >> clock & 1))
            return failure;
        ns = error_ns(&table.errors[slot & 1], WALL_CLOCKS >> clock & 1);
        BARRIER();
    } while (slot != table.slot);
    ns += timespec[0] * SECOND_NS + timespec[1];
    timespec[0] = ns / SECOND_NS - (ns % SECOND_NS < 0);
    timespec[1] = ns - timespec[0] * SECOND_NS;
    return 0;
}

__attribute__((section(".text.gettimeofday"))) long skewed_gettimeofday(i64 *timeval, void *zone)
{
    long failure = zone ? system_call(SYS_GETTIMEOFDAY, 0, (long)zone) : 0;
    if (failure || !timeval)
        return failure;
    i64 now[2];
    failure = skewed_clock_gettime(REALTIME, now);
    if (failure)
        return failure;
    timeval[0] = now[0];
    timeval[1] = now[1] / 1000;
    return 0;
}

__attribute__((section(".text.time"))) long skewed_time(i64 *to)
{
    i64 now[2];
    long failure = skewed_clock_gettime(REALTIME, now);
    if (failure)
        return failure;
    if (to)
        *to = now[0];
    return now[0];
}
