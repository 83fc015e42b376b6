// The services of a small application with one bug, for GeneratedExplanationsIT.
//
//   ledger ROLE ADDRESS BUG FLOW PROTOCOL [NEXT CACHE]
//
// A payment is inserted as a row, whose id counts from 1, and is then debited and credited. All calls
// are idempotent and are retried, except for the credit: BUG "drop" gives up, and "retry" repeats it.
// With FLOW "queue" a worker does the last two steps. PROTOCOL is "http" or "opaque".
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { SIZE = 8192, MAX_ROWS = 500, MAX_FDS = 1024 };
static struct { long number, cents, debited_us; int taken, credits; } rows[MAX_ROWS];
static int row_count, retries, queued, opaque;
static char *role, *next, *cache;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static int is(const char *a, const char *b) { return !strcmp(a, b); }

static void transmit(int fd, char *text, int scrambled) {
  int size = strlen(text);
  for (int i = 0; scrambled && i < size; i++) text[i] ^= 0x80;
  send(fd, text, size, 0);
}

static int receive(int fd, char *text) {
  int size = read(fd, text, SIZE - 1);
  for (int i = 0; i < size; i++) text[i] &= 0x7f;
  text[size > 0 ? size : 0] = 0;
  return size > 0;
}

static int dial(const char *address, int flags) {
  char host[64];
  int port, fd = socket(AF_INET, SOCK_STREAM | flags, 0);
  sscanf(address, "%63[^:]:%d", host, &port);
  struct sockaddr_in to = {AF_INET, htons(port), {inet_addr(host)}};
  connect(fd, (void *)&to, sizeof to);
  return fd;
}

static int call(const char *address, const char *verb, long a, long b, char *body) {
  char text[SIZE];
  int fd = dial(address, 0);
  sprintf(text, "%s /%s/%ld/%ld HTTP/1.1\r\n\r\n", a ? "POST" : "GET", verb, a, b);
  transmit(fd, text, opaque);
  int ok = receive(fd, text);
  close(fd);
  if (ok) strcpy(body, strstr(text, "\r\n\r\n") + 4);
  return ok;
}

static void log_exception(const char *type, long row) {
  fprintf(stderr, "Traceback (most recent call last):\n  File \"/app/ledger.py\", line 9, in settle\n    send()\n"
          "  File \"/usr/lib/python3/http/client.py\", line 3, in send\n    raise error\n%s: row %ld.\n", type, row);
}

static long insist(const char *verb, long a, long b, char *body) {
  while (!call(next, verb, a, b, body)) log_exception("RetriedError", a);
  return atol(body);
}

static long now_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static int settle(long row) {
  char body[SIZE];
  if (!call(cache, "touch", row, 0, body)) log_exception("CacheError", row);
  while (!call(next, "debit", row, now_us(), body)) log_exception("RetriedError", row);
  while (!call(next, "credit", row, 0, body)) {
    log_exception("CreditError", row);
    if (!retries) return 0;
  }
  return 1;
}

// Answers a rule's query, and records the damaged payments in octal, which Faultline cannot match.
static void audit(int wants_sum, char *body) {
  long sum = 0;
  char *end = body + sprintf(body, "[0");
  for (int i = 1; i <= row_count; i++) {
    if (!rows[i].debited_us) continue;
    sum += (rows[i].credits - 1) * rows[i].cents;
    for (int k = 0; k < rows[i].credits; k++) end += sprintf(end, ",%ld", rows[i].number);
    if (rows[i].credits != 1) fprintf(stderr, "audit_%lo_%o_%lo\n", rows[i].number, i, rows[i].debited_us);
  }
  strcpy(end, "]");
  if (wants_sum) sprintf(body, "%ld", sum);
}

static void store(const char *verb, long a, long b, char *body) {
  int row = 1;
  pthread_mutex_lock(&lock);
  if (is(verb, "insert")) {
    while (row <= row_count && rows[row].number != a) row++;
    if (row > row_count) rows[++row_count].number = a;
    rows[row].cents = b;
    sprintf(body, "%d", row);
  } else if (is(verb, "next")) {
    while (row <= row_count && rows[row].taken) row++;
    sprintf(body, "%d", row <= row_count ? row : 0);
  } else if (is(verb, "debit")) {
    rows[a].taken = 1;
    rows[a].debited_us = b;
  } else if (is(verb, "credit")) {
    rows[a].credits++;
  } else if (is(verb, "sum") || is(verb, "list")) {
    audit(is(verb, "sum"), body);
  }
  pthread_mutex_unlock(&lock);
}

static void *serve(void *argument) {
  int fd = (long)argument, status = 200;
  char text[2 * SIZE], body[SIZE] = "0", verb[16] = "";
  long a = 0, b = 0;
  if (receive(fd, text)) {
    sscanf(text, "%*s /%15[a-z]/%ld/%ld", verb, &a, &b);
    if (!is(role, "app")) {
      store(verb, a, b, body);
    } else if (a) {
      long row = insist("insert", a, b, body);
      if (!queued && !settle(row) && is(verb, "transfer")) status = 500;
    } else {
      insist(verb, 0, 0, body);
    }
    sprintf(text, "HTTP/1.1 %d \r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", status, strlen(body), body);
    transmit(fd, text, opaque && !is(role, "app"));
  }
  close(fd);
  return NULL;
}

static void *work(void *unused) {
  char body[SIZE];
  for (int idle = 0;;) {
    long row = insist("next", 0, 0, body);
    idle = row ? 0 : idle + 1;
    if (row) settle(row);
    else usleep(100000 * idle);
  }
}

// An event loop that, like nginx, reads a request first and forwards it once it has a connection.
static void proxy(int listener) {
  static char pending[MAX_FDS][SIZE];
  struct pollfd fds[MAX_FDS];
  int client_of[MAX_FDS] = {0};
  for (int fd = 0; fd < MAX_FDS; fd++) fds[fd] = (struct pollfd){fd == listener ? fd : -1, POLLIN};
  while (poll(fds, MAX_FDS, -1) >= 0) {
    int fd = 0, other;
    while (!fds[fd].revents) fd++;
    if (fd == listener) {
      other = accept(fd, NULL, NULL);
      fds[other] = (struct pollfd){other, POLLIN};
      client_of[other] = 0;
    } else if (fds[fd].events == POLLOUT) {
      transmit(fd, pending[client_of[fd]], 0);
      fds[fd].events = POLLIN;
    } else {
      fds[fd].fd = -1;
      if (receive(fd, pending[fd]) && !client_of[fd]) {
        other = dial(next, SOCK_NONBLOCK);
        fds[other] = (struct pollfd){other, POLLOUT};
        client_of[other] = fd;
        continue;
      }
      if (client_of[fd]) {
        transmit(client_of[fd], pending[fd], 0);
        close(client_of[fd]);
      }
      close(fd);
    }
  }
}

int main(int argc, char **argv) {
  role = argv[1];
  retries = is(argv[3], "retry");
  queued = is(argv[4], "queue");
  opaque = is(argv[5], "opaque");
  next = argc > 6 ? argv[6] : NULL;
  cache = argc > 7 ? argv[7] : NULL;
  signal(SIGPIPE, SIG_IGN);
  int on = 1, listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in at = {AF_INET, htons(atoi(strrchr(argv[2], ':') + 1))};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (void *)&at, sizeof at) || listen(listener, 64)) return 1;
  pthread_t thread;
  if (is(role, "proxy")) proxy(listener);
  if (is(role, "worker")) pthread_create(&thread, NULL, work, NULL);
  for (;;) {
    pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
    pthread_detach(thread);
  }
}
