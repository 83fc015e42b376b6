// Loops that wait without ever blocking. Each one ends when another thread acts, argv[1] milliseconds later.
#include "show.h"
#include <sched.h>

static int p[2], milliseconds = 20;
static volatile int flag;

static void *later(void *unused) { usleep(milliseconds * 1000); flag = 1; write(p[1], "x", 1); return 0; }

static int by_select(void) {
    fd_set set; FD_ZERO(&set); FD_SET(p[0], &set);
    return select(p[0] + 1, &set, 0, 0, &(struct timeval) {0});
}
static int by_poll(void) { getppid(); return poll(&(struct pollfd) {p[0], POLLIN}, 1, 0); }
static int by_read(void) { char c; return read(p[0], &c, 1) == 1; }
static int by_yield(void) { sched_yield(); return flag; }
static int by_clock(void) { struct timespec t; clock_gettime(CLOCK_MONOTONIC, &t); return flag; }

int main(int count, char **arguments) {
    if (count > 1) milliseconds = atoi(arguments[1]);
    int (*loops[])(void) = {by_select, by_poll, by_read, by_yield, by_clock};
    for (int i = 0; i < sizeof loops / sizeof *loops; i++) {
        pthread_t thread;
        flag = 0; pipe2(p, O_NONBLOCK);
        pthread_create(&thread, 0, later, 0);
        while (!loops[i]());
        pthread_join(thread, 0);
        printf("loop %d ended\n", i);
    }
    return 0;
}
