// What all programs here have: they print what each call answers, and nothing that differs from run to run.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/close_range.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <sys/select.h>
#include <sys/sendfile.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

static inline long show_result(const char *call, long result) {
    if (result < 0) printf("%s: %s\n", call, strerror(errno)); else printf("%s: %ld\n", call, result);
    return result;
}
#define SHOW(call) show_result(#call, (long) (call))

// For calls whose result is a number that may be another one each time.
static inline int show_done(const char *call, int result) {
    if (result < 0) printf("%s: %s\n", call, strerror(errno)); else printf("%s: done\n", call);
    return result;
}
#define DO(call) show_done(#call, (int) (call))

// Lets all that is under way arrive.
static inline void settle(void) { usleep(30000); }

// Says which events there are.
static inline void show_events(const char *what, unsigned events) {
    static const struct { unsigned event; const char *name; } names[] = {{EPOLLIN, "in"}, {EPOLLPRI, "urgent"}, {EPOLLOUT, "out"},
        {EPOLLERR, "error"}, {EPOLLHUP, "hangup"}, {POLLNVAL, "invalid"}, {EPOLLRDHUP, "read-hangup"}};
    printf("%s:", what);
    for (unsigned i = 0; i < sizeof names / sizeof *names; i++) if (events & names[i].event) printf(" %s", names[i].name);
    printf("\n");
}
static inline void show_poll(const char *what, int file) {
    struct pollfd p = {file, POLLIN | POLLOUT | POLLRDHUP | POLLPRI, 0};
    poll(&p, 1, 0);
    show_events(what, p.revents);
}

static inline struct sockaddr_in at(int port) { return (struct sockaddr_in) {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {0}}; }
static inline int port_of(int file) {
    struct sockaddr_in a; socklen_t n = sizeof a;
    return getsockname(file, (void *) &a, &n) ? -1 : ntohs(a.sin_port);
}
static inline int dial(int file, int port) { struct sockaddr_in a = at(port); return connect(file, (void *) &a, sizeof a); }
static inline int take_port(int file, int port) { struct sockaddr_in a = at(port); return bind(file, (void *) &a, sizeof a); }
static inline int error_of(int file) { int e = -1; socklen_t n = sizeof e; getsockopt(file, SOL_SOCKET, SO_ERROR, &e, &n); return e; }

// Both ends of a new connection.
static inline void join(int ends[2]) {
    int l = socket(AF_INET, SOCK_STREAM, 0);
    listen(l, 1);
    ends[0] = socket(AF_INET, SOCK_STREAM, 0);
    dial(ends[0], port_of(l));
    ends[1] = accept(l, 0, 0);
    close(l);
}
