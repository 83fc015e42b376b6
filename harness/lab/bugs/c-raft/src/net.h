/* Buffered, non-blocking TCP connections. Nodes are numbered from 1, and addresses have the form IPV4:PORT. */
#pragma once
#include "base.h"

enum { MAX_NODES = 9, MAX_CONNECTIONS = 1000 };

typedef struct {
  enum { UNUSED, CLIENT, FROM_PEER, TO_PEER } kind;
  int socket, peer;
  u64 id; /* Unique, whereas the slots of `connections` are reused. */
  u64 heard_at_ms;
  Buffer in, out;
} Connection;

extern Connection connections[MAX_CONNECTIONS];
extern int connection_slots; /* No slot from this one on is in use. */

/* Returns the number of nodes in the comma-separated list `cluster`. */
int net_open(const char *client, const char *peer, char *cluster, u64 peer_timeout_ms);
/* Waits for input and buffers it. Returns the current time. */
u64 net_poll(int timeout_ms);
/* Returns the output buffer for a peer, or NULL if the message must be dropped. */
Buffer *net_peer_output(int peer);
/* Postpones the timeout after which the connection to a silent peer is replaced. */
void net_heard_from(int peer);
/* Sends buffered output. Nothing leaves the process at any other time. */
void net_flush(void);
