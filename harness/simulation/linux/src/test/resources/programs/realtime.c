// Every kind of wait for a time on CLOCK_REALTIME, and relative waits on that clock. All are due after argv[1] tenths
// of a second. With that argument, prints when each one ended by the monotonic clock.
#include "show.h"
#include <semaphore.h>

static struct timespec due, delay;
static long start;
static int is_timed;

static long tenths(clockid_t clock) {
    struct timespec t; clock_gettime(clock, &t);
    return t.tv_sec * 10 + t.tv_nsec / 100000000;
}

static int sleep_until(void) { return clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &due, 0); }
static int sleep_for(void) { return clock_nanosleep(CLOCK_REALTIME, 0, &delay, 0); }
static int semaphore(void) { sem_t s; sem_init(&s, 0, 0); sem_timedwait(&s, &due); return errno; }
static int condition(void) {
    pthread_mutex_t m = PTHREAD_MUTEX_INITIALIZER; pthread_cond_t c = PTHREAD_COND_INITIALIZER;
    pthread_mutex_lock(&m);
    return pthread_cond_timedwait(&c, &m, &due);
}
static int timer_fd(int flags) {
    int fd = timerfd_create(CLOCK_REALTIME, 0); uint64_t count;
    timerfd_settime(fd, flags, &(struct itimerspec) {.it_value = flags ? due : delay}, 0);
    return read(fd, &count, sizeof count) < 0 ? errno : 0;
}
static int timerfd_until(void) { return timer_fd(TFD_TIMER_ABSTIME); }
static int timerfd_for(void) { return timer_fd(0); }
// The untimed test also runs on the host, where time synchronization may step the clock at any moment.
static int timerfd_cancel(void) {
    int flags = TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET, error = timer_fd(flags);
    return error == ECANCELED && !is_timed ? timer_fd(flags) : error;
}
static int posix_timer(int flags, int signal) {
    timer_t timer; sigset_t set; sigemptyset(&set); sigaddset(&set, signal);
    timer_create(CLOCK_REALTIME, &(struct sigevent) {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = signal}, &timer);
    timer_settime(timer, flags, &(struct itimerspec) {.it_value = flags ? due : delay}, 0);
    return sigwait(&set, &signal);
}
static int timer_until(void) { return posix_timer(TIMER_ABSTIME, SIGUSR1); }
static int timer_for(void) { return posix_timer(0, SIGUSR2); }

#define WAIT(function) {#function, function}
static struct wait { const char *name; int (*run)(void); pthread_t thread; int error; long ended; } waits[] = {
    WAIT(sleep_until), WAIT(semaphore), WAIT(condition), WAIT(timerfd_until), WAIT(timer_until),
    WAIT(sleep_for), WAIT(timerfd_for), WAIT(timer_for), WAIT(timerfd_cancel), {0}};

static void *run(void *argument) {
    struct wait *w = argument;
    w->error = w->run();
    w->ended = tenths(CLOCK_MONOTONIC) - start;
    return 0;
}

int main(int count, char **arguments) {
    is_timed = count > 1;
    int length = is_timed ? atoi(arguments[1]) : 1;
    sigset_t all; sigfillset(&all); sigprocmask(SIG_BLOCK, &all, 0);
    start = tenths(CLOCK_MONOTONIC);
    long end = tenths(CLOCK_REALTIME) + length;
    due = (struct timespec) {end / 10, end % 10 * 100000000};
    delay = (struct timespec) {length / 10, length % 10 * 100000000};
    for (struct wait *w = waits; w->name; w++) pthread_create(&w->thread, 0, run, w);
    for (struct wait *w = waits; w->name; w++) {
        pthread_join(w->thread, 0);
        printf("%s: %s", w->name, strerror(w->error));
        if (is_timed) printf(" after %ld", w->ended);
        printf("\n");
    }
    return 0;
}
