// Futexes that processes share: they are identified by their page, and robust ones survive their owner.
#include "show.h"
#include <linux/futex.h>
#include <semaphore.h>
#include <sys/shm.h>

static struct timespec *soon(void) {
    static __thread struct timespec t;
    clock_gettime(CLOCK_REALTIME, &t); t.tv_sec += 20;
    return &t;
}
static void *map(int fd, int pages, int page) {
    return mmap(0, pages * 4096, PROT_READ | PROT_WRITE, MAP_SHARED | (fd < 0 ? MAP_ANONYMOUS : 0), fd, page * 4096);
}
static long wake(void *word) { return syscall(SYS_futex, word, FUTEX_WAKE, 1, 0, 0, 0); }

static void post_through(const char *what, sem_t *waited, sem_t *posted) {
    sem_init(waited, 1, 0);
    if (!fork()) { settle(); sem_post(posted); _exit(0); }
    show_result(what, sem_timedwait(waited, soon()));
    wait(0);
}

static void pages(void) {
    int fd = open("file", O_RDWR | O_CREAT, 0600); ftruncate(fd, 3 * 4096);
    char *whole = map(fd, 3, 0), *last = map(fd, 1, 2), *anonymous = map(-1, 1, 0);
    post_through("two mappings of a file", (void *) (whole + 2 * 4096 + 64), (void *) (last + 64));
    post_through("an inherited mapping", (void *) anonymous, (void *) anonymous);
    int id = shmget(IPC_PRIVATE, 4096, 0600);
    post_through("a segment attached twice", shmat(id, 0, 0), shmat(id, 0, 0));
    shmctl(id, IPC_RMID, 0);

    static int copied; // The same address in two processes, but not the same memory.
    int *words[] = {&copied, (int *) whole};
    for (int i = 0; i < 2; i++) {
        pid_t child = fork();
        if (!child) _exit(syscall(SYS_futex, words[i], FUTEX_WAIT, 0, 0, 0, 0));
        settle();
        SHOW(wake(&copied)); SHOW(wake(last)); SHOW(wake(anonymous));
        kill(child, SIGKILL); wait(0);
    }
}

static struct { pthread_mutex_t first, second; } *shared;
enum ending { THREAD_EXIT, EXIT, OTHER_THREAD_EXITS, KILLED, CRASH, EXEC, FAILED_EXEC, OTHER_THREAD_EXECS, ENDINGS };

static void *hold(void *ending) {
    pthread_mutex_lock(&shared->first); pthread_mutex_lock(&shared->second);
    settle();
    switch ((long) ending) {
        case THREAD_EXIT: return 0;
        case EXIT: _exit(0);
        case KILLED: kill(getpid(), SIGKILL);
        case CRASH: raise(SIGTERM);
        case EXEC: execlp("sleep", "sleep", "0.1", NULL); _exit(1);
    case FAILED_EXEC:
        execl("/none", "none", NULL);
        printf("unlock: %s\n", strerror(pthread_mutex_unlock(&shared->second)));
        pthread_mutex_lock(&shared->second); _exit(0);
    default: pause();
    }
    return 0;
}

static void robust(void) {
    pthread_mutexattr_t a; pthread_mutexattr_init(&a);
    pthread_mutexattr_setrobust(&a, PTHREAD_MUTEX_ROBUST); pthread_mutexattr_setpshared(&a, PTHREAD_PROCESS_SHARED);
    shared = map(-1, 1, 0);
    pthread_mutex_init(&shared->first, &a); pthread_mutex_init(&shared->second, &a);
    for (long ending = 0; ending < ENDINGS; ending++) {
        pthread_t thread;
        if (ending == THREAD_EXIT) pthread_create(&thread, 0, hold, (void *) ending);
        else if (!fork()) {
            if (ending != OTHER_THREAD_EXITS && ending != OTHER_THREAD_EXECS) hold((void *) ending);
            pthread_create(&thread, 0, hold, (void *) ending);
            while (!shared->second.__data.__lock) settle();
            settle();
            if (ending == OTHER_THREAD_EXECS) execlp("sleep", "sleep", "0.1", NULL);
            _exit(0);
        }
        while (!shared->second.__data.__lock) settle();
        printf("ending %ld: %s", ending, strerror(pthread_mutex_timedlock(&shared->first, soon())));
        printf(", %s\n", strerror(pthread_mutex_timedlock(&shared->second, soon())));
        pthread_mutex_consistent(&shared->first); pthread_mutex_unlock(&shared->first);
        pthread_mutex_consistent(&shared->second); pthread_mutex_unlock(&shared->second);
        if (ending == THREAD_EXIT) pthread_join(thread, 0); else wait(0);
    }
}

int main(void) { setbuf(stdout, 0); pages(); robust(); return 0; }
