/*
 * Starts a program in a container: runtime FILE
 *
 * FILE has the steps, which ContainerSetup.cs writes: five words each, and a zero byte after every word. They run in new namespaces for
 * mounts, processes, IPC, host names and control groups. Their process stays as process 1, and ends with the exit code of the program.
 * The program itself is not process 1, because the kernel does not let a crash end that one while it is traced.
 *
 * It uses no C library, so it needs no file of the machine or of the image. build.sh compiles it.
 */
#include <asm/errno.h>
#include <asm/signal.h>
#include <asm/statfs.h>
#include <asm/unistd.h>
#include <linux/audit.h>
#include <linux/capability.h>
#include <linux/fcntl.h>
#include <linux/filter.h>
#include <linux/mman.h>
#include <linux/mount.h>
#include <linux/prctl.h>
#include <linux/sched.h>
#include <linux/seccomp.h>

#define COUNT(array) ((int)(sizeof(array) / sizeof *(array)))
#define CALL6(name, a, b, c, d, e, f, ...) system_call(__NR_##name, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f))
#define CALL(...) CALL6(__VA_ARGS__, 0, 0, 0, 0, 0, 0)

/* Runs a system call that must succeed. */
#define MUST(...) check(CALL(__VA_ARGS__))

enum { CANNOT_RUN = 126, NOT_FOUND = 127, MAX_STEPS = 16384, MNT_DETACH = 2 };
enum { NAMESPACES = CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWIPC | CLONE_NEWUTS | CLONE_NEWCGROUP };

static struct step {
    char *name, *subject, *words[3];
    int tree; /* of a mount: the open file of what is mounted */
} steps[MAX_STEPS], *step, *end = steps;

#define EACH_STEP for (step = steps; step < end; step++)

/* --- The processor --- */

#ifdef __x86_64__
enum { OWN_ARCHITECTURE = AUDIT_ARCH_X86_64 };

static long system_call(long number, long a, long b, long c, long d, long e, long f) {
    register long r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
    __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9) : "rcx", "r11", "memory");
    return number;
}

__asm__(".globl _start\n_start:\n    mov %rsp, %rdi\n    and $-16, %rsp\n    call begin\n");
#else
enum { OWN_ARCHITECTURE = AUDIT_ARCH_AARCH64 };

static long system_call(long number, long a, long b, long c, long d, long e, long f) {
    register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b, x2 __asm__("x2") = c;
    register long x3 __asm__("x3") = d, x4 __asm__("x4") = e, x5 __asm__("x5") = f;
    __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "memory");
    return x0;
}

__asm__(".globl _start\n_start:\n    mov x0, sp\n    bl begin\n");
#endif

/* --- Words and errors --- */

static long length(const char *text) {
    long n = 0;
    while (text[n]) n++;
    return n;
}

static unsigned long number(const char *digits) {
    unsigned long value = 0;
    while (*digits) value = 10 * value + *digits++ - '0';
    return value;
}

static int equal(const char *a, const char *b) {
    while (*a && *a == *b) a++, b++;
    return *a == *b;
}

static int is(const char *name) { return equal(step->name, name); }

static void print(const char *text) { CALL(write, 2, text, length(text)); }

static void print_failed_step(void) {
    print("the container cannot start: "), print(step->name), print(" "), print(step->subject), print(": ");
}

static void fail(long error) {
    char digits[] = {'0' + error / 100, '0' + error / 10 % 10, '0' + error % 10, 0};
    print_failed_step();
    if (error == ENOENT) print("No such file or directory");
    else if (error == EACCES) print("Permission denied");
    else if (error == EPERM) print("Operation not permitted");
    else if (error == EROFS) print("Read-only file system");
    else print("errno "), print(digits + (error < 100) + (error < 10));
    print("\n");
    CALL(exit, error == ENOENT && is("run") ? NOT_FOUND : CANNOT_RUN);
}

static long check(long result) {
    if (result < 0) fail(-result);
    return result;
}

