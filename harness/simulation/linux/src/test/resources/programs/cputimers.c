// Timers of CPU time, which stand still while the process sleeps.
#include "show.h"

static volatile sig_atomic_t received;
static void note(int signal) { received = signal; }

int main(void) {
    struct itimerval left;
    signal(SIGVTALRM, note); signal(SIGPROF, note);
    for (int which = ITIMER_VIRTUAL; which <= ITIMER_PROF; which++) {
        received = 0;
        SHOW(setitimer(which, &(struct itimerval) {{100, 0}, {0, 50000}}, 0));
        SHOW(usleep(100000)); SHOW(received);
        while (!received) getitimer(which, &left);
        SHOW(received);
        SHOW(setitimer(which, &(struct itimerval) {0}, &left)); SHOW(left.it_interval.tv_sec); SHOW(left.it_value.tv_sec > 90);
        SHOW(getitimer(which, &left)); SHOW(timerisset(&left.it_value));
    }
    SHOW(getitimer(3, &left));
    return 0;
}
