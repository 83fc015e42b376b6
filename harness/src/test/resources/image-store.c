/*
 * An HTTP key-value store on port 8080, with one file per key in the directory that it is given.
 * If its image contains the file /broken, it returns a value that nobody wrote.
 * With a second argument, it syncs each write.
 */
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void stop(int number) { _exit(0); }

int main(int count, char **arguments) {
  struct sockaddr_in address = {AF_INET, htons(8080)};
  int server = socket(AF_INET, SOCK_STREAM, 0); /* A new container needs no SO_REUSEADDR. */
  dprintf(1, "version %s\n", getenv("VERSION"));
  signal(SIGPIPE, SIG_IGN);
  signal(SIGTERM, stop);
  if (chdir(arguments[1]) || bind(server, (void *)&address, sizeof address) || listen(server, 64)) return 1;
  for (;;) {
    char request[1024] = "", key[64], value[64] = "";
    int client = accept(server, NULL, NULL), file = -1;
    read(client, request, sizeof request - 1);
    if (sscanf(request, "PUT /%63[^?]?%63s", key, value) == 2) {
      file = creat("next", 0644);
      write(file, value, strlen(value));
      if (count > 2) fsync(file);
      rename("next", key);
      if (count > 2) fsync(file);
    } else if (access("/broken", F_OK) == 0) {
      strcpy(value, "987654321");
    } else if (sscanf(request, "GET /%63s", key) == 1) {
      file = open(key, O_RDONLY);
      read(file, value, sizeof value - 1);
    }
    dprintf(client, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", strlen(value), value);
    close(file);
    close(client);
  }
}
