// Settings that a program reads back: scheduling attributes and access times.
#include "show.h"
#include <sched.h>
#include <sys/resource.h>

int main(void) {
    struct stat status;
    SHOW(sched_get_priority_min(SCHED_RR)); SHOW(sched_get_priority_max(SCHED_FIFO)); SHOW(sched_get_priority_max(-1));
    SHOW(sched_setscheduler(0, SCHED_BATCH, &(struct sched_param) {0})); SHOW(sched_getscheduler(0));
    SHOW(sched_setparam(0, &(struct sched_param) {1})); SHOW(sched_getscheduler(-1));
    SHOW(sched_setaffinity(0, sizeof(cpu_set_t), &(cpu_set_t) {0}));
    SHOW(setpriority(PRIO_PROCESS, 0, 99)); SHOW(getpriority(PRIO_PROCESS, getpid()));

    int file = creat("file", 0600);
    futimens(file, (struct timespec[]) {{1}, {2}}); futimens(file, (struct timespec[]) {{0, UTIME_OMIT}, {3}});
    fstat(file, &status); SHOW(status.st_atime); SHOW(status.st_mtime);
    return 0;
}
