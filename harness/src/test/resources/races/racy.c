// A store with a thread per connection. Its compare-and-set releases the lock between the comparison and the write.
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct entry { char key[64]; long value; } table[4096];

static struct entry *find(char *key) {
  struct entry *e = table;
  while (*e->key && strcmp(e->key, key)) e++;
  if (!*e->key) strcpy(e->key, key), e->value = -1;
  return e;
}

static long get(char *key) {
  pthread_mutex_lock(&lock);
  long value = find(key)->value;
  pthread_mutex_unlock(&lock);
  return value;
}

static void put(char *key, long value) {
  pthread_mutex_lock(&lock);
  find(key)->value = value;
  pthread_mutex_unlock(&lock);
}

static void *serve(void *socket) {
  FILE *in = fdopen((long)socket, "r");
  for (char line[512], header[512]; fgets(line, sizeof line, in);) {
    while (fgets(header, sizeof header, in) && *header != '\r') {}
    char key[64], body[32] = "";
    long value, expected;
    int status = 200, fields = sscanf(line, "%*s /%63[^/ ]/%ld/%ld", key, &value, &expected);
    if (fields == 1 && (value = get(key)) >= 0) sprintf(body, "%ld", value);
    else if (fields <= 1) status = 404;
    else if (fields == 2 || get(key) == expected) put(key, value);
    else status = 409;
    int length = sprintf(line, "HTTP/1.1 %d X\r\nContent-Length: %zu\r\n\r\n%s", status, strlen(body), body);
    if (write((long)socket, line, length) < 0) break;
  }
  fclose(in);
  return 0;
}

int main(int argc, char **argv) {
  signal(SIGPIPE, SIG_IGN);
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  struct sockaddr_in address = {AF_INET, htons(atoi(argv[1])), {htonl(INADDR_LOOPBACK)}};
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 128)) return 1;
  for (pthread_t t;; pthread_detach(t)) pthread_create(&t, 0, serve, (void *)(long)accept(listener, 0, 0));
}
