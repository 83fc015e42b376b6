#include "raft.h"
#include "canary.h"
#include "net.h"
#include <assert.h>
#include <sys/random.h>

enum { MAX_BATCH = 32 };

typedef struct {
  enum { REQUEST_VOTE, VOTE, APPEND_ENTRIES, INSTALL_SNAPSHOT, ACCEPTED, REJECTED, STALE_TERM } kind;
  int from;
  u64 term, commit;
  u64 index, index_term; /* The last entry of a candidate or a snapshot, or the entry that precedes a batch. */
  u64 sequence;          /* Numbers a leader's requests. Replies repeat it. */
  u64 retry_from;        /* In a rejection, the index at which the next batch should start. */
  u64 payload_size;
} Message;

typedef struct {
  u64 next, match, send_at_ms;
  u64 sent_sequence, answered_sequence;
  u64 payload_sequence; /* The latest request that carried entries or a snapshot. */
  bool voted, awaiting_reply, awaiting_snapshot;
} Peer;

struct Raft raft;
static RaftConfig config;
static Peer peers[MAX_NODES + 1];
static u64 now, election_at_ms, sequence, read_sequence;

static void send_message(int to, Message message, const void *payload) {
  Buffer *out = net_peer_output(to);
  if (!out) return;
  message.from = config.self;
  message.term = storage.term;
  message.commit = raft.commit;
  buffer_append(out, &message, sizeof message);
  buffer_append(out, payload, message.payload_size);
}

static bool is_majority(int count) { return count > config.nodes / 2; }

static void reset_election_timer(void) { election_at_ms = now + config.election_ms + random() % config.election_ms; }

static void count_vote(int voter) {
  peers[voter].voted = true;
  int votes = 0;
  for (int id = 1; id <= config.nodes; id++) votes += peers[id].voted;
  if (!is_majority(votes)) return;
  raft.role = LEADER;
  fprintf(stderr, "leading term %lu after index %lu\n", storage.term, storage.last);
  for (int id = 1; id <= config.nodes; id++) peers[id] = (Peer){.next = storage.last + 1};
  raft_propose(&(Command){.kind = NOOP});
}

static void campaign(void) {
  raft.role = CANDIDATE;
  storage_set_vote(storage.term + 1, config.self);
  memset(peers, 0, sizeof peers);
  reset_election_timer();
  count_vote(config.self);
}

static void on_request_vote(const Message *request) {
  if (storage.vote && storage.vote != (u64)request->from) return;
  u64 last_term = log_term(storage.last);
  bool long_enough = request->index >= storage.last;
  bool up_to_date = request->index_term > last_term || (request->index_term == last_term && long_enough);
  if (bug("vote-for-longer-log", long_enough && !up_to_date)) up_to_date |= long_enough;
  if (!up_to_date) return;
  if (!storage.vote) {
    storage_set_vote(storage.term, request->from);
    reset_election_timer();
  }
  send_message(request->from, (Message){.kind = VOTE}, NULL);
}

static Message on_append_entries(const Message *request, const Entry *batch) {
  u64 index = request->index;
  if (index < storage.base) return (Message){.kind = ACCEPTED, .index = storage.base};
  if (!log_matches(index, request->index_term)) {
    u64 retry = MIN(index, storage.last + 1);
    /* Skip the whole conflicting term. */
    while (index <= storage.last && retry > storage.base + 1 && log_term(retry - 1) == log_term(index)) retry--;
    return (Message){.kind = REJECTED, .index = index, .retry_from = retry};
  }
  for (size_t i = 0; i < request->payload_size / sizeof *batch; i++) {
    if (log_matches(++index, batch[i].term)) continue;
    assert(index > raft.commit);
    log_put(index, &batch[i]);
  }
  /* Entries after the batch may still differ from the leader's. */
  raft.commit = MAX(raft.commit, MIN(request->commit, index));
  u64 unverified = MAX(raft.commit, MIN(request->commit, storage.last));
  if (bug("commit-past-batch", unverified != raft.commit)) raft.commit = unverified;
  return (Message){.kind = ACCEPTED, .index = index};
}

static Message on_install_snapshot(const Message *request, const char *image) {
  if (request->index > raft.commit && !log_matches(request->index, request->index_term)) {
    fprintf(stderr, "installing the snapshot at index %lu\n", request->index);
    kv_restore(image, request->payload_size);
    storage_install(request->index, request->index_term);
    raft.applied = request->index;
  }
  raft.commit = MAX(raft.commit, request->index);
  return (Message){.kind = ACCEPTED, .index = request->index};
}

static void send_request(int to, int kind, u64 index, const void *payload, size_t size) {
  Message request = {.kind = kind, .index = index, .index_term = log_term(index), .payload_size = size};
  peers[to].sent_sequence = request.sequence = ++sequence;
  if (size) peers[to].payload_sequence = sequence;
  peers[to].send_at_ms = now + config.heartbeat_ms;
  peers[to].awaiting_reply = true;
  send_message(to, request, payload);
}

static void send_snapshot(int to) {
  Buffer image = kv_serialize();
  send_request(to, INSTALL_SNAPSHOT, raft.applied, image.data, image.size);
  buffer_free(&image);
  peers[to].awaiting_snapshot = true;
}

