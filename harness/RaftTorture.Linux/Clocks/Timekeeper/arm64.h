/* What the tracer must know of arm64. linux.h describes each name. */
#pragma once

#define ARCHITECTURE_NAME "arm64"
#define AUDIT_ARCHITECTURE AUDIT_ARCH_AARCH64
#define VDSO_PREFIX "__kernel_"
#define START_CODE "mov x0, sp\n bl begin"

/* The compiler's adrp works only if the code keeps its offset within a page. */
#define RELATIVE_ADDRESS(symbol) ({ __typeof__(&symbol) address; __asm__("adr %0, " #symbol : "=r"(address)); address; })

/* The result has replaced the first argument in x0 by then, and the kernel has already decided whether to restart the call. */
enum { SIGNAL_STOP_SHOWS_CALL = 0 };

/* A program can read the cycle counter without a trap. */
enum { CAN_SEED = 0 };

/* arm64 lacks these calls. Their numbers are negative, so the filter leaves them out. */
enum {
    __NR_alarm = -100, __NR_creat, __NR_epoll_wait, __NR_mkdir, __NR_open, __NR_pause, __NR_poll, __NR_rename, __NR_select, __NR_time,
    __NR_unlink,
};

typedef struct { i64 number, result; u64 arg0, arg1, arg2, arg3, arg4, arg5; } registers;

INLINE i64 system_call(i64 number, i64 a, i64 b, i64 c, i64 d, i64 e, i64 f) {
    register i64 x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b, x2 __asm__("x2") = c;
    register i64 x3 __asm__("x3") = d, x4 __asm__("x4") = e, x5 __asm__("x5") = f;
    __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "memory");
    return x0;
}

INLINE i64 copy_register_set(int request, int id, int set, void *values, i64 bytes) {
    i64 buffer[] = {(i64)values, bytes};
    return CALL(ptrace, request, id, set, buffer);
}

/* The arguments are those with which the program made the call, even at its exit. */
INLINE i64 read_registers(int id, struct stop *stop, registers *r) {
    u64 x[9], *saved = stop->arguments;
    i64 error = copy_register_set(PTRACE_GETREGSET, id, NT_PRSTATUS, x, sizeof x);
    if (error) return error;
    for (int n = 0; stop->kind == CALL_ENTRY && n < COUNT(stop->arguments); n++) saved[n] = x[n];
    *r = (registers){stop->kind == SIGNAL_STOP ? NO_CALL : (int)x[8], x[0], saved[0], saved[1], saved[2], saved[3], saved[4], saved[5]};
    return 0;
}

/* It never changes the first argument or x8, because the kernel restarts a call with those. */
INLINE void write_registers(int id, const struct stop *stop, const registers *r) {
    struct { u64 x[31], sp, pc; } all;
    int number = r->number;
    if (copy_register_set(PTRACE_GETREGSET, id, NT_PRSTATUS, &all, sizeof all)) return;
    all.x[1] = r->arg1, all.x[2] = r->arg2, all.x[3] = r->arg3, all.x[4] = r->arg4, all.x[5] = r->arg5;
    if (number == __NR_pause) number = __NR_ppoll, all.x[1] = all.x[2] = all.x[3] = 0; /* no files, no timeout and no signal mask */
    if (stop->kind != CALL_ENTRY || number == NO_CALL) all.x[0] = r->result;
    if (stop->kind == SIGNAL_STOP) all.pc += 4; /* A result cancels the restart, for which the kernel has gone back to the svc. */
    copy_register_set(PTRACE_SETREGSET, id, NT_PRSTATUS, &all, sizeof all);
    if (stop->kind == CALL_ENTRY) copy_register_set(PTRACE_SETREGSET, id, NT_ARM_SYSTEM_CALL, &number, sizeof number);
}

/* A function that begins with a landing pad for indirect calls must keep one. Any other may be only one instruction long. */
INLINE struct code encode_jump(const char *function, const char *target) {
    const u64 BTI_C = 0xd503245f, PACIASP = 0xd503233f, BRANCH = 0x14000000, OFFSET_MASK = 0x3ffffff;
    u64 first = *(const unsigned *)function, instructions = (target - function) / 4;
    if (first == BTI_C || first == PACIASP) return (struct code){BTI_C | (BRANCH | ((instructions - 1) & OFFSET_MASK)) << 32, 8};
    return (struct code){BRANCH | (instructions & OFFSET_MASK), 4};
}

#define instruction_address(r) 0
#define emulate_cycle_read(r, code, cycles) 0
#define repeat_call(r) (void)r
