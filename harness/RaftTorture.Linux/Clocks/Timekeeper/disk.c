/*
 * Disk calls: they wait until the harness lets them go on, or fail.
 *
 * A filter cannot tell a file from a socket, so each write stops here.
 */
#include "timekeeper.h"

enum { O_WRONLY = 1, O_TRUNC = 01000, O_APPEND = 02000, O_DSYNC = 010000, O_PATH = 010000000, MS_SYNC = 4, SEEK_CURRENT = 1 };
enum { SYNC_FLAGS = RWF_DSYNC | RWF_SYNC, PAGE_BYTES = 4096 };

const struct named_call disk_calls[] = {
    {__NR_fsync, "fsync"}, {__NR_fdatasync, "fdatasync"}, {__NR_msync, "msync"}, {__NR_sync, "sync"}, {__NR_syncfs, "sync"},
    {__NR_sync_file_range, "sync_file_range"}, {__NR_io_submit, "io_submit"},
    {__NR_rename, "rename"}, {__NR_renameat, "rename"}, {__NR_renameat2, "rename"}, {__NR_unlink, "unlink"}, {__NR_unlinkat, "unlink"},
    {__NR_write, "write"}, {__NR_pwrite64, "write"}, {__NR_writev, "write"}, {__NR_pwritev, "write"}, {__NR_pwritev2, "write"},
    {__NR_copy_file_range, "write"}, {__NR_splice, "write"}, {__NR_sendfile, "write"},
    {__NR_open, "open"}, {__NR_openat, "open"}, {__NR_openat2, "open"}, {__NR_creat, "open"},
    {__NR_mkdir, "mkdir"}, {__NR_mkdirat, "mkdir"}, {__NR_fallocate, "fallocate"}, {__NR_ftruncate, "ftruncate"},
};
const int disk_call_count = COUNT(disk_calls);

static enum disk_hold disk_hold;
static enum disk_fault disk_fault;
static struct disk_report report;
static const char *data;
static int has_written, has_refused_submission;

/* --- What a call does, and to which file --- */

/* Returns the end of the path, after which the name of a file still fits. */
static char *read_link(const char *link, char *path) {
    enum { NAME_BYTES = 257 };
    i64 length = CALL(readlinkat, AT_FDCWD, link, path, PATH_BYTES - NAME_BYTES - 1);
    return append(path + (length > 0 ? length : 0), "");
}

void find_open_path(const struct thread *t, int file, char *path) {
    char link[64];
    link_of(link, t->id, file), read_link(link, path);
}

/* Finds the path of a name in the program's memory, without links in its directory. Returns whether there is such a file. */
static int find_named_path(const struct thread *t, int directory, i64 address, char *path) {
    char name[PATH_BYTES], whole[64 + PATH_BYTES], link[64];
    if (!read_name(t->id, address, name)) return 0;
    char *end = path_in_proc(whole, t->id, directory, name), *last = end - 1;
    int exists = !CALL(faccessat, AT_FDCWD, whole, 0);
    while (*--last != '/') continue;
    *last++ = 0;
    int parent = CALL(openat, AT_FDCWD, whole, O_PATH);
    if (parent >= 0 && end - last <= 256) expand_proc(link, "/proc/self/fd/#", parent), append(append(read_link(link, path), "/"), last);
    CALL(close, parent);
    return exists;
}

/* Returns a path relative to the data directory, or null if it is not in there. The trace is evidence for the harness, and no data. */
const char *name_in_data(const char *path) {
    const char *rest = data;
    while (*rest && *path == *rest) path++, rest++;
    if (!*data || *rest || starts_with(path, "/trace.ndjson")) return 0;
    return *path == '/' ? path + 1 : *path ? 0 : ".";
}

static int is_data(const char *path) {
    const char *name = name_in_data(path);
    return name && (name[0] != '.' || name[1]);
}

struct open_file { i64 is_regular, flags, position, length; };

static struct open_file inspect(const struct thread *t, int file) {
    struct stat status;
    if (!stat_regular_file(t->id, file, &status)) return (struct open_file){0};
    int copy = borrow_file(t->process, file);
    struct open_file found = {copy >= 0, CALL(fcntl, copy, F_GETFL), CALL(lseek, copy, 0, SEEK_CURRENT), status.st_size};
    CALL(close, copy);
    return found;
}