static void read_steps(char *path) {
    enum { FROM_END = 2 };
    static struct step reading = {.name = "read"};
    step = &reading, reading.subject = path;
    long file = MUST(openat, AT_FDCWD, path, O_RDONLY), bytes = MUST(lseek, file, 0, FROM_END);
    char *text = (char *)MUST(mmap, 0, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE, file, 0);
    for (char *at = text; at < text + bytes; end++) {
        if (end == steps + MAX_STEPS) fail(E2BIG);
        end->name = at, at += length(at) + 1;
        end->subject = at, at += length(at) + 1;
        for (int n = 0; n < COUNT(end->words); n++) end->words[n] = at, at += length(at) + 1;
    }
}

/* --- Files --- */

static int is_directory(int base, const char *path) {
    long file = CALL(openat, base, path, O_PATH | O_DIRECTORY);
    CALL(close, file);
    return file >= 0;
}

/* An error shows when the path is used. */
static void create(char *path, int as_directory) {
    for (char *at = path + 1; *at; at++)
        if (*at == '/') *at = 0, CALL(mkdirat, AT_FDCWD, path, 0755), *at = '/';
    if (as_directory) CALL(mkdirat, AT_FDCWD, path, 0755);
    else if (CALL(faccessat, AT_FDCWD, path, 0)) CALL(close, MUST(openat, AT_FDCWD, path, O_CREAT, 0644));
}

/* Keeps the flags that the mount has, because a user namespace may not clear them. */
static void add_flags(const char *path, long flags) {
    struct statfs now;
    MUST(statfs, path, &now);
    MUST(mount, 0, path, 0, MS_REMOUNT | MS_BIND | flags | (now.f_flags & (MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC)));
}

static void bind_to_itself(const char *path, long flags) { MUST(mount, path, path, 0, MS_BIND | MS_REC), add_flags(path, flags); }

/*
 * Opens all that will be mounted, and leaves the machine's files for good. Only then are paths of the container used, so that no symbolic
 * link can lead out of it.
 */
static void enter_root(void) {
    const char *root = steps->subject;
    step = steps, MUST(mount, 0, "/", 0, MS_REC | MS_SLAVE);
    EACH_STEP {
        if (is("mount")) MUST(mount, step->words[1], root, step->words[1], number(step->words[0]), step->words[2]);
        if (is("mount") || is("bind")) step->tree = MUST(open_tree, AT_FDCWD, is("bind") ? step->words[1] : root, OPEN_TREE_CLONE);
    }
    step = steps, MUST(mount, "overlay", root, "overlay", MS_NODEV, step->words[0]);
    MUST(chdir, root), MUST(pivot_root, ".", "."), MUST(umount2, ".", MNT_DETACH), MUST(chdir, "/");
}

/*
 * Refuses a mount point that exists and is not a directory itself, as runc does for proc and sysfs. With a link, the image would choose
 * where they are mounted, and the steps that protect and hide their files could miss them.
 */
static void require_ordinary_directory(const char *path) {
    long file = CALL(openat, AT_FDCWD, path, O_PATH | O_DIRECTORY | O_NOFOLLOW);
    if (file == -ENOTDIR) {
        print_failed_step(), print("the image has a link or a file there, not an ordinary directory\n");
        CALL(exit, CANNOT_RUN);
    }
    if (file != -ENOENT) CALL(close, check(file));
}

static void attach(char *path, long flags) {
    create(path, is_directory(step->tree, "."));
    MUST(move_mount, step->tree, "", AT_FDCWD, path, MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_SYMLINKS);
    CALL(close, step->tree);
    add_flags(path, flags);
}

static void hide(const char *path) {
    if (is_directory(AT_FDCWD, path)) MUST(mount, "tmpfs", path, "tmpfs", MS_RDONLY);
    else MUST(mount, "/dev/null", path, 0, MS_BIND);
}

static void write_file(const char *path, const char *text) {
    long file = MUST(openat, AT_FDCWD, path, O_WRONLY);
    MUST(write, file, text, length(text));
    CALL(close, file);
}

/* --- Rights --- */

