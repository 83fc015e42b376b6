// The directories of processes and threads in /proc, under the ids that programs see.
#include "show.h"
#include <dirent.h>

static volatile pid_t other;
static void *idle(void *unused) { other = gettid(); pause(); return 0; }

static char *format(const char *text, int a, int b) { char *result; asprintf(&result, text, a, b); return result; }
static char *target(const char *path) { char *text = calloc(1, 4096); readlink(path, text, 4095); return text; }
static int first_number(int directory, const char *path) {
    char text[32] = ""; read(openat(directory, path, O_RDONLY), text, 31);
    return atoi(text);
}

int main(void) {
    int pid = getpid(); pthread_t thread; struct stat status; char one;
    pthread_create(&thread, 0, idle, 0);
    while (!other) settle();

    SHOW(atoi(target("/proc/self")) == pid); SHOW(readlink("/proc/self", &one, 1));
    SHOW(!strcmp(target("/proc/thread-self"), format("%d/task/%d", pid, pid)));
    SHOW(!strcmp(target(format("/proc/%d/exe", pid, 0)), target("/proc/self/exe")));
    SHOW(!strcmp(realpath("/proc/self/exe", 0), target("/proc/self/exe")));
    SHOW(access(format("/proc/%d/task/%d", pid, other), F_OK));
    SHOW(stat(format("/proc/self/task/%d/comm", other, 0), &status));
    SHOW(first_number(AT_FDCWD, format("/proc/self/task/%d/stat", other, 0)) == other);
    SHOW(first_number(AT_FDCWD, "/proc/thread-self/stat") == pid);
    SHOW(first_number(open(format("/proc/%d", pid, 0), O_DIRECTORY), "stat") == pid);
    SHOW(pthread_setname_np(thread, "idle"));

    DIR *tasks = opendir("/proc/self/task"); int found = 0;
    for (struct dirent *e; (e = readdir(tasks));) {
        int id = atoi(e->d_name);
        if (id) found += (id == pid || id == other) && first_number(dirfd(tasks), format("%d/stat", id, 0)) == id ? 1 : 100;
    }
    printf("threads: %d\n", found);

    pid_t child = fork();
    if (!child) _exit(0);
    wait(0);
    SHOW(access(format("/proc/%d", child, 0), F_OK)); SHOW(open(format("/proc/%d", child, 0), O_DIRECTORY));
    SHOW(access(format("/proc/self/task/%d", child, 0), F_OK));
    return 0;
}
