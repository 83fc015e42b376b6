// Descriptors that refer to processes.
#include "show.h"
#include <sched.h>

static int send_signal(int fd, int signal) { return syscall(SYS_pidfd_send_signal, fd, signal, 0, 0); }
static int open_pid(pid_t pid, int flags) { return syscall(SYS_pidfd_open, pid, flags); }
static int readable(int fd, int timeout) { return poll(&(struct pollfd) {fd, POLLIN}, 1, timeout); }
static void await(int fd, pid_t child) {
    siginfo_t info = {0};
    SHOW(waitid(P_PIDFD, fd, &info, WEXITED | __WALL));
    printf("child %d, code %d, status %d\n", info.si_pid == child, info.si_code, info.si_status);
}
static int exit_with_7(void *unused) { return 7; }

int main(void) {
    setbuf(stdout, 0);
    int self = DO(open_pid(getpid(), 0));
    SHOW(fcntl(self, F_GETFD)); SHOW(send_signal(self, 0)); await(self, -1);
    SHOW(open_pid(0, 0)); SHOW(open_pid(getpid(), 1)); SHOW(send_signal(1, 0)); await(1, -1);
    SHOW(send_signal(open("/proc/self", O_DIRECTORY), 0)); SHOW(send_signal(open("/proc/self/fd", O_DIRECTORY), 0));

    pid_t child = fork();
    if (!child) pause();
    int fd = open_pid(child, 0);
    SHOW(readable(fd, 10)); await(open_pid(child, O_NONBLOCK), child);
    SHOW(send_signal(fd, SIGTERM)); SHOW(readable(fd, -1));
    DO(open_pid(child, 0));
    await(fd, child);
    SHOW(send_signal(fd, 0)); SHOW(open_pid(child, 0));

    static char stack[1 << 16];
    int flags[] = {SIGCHLD, CLONE_VM | CLONE_VFORK}; // Go probes for pidfds with the latter.
    for (int i = 0; i < 2; i++) {
        int before = dup(1); close(before);
        child = clone(exit_with_7, stack + sizeof stack, CLONE_PIDFD | flags[i], 0, &fd);
        SHOW(readable(fd, -1)); await(fd, child); SHOW(close(fd));
        printf("no descriptor leaked: %d\n", dup(1) == before);
    }
    return 0;
}
