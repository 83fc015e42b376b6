// sigsuspend(2) replaces the signal mask until a handler has run.
#include "show.h"

static void handle(int signal) { printf("handled %s\n", strsignal(signal)); }

// Waits with only SIGUSR1 blocked, while a child sends SIGUSR1, an ignored signal and SIGUSR2.
static void suspend(const char *title, sigset_t *usual) {
    sigset_t during, after; sigemptyset(&during); sigaddset(&during, SIGUSR1);
    volatile int *sent = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    sigprocmask(SIG_SETMASK, usual, 0);
    printf("%s\n", title);
    if (!fork()) {
        int signals[] = {SIGUSR1, SIGURG, SIGUSR2};
        usleep(200000);
        for (int i = 0; i < 3; i++) { settle(); ++*sent; kill(getppid(), signals[i]); }
        _exit(0);
    }
    SHOW(sigsuspend(&during));
    sigprocmask(SIG_SETMASK, 0, &after);
    printf("after %d signals; SIGUSR1 blocked %d, SIGUSR2 blocked %d\n", *sent, sigismember(&after, SIGUSR1), sigismember(&after, SIGUSR2));
    wait(0);
}

int main(void) {
    sigset_t usual; sigemptyset(&usual);
    setbuf(stdout, 0); signal(SIGUSR1, handle); signal(SIGUSR2, handle);
    suspend("usually none is blocked", &usual);
    sigaddset(&usual, SIGUSR2); suspend("usually SIGUSR2 is blocked", &usual);
    sigaddset(&usual, SIGUSR1); suspend("usually both are blocked", &usual);
    return 0;
}
