/*
 * The log of the calls that change the node's data, from which a report shows what was not durable. DiskCallLog.cs reads it.
 *
 * Each line has six fields, separated by tabs: the machine's monotonic clock in nanoseconds, the call, its size in bytes, the fault that
 * has hit it, the file, and the new name of a renamed file. Names are relative to the data directory.
 */
#include "timekeeper.h"

static int log_file = -1;

void start_call_log(const char *path) {
    enum { WRITE_ONLY = 1, APPEND = 02000 };
    if (*path) log_file = CALL(openat, AT_FDCWD, path, WRITE_ONLY | APPEND | O_CREAT, 0644);
}

int logs_calls(void) { return log_file >= 0; }

/* Writes nothing but the tab for a negative number. */
static char *append_number(char *to, i64 number) {
    for (i64 power = 1000000000000000000L; power && number >= 0; power /= 10)
        if (number >= power || power == 1) *to++ = '0' + number / power % 10;
    *to++ = '\t';
    return to;
}

static char *append_text(char *to, const char *text) {
    for (; *text; text++) *to++ = (unsigned char)*text < ' ' ? '?' : *text;
    *to++ = '\t';
    return to;
}

void log_call(const char *name, i64 bytes, const char *fault, const char *file, const char *new_name) {
    char line[2 * PATH_BYTES + 128], *end = append_number(line, read_real_clock(MONOTONIC));
    end = append_text(append_text(append_text(append_number(append_text(end, name), bytes), fault), file), new_name);
    end[-1] = '\n';
    CALL(write, log_file, line, end - line);
}
