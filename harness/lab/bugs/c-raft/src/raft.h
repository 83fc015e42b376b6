/* Raft with fixed members and trusted peers. The caller must sync the storage before it sends any output. */
#pragma once
#include "storage.h"

typedef struct {
  int self, nodes;
  u64 heartbeat_ms, election_ms, snapshot_every;
  void (*on_applied)(u64 index, u64 term, bool succeeded);
} RaftConfig;

/* Read-only outside raft.c. */
extern struct Raft {
  enum { FOLLOWER, CANDIDATE, LEADER } role;
  u64 commit, applied;
} raft;

void raft_start(RaftConfig config);
/* Handles the buffered messages from peers, and the election timeout. */
void raft_step(u64 time_ms);
/* Commits and applies entries, and queues requests to peers. A leader's log must be synced. */
void raft_advance(void);
int raft_timeout_ms(void);

/* For the leader only. A proposal returns its index. A read returns a ticket, which is valid in the current term. */
u64 raft_propose(const Command *command);
u64 raft_begin_read(void);
bool raft_can_read(u64 ticket);