/* Returns -1 unless the call is an open that has flags. Those of openat2 are in memory, where the filter cannot see them. */
static i64 open_flags(const struct thread *t, const registers *r) {
    i64 flags;
    if (r->number == __NR_openat2) return read_memory(t->id, r->arg2, &flags, sizeof flags) ? -1 : flags;
    return r->number == __NR_open ? (unsigned)r->arg1 : r->number == __NR_openat ? (unsigned)r->arg2 : -1L;
}

/* copy_file_range and splice have the same arguments: the source and its offset, the target and its offset, and the number of bytes. */
static int is_splice(const registers *r) { return r->number == __NR_copy_file_range || r->number == __NR_splice; }

static int is_copy(const registers *r) { return is_splice(r) || r->number == __NR_sendfile; }

static int is_vector(const registers *r) { return r->number == __NR_writev || r->number == __NR_pwritev || r->number == __NR_pwritev2; }

static int written_file(const registers *r) { return is_splice(r) ? r->arg2 : r->arg0; }

/* The argument of a write that has its number of bytes, or of buffers. */
static u64 *write_count(registers *r) { return argument(r, is_splice(r) ? 4 : r->number == __NR_sendfile ? 3 : 2); }

/* A copy points to its offset, or has null for the position of the file. */
static i64 copy_offset(const struct thread *t, i64 address, i64 position) {
    i64 offset;
    return address && !read_memory(t->id, address, &offset, sizeof offset) ? offset : position;
}

/* A copy often asks for far more than its source has. An empty pipe does not tell what it will have. */
static i64 copied_bytes(const struct thread *t, registers r) {
    enum { FIONREAD = 0x541b };
    int file = is_splice(&r) ? r.arg0 : r.arg1, in_pipe = 0;
    i64 asked = *write_count(&r) > NEVER ? NEVER : *write_count(&r);
    struct open_file source = inspect(t, file);
    if (source.is_regular) {
        i64 left = source.length - copy_offset(t, is_splice(&r) ? r.arg1 : r.arg2, source.position);
        return left > 0 ? earlier(asked, left) : 0;
    }
    int copy = borrow_file(t->process, file);
    CALL(ioctl, copy, FIONREAD, &in_pipe), CALL(close, copy);
    return in_pipe ? earlier(asked, in_pipe) : asked;
}

static int write_flags(const registers *r) { return r->number == __NR_pwritev2 ? r->arg5 : 0; }

/* O_SYNC has the bit of O_DSYNC too. */
static enum disk_kind classify_write(const struct thread *t, int file, int flags, char *path) {
    struct open_file open = inspect(t, file);
    if (!open.is_regular) return NO_DISK_CALL;
    find_open_path(t, file, path);
    if (!name_in_data(path)) note_written_file(t, file);
    return open.flags & O_DSYNC || flags & SYNC_FLAGS ? SYNC_WRITE : is_data(path) ? WRITE : NO_DISK_CALL;
}

static enum disk_kind classify_copy(const struct thread *t, const registers *r, char *path) {
    enum disk_kind kind = classify_write(t, written_file(r), 0, path);
    return kind && copied_bytes(t, *r) ? kind : NO_DISK_CALL;
}

static enum disk_kind classify_submission(const struct thread *t, const registers *r, char *path) {
    struct iocb block;
    for (i64 n = 0, address; n < (i64)r->arg1; n++) {
        if (read_memory(t->id, r->arg2 + 8 * n, &address, 8) || read_memory(t->id, address, &block, sizeof block)) break;
        int command = block.aio_lio_opcode;
        if (command == IOCB_CMD_FSYNC || command == IOCB_CMD_FDSYNC) return find_open_path(t, block.aio_fildes, path), ASYNC_FLUSH;
        if (command != IOCB_CMD_PWRITE && command != IOCB_CMD_PWRITEV) continue;
        if (classify_write(t, block.aio_fildes, block.aio_rw_flags, path) == SYNC_WRITE) return ASYNC_FLUSH;
    }
    return NO_DISK_CALL;
}

