// System V semaphores.
#include "show.h"
#include <sys/sem.h>

static int id;
static int change(int index, int by, int flags) { return semop(id, &(struct sembuf) {index, by, flags}, 1); }
static void values(void) { unsigned short v[2]; semctl(id, 0, GETALL, v); printf("values %d %d\n", v[0], v[1]); }
static void await_waiter(int index, int command) { while (semctl(id, index, command) < 1) settle(); }
static void reap(void) { int status; wait(&status); printf("child: %s\n", strerror(WEXITSTATUS(status))); }
static void handle(int signal) {}

int main(void) {
    struct semid_ds state;
    setbuf(stdout, 0);
    close(creat("key", 0600)); key_t key = ftok("key", 77);
    DO(semget(key, 2, 0600)); DO(semget(key, 0, IPC_CREAT));
    if (DO(id = semget(key, 2, IPC_CREAT | IPC_EXCL | 0640)) < 0) return 1;
    SHOW(semget(key, 0, 0) == id); DO(semget(key, 3, 0)); DO(semget(key, 2, IPC_CREAT | IPC_EXCL));
    SHOW(semctl(id, 0, IPC_STAT, &state));
    printf("%lu semaphores, mode %o, used %d\n", state.sem_nsems, state.sem_perm.mode, state.sem_otime != 0);
    SHOW(semctl(id, 0, SETALL, ((unsigned short[]) {1, 0}))); SHOW(semctl(id, 1, SETVAL, 40000)); SHOW(semctl(id, 2, GETVAL));
    SHOW(change(2, 1, 0)); SHOW(change(0, 32767, 0)); SHOW(change(0, 0, IPC_NOWAIT));

    // The operations of one call take effect together or not at all.
    struct sembuf both[] = {{0, -1, IPC_NOWAIT}, {1, -1, IPC_NOWAIT}};
    SHOW(semop(id, both, 2)); values(); SHOW(semop(id, both, 0));
    SHOW(semtimedop(id, &(struct sembuf) {1, -1, 0}, 1, &(struct timespec) {0, 20000000}));
    SHOW(change(1, 1, 0)); SHOW(semop(id, both, 2)); values(); SHOW(semctl(id, 0, GETPID) == getpid());
    semctl(id, 0, IPC_STAT, &state); SHOW(state.sem_otime != 0);

    // A waiter gets the semaphore before the process that released it can take it again.
    if (!fork()) _exit(change(0, -1, 0) ? errno : 0);
    await_waiter(0, GETNCNT); change(0, 1, 0); SHOW(change(0, -1, IPC_NOWAIT)); reap();
    change(1, 1, 0);
    if (!fork()) _exit(change(1, 0, 0) ? errno : 0);
    await_waiter(1, GETZCNT); change(1, -1, 0); change(1, 1, 0); reap();

    if (!fork()) { change(1, -1, SEM_UNDO); await_waiter(1, GETNCNT); raise(SIGKILL); }
    change(1, 0, 0); SHOW(change(1, -1, 0)); wait(0); values();

    signal(SIGUSR1, handle); // With SA_RESTART, which semop ignores.
    pid_t child = fork();
    if (!child) _exit(change(0, -1, 0) ? errno : 0);
    await_waiter(0, GETNCNT); kill(child, SIGUSR1); reap(); SHOW(semctl(id, 0, GETNCNT));
    if (!fork()) _exit(change(0, -1, 0) ? errno : 0);
    await_waiter(0, GETNCNT); SHOW(semctl(id, 0, IPC_RMID)); reap(); SHOW(change(0, 1, 0));
    return 0;
}
