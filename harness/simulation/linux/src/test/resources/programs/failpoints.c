// Appends three records to a log, and syncs each. A second thread shows that time passes.
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static void report(const char *call, int record, long result) {
  dprintf(1, "%s %d: %s\n", call, record, result < 0 ? strerror(errno) : "ok");
}

void append(int log, int record) {
  char digit = '0' + record;
  report("write", record, write(log, &digit, 1));
  report("fsync", record, fsync(log));
}

void *tick(void *unused) {
  sleep(5);
  dprintf(1, "tick\n");
  return NULL;
}

int main(void) {
  pthread_t thread;
  pthread_create(&thread, NULL, tick, NULL);
  int log = open("log.1", O_CREAT | O_WRONLY, 0600);
  for (int record = 1; record <= 3; record++) {
    append(log, record);
  }
  report("rename", 0, rename("log.1", "done"));
  pthread_join(thread, NULL);
  return 0;
}