static enum disk_kind classify(const struct thread *t, const registers *r, char *path) {
    enum { KEEP_SIZE = 1 };
    *path = 0;
    switch (r->number) {
    case __NR_sync: case __NR_syncfs:
        return FLUSH;
    case __NR_msync:
        return r->arg2 & MS_SYNC ? FLUSH : WRITEBACK;
    case __NR_fsync: case __NR_fdatasync:
        return find_open_path(t, r->arg0, path), FLUSH;
    case __NR_sync_file_range:
        return find_open_path(t, r->arg0, path), WRITEBACK;
    case __NR_rename: case __NR_unlink:
        return find_named_path(t, AT_FDCWD, r->arg0, path), NAME;
    case __NR_renameat: case __NR_renameat2: case __NR_unlinkat:
        return find_named_path(t, r->arg0, r->arg1, path), NAME;
    case __NR_open: case __NR_creat: case __NR_mkdir:
        return find_named_path(t, AT_FDCWD, r->arg0, path) ? NO_DISK_CALL : ALLOCATION;
    case __NR_openat: case __NR_openat2: case __NR_mkdirat:
        return find_named_path(t, r->arg0, r->arg1, path) ? NO_DISK_CALL : ALLOCATION;
    case __NR_fallocate:
        return find_open_path(t, r->arg0, path), (int)r->arg1 & ~KEEP_SIZE ? NO_DISK_CALL : ALLOCATION;
    case __NR_ftruncate: /* It is only logged. */
        return find_open_path(t, r->arg0, path), NO_DISK_CALL;
    case __NR_io_submit:
        return classify_submission(t, r, path);
    case __NR_copy_file_range: case __NR_splice: case __NR_sendfile:
        return classify_copy(t, r, path);
    default:
        return r->arg2 ? classify_write(t, r->arg0, write_flags(r), path) : NO_DISK_CALL;
    }
}

static void describe(const struct thread *t, const registers *r, struct disk_call *call) {
    call->kind = classify(t, r, call->path);
    call->thread = t->id, call->address = r->arg0, call->follows_write = has_written;
    for (int n = 0; n < disk_call_count; n++)
        if (disk_calls[n].number == r->number) append(call->name, disk_calls[n].name);
}

/* --- The log --- */

/* Returns whether the file of a rename or an unlink exists, and finds the new name of a rename. */
static int find_new_name(const struct thread *t, const registers *r, char *path) {
    int has_directories = r->number != __NR_rename && r->number != __NR_unlink;
    int exists = find_named_path(t, has_directories ? (int)r->arg0 : AT_FDCWD, has_directories ? r->arg1 : r->arg0, path);
    *path = 0;
    if (r->number == __NR_rename) find_named_path(t, AT_FDCWD, r->arg1, path);
    if (r->number == __NR_renameat || r->number == __NR_renameat2) find_named_path(t, r->arg2, r->arg3, path);
    return exists;
}

static int truncates(const struct thread *t, const registers *r) {
    i64 flags = open_flags(t, r);
    return r->number == __NR_ftruncate || r->number == __NR_creat || (flags >= 0 && flags & O_TRUNC);
}

static i64 vector_bytes(const struct thread *t, i64 address, u64 count) {
    enum { MAX_BUFFERS = 1024 };
    i64 bytes = 0, length;
    for (u64 n = 0; n < count && n < MAX_BUFFERS && !read_memory(t->id, address + 16 * n + 8, &length, 8); n++) bytes += length;
    return bytes;
}

/* Returns -1 unless the first request of an io_submit is a write. */
static i64 submitted_bytes(const struct thread *t, const registers *r) {
    struct iocb block;
    i64 address;
    if (read_memory(t->id, r->arg2, &address, 8) || read_memory(t->id, address, &block, sizeof block)) return -1;
    if (block.aio_lio_opcode == IOCB_CMD_PWRITEV) return vector_bytes(t, block.aio_buf, block.aio_nbytes);
    return block.aio_lio_opcode == IOCB_CMD_PWRITE ? (i64)block.aio_nbytes : -1;
}

static void add_to_log(const struct thread *t, const registers *r, const struct disk_call *call, const char *fault) {
    char renamed[PATH_BYTES];
    const char *file = call->kind == FLUSH && !*call->path ? "" : name_in_data(call->path);
    *renamed = 0;
    if (!logs_calls() || !file || !(call->kind || truncates(t, r)) || (call->kind == NAME && !find_new_name(t, r, renamed))) return;
    i64 bytes = r->number == __NR_write || r->number == __NR_pwrite64 ? (i64)r->arg2
        : is_vector(r) ? vector_bytes(t, r->arg1, r->arg2)
        : r->number == __NR_io_submit ? submitted_bytes(t, r)
        : is_copy(r) ? copied_bytes(t, *r)
        : r->number == __NR_ftruncate ? (i64)r->arg1 : call->kind ? -1 : 0;
    const char *name = !call->kind ? "truncate" : call->kind == SYNC_WRITE ? "sync-write" : call->name;
    log_call(name, bytes, fault, file, name_in_data(renamed) ?: renamed);
}

