// Two threads each add 100 to a counter. The argument selects how: "split" unlocks between the read and the write,
// "unlocked" takes no lock, and "correct" holds the lock throughout.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int counter;

static void split(void) {
  pthread_mutex_lock(&mutex);
  int seen = counter;
  pthread_mutex_unlock(&mutex);
  pthread_mutex_lock(&mutex);
  counter = seen + 1;
  pthread_mutex_unlock(&mutex);
}

static void unlocked(void) {
  int seen = counter;
  counter = seen + 1;
}

static void correct(void) {
  pthread_mutex_lock(&mutex);
  counter++;
  pthread_mutex_unlock(&mutex);
}

static void *work(void *increment) {
  sigset_t all; // Many servers block all signals in their workers.
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, NULL);
  for (int i = 0; i < 100; i++) {
    ((void (*)(void))increment)();
    usleep(20000);
  }
  return NULL;
}

int main(int argc, char **argv) {
  if (fork() > 0) { // The child inherits the breakpoints.
    wait(NULL);
    return 0;
  }
  void *increment = !strcmp(argv[1], "split") ? split : !strcmp(argv[1], "unlocked") ? unlocked : correct;
  pthread_t other;
  pthread_create(&other, NULL, work, increment);
  work(increment);
  pthread_join(other, NULL);
  printf("%d\n", counter);
}
