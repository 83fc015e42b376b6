// Signal-driven I/O, as nginx sets it up for the channel to each worker.
#include "show.h"

static void show_signal(const char *when) {
    sigset_t io; sigemptyset(&io); sigaddset(&io, SIGIO);
    settle();
    printf("%s: %s\n", when, sigtimedwait(&io, 0, &(struct timespec) {0}) == SIGIO ? "SIGIO" : "nothing");
}

static void check(int reader, int writer) {
    int on = 1; char buffer[8];
    SHOW(ioctl(reader, FIOASYNC, &on)); SHOW(fcntl(reader, F_GETFL) & O_ASYNC);
    write(writer, "a", 1); show_signal("without an owner");
    SHOW(fcntl(reader, F_SETOWN, getpid())); SHOW(fcntl(reader, F_GETOWN) == getpid());
    show_signal("old data");
    read(reader, buffer, sizeof buffer); show_signal("after a read");
    write(writer, "b", 1); show_signal("new data");
    SHOW(fcntl(reader, F_SETFL, 0));
    write(writer, "c", 1); show_signal("switched off");
    SHOW(fcntl(reader, F_SETFL, O_ASYNC));
    close(writer); show_signal("end of file");
    close(reader); show_signal("closed");
}

int main(void) {
    sigset_t io; sigemptyset(&io); sigaddset(&io, SIGIO); sigprocmask(SIG_BLOCK, &io, 0);
    int ends[2];
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends); check(ends[0], ends[1]);
    pipe(ends); check(ends[0], ends[1]);
    join(ends); check(ends[0], ends[1]);
    return 0;
}
