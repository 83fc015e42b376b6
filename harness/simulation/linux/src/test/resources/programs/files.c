// Files of the disk: the kernel's own work, which must stay so.
#include "show.h"
#include <dirent.h>
#include <sys/mman.h>
#include <sys/statfs.h>

static char data[1 << 17];

static int names(const struct dirent *e) { return e->d_name[0] != '.'; }

static void list(const char *folder) {
    struct dirent **all; int n = scandir(folder, &all, names, alphasort);
    printf("%s:", folder);
    for (int i = 0; i < n; i++) printf(" %s", all[i]->d_name);
    printf("\n");
}

static void sync_descriptors(void) {
    int p[2], null = open("/dev/null", O_WRONLY), path = open(".", O_PATH), file = open("synced", O_CREAT | O_RDWR, 0600);
    pipe(p);
    SHOW(fsync(null)); SHOW(fdatasync(null)); SHOW(fsync(path)); SHOW(fsync(-1));
    SHOW(syncfs(p[0])); SHOW(syncfs(null)); SHOW(syncfs(path)); SHOW(syncfs(-1)); SHOW(syncfs(9999));
    close(file); SHOW(fsync(file)); SHOW(syncfs(file));
    unlink("synced");
}

static volatile int alarms;
static void count_alarm(int number) { alarms++; }

// A signal neither fails a sync nor repeats a synchronous write.
static void sync_during_signals(int flags) {
    int file = open("log", O_CREAT | O_RDWR | O_APPEND | O_DSYNC, 0600), failures = 0, writes = 1;
    write(file, "x", 1);
    char *mapped = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    sigaction(SIGALRM, &(struct sigaction) {.sa_handler = count_alarm, .sa_flags = flags}, 0);
    setitimer(ITIMER_REAL, &(struct itimerval) {{0, 1000}, {0, 1000}}, 0);
    for (alarms = 0; alarms < 10; writes++) failures += write(file, "x", 1) != 1;
    for (alarms = 0; alarms < 10; ) failures += fsync(file) != 0;
    for (alarms = 0; alarms < 10; ) failures += fdatasync(file) != 0;
    for (alarms = 0; alarms < 10; ) failures += msync(mapped, 4096, MS_SYNC) != 0;
    setitimer(ITIMER_REAL, &(struct itimerval) {0}, 0);
    printf("%d failures, %ld repeated writes\n", failures, lseek(file, 0, SEEK_END) - writes);
    munmap(mapped, 4096); close(file); unlink("log");
}

int main(void) {
    struct stat s;
    SHOW(mkdir("folder", 0750)); SHOW(mkdir("folder", 0750)); SHOW(chdir("folder"));
    int f = DO(open("one", O_CREAT | O_EXCL | O_RDWR | O_CLOEXEC, 0640));
    SHOW(open("one", O_CREAT | O_EXCL | O_RDWR, 0600)); SHOW(open("none", O_RDONLY)); SHOW(open("one/two", O_RDONLY));
    SHOW(write(f, "0123456789", 10)); SHOW(lseek(f, -3, SEEK_END)); SHOW(read(f, data, 99)); SHOW(read(f, data, 99));
    SHOW(pwrite(f, "abc", 3, 20)); SHOW(fstat(f, &s)); printf("%ld bytes, mode %o\n", s.st_size, s.st_mode);
    SHOW(pread(f, data, 99, 8)); printf("%d %d %.3s\n", data[0], data[2], data + 12);
    struct iovec v[2] = {{"xx", 2}, {"yyy", 3}};
    lseek(f, 0, SEEK_SET); SHOW(writev(f, v, 2)); SHOW(lseek(f, 0, SEEK_CUR)); SHOW(pwritev(f, v, 2, 30)); SHOW(preadv(f, v, 0, 0));
    SHOW(ftruncate(f, 4)); SHOW(lseek(f, 0, SEEK_END)); SHOW(truncate("one", 100000)); SHOW(read(f, data, sizeof data));
    int a = open("one", O_WRONLY | O_APPEND); SHOW(write(a, "end", 3)); SHOW(lseek(a, 0, SEEK_CUR)); SHOW(read(a, data, 1));
    SHOW(fsync(f)); SHOW(fdatasync(a)); SHOW(posix_fallocate(f, 0, 200000)); fstat(f, &s); printf("%ld\n", s.st_size);
    char *m = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, f, 0); memcpy(m, "mapped", 6); SHOW(msync(m, 4096, MS_SYNC));
    SHOW(pread(f, data, 6, 0)); printf("%.6s\n", data); SHOW(munmap(m, 4096));
    SHOW(link("one", "two")); SHOW(symlink("one", "three")); SHOW(readlink("three", data, 99)); SHOW(rename("two", "four"));
    list("."); SHOW(stat("four", &s)); printf("%lu links\n", s.st_nlink); SHOW(access("one", W_OK)); SHOW(chmod("one", 0600));
    SHOW(unlink("one")); SHOW(unlink("one")); SHOW(stat("three", &s)); SHOW(lstat("three", &s)); SHOW(rmdir("../folder"));
    SHOW(write(f, "gone, but open", 14)); SHOW(close(f)); SHOW(close(f)); SHOW(write(f, "x", 1));
    int d = open(".", O_RDONLY | O_DIRECTORY); SHOW(read(d, data, 9)); SHOW(fsync(d)); SHOW(openat(d, "four", O_WRONLY | O_TRUNC) >= 0); SHOW(fstatat(d, "four", &s, 0)); printf("%ld\n", s.st_size);
    SHOW(unlink("three")); SHOW(unlink("four")); SHOW(chdir("..")); SHOW(rmdir("folder")); SHOW(statfs("/none", (void *) data));
    umask(077); f = open("masked", O_CREAT, 0666); fstat(f, &s); printf("%o\n", s.st_mode); unlink("masked");
    FILE *t = tmpfile(); fprintf(t, "%d", 42); rewind(t); int n; fscanf(t, "%d", &n); printf("%d\n", n);
    sync_descriptors(); sync_during_signals(0); sync_during_signals(SA_RESTART);
    return 0;
}
