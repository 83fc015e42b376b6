#include "http.h"
#include "canary.h"
#include "net.h"
#include "raft.h"

/* A request that waits for Raft. A write has an index, and a read has a ticket. */
typedef struct {
  u64 connection_id, term, index, ticket;
  Command command;
} Request;

static Request requests[MAX_CONNECTIONS];

static bool is_waiting(int slot) {
  return connections[slot].kind == CLIENT && requests[slot].connection_id == connections[slot].id;
}

static void respond(int slot, int status, const char *body) {
  char head[96];
  int size = snprintf(head, sizeof head, "HTTP/1.1 %d %s\r\nContent-Length: %zu\r\n\r\n", status,
                      status == 200 ? "OK" : "Error", strlen(body));
  buffer_append(&connections[slot].out, head, size);
  buffer_append(&connections[slot].out, body, strlen(body));
  requests[slot].connection_id = 0;
}

static void respond_with_status(int slot) {
  static const char *const roles[] = {"Follower", "Candidate", "Leader"};
  char body[192];
  snprintf(body, sizeof body, "{\"role\":\"%s\",\"term\":%lu,\"commit\":%lu,\"applied\":%lu,\"hash\":\"%016lx\"}",
           roles[raft.role], storage.term, raft.commit, raft.applied, kv_hash());
  respond(slot, 200, body);
}

/* Parses a request line. A read yields NOOP. */
static bool parse_command(const char *line, Command *out) {
  char end = 0;
  if (sscanf(line, "GET /get/%67[^ ]%c", out->key, &end) == 2) out->kind = NOOP;
  if (sscanf(line, "PUT /put/%67[^/ ]/%23[^ ]%c", out->key, out->value, &end) == 3) out->kind = PUT;
  if (sscanf(line, "POST /append/%67[^/ ]/%23[^ ]%c", out->key, out->value, &end) == 3) out->kind = APPEND;
  if (sscanf(line, "PUT /cas/%67[^/ ]/%23[^/ ]/%23[^ ]%c", out->key, out->value, out->expected, &end) == 4)
    out->kind = CAS;
  return end == ' ';
}

void http_read_requests(void) {
  for (int slot = 0; slot < connection_slots; slot++) {
    Buffer *in = &connections[slot].in;
    if (connections[slot].kind != CLIENT || !in->size || is_waiting(slot)) continue;
    const char *end = strstr(in->data, "\r\n\r\n");
    if (!end) continue;
    Request *request = &requests[slot];
    *request = (Request){.connection_id = connections[slot].id, .term = storage.term};
    if (strncmp(in->data, "GET /status ", 12) == 0) respond_with_status(slot);
    else if (!parse_command(in->data, &request->command)) respond(slot, 400, "malformed request");
    else if (raft.role != LEADER) respond(slot, 503, "not the leader");
    else if (request->command.kind == NOOP) request->ticket = raft_begin_read();
    else request->index = raft_propose(&request->command);
    buffer_consume(in, end + 4 - in->data);
  }
}

void http_on_applied(u64 index, u64 term, bool succeeded) {
  for (int slot = 0; slot < connection_slots; slot++) {
    if (!is_waiting(slot) || requests[slot].index != index) continue;
    bool overwritten = requests[slot].term != term;
    if (bug("ack-overwritten-entry", overwritten) || !overwritten) respond(slot, succeeded ? 200 : 409, "");
    else respond(slot, 503, "overwritten by another leader");
  }
}

void http_finish_requests(void) {
  for (int slot = 0; slot < connection_slots; slot++) {
    if (!is_waiting(slot)) continue;
    const Request *request = &requests[slot];
    if (request->index) {
      if (request->index <= raft.applied || request->index > storage.last) respond(slot, 504, "outcome unknown");
    } else if (raft.role != LEADER || request->term != storage.term) {
      respond(slot, 503, "not the leader");
    } else if (raft_can_read(request->ticket)) {
      const char *value = kv_get(request->command.key);
      respond(slot, value ? 200 : 404, value ? value : "");
    }
  }
}
