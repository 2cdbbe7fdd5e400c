/*
 * Writes to the memory of a process as its tracer: writer PID ADDRESS BYTES, all in hexadecimal. Standard input is /proc/PID/mem, open for
 * writing. The exit code is 0 or an error number.
 *
 * The process need not stop, and the kernel detaches it when this program ends. A .NET process cannot attach to its own child, because
 * it would take a ptrace stop for an exit. build.sh compiles this file.
 */
#include "../Timekeeper/linux.h"

static int digit(char c) { return c <= '9' ? c - '0' : c - 'a' + 10; }

static i64 parse(const char *digits) {
    u64 number = 0;
    while (*digits) number = number << 4 | digit(*digits++);
    return number;
}

__attribute__((used)) void begin(char **stack) {
    if ((i64)stack[0] != 4) CALL(exit, EINVAL);
    char *bytes = stack[4];
    i64 count = 0;
    for (; bytes[2 * count]; count++) bytes[count] = digit(bytes[2 * count]) << 4 | digit(bytes[2 * count + 1]);
    i64 result = CALL(ptrace, PTRACE_SEIZE, parse(stack[2])) ?: CALL(pwrite64, 0, bytes, count, parse(stack[3]));
    CALL(exit, result == count ? 0 : result < 0 ? -result : ESRCH);
}

__asm__(".globl _start\n_start:\n" START_CODE);
