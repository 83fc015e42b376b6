#include "net.h"
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <unistd.h>

enum { MAX_BACKLOG_BYTES = 1 << 20, IDLE_TIMEOUT_MS = 120000 };

Connection connections[MAX_CONNECTIONS];
int connection_slots;
static Connection *outgoing[MAX_NODES + 1];
static struct sockaddr_in addresses[MAX_NODES + 1];
static int client_listener, peer_listener;
static u64 now, last_id, silence_limit_ms;

static struct sockaddr_in parse_address(const char *text) {
  char host[16];
  unsigned short port;
  struct in_addr ip;
  if (sscanf(text, "%15[^:]:%hu", host, &port) != 2 || !inet_aton(host, &ip)) errx(2, "not IPV4:PORT: %s", text);
  return (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = ip};
}

static int listen_on(const char *text) {
  struct sockaddr_in address = parse_address(text);
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  check(bind(fd, (struct sockaddr *)&address, sizeof address) == 0 && listen(fd, 512) == 0, text);
  return fd;
}

int net_open(const char *client, const char *peer, char *cluster, u64 peer_timeout_ms) {
  int nodes = 0;
  while (cluster && nodes < MAX_NODES) addresses[++nodes] = parse_address(strsep(&cluster, ","));
  if (cluster) errx(2, "a cluster has at most %d nodes", MAX_NODES);
  client_listener = listen_on(client);
  peer_listener = listen_on(peer);
  silence_limit_ms = peer_timeout_ms;
  return nodes;
}

static Connection *add_connection(int fd, int kind, int peer) {
  for (int i = 0; i < MAX_CONNECTIONS; i++) {
    if (connections[i].kind != UNUSED) continue;
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    connections[i] = (Connection){.kind = kind, .socket = fd, .peer = peer, .id = ++last_id, .heard_at_ms = now};
    connection_slots = MAX(connection_slots, i + 1);
    return &connections[i];
  }
  close(fd);
  return NULL;
}

static void disconnect(Connection *connection) {
  if (connection->kind == TO_PEER) outgoing[connection->peer] = NULL;
  close(connection->socket);
  buffer_free(&connection->in);
  buffer_free(&connection->out);
  *connection = (Connection){.kind = UNUSED, .socket = -1};
}

static void accept_all(int listener, int kind) {
  for (int fd; (fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK)) >= 0;) add_connection(fd, kind, 0);
}

static void receive(Connection *connection) {
  char block[65536];
  ssize_t count = recv(connection->socket, block, sizeof block, 0);
  connection->heard_at_ms = now;
  if (count > 0) buffer_append(&connection->in, block, count);
  else if (count == 0 || errno != EAGAIN) disconnect(connection);
}

u64 net_poll(int timeout_ms) {
  struct pollfd fds[MAX_CONNECTIONS + 2] = {{client_listener, POLLIN, 0}, {peer_listener, POLLIN, 0}};
  for (int i = 0; i < connection_slots; i++)
    fds[i + 2] = (struct pollfd){connections[i].socket, POLLIN | (connections[i].out.size ? POLLOUT : 0), 0};
  check(poll(fds, connection_slots + 2, timeout_ms) >= 0 || errno == EINTR, "poll");
  now = now_ms();
  for (int i = 0; i < connection_slots; i++) {
    Connection *connection = &connections[i];
    u64 limit = connection->kind == TO_PEER ? silence_limit_ms : IDLE_TIMEOUT_MS;
    if (fds[i + 2].revents & ~POLLOUT) receive(connection);
    else if (connection->kind != UNUSED && now > connection->heard_at_ms + limit) disconnect(connection);
  }
  if (fds[1].revents) accept_all(peer_listener, FROM_PEER);
  if (fds[0].revents) accept_all(client_listener, CLIENT);
  return now;
}

Buffer *net_peer_output(int peer) {
  if (!outgoing[peer]) {
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (fd < 0) return NULL;
    if (connect(fd, (struct sockaddr *)&addresses[peer], sizeof *addresses) < 0 && errno != EINPROGRESS) close(fd);
    else outgoing[peer] = add_connection(fd, TO_PEER, peer);
  }
  return outgoing[peer] && outgoing[peer]->out.size < MAX_BACKLOG_BYTES ? &outgoing[peer]->out : NULL;
}

void net_heard_from(int peer) {
  if (outgoing[peer]) outgoing[peer]->heard_at_ms = now;
}

void net_flush(void) {
  for (Connection *connection = connections; connection < connections + connection_slots; connection++) {
    if (!connection->out.size) continue;
    ssize_t count = send(connection->socket, connection->out.data, connection->out.size, MSG_NOSIGNAL);
    if (count >= 0) buffer_consume(&connection->out, count);
    else if (errno != EAGAIN) disconnect(connection);
  }
}
