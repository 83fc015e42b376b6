// Runs as root and as process 1 of a container. container.expected is its output in Docker.
#include "show.h"
#include <grp.h>
#include <linux/capability.h>
#include <linux/securebits.h>
#include <sys/auxv.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>

static void show_status(void) {
    char line[256];
    FILE *status = fopen("/proc/self/status", "r");
    while (fgets(line, sizeof line, status)) {
        if (!strncmp(line, "Uid", 3) || !strncmp(line, "Gid", 3) || !strncmp(line, "Groups", 6) || !strncmp(line, "Cap", 3)) {
            for (char *word = strtok(line, " \t\n"); word; word = strtok(0, " \t\n")) printf(" %s", word);
        }
    }
    fclose(status);
    printf("\n");
}

static void show_owner(const char *path) {
    struct stat s;
    if (lstat(path, &s)) perror(path); else printf("%s: %d:%d %o\n", path, s.st_uid, s.st_gid, s.st_mode);
}

static void show_after_exec(const char *program) { execl(program, program, "status", NULL); }

static int set_capabilities(unsigned effective, unsigned permitted, unsigned inheritable) {
    struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
    struct __user_cap_data_struct data[2] = {{effective, permitted, inheritable}};
    return syscall(SYS_capset, &header, data);
}

static void *sleep_forever(void *unused) { for (;;) pause(); }

static void become_user(void) {
    gid_t groups[] = {30, 20};
    if (setgroups(2, groups) || setgid(71) || setuid(70)) perror("become_user");
}

static void like_gosu(void) {
    pthread_t thread;
    pthread_create(&thread, 0, sleep_forever, 0);
    become_user();
    gid_t group;
    SHOW(getgroups(0, 0));
    SHOW(getgroups(1, &group));
    SHOW(setuid(0));
    SHOW(setgid(20));
    SHOW(setgroups(0, 0));
    SHOW(kill(1, 0));
    int ends[2];
    struct ucred peer;
    socklen_t size = sizeof peer;
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    getsockopt(ends[0], SOL_SOCKET, SO_PEERCRED, &peer, &size);
    printf("peer %d:%d\n", peer.uid, peer.gid);
    show_after_exec("/bin/container");
}

static void like_setpriv(void) {
    SHOW(prctl(PR_SET_KEEPCAPS, 1));
    SHOW(prctl(PR_CAPBSET_DROP, CAP_MKNOD));
    SHOW(prctl(PR_CAPBSET_READ, CAP_MKNOD));
    SHOW(prctl(PR_CAPBSET_READ, 63));
    SHOW(setresuid(70, 70, 70));
    show_status();
    SHOW(setresgid(71, 71, 71));
    SHOW(set_capabilities(0, 1 << CAP_SYS_ADMIN, 0));
    SHOW(set_capabilities(0x1ff & ~4, 0x1ff & ~4, 1 << CAP_KILL));
    SHOW(setresgid(71, 71, 71));
    SHOW(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_CHOWN, 0, 0));
    SHOW(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_KILL, 0, 0));
    SHOW(prctl(PR_SET_SECUREBITS, SECBIT_NOROOT | SECBIT_NOROOT_LOCKED));
    SHOW(prctl(PR_SET_SECUREBITS, 0));
    show_after_exec("/bin/container");
}

static void saved_ids(void) {
    SHOW(setuid(-1));
    SHOW(setfsuid(9));
    show_status();
    SHOW(seteuid(5));
    SHOW(seteuid(6));
    show_status();
    SHOW(setuid(0));
    SHOW(setresuid(1, 2, 3));
    SHOW(setreuid(3, -1));
    SHOW(setuid(2));
    SHOW(setreuid(2, 1));
    show_status();
}

static void set_user_id_program(void) {
    int copy = creat("/tmp/suid", 0755);
    sendfile(copy, open("/bin/container", O_RDONLY), 0, 1 << 20);
    fchmod(copy, 04755);
    close(copy);
    become_user();
    if (!fork()) show_after_exec("/tmp/suid");
    wait(0);
    SHOW(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0));
    show_after_exec("/tmp/suid");
}

