/*
 * The log of the regular files that the program executes or opens read-only, by which the harness can tell one build from another.
 *
 * Each line is an absolute path without links, as the program sees it. A file is listed again each time. All nodes append to one log.
 */
#include "timekeeper.h"

enum { MAX_PATH_BYTES = 4096 };

static const char *log_path;
static int log_file;

void name_file_log(const char *path) { log_path = path; }

int logs_files(void) { return *log_path; }

/* An incomplete log would make two builds look the same. */
void open_file_log(void) {
    enum { WRITE_ONLY = 1, APPEND = 02000 };
    if (logs_files() && (log_file = CALL(openat, AT_FDCWD, log_path, WRITE_ONLY | APPEND | O_CREAT, 0644)) < 0)
        FAIL("the log of files cannot be opened");
}

static void log_descriptor(int id, int file) {
    char link[64], path[MAX_PATH_BYTES];
    struct stat status;
    if (file < 0 || !stat_regular_file(id, file, &status)) return;
    link_of(link, id, file);
    i64 length = CALL(readlinkat, AT_FDCWD, link, path, sizeof path - 1);
    if (length > 0) path[length] = '\n', CALL(write, log_file, path, length + 1);
}

void log_opened_file(struct thread *t, registers *r) { log_descriptor(t->id, r->result); }

/* Logs the file that an exec names. If that is a script, the kernel maps only its interpreter. */
void begin_exec(struct thread *t, registers *r) {
    enum { O_PATH = 010000000 };
    char name[PATH_BYTES], whole[64 + PATH_BYTES];
    int directory = r->number == __NR_execve ? AT_FDCWD : (int)r->arg0;
    if (!read_name(t->id, r->number == __NR_execve ? r->arg0 : r->arg1, name)) return;
    if (!*name) return log_descriptor(t->id, directory);
    path_in_proc(whole, t->id, directory, name);
    int file = CALL(openat, AT_FDCWD, whole, O_PATH);
    log_descriptor(CALL(getpid), file), CALL(close, file);
}

/* Logs what the kernel has mapped for an exec: the program, and its dynamic loader. The first segment of each is at offset 0. */
void log_mapped_files(int id) {
    static char maps[16384];
    i64 length = logs_files() ? read_proc("/proc/#/maps", id, maps, sizeof maps) : 0;
    char *path = 0;
    for (i64 n = 0, is_first = 0; n < length; n++) {
        if (!path && starts_with(maps + n, "p 00000000 ")) is_first = 1;
        if (!path && maps[n] == '/') path = maps + n;
        if (maps[n] != '\n') continue;
        if (path && is_first) CALL(write, log_file, path, maps + n + 1 - path);
        path = 0, is_first = 0;
    }
}
