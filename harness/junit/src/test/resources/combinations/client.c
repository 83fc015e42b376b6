/* A client program for store.c. Usage: client IP PORT */
#include <arpa/inet.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Returns what follows the first occurrence of marker, or an empty string. */
static const char *after(const char *text, const char *marker) {
  const char *found = strstr(text, marker);
  return found ? found + strlen(marker) : "";
}

/* Performs a read or a write, and prints the fields of the reply. */
static void perform(const char *message, struct sockaddr_in *node) {
  char key[64] = "", response[256] = "";
  int reads = strstr(message, "\"read\"") != NULL, fd = socket(AF_INET, SOCK_STREAM, 0);
  sscanf(after(message, "\"key\":\""), "%63[^\"]", key);
  if (connect(fd, (struct sockaddr *)node, sizeof *node)) {
    printf("\"type\":\"error\",\"code\":11");
  } else {
    dprintf(fd, "%s /%s?%ld HTTP/1.1\r\n\r\n", reads ? "GET" : "PUT", key, atol(after(message, "\"value\":")));
    recv(fd, response, sizeof response - 1, MSG_WAITALL);
    const char *value = after(response, "\r\n\r\n");
    if (!strstr(response, "\r\n\r\n") || strlen(value) != atol(after(response, "Length: ")))
      printf("\"type\":\"error\",\"code\":13");
    else if (reads) printf("\"type\":\"read_ok\",\"value\":%s", *value ? value : "null");
    else printf("\"type\":\"write_ok\"");
  }
  close(fd);
}

int main(int count, char **arguments) {
  struct sockaddr_in node = {AF_INET, htons(atoi(arguments[2])), {inet_addr(arguments[1])}};
  signal(SIGPIPE, SIG_IGN);
  for (char message[1024]; fgets(message, sizeof message, stdin); fflush(stdout)) {
    printf("{\"body\":{\"in_reply_to\":%ld,", atol(after(message, "\"msg_id\":")));
    if (strstr(message, "\"init\"")) printf("\"type\":\"init_ok\"");
    else perform(message, &node);
    puts("}}");
  }
}
