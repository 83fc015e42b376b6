/* An HTTP store that runs a loop at one of its writes: store PORT LOOP WRITE ITERATIONS THREAD.
   ITERATIONS is -1 for an endless loop. THREAD is "request", which keeps the store locked, or "background". */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static char **arguments, keys[256][64], values[256][32];
static int writes, counter;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static sem_t ping, pong;

static int is(const char *loop) { return !strcmp(arguments[2], loop); }

static void *partner(void *unused) {
  for (;;) sem_wait(&ping), sem_post(&pong);
}

static void *loop(void *unused) {
  int ends[2];
  struct stat status;
  pthread_t thread;
  pipe(ends), close(ends[1]);
  if (is("handoff")) pthread_create(&thread, 0, partner, 0);
  fprintf(stderr, "loop begins\n");
  for (long left = atol(arguments[4]); left != 0; left--) {
    if (is("open")) open("missing/file", O_RDONLY), perror("cannot open missing/file");
    if (is("access")) access("missing", F_OK);
    if (is("mkdir")) mkdir("missing/directory", 0700);
    if (is("stat")) stat(".", &status);
    if (is("eof")) poll(&(struct pollfd){ends[0], POLLIN}, 1, -1), read(ends[0], &status, 1);
    if (is("handoff")) sem_post(&ping), sem_wait(&pong);
    if (is("fork") && (fork() == 0 || wait(0) < 0)) _exit(0);
    if (is("compute")) for (volatile int i = 0; i < 100000000; i++) if (i == 0) stat(".", &status);
    if (is("count")) counter++;
    if (is("log")) fprintf(stderr, "%0999ld\n", left);
  }
  fprintf(stderr, "loop ends\n");
  return 0;
}

static void *serve(void *connection) {
  int fd = (long)connection;
  char request[2048], key[64], value[32], reply[128];
  for (int length; (length = read(fd, request, sizeof request - 1)) > 0;) {
    request[length] = 0;
    int isWrite = sscanf(request, "PUT /%63[^?]?%31s", key, value) == 2, slot = 0;
    if (!isWrite) sscanf(request, "GET /%63s", key);
    pthread_mutex_lock(&lock);
    while (*keys[slot] && strcmp(keys[slot], key)) slot++;
    if (isWrite) strcpy(keys[slot], key), strcpy(values[slot], value);
    if (isWrite && ++writes == atoi(arguments[3])) {
      pthread_t thread;
      if (*arguments[5] == 'b') pthread_create(&thread, 0, loop, 0);
      else loop(0);
    }
    length = sprintf(reply, "HTTP/1.1 %d X\r\nContent-Length: %zu\r\n\r\n%s", *keys[slot] ? 200 : 404,
                     strlen(values[slot]), values[slot]);
    pthread_mutex_unlock(&lock);
    write(fd, reply, length);
  }
  close(fd);
  return 0;
}

int main(int count, char **given) {
  arguments = given;
  signal(SIGPIPE, SIG_IGN);
  struct sockaddr_in address = {AF_INET, htons(atoi(given[1])), {htonl(INADDR_LOOPBACK)}};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 128)) return 1;
  for (pthread_t thread;;) {
    pthread_create(&thread, 0, serve, (void *)(long)accept(listener, 0, 0));
    pthread_detach(thread);
  }
}