/* --- Faults --- */

static void end_short_write(struct thread *t, registers *r) {
    if (t->short_write.address) write_memory(t->id, t->short_write.address, &t->short_write.length, sizeof(i64));
    *write_count(r) = t->short_write.count;
    set_registers(t, r);
}

static i64 write_offset(const struct thread *t, const registers *r) {
    struct open_file open = inspect(t, written_file(r));
    if (open.flags & O_APPEND || write_flags(r) & RWF_APPEND) return open.length;
    if (is_copy(r)) return copy_offset(t, is_splice(r) ? r->arg3 : 0, open.position);
    return r->number == __NR_write || r->number == __NR_writev || (i64)r->arg3 < 0 ? open.position : (i64)r->arg3;
}

/*
 * Lets the kernel write up to the end of a page near the middle. Linux cuts a write nowhere else, and logs rely on that. Returns 0 if the
 * write lies within one page.
 */
static int shorten(struct thread *t, registers *r) {
    static struct { i64 base, length; } buffers[1024];
    i64 bytes = is_vector(r) ? 0 : is_copy(r) ? copied_bytes(t, *r) : (i64)r->arg2, offset = write_offset(t, r), last = 0;
    if (is_vector(r) && (r->arg2 > COUNT(buffers) || read_memory(t->id, r->arg1, buffers, r->arg2 * sizeof *buffers))) return 0;
    for (u64 n = 0; is_vector(r) && n < r->arg2; n++) bytes += buffers[n].length;
    i64 kept = PAGE_BYTES - offset % PAGE_BYTES;
    if (kept >= bytes) return 0;
    kept += (bytes - kept) / 2 / PAGE_BYTES * PAGE_BYTES;

    while (is_vector(r) && buffers[last].length < kept) kept -= buffers[last++].length;
    t->short_write.count = *write_count(r), t->short_write.length = buffers[last].length;
    t->short_write.address = is_vector(r) ? r->arg1 + last * sizeof *buffers + sizeof(i64) : 0;
    if (is_vector(r) && write_memory(t->id, t->short_write.address, &kept, sizeof kept)) return 0;
    *write_count(r) = is_vector(r) ? last + 1 : kept;
    set_registers(t, r);
    t->on_return = end_short_write;
    return 1;
}

/* The first write to a full disk gets the last free pages. Returns whether the fault has hit the call. */
static int apply_fault(struct thread *t, registers *r, const struct disk_call *call) {
    int is_write = call->kind == WRITE || call->kind == SYNC_WRITE;
    if (!disk_fault || !(is_write || call->kind == ALLOCATION) || !is_data(call->path)) return 0;
    if (is_write && (disk_fault == SHORT_WRITES || !report.failed.kind) && shorten(t, r)) return 1;
    if (disk_fault == FULL) skip_call(t, r, -ENOSPC);
    return disk_fault == FULL;
}

static int is_nonblocking_submission(const struct thread *t, const registers *r) {
    struct iocb block;
    i64 address;
    return !read_memory(t->id, r->arg2, &address, 8) && !read_memory(t->id, address, &block, sizeof block)
        && block.aio_rw_flags & RWF_NOWAIT;
}

static int is_fsync(const registers *r) { return r->number == __NR_fsync || r->number == __NR_fdatasync; }

static int reports_writeback_errors(const registers *r, enum disk_kind kind) {
    enum { WAIT_BEFORE = 1, WAIT_AFTER = 4 };
    return is_fsync(r) || kind == SYNC_WRITE || (r->number == __NR_sync_file_range && r->arg3 & (WAIT_BEFORE | WAIT_AFTER));
}

/* The call has stored its own data, and still fails for those that were lost before. */
static void end_flush(struct thread *t, registers *r) {
    if (r->result >= 0 && take_writeback_error(t, written_file(r))) r->result = -EIO, set_registers(t, r);
}

