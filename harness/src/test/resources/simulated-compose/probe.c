// Reports what a container sees, in lines of the form "fact NAME = VALUE". Usage: probe MODE ARGUMENT...
//   serve            an HTTP store in memory
//   forward NAME     passes each request to the first address of NAME
//   resolve NAME...  reports what the names resolve to, and whether those that are paths exist
//   write FILE       creates the file, and exits
//   crash COUNT      exits at its first COUNT starts, and reports how long each restart took
//   linger           reports where its first client comes from, its stop signal, and how long it survives that
//   check RESULTS    a health check, whose n-th run fails if the n-th character is 'f'
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { PORT = 8000, TEXT = 2048, KEYS = 1000, LOOKUPS = 100 };

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_REALTIME, &time);
  return time.tv_sec + time.tv_nsec / 1e9;
}

// Returns the number of earlier calls in this container, and the time of the last one.
static int count_calls(double *last) {
  int file = open("/calls", O_RDWR | O_CREAT, 0644), count = 0;
  while (read(file, last, sizeof *last) > 0) count++;
  double time = now();
  write(file, &time, sizeof time);
  return count;
}

// Replaces the request in `text` with its response, and returns the source address.
static struct in_addr call(struct in_addr host, char *text) {
  struct sockaddr_in address = {AF_INET, htons(PORT), host};
  int fd = socket(AF_INET, SOCK_STREAM, 0), size = 0;
  if (!connect(fd, (void *) &address, sizeof address) && write(fd, text, strlen(text)) > 0)
    size = read(fd, text, TEXT - 1);
  text[size < 0 ? 0 : size] = 0;
  getsockname(fd, (void *) &address, &(socklen_t) {sizeof address});
  close(fd);
  return address.sin_addr;
}

static void answer(int client, char *request) {
  static char keys[KEYS][40], values[KEYS][24];
  char key[40] = "", value[24] = "";
  sscanf(request, "%*s /%39[^/ ]/%23s", key, value);
  int i = 0;
  while (i < KEYS - 1 && *keys[i] && strcmp(keys[i], key)) i++;
  if (*value) strcpy(keys[i], key), strcpy(values[i], value);
  dprintf(client, "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", *values[i] ? 200 : 404,
          strlen(values[i]), values[i]);
}

static void serve(char *backend, int reports_client) {
  int server = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &(int) {1}, sizeof(int));
  struct sockaddr_in peer = {AF_INET, htons(PORT)}, own;
  if (bind(server, (void *) &peer, sizeof peer) || listen(server, 128)) exit(1);
  for (int client;; close(client)) {
    char text[TEXT] = "";
    client = accept(server, (void *) &peer, &(socklen_t) {sizeof peer});
    getsockname(client, (void *) &own, &(socklen_t) {sizeof own});
    setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval) {1}, sizeof(struct timeval));
    read(client, text, TEXT - 1);
    if (!strcmp(text, "who")) {
      dprintf(client, "%s", inet_ntoa(peer.sin_addr));
      continue;
    }
    if (reports_client) {
      unsigned difference = ntohl(peer.sin_addr.s_addr ^ own.sin_addr.s_addr);
      printf("fact client = %s\n", difference && difference < 1 << 16 ? "in the subnet" : inet_ntoa(peer.sin_addr));
      reports_client = 0;
    }
    struct hostent *host = backend && *text ? gethostbyname(backend) : 0;
    if (host) call(*(struct in_addr *) host->h_addr, text), dprintf(client, "%s", text);
    if (!backend) answer(client, text);
  }
}

static void resolve(char *name) {
  char was_first[256] = "";
  int addresses = 0, firsts = 0, see_source = 0;
  struct hostent *host;
  for (int i = 0; i < LOOKUPS && (host = gethostbyname(name)); i++)
    firsts += !was_first[(unsigned char) host->h_addr[3]]++;
  for (; host && host->h_addr_list[addresses]; addresses++) {
    char text[TEXT] = "who";
    struct in_addr source = call(*(struct in_addr *) host->h_addr_list[addresses], text);
    see_source += !strcmp(text, inet_ntoa(source));
  }
  printf("fact addresses of %s = %d\n", name, addresses);
  printf("fact first addresses of %s = %d\n", name, firsts);
  printf("fact servers of %s that see the source address = %d\n", name, see_source);
}

static void linger(int number) {
  printf("fact stop signal = %d\n", number);
  for (double start = now();; usleep(200000)) printf("fact seconds until the kill = %.1f\n", now() - start);
}

int main(int argc, char **argv) {
  char *mode = argv[1];
  double last;
  setlinebuf(stdout);
  signal(SIGPIPE, SIG_IGN);
  if (!strcmp(mode, "write")) return creat(argv[2], 0644) < 0;
  if (!strcmp(mode, "check")) {
    int count = count_calls(&last);
    printf("check %d", count + 1);
    return count < strlen(argv[2]) && argv[2][count] == 'f';
  }
  if (!strcmp(mode, "crash")) {
    int count = count_calls(&last);
    if (count) printf("fact seconds until restart %d = %.1f\n", count, now() - last);
    if (count < atoi(argv[2])) return 1;
  }
  if (!strcmp(mode, "resolve")) {
    sleep(1);  // Until the servers listen.
    for (int i = 2; i < argc; i++) {
      if (*argv[i] == '/') printf("fact %s = %s\n", argv[i], access(argv[i], F_OK) ? "missing" : "exists");
      else resolve(argv[i]);
    }
  }
  if (!strcmp(mode, "linger"))
    for (int number = SIGHUP; number <= SIGTERM; number++)
      if (number != SIGPIPE) signal(number, linger);
  puts("ready");
  serve(strcmp(mode, "forward") ? 0 : argv[2], !strcmp(mode, "linger"));
}