/* What Docker's default profile refuses to a container with the default capabilities. The kernel refuses the rest by itself. */
static const short refused_calls[] = {
    __NR_acct, __NR_add_key, __NR_bpf, __NR_clock_settime, __NR_delete_module, __NR_fanotify_init, __NR_finit_module, __NR_fsconfig,
    __NR_fsmount, __NR_fsopen, __NR_fspick, __NR_get_mempolicy, __NR_init_module, __NR_io_uring_enter, __NR_io_uring_register,
    __NR_kcmp, __NR_kexec_file_load, __NR_kexec_load, __NR_keyctl, __NR_lookup_dcookie, __NR_mbind,
    __NR_migrate_pages, __NR_mount, __NR_mount_setattr, __NR_move_mount, __NR_move_pages, __NR_open_by_handle_at, __NR_open_tree,
    __NR_perf_event_open, __NR_pidfd_getfd, __NR_pivot_root, __NR_process_madvise, __NR_quotactl, __NR_quotactl_fd, __NR_reboot,
    __NR_request_key, __NR_set_mempolicy, __NR_set_mempolicy_home_node, __NR_setdomainname, __NR_sethostname, __NR_setns,
    __NR_settimeofday, __NR_swapoff, __NR_swapon, __NR_syslog, __NR_umount2, __NR_unshare, __NR_userfaultfd, __NR_vhangup, __NR_vmsplice,
#ifdef __x86_64__
    __NR__sysctl, __NR_ioperm, __NR_iopl, __NR_sysfs, __NR_uselib, __NR_ustat,
#endif
};

static struct sock_filter filter[256];
static int filter_length;

static void emit(int code, unsigned value, int then, int otherwise) {
    filter[filter_length++] = (struct sock_filter){code, then, otherwise, value};
}

static void decide_if(int test, unsigned value, unsigned decision) { emit(BPF_JMP | test, value, 0, 1), emit(BPF_RET, decision, 0, 0); }

static void install_filter(void) {
    enum { LOAD = BPF_LD | BPF_W | BPF_ABS, NUMBER = 0, ARCHITECTURE = 4, FIRST_ARGUMENT = 16 };
    enum { ALLOW = SECCOMP_RET_ALLOW, REFUSE = SECCOMP_RET_ERRNO | EPERM, UNKNOWN = SECCOMP_RET_ERRNO | ENOSYS };
    enum { FUTEX_REQUEUE = 456, AF_ALG = 38, AF_VSOCK = 40 };
    static const unsigned personalities[] = {0, 8, 0x20000, 0x20008, 0xffffffff};

    emit(LOAD, ARCHITECTURE, 0, 0), emit(BPF_JMP | BPF_JEQ, OWN_ARCHITECTURE, 1, 0), emit(BPF_RET, UNKNOWN, 0, 0);
    emit(LOAD, NUMBER, 0, 0);
    decide_if(BPF_JGT, FUTEX_REQUEUE, UNKNOWN); /* Calls that are newer than the list. */
    decide_if(BPF_JEQ, __NR_clone3, UNKNOWN);   /* A filter cannot read its flags. Programs fall back to clone. */
    decide_if(BPF_JEQ, __NR_io_uring_setup, SECCOMP_RET_TRACE); /* The tracer refuses and counts it. Without one, it is unknown. */
    for (int n = 0; n < COUNT(refused_calls); n++) decide_if(BPF_JEQ, refused_calls[n], REFUSE);

    emit(BPF_JMP | BPF_JEQ, __NR_clone, 0, 4), emit(LOAD, FIRST_ARGUMENT, 0, 0);
    decide_if(BPF_JSET, NAMESPACES | CLONE_NEWNET | CLONE_NEWUSER, REFUSE), emit(BPF_RET, ALLOW, 0, 0);
    emit(BPF_JMP | BPF_JEQ, __NR_socket, 0, 6), emit(LOAD, FIRST_ARGUMENT, 0, 0);
    decide_if(BPF_JEQ, AF_ALG, REFUSE), decide_if(BPF_JEQ, AF_VSOCK, REFUSE), emit(BPF_RET, ALLOW, 0, 0);
    emit(BPF_JMP | BPF_JEQ, __NR_personality, 1, 0), emit(BPF_RET, ALLOW, 0, 0), emit(LOAD, FIRST_ARGUMENT, 0, 0);
    for (int n = 0; n < COUNT(personalities); n++) decide_if(BPF_JEQ, personalities[n], ALLOW);
    emit(BPF_RET, REFUSE, 0, 0);

    struct sock_fprog all = {filter_length, filter};
    MUST(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &all);
}

