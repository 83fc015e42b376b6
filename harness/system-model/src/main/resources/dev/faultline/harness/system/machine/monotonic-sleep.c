// Preloaded before libfaketime. See MonotonicSleep.java.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <time.h>

#define NANOS_PER_SECOND 1000000000L

typedef int sleep_function(clockid_t, int, const struct timespec *, struct timespec *);

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *request, struct timespec *remaining) {
    sleep_function *next = (sleep_function *) dlsym(RTLD_NEXT, "clock_nanosleep");
    struct timespec now;
    if (clock != CLOCK_MONOTONIC || !(flags & TIMER_ABSTIME) || !request || clock_gettime(clock, &now)) {
        return next(clock, flags, request, remaining);
    }
    struct timespec duration = {request->tv_sec - now.tv_sec, request->tv_nsec - now.tv_nsec};
    if (duration.tv_nsec < 0) {
        duration.tv_sec--;
        duration.tv_nsec += NANOS_PER_SECOND;
    }
    return duration.tv_sec < 0 ? 0 : next(clock, 0, &duration, 0);
}
