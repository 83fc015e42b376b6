/*
 * A key-value store with one file per key. The bug: save() truncates the file before it writes the new value.
 * -DATOMIC fixes that. -DMAX_REQUESTS=N adds an unrelated crash, and -DPANICS its message.
 * -DFORGETS ignores the files of other builds.
 */
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static void save(const char *key, const char *value) {
#ifdef ATOMIC
  const char *name = "next.tmp";
#else
  const char *name = key;
#endif
  int file = open(name, O_WRONLY | O_CREAT | O_TRUNC, 0600);
  write(file, value, strlen(value));
  fsync(file);
  close(file);
#ifdef ATOMIC
  rename(name, key);
#endif
}

int main(int count, char **arguments) {
  struct sockaddr_in address = {AF_INET, htons(atoi(arguments[1])), {htonl(INADDR_LOOPBACK)}};
  int server = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  signal(SIGPIPE, SIG_IGN);
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (chdir(arguments[2]) || bind(server, (void *)&address, sizeof address) || listen(server, 64)) return 1;
#ifdef FORGETS
  mkdir("v2", 0700);
  chdir("v2");
#endif
  for (;;) {
    char request[1024] = "", key[64], value[64] = "";
    int client = accept(server, NULL, NULL), file;
    read(client, request, sizeof request - 1);
#ifdef MAX_REQUESTS
    static int requests;
    if (++requests == MAX_REQUESTS) {
#ifdef PANICS
      fputs("panic: too many requests\n", stderr);
#endif
      abort();
    }
#endif
    if (sscanf(request, "PUT /%63[a-z0-9]?%63s", key, value) == 2) {
      save(key, value);
    } else if (sscanf(request, "GET /%63[a-z0-9]", key) == 1 && (file = open(key, O_RDONLY)) >= 0) {
      read(file, value, sizeof value - 1);
      close(file);
    }
    dprintf(client, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", strlen(value), value);
    close(client);
  }
}
