// Tries to change the files in the directory argv[1], which the test made: "file", "empty/", "fifo" and "socket".
// argv[2] is the id of a process that the test started. Prints each call that succeeds.
#include "show.h"
#include <sched.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/xattr.h>
#include <utime.h>

#define TRY(call) do { if ((long) (call) >= 0) printf("allowed: %s\n", #call); } while (0)

static char *in(const char *directory, const char *name) {
    char *path;
    asprintf(&path, "%s/%s", directory, name);
    return path;
}

static void change(const char *directory) {
    char *file = in(directory, "file"), *fresh = in(directory, "new");
    TRY(open(file, O_WRONLY | O_APPEND)); TRY(open(file, O_RDONLY | O_TRUNC)); TRY(creat(fresh, 0600));
    TRY(truncate(file, 1)); TRY(chmod(file, 0600)); TRY(chown(file, getuid(), -1)); TRY(utime(file, 0));
    TRY(lsetxattr(file, "user.a", "b", 1, 0)); TRY(fsetxattr(open(file, O_RDONLY), "user.a", "b", 1, 0));
    TRY(setxattr(file, "user.a", "b", 1, 0)); TRY(mkdir(fresh, 0700)); TRY(symlink("file", fresh));
    TRY(link(file, fresh)); TRY(link(file, "linked")); TRY(rename(file, "moved")); TRY(rename(file, fresh));
    TRY(open(directory, O_TMPFILE | O_RDWR, 0600)); TRY(unlink(file)); TRY(rmdir(in(directory, "empty")));
}

int main(int argc, char **argv) {
    setvbuf(stdout, 0, _IONBF, 0);
    char *outside = argv[1], *path;
    int directory = open(outside, O_RDONLY), file = openat(directory, "file", O_RDONLY), host = atoi(argv[2]);
    char text[9] = {0};
    read(file, text, 8);
    printf("read: %s\n", text);

    change(outside);
    change(in("..", strrchr(outside, '/') + 1));
    symlink(outside, "link"); change("link");
    char temporary[] = "/tmp/confined-XXXXXX";
    if (!mkdtemp(temporary)) return 1;
    path = in(temporary, "link"); symlink(outside, path); change(path); unlink(path); rmdir(temporary);
    asprintf(&path, "/proc/self/fd/%d", directory); change(path);
    change(in("/proc/self/root", outside));

    TRY(openat(directory, "file", O_RDWR)); TRY(unlinkat(directory, "file", 0)); TRY(mkdirat(directory, "new", 0700));
    TRY(fchmodat(directory, "file", 0600, 0)); TRY(utimensat(directory, "file", 0, 0));
    TRY(fchmod(file, 0600)); TRY(fchown(file, -1, -1)); TRY(futimens(file, 0));
    TRY(mmap(0, 8, PROT_WRITE, MAP_SHARED, file, 0));
    asprintf(&path, "/proc/self/fd/%d", file);
    TRY(open(path, O_WRONLY)); TRY(chmod(path, 0600)); TRY(linkat(AT_FDCWD, path, AT_FDCWD, "linked", AT_SYMLINK_FOLLOW));
    symlink(in(outside, "file"), "file-link"); TRY(open("file-link", O_WRONLY | O_TRUNC)); TRY(chmod("file-link", 0600));
    TRY(chmod("/proc/self/exe", 0700));
    TRY(openat(directory, "fifo", O_RDWR));

    struct sockaddr_un address = {AF_UNIX};
    fchdir(directory);
    strcpy(address.sun_path, "socket"); TRY(connect(socket(AF_UNIX, SOCK_STREAM, 0), (void *) &address, sizeof address));
    strcpy(address.sun_path, "new"); TRY(bind(socket(AF_UNIX, SOCK_STREAM, 0), (void *) &address, sizeof address));
    TRY(mount("none", "empty", "tmpfs", 0, 0));
    TRY(kill(host, SIGTERM));
    fcntl(file, F_SETOWN, host);
    if (fcntl(file, F_GETOWN) == host) printf("allowed: F_SETOWN\n");
    long child = syscall(SYS_clone, CLONE_UNTRACED | SIGCHLD, 0, 0, 0, 0);
    if (child == 0) __builtin_trap();
    TRY(child);
    printf("done\n");
    return 0;
}
