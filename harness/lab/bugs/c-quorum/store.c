// A replicated HTTP key-value store without a leader, after Attiya, Bar-Noy and Dolev (ABD).
//
// The node that receives a request first asks a majority for the newest version of the key. It then stores that
// version, or for a write a newer one, on a majority. Messages are datagrams, which are repeated until answered.
// Each node syncs a record to its log before it acknowledges it. Any file I/O error is fatal.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

enum { MAX_NODES = 9, MAX_CLIENTS = 256, BUCKETS = 1024, RESEND_MILLIS = 200, TIMEOUT_MILLIS = 1000 };
enum phase { IDLE, QUERY, STORE };

struct record { char key[64], value[24]; uint32_t version, checksum; };
struct entry { struct entry *next; struct record record; };
struct message { uint64_t request_id; enum phase phase; int sender; bool is_reply; struct record record; };

struct client {
  int fd; // 0 if this slot is free.
  bool is_write;
  char input[1024], value[24];
  size_t input_bytes;
  struct message message; // That of the current phase.
  unsigned replied_nodes; // A bit for each node.
  long start_millis, sent_millis;
};

static struct entry *table[BUCKETS];
static struct client clients[MAX_CLIENTS];
static struct sockaddr_in nodes[MAX_NODES];
static int node_count, self, log_fd, peer_fd;
static uint64_t last_request_id;

static long must(long result, const char *action) {
  if (result < 0) err(1, "fatal: %s", action);
  return result;
}

