// An HTTP server that logs the values of its arguments without their names, and crashes with some when it is restarted.
// Usage: options PORT DATA ARGUMENT...; the value of an argument that names a file is the rest of its first line.
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char values[4096];

static const char *value_of(const char *text) {
  static char line[256];
  const char *value = strchr(text, '=') ? strchr(text, '=') + 1 : text[0] == '-' ? "" : text;
  FILE *file = value[0] == '/' ? fopen(value, "r") : NULL;
  return file && fscanf(file, "%255[^\n]", line) == 1 ? value_of(line) : value;
}

int main(int argc, char **argv) {
  for (int i = 3; i < argc; i++) {
    const char *value = value_of(argv[i]);
    if (value[0]) strcat(strcat(values, " "), value);
  }
  fprintf(stderr, "using%s\n", values);
  for (const char *each = values; *each; each++) fputc(*each == ' ' ? ' ' : '*', stderr);
  fputc('\n', stderr); // The lengths show that the values have arrived.
  if (chdir(argv[2]) || access("state", F_OK) == 0) {
    fprintf(stderr, "panic: bad login");
    for (int i = argc - 4; i < argc; i++) fprintf(stderr, " %s", value_of(argv[i]));
    fputc('\n', stderr);
    return 2;
  }
  fclose(fopen("state", "w"));
  sync();

  int server = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(argv[1]))};
  if (bind(server, (struct sockaddr *)&address, sizeof address) || listen(server, 64)) return 3;
  for (int count = 0;; count++) {
    char request[4096] = "";
    int client = accept(server, NULL, NULL);
    if (read(client, request, sizeof request - 1) > 0) {
      int fails = strstr(request, "POST") && count % 2;
      const char *body = fails ? values : "0";
      dprintf(client, "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", fails ? 500 : 200,
              strlen(body), body);
    }
    close(client);
  }
}