static void add_group(unsigned group) {
    static unsigned groups[MAX_STEPS];
    static int count;
    groups[count++] = group;
    MUST(setgroups, count, groups);
}

/* Root has the capabilities at once. Another user gets them only from a program that is setuid or has file capabilities. */
static void become(unsigned user, unsigned group, unsigned long capabilities) {
    struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
    struct __user_cap_data_struct halves[2];
    for (int n = 0; CALL(prctl, PR_CAPBSET_READ, n) >= 0; n++)
        if (!(capabilities >> n & 1)) MUST(prctl, PR_CAPBSET_DROP, n);
    CALL(fchown, 1, user, -1), CALL(fchown, 2, user, -1); /* Or it could not open /dev/stdout. */
    MUST(setgid, group), MUST(setuid, user), MUST(capget, &header, halves);
    for (int n = 0; n < 2; n++) {
        halves[n].effective = halves[n].permitted &= user ? 0 : capabilities >> 32 * n;
        halves[n].inheritable = 0;
    }
    MUST(capset, &header, halves);
}

/* --- Processes --- */

/* Reaps all children, and ends with this one. */
static void follow(long child) {
    int status;
    while (MUST(wait4, -1, &status, 0) != child) continue;
    CALL(exit, status & 127 ? 128 + (status & 127) : status >> 8 & 255);
}

/* Tries the paths of the program in order. Process 1 has the rights of the program, which must not read or change its memory. */
static void run(char **paths, char **arguments, char **environment) {
    MUST(prctl, PR_SET_DUMPABLE, 0), MUST(prctl, PR_SET_PDEATHSIG, SIGKILL);
    long child = MUST(clone, SIGCHLD), error = ENOENT;
    if (child) follow(child);
    for (; *paths; paths++) {
        long result = CALL(execve, *paths, arguments, environment);
        if (result != -ENOENT && result != -ENOTDIR) error = -result;
    }
    fail(error);
}

static void perform(char *subject, char **words) {
    static char *paths[MAX_STEPS], *arguments[MAX_STEPS], *environment[MAX_STEPS];
    static int path_count, argument_count, variable_count;
    if (is("mount") && (equal(words[1], "proc") || equal(words[1], "sysfs"))) require_ordinary_directory(subject);
    if (is("mount") || is("bind")) attach(subject, number(words[0]));
    if (is("rebind")) bind_to_itself(subject, 0);
    if (is("protect") && !CALL(faccessat, AT_FDCWD, subject, 0)) bind_to_itself(subject, MS_RDONLY);
    if (is("hide") && !CALL(faccessat, AT_FDCWD, subject, 0)) hide(subject);
    if (is("read-only")) add_flags(subject, MS_RDONLY);
    if (is("link")) MUST(symlinkat, words[0], AT_FDCWD, subject);
    if (is("write")) write_file(subject, words[0]);
    if (is("directory")) create(subject, 1), MUST(chdir, subject);
    if (is("hostname")) MUST(sethostname, subject, length(subject)), MUST(setdomainname, words[0], length(words[0]));
    if (is("user-namespace")) MUST(unshare, CLONE_NEWUSER);
    if (is("filter")) install_filter();
    if (is("no-new-privileges")) MUST(prctl, PR_SET_NO_NEW_PRIVS, 1);
    if (is("group")) add_group(number(subject));
    if (is("user")) become(number(subject), number(words[0]), number(words[1]));
    if (is("path")) paths[path_count++] = subject;
    if (is("argument")) arguments[argument_count++] = subject;
    if (is("variable")) environment[variable_count++] = subject;
    if (is("run")) run(paths, arguments, environment);
}

__attribute__((used)) void begin(char **stack) {
    enum { MAX_INHERITED_FILE = 1024 };
    read_steps(stack[2]);
    if (CALL(close_range, 3, ~0U))
        for (int file = 3; file < MAX_INHERITED_FILE; file++) CALL(close, file);
    step = steps;
    long child = MUST(clone, NAMESPACES | SIGCHLD);
    if (child) follow(child);
    CALL(prctl, PR_SET_PDEATHSIG, SIGKILL), CALL(umask, 022);
    enter_root();
    EACH_STEP perform(step->subject, step->words);
}