/* Keeps one batch in flight. Until a reply arrives, the peer gets only empty heartbeats. */
static void replicate(int to) {
  Peer *peer = &peers[to];
  bool has_work = peer->next <= storage.last || peer->sent_sequence < read_sequence;
  if (now < peer->send_at_ms && (peer->awaiting_reply || !has_work)) return;
  u64 previous = MAX(peer->next - 1, storage.base);
  u64 count = peer->awaiting_reply ? 0 : MIN(storage.last - previous, MAX_BATCH);
  send_request(to, APPEND_ENTRIES, previous, count ? log_entry(previous + 1) : NULL, count * sizeof(Entry));
}

static void on_reply(const Message *reply) {
  Peer *peer = &peers[reply->from];
  peer->answered_sequence = MAX(peer->answered_sequence, reply->sequence);
  bool current = reply->sequence >= peer->payload_sequence;
  if (reply->kind == ACCEPTED) {
    peer->match = MAX(peer->match, reply->index);
    peer->next = peer->match + 1;
    if (current) peer->awaiting_reply = peer->awaiting_snapshot = false;
  } else if (current && reply->index > storage.base) {
    peer->next = reply->retry_from;
    peer->awaiting_reply = false;
  } else if (current) {
    /* A rejection that follows a snapshot means that the snapshot was lost, or is already too old. */
    if (bug("snapshot-not-resent", peer->awaiting_snapshot) && peer->awaiting_snapshot) return;
    send_snapshot(reply->from);
  }
}

static void on_message(const Message *message, const void *payload) {
  net_heard_from(message->from);
  if (message->term > storage.term) {
    if (raft.role == LEADER) reset_election_timer();
    raft.role = FOLLOWER;
    storage_set_vote(message->term, 0);
  }
  if (message->term < storage.term) {
    send_message(message->from, (Message){.kind = STALE_TERM}, NULL);
  } else if (message->kind == REQUEST_VOTE) {
    on_request_vote(message);
  } else if (message->kind == VOTE && raft.role == CANDIDATE) {
    count_vote(message->from);
  } else if (message->kind == APPEND_ENTRIES || message->kind == INSTALL_SNAPSHOT) {
    raft.role = FOLLOWER;
    reset_election_timer();
    Message reply =
        message->kind == APPEND_ENTRIES ? on_append_entries(message, payload) : on_install_snapshot(message, payload);
    reply.sequence = message->sequence;
    send_message(message->from, reply, NULL);
  } else if ((message->kind == ACCEPTED || message->kind == REJECTED) && raft.role == LEADER) {
    on_reply(message);
  }
}

void raft_step(u64 time_ms) {
  now = time_ms;
  for (int i = 0; i < connection_slots; i++) {
    Buffer *in = &connections[i].in;
    while (connections[i].kind == FROM_PEER && in->size >= sizeof(Message)) {
      const Message *message = (Message *)in->data;
      if (in->size - sizeof *message < message->payload_size) break;
      on_message(message, message + 1);
      buffer_consume(in, sizeof *message + message->payload_size);
    }
  }
  if (raft.role != LEADER && now >= election_at_ms) campaign();
}

static void advance_commit(void) {
  for (u64 index = storage.last; index > raft.commit; index--) {
    int copies = 1;
    for (int id = 1; id <= config.nodes; id++) copies += peers[id].match >= index;
    if (!is_majority(copies)) continue;
    /* An entry of an earlier term can be overwritten even if a majority has it. */
    bool own_term = log_term(index) == storage.term;
    if (bug("commit-earlier-term", !own_term) || own_term) raft.commit = index;
    return;
  }
}

void raft_advance(void) {
  if (raft.role == LEADER) advance_commit();
  while (raft.applied < raft.commit) {
    const Entry *entry = log_entry(++raft.applied);
    config.on_applied(raft.applied, entry->term, kv_apply(&entry->command));
  }
  if (raft.applied >= storage.snapshot_index + config.snapshot_every)
    storage_compact(raft.applied, raft.applied - config.snapshot_every / 2);
  for (int id = 1; id <= config.nodes; id++) {
    if (id == config.self) continue;
    if (raft.role == LEADER) replicate(id);
    if (raft.role == CANDIDATE && now >= peers[id].send_at_ms) send_request(id, REQUEST_VOTE, storage.last, NULL, 0);
  }
}

int raft_timeout_ms(void) {
  u64 deadline = raft.role == LEADER ? now + config.heartbeat_ms : election_at_ms;
  for (int id = 1; id <= config.nodes; id++)
    if (raft.role != FOLLOWER && id != config.self) deadline = MIN(deadline, peers[id].send_at_ms);
  return deadline > now ? deadline - now : 0;
}

u64 raft_propose(const Command *command) {
  log_put(storage.last + 1, &(Entry){storage.term, *command});
  return storage.last;
}

u64 raft_begin_read(void) { return read_sequence = sequence + 1; }

/* A majority must have answered a request that was sent after the read began. The leader must also have applied an
 * entry of its own term, because only then has it applied everything that its predecessors committed. */
bool raft_can_read(u64 ticket) {
  int answers = 1;
  for (int id = 1; id <= config.nodes; id++) answers += peers[id].answered_sequence >= ticket;
  bool confirmed = is_majority(answers), caught_up = log_term(raft.applied) == storage.term;
  if (bug("read-without-quorum", caught_up && !confirmed)) return caught_up;
  if (bug("read-before-first-commit", confirmed && !caught_up)) return confirmed;
  return confirmed && caught_up;
}

void raft_start(RaftConfig initial) {
  config = initial;
  unsigned seed;
  check(getrandom(&seed, sizeof seed, 0) == sizeof seed, "getrandom");
  srandom(seed);
  raft.commit = raft.applied = storage.snapshot_index;
  now = now_ms();
  reset_election_timer();
}
