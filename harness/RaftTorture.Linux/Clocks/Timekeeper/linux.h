/* System calls without a C library. A result below zero is an error number. */
#pragma once
#include <asm/stat.h>
#include <asm/unistd.h>
#include <elf.h>
#include <errno.h>
#include <linux/aio_abi.h>
#include <linux/ptrace.h>

/* Older headers lack these. */
#ifndef __NR_futex_waitv
#define __NR_futex_waitv 449
#endif
#ifndef __NR_futex_wait
#define __NR_futex_wait 455
#endif

typedef long i64;
typedef unsigned long u64;

#define SECOND_NS 1000000000L
#define MS_NS 1000000L
#define NEVER 0x7fffffffffffffffL
#define COUNT(array) ((int)(sizeof(array) / sizeof *(array)))
#define INLINE static inline __attribute__((always_inline))

enum { STDOUT = 1, STDERR = 2, AT_FDCWD = -100, F_GETFL = 3 };
enum { FILE_TYPE = 0170000, REGULAR_FILE = 0100000, CHARACTER_DEVICE = 0020000 };
enum { SIGTRAP = 5, SIGKILL = 9, SIGSEGV = 11, SIGALRM = 14, SIGCHLD = 17 };
enum { REALTIME = 0, MONOTONIC = 1, MONOTONIC_RAW = 4, REALTIME_COARSE = 5, MONOTONIC_COARSE = 6, BOOTTIME = 7 };
enum { REALTIME_ALARM = 8, BOOTTIME_ALARM = 9, TAI = 11 };
enum { SOL_SOCKET = 1, SO_RCVTIMEO = 20, SO_SNDTIMEO = 21, SO_DOMAIN = 39, SO_RCVTIMEO_NEW = 66, SO_SNDTIMEO_NEW = 67 };

/* Results that only a tracer sees. After ERESTARTNOHAND the call fails with EINTR if a handler runs, and otherwise begins again. */
enum { ERESTARTSYS = 512, ERESTARTNOHAND = 514, ERESTART_RESTARTBLOCK = 516 };

enum { CANNOT_RUN = 126, NO_CALL = -1 };

#define CALL6(name, a, b, c, d, e, f, ...) system_call(__NR_##name, (i64)(a), (i64)(b), (i64)(c), (i64)(d), (i64)(e), (i64)(f))
#define CALL(...) CALL6(__VA_ARGS__, 0, 0, 0, 0, 0, 0)
#define FAIL(why) (CALL(write, 2, "timekeeper: " why "\n", sizeof why + 12), CALL(exit, CANNOT_RUN))

/* Where a thread has stopped. */
struct stop {
    enum { CALL_ENTRY, CALL_EXIT, SIGNAL_STOP } kind; /* SIGNAL_STOP also stands for the other events of ptrace */
    u64 arguments[6];                                 /* of its last call, where the registers do not keep them */
};

struct code { u64 bytes, length; };
struct poll_file { int file; short wanted, seen; };

/*
 * The header of an architecture defines:
 *
 * ARCHITECTURE_NAME, AUDIT_ARCHITECTURE   its names for people and for seccomp
 * VDSO_PREFIX                             how the names of the vDSO's functions begin
 * START_CODE                              the entry point, which calls begin with the stack pointer
 * RELATIVE_ADDRESS                        the address of data that are copied together with the code
 * SIGNAL_STOP_SHOWS_CALL                  whether an interrupted call can still be read and restarted when its thread stops for the signal
 * registers                               a system call: number, arg0 to arg5, and result
 * system_call                             makes one
 * read_registers, write_registers         access that of a stopped thread
 * encode_jump                             the code that makes a function of the vDSO jump to a target
 * CAN_SEED                                whether it has the seeded scheduler, which alone needs the following
 * instruction_address                     where a thread has stopped
 * emulate_cycle_read                      performs the instruction if it reads the cycle counter, and returns whether it does
 * repeat_call                             changes the registers of a call's entry, so that at an exit they make that call again
 */
#ifdef __aarch64__
#include "arm64.h"
#else
#include "x86-64.h"
#endif