static void owners(void) {
    mkdir("data", 0755);
    SHOW(chown("data", 70, 50));
    SHOW(chown("missing", 70, 50));
    symlink("data", "link");
    SHOW(lchown("link", 3, 4));
    show_owner("link");
    show_owner("link/.");
    show_owner("link/");
    close(creat("data/root", 0666));
    chmod("data/root", 0666);
    become_user();
    SHOW(access("/bin", W_OK));
    SHOW(access("link", W_OK));
    chdir("link");
    close(creat("root", 0600));
    show_owner("root");
    SHOW(chown("root", 70, -1));
    unlink("root");
    close(creat("root", 0600));
    show_owner("root");
    mkdir("old", 0755);
    int file = creat("old/file", 0600);
    SHOW(fchown(file, -1, 20));
    SHOW(fchown(file, -1, 21));
    SHOW(fchown(file, 0, -1));
    rename("old", "new");
    link("new/file", "second");
    show_owner("new/file");
    show_owner("second");
    struct stat s;
    fstat(file, &s);
    SHOW(s.st_gid);
    renameat2(AT_FDCWD, "root", AT_FDCWD, "second", RENAME_EXCHANGE);
    show_owner("root");
    show_owner("second");
    chown("new", -1, 30);
    chmod("new", 02755);
    struct sockaddr_un name = {AF_UNIX, "new/socket"};
    bind(socket(AF_UNIX, SOCK_STREAM, 0), (void *) &name, sizeof name);
    show_owner("new/socket");
}

static void signals_to_init(void) {
    SHOW(kill(1, SIGTERM));
    SHOW(kill(1, SIGSTOP));
    SHOW(kill(1, SIGKILL));
}

static void orphans(void) {
    siginfo_t info;
    if (!fork()) _exit(3);
    waitid(P_ALL, 0, &info, WEXITED | WNOWAIT);
    if (!fork()) {
        while (getppid() != 1) settle();
        _exit(4);
    }
}

static void on_signal(int signal) { printf("caught %d\n", signal); }

static void in_child(const char *name, void (*part)(void)) {
    printf("# %s\n", name);
    pid_t child = fork();
    if (!child) { part(); _exit(0); }
    int status = -1;
    waitpid(child, &status, 0);
    if (status) SHOW(status);
}
#define IN_CHILD(part) in_child(#part, part)

int main(int argc, char **argv) {
    setbuf(stdout, 0);
    printf("auxv %lu %lu %lu %lu\n", getauxval(AT_UID), getauxval(AT_EUID), getauxval(AT_GID), getauxval(AT_EGID));
    show_status();
    if (argc > 1) return 0;

    SHOW(getpid());
    SHOW(getppid());
    SHOW(getsid(0));
    mkdir("/tmp", 0755);
    chdir("/tmp");
    IN_CHILD(like_gosu);
    IN_CHILD(like_setpriv);
    IN_CHILD(saved_ids);
    IN_CHILD(set_user_id_program);
    IN_CHILD(owners);
    IN_CHILD(orphans);
    for (int status; wait(&status) > 0;) SHOW(WEXITSTATUS(status));
    IN_CHILD(signals_to_init);

    sigset_t term;
    sigemptyset(&term);
    sigaddset(&term, SIGTERM);
    sigprocmask(SIG_BLOCK, &term, 0);
    kill(1, SIGTERM);
    SHOW(sigwaitinfo(&term, 0));
    kill(1, SIGTERM);
    SHOW(sigprocmask(SIG_UNBLOCK, &term, 0));
    signal(SIGTERM, on_signal);
    kill(1, SIGTERM);

    if (!fork()) sleep_forever(0); // It must not keep the container alive.
    abort();                       // SIGABRT is discarded too, so glibc resorts to an invalid instruction.
}