static long now_millis(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

// 32-bit FNV-1a.
static uint32_t hash(const void *data, size_t size) {
  uint32_t result = 2166136261u;
  for (size_t i = 0; i < size; i++) result = (result ^ ((const unsigned char *)data)[i]) * 16777619u;
  return result;
}

static uint32_t checksum(const struct record *record) { return hash(record, offsetof(struct record, checksum)); }

// The value decides between concurrent writes.
static bool is_newer(const struct record *a, const struct record *b) {
  return a->version > b->version || (a->version == b->version && strcmp(a->value, b->value) > 0);
}

// Returns the record of a key, which is created with version 0 if necessary.
static struct record *find(const char *key) {
  struct entry **link = &table[hash(key, strlen(key)) % BUCKETS];
  while (*link && strcmp((*link)->record.key, key) != 0) link = &(*link)->next;
  if (!*link) {
    if (!(*link = calloc(1, sizeof **link))) err(1, "fatal: allocate");
    strcpy((*link)->record.key, key);
  }
  return &(*link)->record;
}

static void write_log(const void *data, size_t size) {
  for (size_t done = 0; done < size;) done += must(write(log_fd, (const char *)data + done, size - done), "write log");
}

static void store(struct record record) {
  if (!is_newer(&record, find(record.key))) return;
  record.checksum = checksum(&record);
  write_log(&record, sizeof record);
  must(fdatasync(log_fd), "sync log");
  *find(record.key) = record;
}

static void recover(void) {
  log_fd = must(open("log", O_RDWR | O_CREAT, 0644), "open log");
  must(fsync(must(open(".", O_RDONLY), "open directory")), "sync directory");
  size_t size = must(lseek(log_fd, 0, SEEK_END), "seek log"), valid = 0;
  struct record *records = malloc(size + 1);
  if (!records || pread(log_fd, records, size, 0) != (ssize_t)size) err(1, "fatal: read log");
  for (; valid < size / sizeof *records && records[valid].checksum == checksum(&records[valid]); valid++) {
    *find(records[valid].key) = records[valid];
  }
  // The last record may exist only in the page cache. After a failed sync, it must even be written again.
  must(lseek(log_fd, 0, SEEK_SET), "seek log");
  write_log(records, valid * sizeof *records);
  must(ftruncate(log_fd, valid * sizeof *records), "truncate log");
  must(fsync(log_fd), "sync log");
  free(records);
}

static void send_to(int node, struct message message) {
  message.sender = self;
  sendto(peer_fd, &message, sizeof message, 0, (struct sockaddr *)&nodes[node], sizeof *nodes);
}

static void broadcast(struct client *client) {
  client->sent_millis = now_millis();
  for (int node = 0; node < node_count; node++) {
    if (!(client->replied_nodes & 1u << node)) send_to(node, client->message);
  }
}

static void begin_phase(struct client *client, enum phase phase) {
  client->message.phase = phase;
  client->replied_nodes = 0;
  broadcast(client);
}

static void disconnect(struct client *client) {
  close(client->fd);
  *client = (struct client){0};
}

static void respond(struct client *client, int status, const char *body) {
  char text[256];
  int size = sprintf(text, "HTTP/1.1 %d \r\nContent-Length: %zu\r\n\r\n%s", status, strlen(body), body);
  *client = (struct client){.fd = client->fd};
  if (send(client->fd, text, size, MSG_NOSIGNAL) != size) disconnect(client);
}

static void on_reply(struct client *client, const struct message *reply) {
  struct record *record = &client->message.record;
  if (reply->phase == QUERY && is_newer(&reply->record, record)) *record = reply->record;
  client->replied_nodes |= 1u << reply->sender;
  if (__builtin_popcount(client->replied_nodes) <= node_count / 2) return;
  if (reply->phase == STORE) {
    respond(client, record->version > 0 ? 200 : 404, client->is_write ? "" : record->value);
    return;
  }
  if (client->is_write) {
    record->version++;
    strcpy(record->value, client->value);
  }
  begin_phase(client, STORE);
}

static void receive_message(void) {
  struct message message;
  if (recv(peer_fd, &message, sizeof message, MSG_DONTWAIT) != sizeof message) return;
  if (message.is_reply) {
    for (struct client *client = clients; client < clients + MAX_CLIENTS; client++) {
      if (client->message.request_id == message.request_id && client->message.phase == message.phase) {
        on_reply(client, &message);
      }
    }
    return;
  }
  if (message.phase == STORE) store(message.record);
  message.record = *find(message.record.key);
  message.is_reply = true;
  send_to(message.sender, message);
}

// Reads a request for /kv/KEY[/VALUE]. Bodies and pipelining are not supported.
static void receive_request(struct client *client) {
  size_t space = sizeof client->input - 1 - client->input_bytes;
  ssize_t count = read(client->fd, client->input + client->input_bytes, space);
  if (count <= 0) {
    disconnect(client);
    return;
  }
  client->input_bytes += count;
  if (client->message.phase != IDLE || !strstr(client->input, "\r\n\r\n")) return;
  int fields = sscanf(client->input, "%*s /kv/%63[^/ ]/%23[-0-9]", client->message.record.key, client->value);
  if (fields < 1) {
    respond(client, 400, "");
    return;
  }
  client->is_write = fields == 2;
  client->message.request_id = ++last_request_id;
  client->start_millis = now_millis();
  begin_phase(client, QUERY);
}

static void serve(int listener) {
  struct pollfd polled[MAX_CLIENTS + 2] = {{.fd = peer_fd, .events = POLLIN}, {.fd = listener, .events = POLLIN}};
  struct client *owners[MAX_CLIENTS + 2], *free_slot = NULL;
  int count = 2, timeout = -1;
  long now = now_millis();
  for (struct client *client = clients; client < clients + MAX_CLIENTS; client++) {
    if (client->message.phase != IDLE) {
      timeout = RESEND_MILLIS / 2;
      if (now - client->sent_millis >= RESEND_MILLIS) broadcast(client);
      if (now - client->start_millis > TIMEOUT_MILLIS) respond(client, 500, "");
    }
    if (client->fd == 0) {
      free_slot = client;
    } else {
      owners[count] = client;
      polled[count++] = (struct pollfd){.fd = client->fd, .events = POLLIN};
    }
  }
  poll(polled, count, timeout);
  for (int i = 2; i < count; i++) {
    if (polled[i].revents) receive_request(owners[i]);
  }
  if (polled[0].revents) receive_message();
  int fd = polled[1].revents ? accept(listener, NULL, NULL) : -1;
  if (fd >= 0 && free_slot) {
    free_slot->fd = fd;
  } else if (fd >= 0) {
    close(fd);
  }
}

static struct sockaddr_in parse_address(const char *text) {
  char host[64];
  int port;
  if (sscanf(text, "%63[^:]:%d", host, &port) != 2) errx(2, "not an address: %s", text);
  return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = inet_addr(host)};
}

static int bound_socket(int type, struct sockaddr_in address) {
  int fd = must(socket(AF_INET, type, 0), "socket");
  must(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)), "setsockopt");
  must(bind(fd, (struct sockaddr *)&address, sizeof address), "bind");
  return fd;
}

int main(int argc, char **argv) {
  if (argc != 5) errx(2, "arguments: NODE_NUMBER CLIENT_ADDRESS PEER_ADDRESS,... DATA_DIRECTORY");
  self = atoi(argv[1]) - 1;
  for (char *text = strtok(argv[3], ","); text && node_count < MAX_NODES; text = strtok(NULL, ",")) {
    nodes[node_count++] = parse_address(text);
  }
  must(getrandom(&last_request_id, sizeof last_request_id, 0), "getrandom"); // Replies can outlive a restart.
  must(chdir(argv[4]), argv[4]);
  recover();
  peer_fd = bound_socket(SOCK_DGRAM, nodes[self]);
  int listener = bound_socket(SOCK_STREAM | SOCK_NONBLOCK, parse_address(argv[2]));
  must(listen(listener, SOMAXCONN), "listen");
  for (;;) serve(listener);
}
