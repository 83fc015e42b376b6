// What epoll tells of, and how often.
#include "show.h"

static int epoll;
static char data[100];

static int control(int operation, int file, unsigned events) {
    struct epoll_event e = {events, {.fd = file}};
    return epoll_ctl(epoll, operation, file, &e);
}

// Shows what there is now; a name stands for each file.
static void look(const char *what, int one, int two) {
    struct epoll_event e[9];
    int n = epoll_wait(epoll, e, 9, 0);
    printf("%s, %d:", what, n);
    for (int f = 1; f < 3; f++) for (int i = 0; i < n; i++) if (e[i].data.fd == (f == 1 ? one : two)) {
        printf(" %d", f);
        show_events("", e[i].events);
    }
    if (!n) printf("\n");
}

static void levels(void) {
    int e[2];
    join(e);
    SHOW(control(EPOLL_CTL_ADD, e[0], EPOLLIN));
    SHOW(control(EPOLL_CTL_ADD, e[0], EPOLLIN));
    look("nothing", e[0], e[1]);
    write(e[1], "abc", 3); settle();
    look("some bytes", e[0], e[1]);
    read(e[0], data, 1);
    look("still some", e[0], e[1]);
    read(e[0], data, 9);
    look("none", e[0], e[1]);
    SHOW(control(EPOLL_CTL_MOD, e[0], EPOLLIN | EPOLLOUT | EPOLLRDHUP));
    look("room", e[0], e[1]);
    shutdown(e[1], SHUT_WR); settle();
    look("half closed", e[0], e[1]);
    close(e[1]); settle();
    look("closed there", e[0], e[1]);
    SHOW(control(EPOLL_CTL_MOD, e[0], 0));
    look("nothing is asked", e[0], e[1]);
    shutdown(e[0], SHUT_WR); settle();
    look("but a hangup is always told", e[0], e[1]);
    SHOW(control(EPOLL_CTL_DEL, e[0], 0));
    SHOW(control(EPOLL_CTL_DEL, e[0], 0));
    SHOW(control(EPOLL_CTL_MOD, e[0], 0));
    close(e[0]);
    SHOW(control(EPOLL_CTL_ADD, e[0], 0));
}

static void edges(void) {
    int e[2];
    join(e);
    control(EPOLL_CTL_ADD, e[0], EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET);
    look("new", e[0], e[1]);
    look("not again", e[0], e[1]);
    write(e[1], "abc", 3); settle();
    look("some bytes", e[0], e[1]);
    look("not again", e[0], e[1]);
    read(e[0], data, 1);
    look("not for what is left", e[0], e[1]);
    write(e[1], "d", 1); settle();
    look("but for more", e[0], e[1]);
    read(e[0], data, 9);
    look("not for reading", e[0], e[1]);
    control(EPOLL_CTL_MOD, e[0], EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET);
    look("for a change of what is asked", e[0], e[1]);
    static char much[1 << 22];
    fcntl(e[0], F_SETFL, O_NONBLOCK); fcntl(e[1], F_SETFL, O_NONBLOCK);
    while (write(e[0], much, sizeof much) > 0) settle();
    look("full", e[0], e[1]);
    for (int quiet = 0; quiet < 3; ) if (read(e[1], much, sizeof much) > 0) quiet = 0; else settle(), quiet++;
    look("room again", e[0], e[1]);
    shutdown(e[1], SHUT_WR); settle();
    look("half closed", e[0], e[1]);
    look("not again", e[0], e[1]);
    close(e[1]); settle();
    write(e[0], "x", 1); settle();
    look("reset", e[0], e[1]);
    close(e[0]);
}

static void once(void) {
    int e[2];
    join(e);
    control(EPOLL_CTL_ADD, e[0], EPOLLIN | EPOLLONESHOT);
    write(e[1], "a", 1); settle();
    look("once", e[0], e[1]);
    look("not again", e[0], e[1]);
    write(e[1], "a", 1); settle();
    look("not for more", e[0], e[1]);
    close(e[1]); settle();
    look("not for the end", e[0], e[1]);
    control(EPOLL_CTL_MOD, e[0], EPOLLIN | EPOLLONESHOT);
    look("once more", e[0], e[1]);
    close(e[0]);
}

static void copies(void) { // A file is watched until the last number that stands for it is closed.
    int p[2];
    pipe(p);
    control(EPOLL_CTL_ADD, p[0], EPOLLIN);
    int copy = dup(p[0]);
    write(p[1], "x", 1);
    close(p[0]);
    look("closed, and copied before", p[0], -1);
    SHOW(control(EPOLL_CTL_DEL, p[0], 0));
    close(copy);
    look("closed", p[0], -1);
    close(p[1]);
}

static void many(void) {
    int p[4][2], seen[4] = {0};
    for (int i = 0; i < 4; i++) { pipe(p[i]); write(p[i][1], "x", 1); control(EPOLL_CTL_ADD, p[i][0], EPOLLIN); }
    for (int i = 0; i < 4; i++) { // None is forgotten because others are ready all the time.
        struct epoll_event e;
        epoll_wait(epoll, &e, 1, 0);
        for (int j = 0; j < 4; j++) if (e.data.fd == p[j][0]) seen[j]++;
    }
    printf("%d %d %d %d\n", seen[0], seen[1], seen[2], seen[3]);
    for (int i = 0; i < 4; i++) close(p[i][0]), close(p[i][1]);
}

