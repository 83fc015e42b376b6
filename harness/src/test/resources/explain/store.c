/*
 * A single-node key-value store with an HTTP API, for tests of 'faultline explain'.
 * Its bug: append_record does not sync the log, so a power loss discards acknowledged writes.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MAX_KEYS 1024
#define MAX_CONNECTIONS 64

static struct { char key[64], value[64]; } table[MAX_KEYS];
static int key_count, log_fd;

static char *lookup(const char *key) {
  for (int i = 0; i < key_count; i++)
    if (strcmp(table[i].key, key) == 0) return table[i].value;
  strcpy(table[key_count].key, key);
  return table[key_count++].value;
}

static void append_record(const char *key, const char *value) {
  char record[160];
  if (write(log_fd, record, sprintf(record, "%s %s\n", key, value)) < 0) exit(1);
}

static void recover(void) {
  char key[64], value[64];
  int records = 0;
  log_fd = open("wal", O_CREAT | O_WRONLY | O_APPEND, 0644);
  fsync(log_fd);
  FILE *in = fopen("wal", "r");
  for (; fscanf(in, "%63s %63s", key, value) == 2; records++) strcpy(lookup(key), value);
  fclose(in);
  fprintf(stderr, "recovered %d records\n", records);
}

static void respond(int fd, int status, const char *body) {
  char text[200];
  int length = sprintf(text, "HTTP/1.1 %d \r\nContent-Length: %zu\r\n\r\n%s", status, strlen(body), body);
  send(fd, text, length, MSG_NOSIGNAL);
}

static void handle_put(int fd, const char *key, const char *value) {
  append_record(key, value);
  strcpy(lookup(key), value);
  respond(fd, 200, "");
}

static void handle_get(int fd, const char *key) {
  const char *value = lookup(key);
  respond(fd, *value ? 200 : 404, value);
}

/* With a second argument, the server crashes after that many requests. */
static int requests, max_requests;

static void count_request(void) {
  if (++requests != max_requests) return;
  fprintf(stderr, "FATAL: too many requests\n");
  abort();
}

static int serve(int fd) {
  char request[2048] = "", key[64], value[64];
  if (read(fd, request, sizeof request - 1) <= 0) return 0;
  if (sscanf(request, "PUT /%63[^?]?%63s", key, value) == 2) handle_put(fd, key, value);
  else if (sscanf(request, "GET /%63s", key) == 1) handle_get(fd, key);
  else respond(fd, 400, "");
  count_request();
  return 1;
}

int main(int argc, char **argv) {
  struct sockaddr_in address = {AF_INET, htons(atoi(strchr(argv[1], ':') + 1)), {htonl(INADDR_LOOPBACK)}};
  struct pollfd fds[MAX_CONNECTIONS] = {{socket(AF_INET, SOCK_STREAM, 0), POLLIN}};
  int count = 1, on = 1;
  max_requests = argc > 2 ? atoi(argv[2]) : 0;
  recover();
  setsockopt(fds[0].fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(fds[0].fd, (struct sockaddr *) &address, sizeof address) || listen(fds[0].fd, 16)) return 1;
  while (poll(fds, count, -1) > 0) {
    for (int i = count - 1; i > 0; i--) {
      if (fds[i].revents && !serve(fds[i].fd)) {
        close(fds[i].fd);
        fds[i] = fds[--count];
      }
    }
    if (fds[0].revents && count < MAX_CONNECTIONS)
      fds[count++] = (struct pollfd) {accept(fds[0].fd, NULL, NULL), POLLIN};
  }
}
