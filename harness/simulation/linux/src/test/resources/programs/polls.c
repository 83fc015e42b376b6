// poll and select.
#include "show.h"

static int p[2], q[2];

static void polls(void) {
    struct pollfd f[4] = {{p[0], POLLIN, 9}, {q[1], POLLOUT, 9}, {-1, POLLIN, 9}, {9999, POLLIN, 9}};
    SHOW(poll(f, 4, -1));
    for (int i = 0; i < 4; i++) show_events("-", f[i].revents);
    SHOW(poll(f, 1, 0));
    SHOW(poll(f, 1, 50));
    SHOW(poll(0, 0, 10));
    int disk = open("/etc/passwd", O_RDONLY);
    f[1].fd = disk; f[1].events = POLLIN | POLLOUT;
    SHOW(poll(f, 2, -1));
    show_events("a file of the disk", f[1].revents);
    struct timespec t = {0, 1000000};
    SHOW(ppoll(f, 1, &t, 0));
    struct pollfd other = {q[1], POLLWRNORM | POLLRDNORM, 0}; SHOW(poll(&other, 1, 0)); printf("%d\n", other.revents == POLLWRNORM);
    write(p[1], "x", 1); other = (struct pollfd) {p[0], POLLRDNORM, 0}; SHOW(poll(&other, 1, 0)); printf("%d\n", other.revents == POLLRDNORM);
    read(p[0], &other, 1);
    SHOW(poll((void *) 8, 1, 0));
    close(disk);
    f[1].fd = 60;
    SHOW(poll(f, 2, 0)); show_events("closed", f[1].revents);
}

static fd_set set(int one, int two) { fd_set s; FD_ZERO(&s); if (one >= 0) FD_SET(one, &s); if (two >= 0) FD_SET(two, &s); return s; }

static void selects(void) {
    struct timeval t = {0, 20000};
    fd_set r = set(p[0], q[0]), w = set(q[1], -1), e = set(p[0], -1);
    SHOW(select(FD_SETSIZE, &r, &w, &e, 0));
    printf("%d %d %d\n", FD_ISSET(p[0], &r), FD_ISSET(q[1], &w), FD_ISSET(p[0], &e));
    SHOW(select(FD_SETSIZE, &r, 0, 0, &t));
    printf("left %ld\n", t.tv_usec);
    r = set(p[0], q[0]); t.tv_usec = 50000;
    write(p[1], "x", 1);
    SHOW(select(FD_SETSIZE, &r, 0, 0, &t));
    printf("%d %d, some time is left: %d\n", FD_ISSET(p[0], &r), FD_ISSET(q[0], &r), t.tv_usec > 40000);
    t.tv_usec = 0;
    r = set(q[0], -1);
    SHOW(select(FD_SETSIZE, &r, 0, 0, &t));
    struct timespec s = {0, 1000};
    r = set(q[0], -1);
    SHOW(pselect(FD_SETSIZE, &r, 0, 0, &s, 0));
    int gone = dup(p[0]); close(gone); r = set(gone, -1);
    SHOW(select(FD_SETSIZE, &r, 0, 0, &t));
    t.tv_usec = -1;
    SHOW(select(FD_SETSIZE, 0, 0, 0, &t));
    close(q[1]); r = set(q[0], -1);
    SHOW(select(FD_SETSIZE, &r, 0, 0, 0));
}

static volatile int caught;
static void catch(int number) { caught = number; }

static volatile int over;

static void *kick(void *main) { // Again and again: the other thread may not wait yet.
    do settle(), pthread_kill(*(pthread_t *) main, SIGUSR1); while (!over);
    return 0;
}

static void begin(pthread_t *t, pthread_t *self) { over = 0; pthread_create(t, 0, kick, self); }
static void end(pthread_t t) { over = 1; pthread_join(t, 0); }

static void signals(void) { // A signal ends a wait, also one that only the wait lets in.
    pthread_t self = pthread_self(), t; sigset_t mine, none; char c;
    int e = epoll_create1(0); struct epoll_event event; struct pollfd f = {p[0], POLLIN, 0};
    read(p[0], &c, 1);
    struct sigaction a = {.sa_handler = catch, .sa_flags = SA_RESTART};
    sigaction(SIGUSR1, &a, 0);
    begin(&t, &self); SHOW(poll(&f, 1, -1)); end(t); printf("caught %d\n", caught);
    begin(&t, &self); SHOW(epoll_wait(e, &event, 1, 1000)); end(t);
    sigemptyset(&none); sigemptyset(&mine); sigaddset(&mine, SIGUSR1);
    pthread_sigmask(SIG_BLOCK, &mine, 0);
    caught = 0; raise(SIGUSR1); printf("caught %d\n", caught);
    SHOW(epoll_wait(e, &event, 1, 10)); printf("caught %d\n", caught);
    SHOW(ppoll(&f, 1, 0, &none)); printf("caught %d\n", caught);
    caught = 0; begin(&t, &self);
    SHOW(epoll_pwait(e, &event, 1, -1, &none)); end(t); printf("caught %d\n", caught);
    caught = 0; begin(&t, &self);
    SHOW(pselect(0, 0, 0, 0, 0, &none)); end(t); printf("caught %d\n", caught);
    sigset_t now; pthread_sigmask(SIG_BLOCK, 0, &now); printf("still held back: %d\n", sigismember(&now, SIGUSR1));
}

static void temporary_masks(void) { // A signal that only the wait blocks is delivered after it.
    pthread_t self = pthread_self(), t; sigset_t mine, none; struct timespec limit = {0, 100000000};
    int e = epoll_create1(0); struct epoll_event event;
    sigemptyset(&none); sigemptyset(&mine); sigaddset(&mine, SIGUSR1);
    caught = 0; raise(SIGUSR1);
    SHOW(epoll_pwait(e, &event, 1, 0, &none)); printf("caught %d\n", caught);
    pthread_sigmask(SIG_UNBLOCK, &mine, 0); printf("caught %d\n", caught);
    caught = 0; begin(&t, &self); SHOW(epoll_pwait(e, &event, 1, 100, &mine)); end(t); printf("caught %d\n", caught);
    caught = 0; begin(&t, &self); SHOW(ppoll(0, 0, &limit, &mine)); end(t); printf("caught %d\n", caught);
    caught = 0; begin(&t, &self); SHOW(pselect(0, 0, 0, 0, &limit, &mine)); end(t); printf("caught %d\n", caught);
}

static void *write_later(void *unused) { settle(); write(p[1], "x", 1); return 0; }

static void wait_for_normal_data(void) {
    pthread_t t; struct pollfd f = {p[0], POLLRDNORM, 0};
    pthread_create(&t, 0, write_later, 0);
    SHOW(poll(&f, 1, -1));
    pthread_join(t, 0);
}

static void invalid_timeouts(void) {
    int e = epoll_create1(0); struct epoll_event event;
    struct timespec invalid[] = {{-1, 0}, {0, -1}, {0, 1000000000}};
    for (int i = 0; i < 3; i++) {
        SHOW(ppoll(0, 0, &invalid[i], 0));
        SHOW(pselect(0, 0, 0, 0, &invalid[i], 0));
        SHOW(syscall(SYS_epoll_pwait2, e, &event, 1, &invalid[i], 0, 8));
    }
}

int main(void) { pipe(p); pipe(q); polls(); selects(); signals(); temporary_masks(); wait_for_normal_data(); invalid_timeouts(); return 0; }