static void let_pass(struct thread *t, registers *r, const struct disk_call *call) {
    registers asked = *r;
    int is_refused = disk_hold == FLUSHES && call->kind == ASYNC_FLUSH && is_nonblocking_submission(t, r);
    if (is_refused) has_refused_submission = 1, skip_call(t, r, -EAGAIN);
    if (has_writeback_errors && reports_writeback_errors(r, call->kind)) t->on_return = end_flush;
    int is_hit = apply_fault(t, r, call);
    if (is_hit && !report.failed.kind) report.failed = *call;
    if (!is_refused) add_to_log(t, &asked, call, !is_hit ? "" : t->on_return == end_short_write ? "short" : "ENOSPC");
    has_written |= call->kind == WRITE;
    if (call->kind && call->kind != ALLOCATION && is_data(call->path)) rings.replaced = rings.refused;
}

/* --- Holding --- */

/*
 * To hold io_submit would also stop a node that does not wait for its write. But with RWF_NOWAIT a busy disk answers EAGAIN, and the node
 * then submits the write from a thread that may block. That one hangs.
 */
static int must_wait(const struct thread *t, const registers *r, enum disk_kind kind) {
    if (disk_hold == FLUSHES && kind == ASYNC_FLUSH) return has_refused_submission && !is_nonblocking_submission(t, r);
    if (disk_hold == FLUSHES) return kind == FLUSH || kind == SYNC_WRITE;
    if (kind == WRITE) return disk_hold == CALLS_AND_WRITES;
    return (disk_hold == ALL_CALLS || disk_hold == CALLS_AND_WRITES) && kind != NO_DISK_CALL && kind != ALLOCATION;
}

static void end_open_to_write(struct thread *t, registers *r) { if (r->result >= 0) note_written_file(t, r->result); }

static void end_open_to_update(struct thread *t, registers *r) { if (r->result >= 0) note_read_file(t, r->result); }

static void end_open_to_read(struct thread *t, registers *r) {
    end_open_to_update(t, r);
    if (logs_files()) log_opened_file(t, r);
}

void begin_disk_call(struct thread *t, registers *r) {
    struct disk_call call;
    i64 flags = open_flags(t, r);
    if (flags >= 0) t->on_return = flags & O_WRONLY ? end_open_to_write : flags & O_ACCMODE ? end_open_to_update : end_open_to_read;
    if (flags >= 0 && !(flags & O_CREAT)) return;
    describe(t, r, &call);
    if (!(t->is_held = must_wait(t, r, call.kind))) let_pass(t, r, &call);
}

/* The one that was reported last stays the first, so that a request is about the call that the harness has seen. */
static struct thread *first_held(void) {
    EACH_THREAD(t) if (t->is_held && t->id == report.held.thread) return t;
    EACH_THREAD(t) if (t->is_held) return t;
    return 0;
}

static void release(struct thread *t, int fails) {
    struct disk_call call;
    registers r;
    if (!t) return;
    t->is_held = report.held.thread = 0;
    if (!get_registers(t, &r)) return;
    describe(t, &r, &call);
    has_written &= call.kind == WRITEBACK;
    if (fails && is_fsync(&r)) spread_writeback_error(t, r.arg0);
    if (fails) report.failed = call, add_to_log(t, &r, &call, "EIO"), skip_call(t, &r, -EIO);
    else let_pass(t, &r, &call);
    resume(t, 0), note_event();
}

void release_disk_call(void) { release(first_held(), 0); }

void hold_disk(enum disk_hold hold) {
    has_written &= disk_hold != NO_CALLS;
    disk_hold = hold;
    while (hold == NO_CALLS && first_held()) release_disk_call();
}

void fail_disk(enum disk_fault fault) {
    if (fault) report.failed.kind = NO_DISK_CALL;
    if (fault == IO_ERROR) release(first_held(), 1);
    else disk_fault = fault;
}

const struct disk_report *report_disk(void) {
    registers r;
    for (struct thread *t; (t = first_held()); release(t, 0)) {
        /* It is no disk call any more if its thread was killed, or if another one has closed its file. */
        if (get_registers(t, &r) && (describe(t, &r, &report.held), report.held.kind)) return &report;
    }
    report.held.kind = NO_DISK_CALL;
    return &report;
}

void start_disk(const char *data_directory) { data = data_directory; }
