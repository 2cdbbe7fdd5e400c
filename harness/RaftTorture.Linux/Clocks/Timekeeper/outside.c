/*
 * Finds state that the node keeps outside its data directory, where no power cut reaches it: a file that one process writes once it
 * listens, and that a later process opens for reading. A generated configuration, a cache and a debug log are not both.
 *
 * The table outlives this process in a file beside the call log. Timekeeper.cs reads it.
 */
#include "timekeeper.h"

enum { MAX_FILES = 256 };

static struct outside_file {
    u64 device, inode;
    char path[PATH_BYTES]; /* empty until a later process has read it */
} files[MAX_FILES];

static char is_inherited[MAX_FILES]; /* whether it has what an earlier process wrote */
static int table = -1, file_count;

void open_outside_table(const char *call_log) {
    enum { READ_WRITE = 2, MAX_PATH_BYTES = 4096 };
    char path[MAX_PATH_BYTES + 16];
    if (!logs_calls()) return;
    append(append(path, call_log), ".outside");
    if ((table = CALL(openat, AT_FDCWD, path, READ_WRITE | O_CREAT, 0644)) < 0) FAIL("the table of written files cannot be opened");
    i64 bytes = CALL(read, table, files, sizeof files);
    for (; bytes >= (i64)sizeof *files; bytes -= sizeof *files) is_inherited[file_count++] = 1;
}

static void store(int index) { CALL(pwrite64, table, &files[index], sizeof *files, index * sizeof *files); }

/* Returns the count of files if the table lacks this one. */
static int index_of(const struct stat *status) {
    int index = 0;
    while (index < file_count && (files[index].inode != status->st_ino || files[index].device != status->st_dev)) index++;
    return index;
}

/* The table goes by inodes, so that it follows a rename. When it is full, of temporary files, a new one takes the place of another. */
void note_written_file(const struct thread *t, int file) {
    struct stat status;
    char path[PATH_BYTES];
    if (!stat_regular_file(t->id, file, &status)) return;
    int index = index_of(&status);
    if (index < file_count) return (void)(is_inherited[index] &= status.st_size > 0);
    if (!listen_count || (find_open_path(t, file, path), name_in_data(path))) return;
    index = file_count < MAX_FILES ? file_count++ : (int)(status.st_ino % MAX_FILES);
    files[index] = (struct outside_file){status.st_dev, status.st_ino, ""}, is_inherited[index] = 0;
    store(index);
}

void note_read_file(const struct thread *t, int file) {
    struct stat status;
    if (!file_count || !stat_regular_file(t->id, file, &status)) return;
    int index = index_of(&status);
    if (index == file_count || !(is_inherited[index] &= status.st_size > 0)) return;
    find_open_path(t, file, files[index].path);
    if (!name_in_data(files[index].path)) store(index);
}
