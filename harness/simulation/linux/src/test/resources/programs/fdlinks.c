// Pipes and other descriptors that are named by a path.
#include "show.h"

static char *link_of(const char *directory, int file) {
    static char path[64];
    sprintf(path, "%s/%d", directory, file);
    return path;
}

int main(void) {
    char text[64] = "";
    struct stat by_path, by_fd;
    int ends[2], again;
    setbuf(stdout, 0);
    pipe(ends);
    DO(again = open(link_of("/dev/fd", ends[0]), O_WRONLY | O_CREAT | O_TRUNC, 0600)); close(ends[1]);
    SHOW(write(again, "ab", 2)); show_poll("one writer", ends[0]); close(again);
    DO(again = open(link_of("/proc/self/fd", ends[0]), O_RDONLY)); show_poll("no writer", again);
    SHOW(read(again, text, 9)); SHOW(read(again, text, 9));

    char *path = link_of("/dev/fd", again);
    SHOW(stat(path, &by_path)); fstat(ends[0], &by_fd); SHOW(S_ISFIFO(by_path.st_mode)); SHOW(by_path.st_ino == by_fd.st_ino);
    SHOW(lstat(path, &by_path)); SHOW(S_ISLNK(by_path.st_mode)); SHOW(access(path, R_OK));
    SHOW(readlink(path, text, 6)); puts(text); DO(open(path, O_RDONLY | O_NOFOLLOW));
    close(again); SHOW(access(path, R_OK));
    DO(open(link_of("/dev/fd", socket(AF_UNIX, SOCK_STREAM, 0)), O_RDWR));
    SHOW(readlink(link_of("/dev/fd", eventfd(0, 0)), text, sizeof text)); puts(text);
    SHOW(system("readlink /proc/self/fd/* >listing; grep -c eventfd listing"));

    SHOW(system("echo in | cat /dev/stdin; (echo out >/dev/stdout) | cat"));
    SHOW(system("ln -s /dev/stderr log; (echo linked >>log) 2>&1 | cat"));
    SHOW(system("bash -c 'cat <(echo substituted); diff <(echo a) <(echo b)'"));
    SHOW(system("d=$(mktemp -d /tmp/XXXXXX); mkfifo $d/f; echo private >$d/f & cat $d/f; wait; rm -r $d"));

    pipe2(ends, O_NONBLOCK);
    SHOW(copy_file_range(open("listing", O_RDONLY), 0, ends[1], 0, 9, 0));
    SHOW(fcntl(ends[0], F_SETPIPE_SZ, 5000)); SHOW(fcntl(ends[1], F_GETPIPE_SZ));
    SHOW(write(ends[1], calloc(1, 20480), 20480)); SHOW(fcntl(ends[0], F_SETPIPE_SZ, 1));
    return 0;
}
