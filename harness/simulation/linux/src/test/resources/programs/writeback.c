// Syncs a file through several descriptors. The disk fails until the program calls sched_yield.
#include "show.h"

int main(void) {
    int writer = creat("file", 0600), copy = dup(writer), flusher = open("file", O_RDONLY);
    int reopened = open("file", O_RDONLY), unrelated = creat("other", 0600);
    write(writer, "x", 1);
    SHOW(fsync(flusher));
    sched_yield();
    close(reopened); reopened = open("file", O_RDONLY);
    SHOW(fsync(flusher)); SHOW(fsync(reopened)); SHOW(fsync(unrelated)); SHOW(fdatasync(writer)); SHOW(fsync(copy));
    return 0;
}
