// Prints 1 if its code in memory ever differs from its executable file, and otherwise 0.
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

extern const char __executable_start[], _start[], etext[];
const char message[] = MESSAGE;

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static char file[1 << 16];
static int changed;

static void *check(void *unused) {
  for (int i = 0; i < 100; i++) {
    pthread_mutex_lock(&mutex);
    changed |= memcmp(_start, file + (_start - __executable_start), etext - _start) != 0;
    pthread_mutex_unlock(&mutex);
    usleep(20000);
  }
  return unused;
}

int main(int argc, char **argv) {
  if (read(open(argv[0], O_RDONLY), file, sizeof file) <= 0) {
    return 1;
  }
  pthread_t other;
  pthread_create(&other, NULL, check, NULL);
  check(NULL);
  pthread_join(other, NULL);
  printf("%d\n", changed);
}
