// Waits without a system call for a flag, which another thread sets after 100 ms. argv[1] names the loop.
#include "show.h"
#include <sys/time.h>
#include <ucontext.h>

static volatile int flag, lock = 1;
static volatile long counter;
static pthread_t waiter;

static void show_place(int number, siginfo_t *info, void *context) {
  printf("interrupted at %llx\n", ((ucontext_t *) context)->uc_mcontext.gregs[REG_RIP]);
}

static void *set(void *unused) {
  usleep(100000);
  pthread_kill(waiter, SIGUSR1);
  flag = 1;
  lock = 0;
  return unused;
}

static int is_set(void) { __builtin_ia32_pause(); return flag; }

int main(int count, char **arguments) {
  pthread_t thread;
  sigset_t trap;
  struct timeval now;
  sigemptyset(&trap); sigaddset(&trap, SIGTRAP); sigprocmask(SIG_BLOCK, &trap, 0);
  sigaction(SIGUSR1, &(struct sigaction) {.sa_sigaction = show_place, .sa_flags = SA_SIGINFO}, 0);
  waiter = pthread_self();
  pthread_create(&thread, 0, set, 0);
  char *loop = arguments[1];
  if (!strcmp(loop, "load")) while (!flag);
  if (!strcmp(loop, "call")) while (!is_set());
  if (!strcmp(loop, "exchange")) while (__sync_lock_test_and_set(&lock, 1));
  if (!strcmp(loop, "backoff")) while (!flag) for (int i = 0; i < 30; i++);
  if (!strcmp(loop, "gettimeofday")) while (!flag) gettimeofday(&now, 0);
  if (!strcmp(loop, "time")) while (!flag) time(0);
  // These two change nothing but memory. The first ends by itself.
  if (!strcmp(loop, "compute")) while (counter < 1L << 28) __asm__("addq $1, %0" : "+m"(counter));
  if (!strcmp(loop, "count")) while (!flag) __asm__("addq $256, %0" : "+m"(counter));
  printf("flag %d, ", flag);
  pthread_join(thread, 0);
  sigprocmask(SIG_BLOCK, 0, &trap);
  printf("SIGTRAP blocked %d\n", sigismember(&trap, SIGTRAP));
}