static void within(void) {
    int p[2], inner = epoll_create(1), outer = epoll;
    pipe(p);
    epoll = inner; control(EPOLL_CTL_ADD, p[0], EPOLLIN);
    epoll = outer; SHOW(control(EPOLL_CTL_ADD, inner, EPOLLIN));
    look("an epoll without news", inner, -1);
    write(p[1], "x", 1);
    look("an epoll with news", inner, -1);
    show_poll("polled", inner);
    SHOW(control(EPOLL_CTL_ADD, epoll, EPOLLIN));
    close(inner); close(p[0]); close(p[1]);
}

static void invalid_targets(void) {
    int path = open(".", O_PATH), closed = open("/etc/passwd", O_RDONLY);
    close(closed);
    SHOW(control(EPOLL_CTL_ADD, closed, EPOLLIN)); SHOW(control(EPOLL_CTL_DEL, closed, 0));
    SHOW(control(EPOLL_CTL_ADD, path, EPOLLIN)); SHOW(control(EPOLL_CTL_ADD, -1, EPOLLIN));
    close(path);
}

static void cycles(void) {
    int outer = epoll, a = epoll_create(1), b = epoll_create(1), c = epoll_create(1);
    epoll = a; SHOW(control(EPOLL_CTL_ADD, b, EPOLLIN));
    epoll = b; SHOW(control(EPOLL_CTL_ADD, a, EPOLLIN)); SHOW(control(EPOLL_CTL_ADD, c, EPOLLIN));
    epoll = c; SHOW(control(EPOLL_CTL_ADD, a, EPOLLIN));
    epoll = a; SHOW(control(EPOLL_CTL_ADD, c, EPOLLIN)); // Two paths are no cycle.
    epoll = outer; close(a); close(b); close(c);
}

static void exclusive(void) {
    int p[2], inner = epoll_create(1);
    pipe(p);
    SHOW(control(EPOLL_CTL_ADD, p[0], EPOLLIN | EPOLLEXCLUSIVE | EPOLLONESHOT));
    SHOW(control(EPOLL_CTL_ADD, p[0], EPOLLIN | EPOLLEXCLUSIVE | EPOLLRDHUP));
    SHOW(control(EPOLL_CTL_ADD, inner, EPOLLIN | EPOLLEXCLUSIVE));
    SHOW(control(EPOLL_CTL_MOD, p[0], EPOLLIN | EPOLLEXCLUSIVE));
    SHOW(control(EPOLL_CTL_ADD, p[0], EPOLLIN | EPOLLEXCLUSIVE | EPOLLET));
    SHOW(control(EPOLL_CTL_MOD, p[0], EPOLLIN));
    SHOW(control(EPOLL_CTL_DEL, p[0], EPOLLEXCLUSIVE));
    close(inner); close(p[0]); close(p[1]);
}

static void normal_data_edges(void) {
    int e[2];
    join(e);
    control(EPOLL_CTL_ADD, e[0], EPOLLRDNORM | EPOLLET);
    control(EPOLL_CTL_ADD, e[1], EPOLLWRNORM | EPOLLET);
    look("EPOLLWRNORM", e[0], e[1]);
    for (int i = 0; i < 2; i++) {
        write(e[1], "a", 1); settle();
        look("EPOLLRDNORM", e[0], e[1]);
        look("not again", e[0], e[1]);
    }
    close(e[0]); close(e[1]);
}

static void *write_later(void *file) { settle(); write(*(int *) file, "x", 1); return 0; }

static void waits(void) {
    int p[2]; struct epoll_event e; pthread_t t; struct timespec before, after;
    pipe(p);
    control(EPOLL_CTL_ADD, p[0], EPOLLIN);
    clock_gettime(CLOCK_MONOTONIC, &before);
    SHOW(epoll_wait(epoll, &e, 1, 100));
    clock_gettime(CLOCK_MONOTONIC, &after);
    printf("waited: %d\n", (after.tv_sec - before.tv_sec) * 1000 + (after.tv_nsec - before.tv_nsec) / 1000000 >= 99);
    pthread_create(&t, 0, write_later, &p[1]);
    SHOW(epoll_wait(epoll, &e, 1, -1));
    pthread_join(t, 0);
    SHOW(epoll_wait(epoll, &e, 0, 0));
    SHOW(epoll_wait(p[0], &e, 1, 0));
    SHOW(epoll_wait(9999, &e, 1, 0));
    SHOW(epoll_wait(epoll, (void *) 8, 1, 0));
    int disk = open("/etc/passwd", O_RDONLY);
    SHOW(control(EPOLL_CTL_ADD, disk, EPOLLIN));
    SHOW(control(9, p[0], EPOLLIN));
}

int main(void) {
    DO(epoll = epoll_create1(EPOLL_CLOEXEC));
    SHOW(epoll_create(0));
    levels(); edges(); once(); copies(); many(); within();
    invalid_targets(); cycles(); exclusive(); normal_data_edges(); waits();
    return 0;
}
