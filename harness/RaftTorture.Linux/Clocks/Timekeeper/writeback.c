/*
 * Write-back errors. Linux reports one once to each open description of the file, and not only to the one whose fsync has met it.
 *
 * A description that has yet to report an error is marked with F_SETSIG. So the kernel carries the mark through dup and fork, and drops it
 * at the last close. To keep a copy of the descriptor here instead would keep its locks alive. The mark is SIGIO, the default signal.
 */
#include "timekeeper.h"

enum { F_SETSIG = 10, F_GETSIG = 11, SIGIO = 29 };

int has_writeback_errors;

/* Returns whether the description had the old mark. */
static int replace_mark(int process, int file, int old, int new) {
    int copy = borrow_file(process, file), is_replaced = CALL(fcntl, copy, F_GETSIG) == old && !CALL(fcntl, copy, F_SETSIG, new);
    CALL(close, copy);
    return is_replaced;
}

/* Returns whether the description has an error to report, and clears it. */
int take_writeback_error(const struct thread *t, int file) { return has_writeback_errors && replace_mark(t->process, file, SIGIO, 0); }

/* Called when an fsync of this descriptor fails. Marks all other descriptions of its file, in every process of the program. */
void spread_writeback_error(const struct thread *caller, int file) {
    struct stat failed, other;
    if (!stat_regular_file(caller->id, file, &failed)) return;
    EACH_THREAD(t) {
        if (t->id != t->process) continue;
        for (int n = 0, count = status_field(t->id, "FDSize:", 10); n < count; n++)
            if (stat_regular_file(t->id, n, &other) && other.st_dev == failed.st_dev && other.st_ino == failed.st_ino)
                has_writeback_errors |= replace_mark(t->id, n, 0, SIGIO);
    }
    take_writeback_error(caller, file);
}
