// Calls that move data from one file to another, and files that are written in a way of their own.
#include "show.h"

static char data[1 << 17], copy[1 << 17];

static int file(const char *name, int flags) { return open(name, O_CREAT | O_RDWR | flags, 0600); }
static void show_file(const char *what, int f) { memset(copy, 0, 99); long n = pread(f, copy, 98, 0); printf("%s: %ld %.98s\n", what, n, copy); }

int main(void) {
    setvbuf(stdout, 0, _IONBF, 0);
    int from = file("from", 0), to = file("to", 0), e[2], p[2], q[2]; loff_t a = 2, b = 3; off_t o = 4;
    SHOW(write(from, "0123456789", 10));
    SHOW(copy_file_range(from, &a, to, &b, 4, 0)); printf("%ld %ld\n", a, b);
    lseek(from, 0, SEEK_SET); SHOW(copy_file_range(from, 0, to, 0, 99, 0)); SHOW(copy_file_range(from, 0, to, 0, 99, 0)); show_file("to", to);
    SHOW(lseek(from, 0, SEEK_CUR)); SHOW(copy_file_range(from, 0, 99, 0, 1, 0));

    join(e);
    SHOW(sendfile(e[0], from, &o, 99)); printf("%ld\n", o); settle(); SHOW(read(e[1], data, 99)); printf("%.6s\n", data);
    lseek(from, 7, SEEK_SET); SHOW(sendfile(e[0], from, 0, 2)); SHOW(lseek(from, 0, SEEK_CUR)); settle(); SHOW(read(e[1], data, 99));
    lseek(to, 0, SEEK_SET); o = 0; SHOW(sendfile(to, from, &o, 3)); SHOW(lseek(to, 0, SEEK_CUR)); SHOW(sendfile(e[0], e[1], 0, 3)); SHOW(sendfile(e[0], 99, 0, 3));
    int large = file("large", 0); for (unsigned i = 0; i < sizeof data; i++) data[i] = i * 7; write(large, data, sizeof data);
    if (!fork()) { o = 0; while (o < sizeof data && sendfile(e[0], large, &o, sizeof data - o) > 0) { } _exit(0); }
    long got = 0; for (long n; got < sizeof data && (n = read(e[1], copy + got, sizeof data - got)) > 0; ) got += n;
    wait(0); printf("all came: %d\n", got == sizeof data && !memcmp(data, copy, sizeof data));

    pipe(p); pipe(q); a = 1;
    SHOW(splice(from, &a, p[1], 0, 5, 0)); printf("%ld\n", a); SHOW(tee(p[0], q[1], 99, 0)); SHOW(read(q[0], copy, 99)); printf("%.5s\n", copy);
    SHOW(splice(p[0], 0, e[0], 0, 99, 0)); settle(); SHOW(read(e[1], copy, 99)); printf("%.5s\n", copy);
    write(e[0], "from a socket", 13); settle(); SHOW(splice(e[1], 0, p[1], 0, 99, 0)); lseek(to, 0, SEEK_END); SHOW(splice(p[0], 0, to, 0, 99, 0)); show_file("to", to);
    SHOW(splice(p[0], 0, to, 0, 1, SPLICE_F_NONBLOCK)); SHOW(splice(from, 0, to, 0, 1, 0)); SHOW(splice(e[0], &a, p[1], 0, 1, 0));
    write(p[1], data, 40000); SHOW(splice(p[0], 0, q[1], 0, 1 << 20, 0)); SHOW(read(q[0], copy, sizeof copy));
    close(p[1]); SHOW(splice(p[0], 0, to, 0, 9, 0));
    struct iovec v[2] = {{"one", 3}, {" two", 4}}; SHOW(vmsplice(q[1], v, 2, 0)); SHOW(read(q[0], copy, 99)); printf("%.7s\n", copy);

    int end = file("end", O_APPEND); write(end, "abc", 3); lseek(end, 0, SEEK_SET); SHOW(write(end, "def", 3)); SHOW(pwrite(end, "g", 1, 0)); show_file("appended", end);
    int synced = file("synced", O_DSYNC); SHOW(write(synced, "abc", 3)); SHOW(pwrite(synced, "d", 1, 1)); show_file("synced", synced); SHOW(fcntl(synced, F_GETFL) & (O_DSYNC | O_APPEND));
    int s = file("synced", O_SYNC | O_APPEND); SHOW(writev(s, v, 2)); SHOW(pwritev2(s, v, 2, 0, RWF_DSYNC)); show_file("synced", s);
    struct stat group; stat("/etc/group", &group); SHOW(lseek(open("/etc/group", O_RDONLY), 0, SEEK_END) == group.st_size);
    unlink("from"); unlink("to"); unlink("large"); unlink("end"); unlink("synced");
    return 0;
}
