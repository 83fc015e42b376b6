// Syncs a file on a disk whose syncs fail.
#include "show.h"

int main(void) {
    int file = open("file", O_WRONLY);
    SHOW(fsync(file)); SHOW(syncfs(file)); SHOW(syscall(SYS_sync));
    return 0;
}
