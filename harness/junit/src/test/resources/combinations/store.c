/*
 * An HTTP key-value store with one file per key. Usage: store HOST:PORT DATA INDEX PRIMARY
 * The node with INDEX 1 has the data, and the others forward requests to the address PRIMARY.
 * With -DBROKEN=1, a node that has been restarted returns a value that nobody wrote.
 */
#include <fcntl.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Returns a socket on which bind or connect has succeeded, or -1. */
static int open_socket(const char *address, int (*attach)(int, const struct sockaddr *, socklen_t)) {
  char host[64], port[8];
  struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *found;
  struct timeval timeout = {1};
  if (sscanf(address, "%63[^:]:%7[0-9]", host, port) != 2 || getaddrinfo(host, port, &hints, &found)) return -1;
  int fd = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  int failed = attach(fd, found->ai_addr, found->ai_addrlen);
  freeaddrinfo(found);
  if (failed) close(fd);
  return failed ? -1 : fd;
}

static void reply(int client, const char *value) {
  dprintf(client, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", strlen(value), value);
}

static void forward(int client, const char *request, const char *primary) {
  char response[256];
  int fd = open_socket(primary, connect), size;
  if (fd < 0) return;
  dprintf(fd, "%s", request);
  while ((size = read(fd, response, sizeof response)) > 0) write(client, response, size);
  close(fd);
}

static void serve(int client, const char *request) {
  char key[64], value[64] = "";
  int fd = -1;
  if (sscanf(request, "PUT /%63[a-z0-9-]?%63s", key, value) == 2) {
    fd = open("next.tmp", O_WRONLY | O_CREAT | O_TRUNC, 0600);
    if (dprintf(fd, "%s", value) > 0 && !rename("next.tmp", key)) reply(client, "");
  } else if (sscanf(request, "GET /%63[a-z0-9-]", key) == 1) {
    if ((fd = open(key, O_RDONLY)) >= 0) read(fd, value, sizeof value - 1);
    reply(client, value);
  }
  if (fd >= 0) close(fd);
}

int main(int count, char **arguments) {
  signal(SIGPIPE, SIG_IGN);
  signal(SIGTERM, _exit); /* The first process of a container ignores signals that it does not handle. */
  int server = open_socket(arguments[1], bind);
  mkdir(arguments[2], 0700);
  if (chdir(arguments[2]) || listen(server, 64)) return 1;
  int restarted = mkdir("started.marker", 0700) != 0;
  for (;;) {
    char request[1024] = "";
    int client = accept(server, NULL, NULL);
    if (client < 0) continue;
    if (read(client, request, sizeof request - 1) > 0) {
      if (BROKEN && restarted && request[0] == 'G') reply(client, "987654321");
      else if (strcmp(arguments[3], "1")) forward(client, request, arguments[4]);
      else serve(client, request);
    }
    close(client);
  }
}
