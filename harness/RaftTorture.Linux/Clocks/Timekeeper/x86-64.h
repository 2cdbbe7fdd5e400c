/* What the tracer must know of x86-64. linux.h describes each name. */
#pragma once

#define ARCHITECTURE_NAME "x86-64"
#define AUDIT_ARCHITECTURE AUDIT_ARCH_X86_64
#define VDSO_PREFIX "__vdso_"
#define START_CODE "mov %rsp, %rdi\n and $-16, %rsp\n call begin"
#define RELATIVE_ADDRESS(symbol) (&symbol)

enum { SIGNAL_STOP_SHOWS_CALL = 1, CAN_SEED = 1 };

/* The kernel's user_regs_struct, with the registers of a system call named by their roles. */
typedef struct {
    u64 r15, r14, r13, r12, rbp, rbx, r11, arg3, arg5, arg4;
    i64 result;
    u64 rcx, arg2, arg1, arg0;
    i64 number;
    u64 ip, rest[10];
} registers;

INLINE i64 system_call(i64 number, i64 a, i64 b, i64 c, i64 d, i64 e, i64 f) {
    i64 result;
    register i64 r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
    __asm__ volatile("syscall" : "=a"(result) : "a"(number), "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9) : "rcx", "r11", "memory");
    return result;
}

INLINE i64 read_registers(int id, struct stop *stop, registers *r) { return (void)stop, CALL(ptrace, PTRACE_GETREGS, id, 0, r); }

INLINE void write_registers(int id, const struct stop *stop, const registers *r) { (void)stop, CALL(ptrace, PTRACE_SETREGS, id, 0, r); }

INLINE struct code encode_jump(const char *function, const char *target) {
    enum { JMP = 0xe9, LENGTH = 5 };
    return (struct code){JMP | (u64)(target - (function + LENGTH)) << 8, LENGTH};
}

INLINE u64 instruction_address(const registers *r) { return r->ip; }

/* rdtsc is 0f 31. rdtscp is 0f 01 f9, and also returns the number of the CPU. */
INLINE int emulate_cycle_read(registers *r, const unsigned char *code, u64 cycles) {
    int length = code[0] != 0x0f ? 0 : code[1] == 0x31 ? 2 : code[1] == 0x01 && code[2] == 0xf9 ? 3 : 0;
    if (length) r->result = cycles & 0xffffffff, r->arg2 = cycles >> 32, r->ip += length;
    if (length == 3) r->rcx = 0;
    return length;
}

INLINE void repeat_call(registers *r) { r->result = r->number, r->ip -= 2; }
