// Prints the stack that glibc's backtrace(3) finds, and then blocks in a system call from there.
#include <execinfo.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define FRAME __attribute__((noinline, noclone))

volatile int sink;

FRAME void leaf(void) {
  void *frames[64];
  printf("depth %d\n", backtrace(frames, 64));
  fflush(stdout);
  sleep(10); // LEAF
  sink++;
}

FRAME static void with_alloca(int bytes) {
  volatile char *room = __builtin_alloca(bytes);
  room[0] = 1;
  leaf(); // ALLOCA
  sink += room[0];
}

FRAME void realigned(int bytes) {
  volatile char block[64] __attribute__((aligned(64)));
  volatile char variable[bytes];
  block[0] = variable[0] = 1;
  with_alloca(bytes);
  sink += block[0];
}

FRAME void handler(int number) {
  realigned(100 + number);
  sink++;
}

FRAME void interrupted(void) {
  raise(SIGUSR1);
  sink++;
}

FRAME int compare(const void *one, const void *other) {
  leaf();
  return sink;
}

FRAME void *sorter(void *unused) {
  int numbers[] = {2, 1};
  qsort(numbers, 2, sizeof(int), compare);
  return NULL;
}

int main(void) {
  signal(SIGUSR1, handler);
  interrupted();
  pthread_t thread;
  pthread_create(&thread, NULL, sorter, NULL);
  pthread_join(thread, NULL);
  return 0;
}
