// Many descriptors of both kinds, high numbers, and RLIMIT_NOFILE. Each case gets a new process.
#include "show.h"
#include <sys/resource.h>

static int ends[2];

static void set_limit(int soft) {
    struct rlimit limit;
    getrlimit(RLIMIT_NOFILE, &limit);
    limit.rlim_cur = soft;
    SHOW(setrlimit(RLIMIT_NOFILE, &limit));
}

static void use_file(int file) {
    char text[4] = "";
    struct stat status;
    SHOW(pwrite(file, "abc", 3, 0)); SHOW(fsync(file)); SHOW(pread(file, text, 3, 0)); puts(text);
    fstat(file, &status); SHOW(status.st_size); show_poll("file", file);
    SHOW(sendfile(ends[1], file, &(off_t) {-1}, 1));
    SHOW(close(file)); SHOW(close(file)); SHOW(fpathconf(file, _PC_NAME_MAX));
}

static int open_file(void) { return open("file", O_RDWR | O_CREAT, 0600); }

static void many_files(void) {
    int file;
    for (int i = 0; i < 600; i++) file = open_file();
    use_file(file);
    SHOW(system("echo a child | cat"));
}

static void many_duplicates(void) {
    int file = open_file();
    for (int i = 0; i < 600; i++) file = fcntl(file, F_DUPFD_CLOEXEC, 0);
    use_file(file);
}

static void many_sockets(void) {
    fd_set set;
    FD_ZERO(&set);
    for (int i = 0; i < 600; i++) {
        int udp = socket(AF_INET, SOCK_DGRAM, 0);
        if (udp < FD_SETSIZE) FD_SET(udp, &set);
    }
    SHOW(select(FD_SETSIZE, 0, &set, 0, 0));
    use_file(open_file());
}

static void high_numbers(void) {
    use_file(SHOW(fcntl(open_file(), F_DUPFD, 900)));
    SHOW(dup2(ends[0], 700)); SHOW(dup2(99, 700)); show_poll("still a pipe", 700);
    use_file(SHOW(dup2(open_file(), 700)));
}

static void low_limit(void) {
    int listener = socket(AF_INET, SOCK_STREAM, 0), pair[2], last;
    listen(listener, 1);
    dial(socket(AF_INET, SOCK_STREAM, 0), port_of(listener));
    set_limit(20);
    for (int next; (next = eventfd(0, 0)) >= 0;) last = next;
    SHOW(last); SHOW(open_file()); SHOW(dup(listener)); SHOW(dup2(listener, 20)); SHOW(accept(listener, 0, 0));
    close(last); SHOW(pipe(pair)); SHOW(accept(listener, 0, 0));
    SHOW(fcntl(last, F_SETOWN, getpid())); SHOW(fcntl(last, F_GETOWN) == getpid());
    set_limit(21); SHOW(open_file());
}

int main(void) {
    void (*cases[])(void) = {many_files, many_duplicates, many_sockets, high_numbers, low_limit};
    setbuf(stdout, 0);
    for (int i = 0; i < sizeof cases / sizeof *cases; i++) {
        if (!fork()) {
            char byte;
            pipe(ends);
            cases[i]();
            SHOW(write(ends[1], "x", 1)); close(ends[1]); SHOW(read(ends[0], &byte, 1)); SHOW(read(ends[0], &byte, 1));
            _exit(0);
        }
        wait(0);
    }
    return 0;
}
