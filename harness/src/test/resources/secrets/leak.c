// An HTTP server that copies /leaks.txt to its log, its responses and its data, and crashes when it is restarted.
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char leaks[1 << 16];

static void respond(int client, int status, const char *body, int length) {
  dprintf(client, "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%.*s", status, length, length, body);
}

int main(void) {
  if (!fread(leaks, 1, sizeof leaks - 1, fopen("/leaks.txt", "r"))) return 3;
  fprintf(stderr, "postgres is ready\n%s", leaks);
  if (getenv("REFUSE") || access("/data/state", F_OK) == 0) {
    fprintf(stderr, "panic: bad login %s %s %s\n", getenv("DATABASE_URL"), getenv("API_KEY"), getenv("HOST_TOKEN"));
    return 2;
  }
  FILE *state = fopen("/data/state", "w");
  fputs(leaks, state);
  fclose(state);
  sync();

  int server = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8000)};
  if (bind(server, (struct sockaddr *)&address, sizeof address) || listen(server, 64)) return 3;
  const char *line = leaks;
  for (int count = 0;; count++) {
    char request[4096] = "";
    int client = accept(server, NULL, NULL);
    if (read(client, request, sizeof request - 1) <= 0) {
      // A probe of the port.
    } else if (strstr(request, "GET /key")) {
      respond(client, 200, getenv("API_KEY"), strlen(getenv("API_KEY")));
    } else if (strstr(request, "POST") && count % 2) {
      int length = strcspn(line, "\n");
      respond(client, 500, line, length);
      line = line[length + 1] ? line + length + 1 : leaks;
    } else {
      respond(client, 200, "0", 1);
    }
    close(client);
  }
}
