/* Raft's persistent state, in the files `log` and `snapshot`. Any I/O error ends the process. */
#pragma once
#include "kv.h"

typedef struct {
  u64 term;
  Command command;
} Entry;

/* Read-only outside storage.c. The log holds the entries from base + 1 to last. A vote of 0 means none. */
extern struct Storage {
  u64 term, vote, base, base_term, last, snapshot_index;
  bool unsynced_vote, unsynced_entries;
} storage;

/* Recovers the log, and restores the state machine from the snapshot. */
void storage_open(const char *path);
const Entry *log_entry(u64 index);
u64 log_term(u64 index);
bool log_matches(u64 index, u64 term);

/* These two changes are durable after storage_sync. log_put discards all entries from `index` on. */
void storage_set_vote(u64 term, u64 vote);
void log_put(u64 index, const Entry *entry);
void storage_sync(void);

/* Both save the state machine as the snapshot at `index`. Compaction keeps the entries after `base`, and
 * installation keeps none. */
void storage_compact(u64 index, u64 base);
void storage_install(u64 index, u64 term);
