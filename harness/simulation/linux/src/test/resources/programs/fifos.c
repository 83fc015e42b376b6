// Named pipes.
#include "show.h"

static void handle(int signal) {}

int main(void) {
    char text[16] = ""; struct stat s; int r, w, second;
    setbuf(stdout, 0); signal(SIGPIPE, SIG_IGN);
    SHOW(mkfifo("fifo", 0600)); SHOW(mkfifo("fifo", 0600)); SHOW(symlink("fifo", "link"));
    stat("fifo", &s); SHOW(S_ISFIFO(s.st_mode));
    DO(open("fifo", O_WRONLY | O_NONBLOCK)); DO(open("fifo", O_WRONLY | O_CREAT | O_EXCL, 0600));
    DO(r = open("link", O_RDONLY | O_NONBLOCK)); show_poll("before any writer", r); SHOW(read(r, text, 9));
    DO(w = open("fifo", O_WRONLY | O_CREAT | O_TRUNC, 0600)); DO(second = open("fifo", O_WRONLY)); SHOW(read(r, text, 9));
    fstat(w, &s); SHOW(S_ISFIFO(s.st_mode)); SHOW(fcntl(w, F_GETFL) & O_ACCMODE);
    SHOW(write(w, "ab", 2)); SHOW(write(second, "cd", 2)); close(w); show_poll("one writer left", r);
    close(second); show_poll("no writer left", r); SHOW(read(r, text, 3)); puts(text);
    w = open("fifo", O_WRONLY); show_poll("a new writer", r);
    close(r); show_poll("no reader", w); SHOW(write(w, "e", 1)); close(w);

    DO(r = open("fifo", O_RDWR)); show_poll("the old data is gone", r); SHOW(fcntl(r, F_GETFL) & O_ACCMODE);
    SHOW(write(r, "f", 1)); SHOW(read(r, text, 9)); close(r);

    for (int late = 0; late < 2; late++) { // Whichever side comes first waits for the other.
        if (!fork()) { if (late) settle(); w = open("fifo", O_WRONLY); _exit(write(w, "hello", 5)); }
        if (!late) settle();
        DO(r = open("fifo", O_RDONLY)); SHOW(read(r, text, 9)); SHOW(read(r, text, 9)); close(r); wait(0);
    }
    sigaction(SIGALRM, &(struct sigaction) {.sa_handler = handle}, 0); ualarm(30000, 30000);
    DO(open("fifo", O_RDONLY)); ualarm(0, 0); DO(open("fifo", O_WRONLY | O_NONBLOCK));
    SHOW(system("echo from a shell > fifo & cat < fifo; wait")); SHOW(unlink("fifo"));
    return 0;
}
