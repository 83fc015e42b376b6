/*
 * An HTTP application with a login and generated ids. Usage: shop HOST:PORT DATA
 * A restart invalidates all tokens. With -DBROKEN=1, it also loses the payments.
 */
#include <fcntl.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Returns the next number of the sequence that the size of a file holds. */
static long next_number(const char *file) {
  int fd = open(file, O_WRONLY | O_CREAT | O_APPEND, 0600);
  if (write(fd, ".", 1) != 1) _exit(1);
  long number = lseek(fd, 0, SEEK_END);
  close(fd);
  return number;
}

/* Executes a request, fills in the body of the response, and returns its status. */
static int serve(const char *request, const char *token, int payments, char *body, size_t capacity) {
  long id;
  if (!strncmp(request, "POST /login ", 12)) {
    sprintf(body, "{\"token\": \"%s\"}", token);
  } else if (!strstr(request, token)) {
    return 401;
  } else if (!strncmp(request, "POST /orders ", 13)) {
    sprintf(body, "{\"id\": %ld}", next_number("orders"));
  } else if (sscanf(request, "POST /orders/%ld/pay", &id) == 1) {
    return dprintf(payments, ",%7ld", id) > 0 ? 202 : 500;
  } else {
    ssize_t size = pread(payments, body, capacity - 2, 0);
    strcpy(body + (size > 0 ? size : 1), "]");
    body[0] = '['; /* Replaces the first comma. */
  }
  return 200;
}

int main(int count, char **arguments) {
  static char body[1 << 20];
  char host[64], port[8], token[40];
  struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *found;
  struct timeval timeout = {1};
  signal(SIGPIPE, SIG_IGN);
  signal(SIGTERM, _exit); /* The first process of a container ignores signals that it does not handle. */
  if (sscanf(arguments[1], "%63[^:]:%7[0-9]", host, port) != 2 || getaddrinfo(host, port, &hints, &found)) return 1;
  int server = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
  mkdir(arguments[2], 0700);
  if (chdir(arguments[2]) || bind(server, found->ai_addr, found->ai_addrlen) || listen(server, 64)) return 1;
  sprintf(token, "session-%ld-key", next_number("starts"));
  int payments = open("payments", O_RDWR | O_CREAT | O_APPEND | (BROKEN ? O_TRUNC : 0), 0600);
  for (;;) {
    char request[1024] = "";
    int client = accept(server, NULL, NULL);
    if (client < 0) continue;
    if (read(client, request, sizeof request - 1) > 0) {
      body[0] = 0;
      int status = serve(request, token, payments, body, sizeof body);
      dprintf(client, "HTTP/1.1 %d \r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", status, strlen(body), body);
    }
    close(client);
  }
}
